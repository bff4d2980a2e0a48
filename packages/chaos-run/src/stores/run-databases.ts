// The databases of a run: answers the queries of its stores and totals, or has those found that the user has not named.

import type { Plan } from '@actorlog/chaos/plan'
import { queryOf, ScenarioError } from '@actorlog/chaos/scenario'
import { tablesWithoutResults } from '../index.ts'
import {
  type CommandLine,
  type DatabaseDoor,
  type DatabaseDoors,
  type GivenDatabase,
  messageOf,
} from './doors.ts'
import { FoundTables } from './found-tables.ts'
import { OtherTables, type WrittenTables } from './other-tables.ts'
import { selected } from './selected.ts'

/** The stores and totals of a plan that are given as SQL. */
export function queriesOf({
  stores = [],
  totals = [],
}: Pick<Plan, 'stores' | 'totals'>): NonNullable<ReturnType<typeof queryOf>>[] {
  return [
    ...stores.flatMap((each) => ('stored' in each ? [each.stored] : [])),
    ...totals.map(({ command }) => command),
  ].flatMap((each) => queryOf(each) ?? [])
}

/** All databases of one run. */
export class RunDatabases {
  /** Undefined if a query of the user's says what to check instead. */
  readonly tables: FoundTables | undefined
  readonly #others: OtherTables
  readonly #databases: readonly DatabaseDoor[]

  /** Throws a ScenarioError for a query that has no database. */
  constructor(
    given: readonly GivenDatabase[],
    plan: Pick<Plan, 'databases' | 'ignoreTables' | 'roles' | 'stores' | 'totals'>,
    doors: DatabaseDoors,
  ) {
    const opened = given.map((each) => ({ ...each, door: doors.open(each) }))
    this.#databases = opened.map(({ door }) => door)
    const [queries, { ignoreTables = [] }] = [queriesOf(plan), plan]
    for (const { database } of queries) this.#databaseOf(database)
    if (queries.length > 0 && ignoreTables.length > 0)
      throw new ScenarioError(
        '--ignore-table',
        'beside a query of --stored or --total, only that query is checked; remove the option',
      )
    const finds = plan.databases !== undefined && queries.length === 0
    this.tables = finds
      ? new FoundTables(opened, ignoreTables, doors, tablesWithoutResults(plan))
      : undefined
    this.#others = new OtherTables(this.#databases, doors.now)
  }

  /** Before the applications start. Throws a ScenarioError if a database cannot be read. */
  async open(): Promise<void> {
    try {
      if (this.tables) await this.tables.open()
      else for (const database of this.#databases) await database.read((query) => query('select 1'))
      await this.#others.open()
    } catch (error) {
      throw new ScenarioError('the database', messageOf(error))
    }
  }

  /** The tables that the applications have written. None until the run has chosen those that it checks. */
  async written(isFinal: boolean): Promise<WrittenTables> {
    const checked = this.tables ? this.tables.checked : []
    return checked
      ? await this.#others.read(checked, isFinal)
      : { tables: [], whyTablesUnread: undefined }
  }

  /** The causes for which tables were not searched for dead letters. */
  get unsearched(): readonly string[] {
    return this.#others.problems
  }

  /** The values of a query's only column, without NULL; undefined if the command is no query. */
  select(command: CommandLine): Promise<readonly string[]> | undefined {
    const { sql, database } = queryOf(command) ?? {}
    if (sql === undefined) return undefined
    return selected(this.#databaseOf(database), sql).then((rows) => {
      const limit = /\blimit\s+(\d+)$/i.exec(sql)?.[1]
      if (rows.some(({ length }) => length > 1))
        throw new Error('it has several columns, and not one')
      if (rows.length >= Number(limit) && Number(limit) > 1)
        throw new Error(`it has all ${limit} rows that its LIMIT allows, so others may be hidden`)
      return rows.flatMap(([cell]) => cell ?? [])
    })
  }

  #databaseOf(name: string | undefined): DatabaseDoor {
    const all = this.#databases
    const [found, other] = all.filter((each) => each.name === (name ?? each.name))
    if (found !== undefined && other === undefined) return found
    const names = all.map((each) => each.name)
    throw new ScenarioError(
      'the query',
      all.length === 0
        ? 'it needs a database; add --database DATABASE_URL'
        : `it must begin with the name of its database (${names.join(', ')}), as in '${names[0]}: select …'`,
    )
  }
}
