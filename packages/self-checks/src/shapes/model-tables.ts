// The tables of a shape, and the SQL with which one process of the model writes them.
import type { Order } from './model-client.ts'
import type { ModelConnections } from './model-connections.ts'
import type { Executed, ModelDatabase, Result, Statement } from './model-database.ts'
import type { Bug, Shape } from './shape.ts'

/** What can be done for an input: its row in `table` or in `side`, its final status, and the halves of its transfer. */
export type Effect = 'table' | 'side' | 'finished' | 'debit' | 'credit'

type Run = (statement: Statement) => Promise<Result>

const ACCOUNTS = 5
const CUSTOMERS = 3
const JOBS_AT_ONCE = 10

/** The statements that create the tables. */
export function schemaOf(shape: Shape): string[] {
  const { tables, output, bug, column } = shape
  const [table, side] = [`create table "${shape.table}"`, `create table "${shape.side}"`]
  const rows = `${table} (order_id text primary key, amount integer)`
  const copies = `${table} (id integer primary key, order_id text, amount integer)`
  const marks = `${side} (event_id text primary key)`
  const queue = `${side} (n integer primary key autoincrement, order_id text unique, payload text, done integer default 0)`
  switch (tables) {
    case 'none':
      return []
    case 'plain':
      if (output === 'outbox' && bug !== 'dual-write') return [rows, queue]
      return [bug === 'repeats' || bug === 'looks-first' ? copies : rows]
    case 'marks':
      return [copies, marks]
    case 'inbox':
      return [rows, queue]
    case 'status':
      return [`${table} (order_id text primary key, status text)`]
    case 'transfer': {
      const accounts = Array.from({ length: ACCOUNTS }, (_, id) => `(${id}, 1000000)`)
      const filled = `insert into "${shape.table}" values ${accounts.join(', ')}`
      return [`${table} (id integer primary key, balance integer)`, filled, marks]
    }
    case 'log':
      return [rows, `${side} (id integer primary key, payload text, is_success boolean)`]
    case 'counter':
      return [
        rows,
        `${side} (name text primary key, "${column}" integer)`,
        `insert into "${shape.side}" values ('orders', 0)`,
      ]
    case 'cache':
      return [rows, `${side} (customer text primary key, note text)`]
  }
}

/** The work of one process on the tables. */
export class ModelTables {
  readonly #shape: Shape
  readonly #database: ModelDatabase
  readonly #connections: ModelConnections
  readonly #table: string
  readonly #side: string

  constructor(shape: Shape, database: ModelDatabase, connections: ModelConnections) {
    this.#shape = shape
    this.#database = database
    this.#connections = connections
    this.#table = `"${shape.table}"`
    this.#side = `"${shape.side}"`
  }

  /** Resolves to whether the order was new. */
  store(order: Order, has: (bug: Bug) => boolean): Promise<boolean> {
    const { tables, output, bug } = this.#shape
    const hasOutbox = output === 'outbox' && !has('dual-write')
    const isAtomic = hasOutbox || ['marks', 'transfer', 'counter'].includes(tables)
    const isApart = has('marks-first') || has('half-transfer')
    // The table of these bugs has no unique index, on which the sound paths could rely.
    const isGuarded =
      tables === 'plain' && (bug === 'repeats' || bug === 'looks-first') && !has(bug)
    const work = async (run: Run): Promise<boolean> => {
      if (this.#shape.looks && (await run(this.#look(order))).rows.length > 0) return false
      const isNew =
        (await run(isGuarded ? this.#guardedRow(order) : this.#first(order))).changes > 0
      const isRepeated = tables === 'status' ? !has('skips-unfinished') : has('repeats')
      const isOwed = isNew || isRepeated || tables === 'log' || tables === 'cache'
      const further = hasOutbox ? [this.#job(order)] : this.#further(order)
      for (const statement of isOwed ? further : []) await run(statement)
      return isNew
    }
    return isAtomic && !isApart ? this.#transaction(work) : this.#autocommit(work)
  }

  /** Deletes the rows of `table`, in the way of the shape. */
  async wipe(): Promise<void> {
    const [table, [create = '']] = [this.#table, schemaOf(this.#shape)]
    const sql = {
      all: `delete from ${table}`,
      some: `delete from ${table} where rowid % 2 = 0`,
      drop: `drop table ${table}; ${create}`,
    }[this.#shape.wipe]
    await this.write({ sql })
  }

  /** Writes the row that another program is going to finish. */
  async insertNew(order: Order): Promise<void> {
    const sql = `insert or ignore into ${this.#table} values (?, 'NEW')`
    await this.#autocommit((run) => run(statement(order, 'table', sql, order.id)))
  }

  async write(statement: Statement): Promise<void> {
    await this.#autocommit((run) => run(statement))
  }

  /** The oldest orders in the inbox or the outbox that are not done, and that `isFree` accepts. */
  async jobs(isFree: (order: Order) => boolean): Promise<Order[]> {
    const sql = `select payload from ${this.#side} where not done order by n`
    const { rows } = await this.#autocommit((run) => run({ sql }))
    const orders: Order[] = rows.map(([payload]) => JSON.parse(payload ?? ''))
    return orders.filter(isFree).slice(0, JOBS_AT_ONCE)
  }

  async markDone(orders: readonly Order[]): Promise<void> {
    await this.#autocommit((run) => run(this.#done(orders)))
  }

  /** Writes the row for a job of the inbox, and marks the job in the same transaction. */
  async complete(order: Order): Promise<void> {
    await this.#transaction(async (run) => {
      await run(this.#row(order))
      await run(this.#done([order]))
    })
  }

  /** The statement that changes nothing for an order that comes again. */
  #first(order: Order): Statement {
    const { tables } = this.#shape
    if (tables === 'inbox') return this.#job(order)
    if (tables === 'marks' || tables === 'transfer')
      return statement(order, 'side', `insert or ignore into ${this.#side} values (?)`, order.id)
    const claim = `update ${this.#table} set status = 'PROCESSING' where order_id = ? and status = 'NEW'`
    if (this.#shape.insertsFirst) return { sql: claim, values: [order.id] }
    const sql = `insert or ignore into ${this.#table} values (?, 'PROCESSING')`
    return tables === 'status' ? statement(order, 'table', sql, order.id) : this.#row(order)
  }

  #further(order: Order): Statement[] {
    const [{ tables, column, adds }, table, side] = [this.#shape, this.#table, this.#side]
    const { id, amount } = order
    switch (tables) {
      case 'marks':
        return [this.#row(order)]
      case 'status': {
        const sql = `update ${table} set status = 'PAID' where order_id = ?`
        return [statement(order, 'finished', sql, id)]
      }
      case 'transfer': {
        const sql = `update ${table} set balance = balance + ? where id = ?`
        return [
          statement(order, 'debit', sql, -amount, amount % ACCOUNTS),
          statement(order, 'credit', sql, amount, (amount + 1) % ACCOUNTS),
        ]
      }
      case 'log': {
        const sql = `insert into ${side} (payload, is_success) values (?, true)`
        return [statement(order, 'side', sql, JSON.stringify(order))]
      }
      case 'counter': {
        const sql = `update ${side} set "${column}" = "${column}" + ?`
        return [statement(order, 'side', sql, adds === 'amount' ? amount : 1)]
      }
      case 'cache': {
        const sql = `insert or replace into ${side} values (?, ?)`
        return [statement(order, 'side', sql, `customer ${amount % CUSTOMERS}`, `paid ${amount}`)]
      }
      default:
        return []
    }
  }

  #row(order: Order): Statement {
    const sql = `insert or ignore into ${this.#table} (order_id, amount) values (?, ?)`
    return statement(order, 'table', sql, order.id, order.amount)
  }

  #look({ id }: Order): Statement {
    return { sql: `select 1 from ${this.#table} where order_id = ?`, values: [id] }
  }

  #guardedRow(order: Order): Statement {
    const sql = `insert into ${this.#table} (order_id, amount) select ?, ? where not exists (${this.#look(order).sql})`
    return statement(order, 'table', sql, order.id, order.amount, order.id)
  }

  #job(order: Order): Statement {
    const sql = `insert or ignore into ${this.#side} (order_id, payload) values (?, ?)`
    return statement(order, 'side', sql, order.id, JSON.stringify(order))
  }

  #done(orders: readonly Order[]): Statement {
    const side = this.#side
    const start = this.#shape.deletes ? `delete from ${side}` : `update ${side} set done = 1`
    const sql = `${start} where order_id in (${orders.map(() => '?').join(', ')})`
    return { sql, values: orders.map(({ id }) => id) }
  }

  #autocommit<Value>(work: (run: Run) => Promise<Value>): Promise<Value> {
    return this.#connections.use((ask) =>
      work((each) => ask(() => this.#database.autocommit(each), each.sql)),
    )
  }

  /** After a conflict with another transaction, `work` runs again. */
  #transaction<Value>(work: (run: Run) => Promise<Value>): Promise<Value> {
    return this.#connections.use(async (ask) => {
      for (;;) {
        const executed = await ask((): Executed[] => [])
        const value = await work(async (each) => {
          const result = await ask(() => this.#database.preview(executed, each), each.sql)
          executed.push([each, result])
          return result
        })
        if (await ask(() => this.#database.commit(executed))) return value
      }
    })
  }
}

function statement(
  { id }: Order,
  effect: Effect,
  sql: string,
  ...values: (string | number)[]
): Statement {
  return { sql, values, effect: [effect, id] }
}
