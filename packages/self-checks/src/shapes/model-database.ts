// The model's SQL database: SQLite in memory. Only commits write to it, so a killed process leaves nothing half done.
import initSqlJs, { type Database } from 'sql.js/dist/sql-wasm-inline.js'

const sqlite = await initSqlJs()

type Rows = readonly (readonly (string | null)[])[]

/** One statement of the model. */
export interface Statement {
  readonly sql: string
  readonly values?: readonly (string | number)[]
  /** What it has done for which input, if it changes a row. */
  readonly effect?: readonly [name: string, id: string]
}

/** What a statement has selected, and how many rows it has changed. */
export interface Result {
  readonly rows: Rows
  readonly changes: number
}

/** A statement of an open transaction, with the result that its client has seen. */
export type Executed = readonly [Statement, Result]

/** The database of one run. */
export class ModelDatabase {
  readonly #sqlite: Database = new sqlite.Database()
  readonly #effects = new Map<string, string[]>()

  constructor(schema: readonly string[]) {
    for (const sql of schema) this.#sqlite.run(sql)
  }

  /** The ids of the committed effects with this name, each as often as it has happened. */
  idsOf(effect: string): readonly string[] {
    return this.#effects.get(effect) ?? []
  }

  /** What has been committed. */
  select(sql: string, values?: Statement['values']): Rows {
    const rows = this.#sqlite.exec(sql, values ?? null, { useBigInt: true })[0]?.values ?? []
    return rows.map((row) => row.map((cell) => (cell === null ? null : String(cell))))
  }

  /** The result of a statement behind the earlier ones of its transaction. Nothing of it stays. */
  preview(earlier: readonly Executed[], statement: Statement): Result {
    this.#sqlite.run('begin')
    try {
      for (const [each] of earlier) this.#execute(each)
      return this.#execute(statement)
    } finally {
      this.#sqlite.run('rollback')
    }
  }

  /** False, and nothing stays, if another commit has changed one of the results. */
  commit(transaction: readonly Executed[]): boolean {
    this.#sqlite.run('begin')
    const isSame = transaction.every(
      ([statement, seen]) => JSON.stringify(this.#execute(statement)) === JSON.stringify(seen),
    )
    this.#sqlite.run(isSame ? 'commit' : 'rollback')
    for (const [statement, result] of isSame ? transaction : []) this.#note(statement, result)
    return isSame
  }

  /** A statement outside any transaction. */
  autocommit(statement: Statement): Result {
    const result = this.#execute(statement)
    this.#note(statement, result)
    return result
  }

  close(): void {
    this.#sqlite.close()
  }

  #execute({ sql, values }: Statement): Result {
    const rows = this.select(sql, values)
    return { rows, changes: sql.startsWith('select') ? 0 : this.#sqlite.getRowsModified() }
  }

  #note({ effect }: Statement, { changes }: Result): void {
    if (effect === undefined || changes === 0) return
    const [name, id] = effect
    const ids = this.#effects.get(name) ?? []
    this.#effects.set(name, ids)
    ids.push(id)
  }
}
