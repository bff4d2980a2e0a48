// Looks into one database again and again, at a bounded cost, and tells what has changed since its first look.

import {
  addressText,
  type Cells,
  type Cursor,
  cellExpression,
  fromClause,
  quoted,
  ROWS,
  type Sums,
  type Survey,
  sumExpression,
  type Table,
  type TableSurvey,
  tableName,
  withOldReferences,
  withoutExcused,
} from '../index.ts'
import { tablesOf } from './catalogue.ts'
import { type DatabaseDoor, messageOf, type Query } from './doors.ts'

/** What one look may cost. */
export interface Limits {
  readonly tables: number
  /** Of one table. */
  readonly columns: number
  /** Of a table with more rows, only the newest are read. */
  readonly rows: number
  /** The text of all rows that are kept from the first look. */
  readonly characters: number
  /** A table with more rows is not added up. */
  readonly summedRows: number
  /** After this time, no further table is begun. */
  readonly ms: number
}

export const LIMITS: Limits = {
  ...{ tables: 500, columns: 100, rows: 50_000, characters: 50_000_000 },
  ...{ summedRows: 1_000_000, ms: 20_000 },
}
/** A quick look skips a larger table, as long as that has never changed and its count and its sums are the same. */
const SMALL_ROWS = 1_000
/** The size of a table's text is measured again when it has got so many more rows. */
const GROWTH_ROWS = 100
const EMPTY: Look = { rows: new Map(), sums: { rows: 0, columns: new Map() } }
const NO_SIZE: Known['size'] = { rows: 0, characters: 0 }
const NO_CHANGE: Change = { justChanged: [], justChangedRows: [] }
const CREATION_TIME = /creat|insert/i

/** `quick` may miss an update of text, so it only tells when a `whole` look is worth its cost. */
export type Depth = 'quick' | 'whole'

/** What is read of a table, which its size at the first look has decided. */
interface Scope {
  readonly cursor?: Cursor
  readonly isSummed: boolean
  /** Why its rows are not read. */
  readonly skipped?: string
}

/** One look at a table. Its rows are JSON, each with the number of its copies. */
interface Look {
  readonly rows: ReadonlyMap<string, number>
  readonly sums: Sums | undefined
}

/** Between two looks at a table. */
type Change = Pick<TableSurvey, 'justChanged' | 'justChangedRows'>

/** What is known of one table. */
interface Known {
  readonly table: Table
  scope: Scope
  /** One for each start. */
  readonly starts: Look[]
  last: Look
  /** The text that is read of it, when that was last measured. */
  size: { readonly rows: number; readonly characters: number }
  /** Every row that has been new, with the number of the first such look. */
  readonly seen: Map<string, number>
  changedLook: number
  lateColumns?: readonly string[]
  /** Why the last look has failed. A whole look tries again. */
  problem?: string | undefined
}

/** The surveys of one database. */
export class Surveyor {
  readonly database: DatabaseDoor
  /** Rules refer to the columns, so a new field of a collection is only named among its `lateColumns`. */
  keepsColumns = false
  readonly #label: string | undefined
  readonly #limits: Limits
  readonly #known = new Map<string, Known>()
  readonly #ignored: readonly string[]
  #starts = 0
  #looks = 0

  /** `label` is the name of the database, if the run has several. What `ignored` names is not read. */
  constructor(
    database: DatabaseDoor,
    label?: string,
    limits: Limits = LIMITS,
    ignored: readonly string[] = [],
  ) {
    this.#ignored = ignored
    this.database = database
    this.#label = label
    this.#limits = limits
  }

  /**
   * Notes what the database holds, and resolves to what has changed since the start before. The rows of the first start
   * are old; sums may count from any start.
   */
  async markStart(): Promise<Survey> {
    const survey = await this.survey()
    for (const known of this.#known.values()) {
      known.starts[this.#starts] = known.last
      // Its old rows would be taken for new ones.
      if (known.problem && this.#starts === 0)
        known.scope = { isSummed: false, skipped: known.problem }
    }
    this.#starts += 1
    return survey
  }

  /** The rows that a table had at the first start. */
  *oldRows(only?: Table): Iterable<Cells> {
    for (const { table, starts } of this.#known.values())
      if (table === (only ?? table))
        for (const row of starts[0]?.rows.keys() ?? []) yield JSON.parse(row)
  }

  /** Rejects if the catalogue cannot be read. */
  survey(depth: Depth = 'whole'): Promise<Survey> {
    const { address } = this.database
    const limits = this.#limits
    return this.database.read(async (query) => {
      const endMs = this.database.now() + limits.ms
      const listed = (await tablesOf(address.dialect, query)).map((each) =>
        withoutExcused({ ...each, ...(this.#label && { database: this.#label }) }, this.#ignored),
      )
      const tables: TableSurvey[] = []
      const skipped: string[] = []
      this.#looks += 1
      for (const whole of listed.flatMap(({ table }) => table ?? [])) {
        const table = { ...whole, columns: whole.columns.slice(0, limits.columns) }
        if (tables.length >= limits.tables || this.database.now() > endMs) {
          const problem = `a search ends after ${limits.tables} tables or ${limits.ms / 1000} s`
          tables.push(surveyOf({ ...unknown(table), problem }, NO_CHANGE, 0))
          continue
        }
        const { known, change } = await this.#looked(query, table, depth)
        tables.push(surveyOf(known, change, this.#looks))
        const notes = [
          ...notesOf(known.scope, limits),
          ...(table.isPartial ? ['only its newest documents were searched'] : []),
          ...(whole.columns[limits.columns]
            ? [`only ${limits.columns} columns were searched`]
            : []),
        ]
        if (notes.length > 0 && !table.array)
          skipped.push(`table ${tableName(table)}: ${notes.join('; ')}`)
      }
      const excused = listed.flatMap(({ used }) => used)
      return { tables: withOldReferences(tables), excused, places: [addressText(address)], skipped }
    })
  }

  /** A table whose columns have changed, as by a migration, is a new one whose rows are all old. */
  async #looked(
    query: Query,
    table: Table,
    depth: Depth,
  ): Promise<{ readonly known: Known; readonly change: Change }> {
    const key = JSON.stringify([table.schema, table.name])
    const earlier = this.#known.get(key)
    const keepsFields =
      table.isCollection &&
      earlier?.table.columns.every(({ name }, at) => table.columns[at]?.name === name)
    const isSame = JSON.stringify(earlier?.table) === JSON.stringify(table)
    // A collection that has always been empty has no rules, and its first documents must be searched for ids.
    const isKept = this.keepsColumns && earlier && earlier.seen.size + earlier.last.rows.size > 0
    const before = earlier && keepsFields && !isSame && !isKept ? widened(earlier, table) : earlier
    const known = before && (isSame || keepsFields) ? before : unknown(table)
    const { last } = known
    this.#known.set(key, known)
    try {
      if (known !== before) known.scope = await this.#scopeOf(query, known)
      if (depth === 'whole' || known.problem === undefined) {
        known.last = await this.#look(query, known, depth)
        known.lateColumns = await filledColumns(query, table, known.table.columns.length)
        known.problem = undefined
      }
    } catch (error) {
      known.problem = `it could not be read: ${messageOf(error)}`
      // A table that is being made or dropped is a new one at the next look.
      const all = await tablesOf(this.database.address.dialect, query)
      if (!all.some((it) => it.name === table.name && it.schema === table.schema))
        this.#known.delete(key)
    }
    const hadRows = before?.starts[0]?.sums?.rows !== 0 && before !== undefined
    while (known.starts.length < this.#starts) known.starts.push(hadRows ? known.last : EMPTY)
    const justChanged = changedColumns(known.table, last, known.last)
    if (justChanged.length > 0) known.changedLook = this.#looks
    return { known, change: { justChanged, justChangedRows: cellsBeyond(known.last, last) } }
  }

  async #scopeOf(query: Query, known: Known): Promise<Scope> {
    const { rows: rowsMax, summedRows } = this.#limits
    const { table } = known
    const { dialect, columns } = table
    const from = fromClause(table)
    const first = async (sql: string): Promise<string> => (await query(sql))[0]?.[0] ?? '0'
    const rows = Number(
      await first(`select count(*) from (select 1 ${from} limit ${summedRows + 1}) as t`),
    )
    const isSummed = rows <= summedRows
    if (rows === 0) return { isSummed }
    if (rows <= rowsMax && (await this.#fits(query, known))) return { isSummed }
    const column =
      columns.find((it) => it.isGenerated && it.type === 'number') ??
      (dialect === 'sqlite' && !table.isCollection ? { name: 'rowid' } : undefined) ??
      columns.find((it) => it.type === 'time' && (it.isGenerated || CREATION_TIME.test(it.name)))
    const tooLarge = 'it is too large to be searched, and no counter or time tells its new rows'
    if (column === undefined) return { isSummed, skipped: tooLarge }
    const last = await first(`select max(${quoted(dialect, column.name)}) ${from}`)
    if (!/^[\d :.+TZ-]+$/.test(last)) return { isSummed, skipped: tooLarge }
    return { isSummed, cursor: { column: column.name, from: last } }
  }

  /** Measures the text that a look at the table would read, and reserves room for that text if there is room. */
  async #fits(query: Query, known: Known): Promise<boolean> {
    const { table, scope } = known
    const lengths = table.columns.map(
      (it) => `coalesce(length(${cellExpression(table.dialect, it)}), 0)`,
    )
    const [[rows, characters] = []] = await query(
      `select count(*), sum(${lengths.join(' + ')}) ${fromClause(table, scope.cursor)}`,
    )
    const size = { rows: Number(rows), characters: Number(characters) }
    // The tables of arrays repeat the text of their collections, and must not take their room.
    const others = [...this.#known.values()].filter(
      (each) => each !== known && !each.table.array === !table.array,
    )
    const used = others.reduce((sum, each) => sum + each.size.characters, 0)
    const { characters: all, tables } = this.#limits
    // Many small tables must fit beside a few large ones.
    const fits = size.characters <= Math.max(all - used, all / tables)
    known.size = fits ? size : NO_SIZE
    return fits
  }

  async #look(query: Query, known: Known, depth: Depth): Promise<Look> {
    const { table, scope, last, seen, size } = known
    const sums = scope.isSummed ? await sumsOf(query, table) : undefined
    const isQuiet = last.rows.size > SMALL_ROWS && seen.size === 0 && sums !== undefined
    if (scope.skipped || (depth === 'quick' && isQuiet && isSameSums(sums, last.sums)))
      return { rows: last.rows, sums }
    const mayHaveGrown = scope.cursor || (sums?.rows ?? 0) > size.rows + GROWTH_ROWS
    if (mayHaveGrown && !(await this.#fits(query, known)))
      throw new Error(
        `its new rows have more text than the limit of ${this.#limits.characters} characters leaves room for`,
      )
    const cells = table.columns.map((column) => cellExpression(table.dialect, column))
    const limit = 2 * this.#limits.rows
    const read = await query(
      `select ${cells.join(', ')} ${fromClause(table, scope.cursor)} limit ${limit}`,
    )
    if (read.length === limit) throw new Error(`it has got more than ${this.#limits.rows} new rows`)
    const rows = new Map<string, number>()
    for (const row of read.map((each) => JSON.stringify(each)))
      rows.set(row, (rows.get(row) ?? 0) + 1)
    return { rows, sums }
  }
}

function unknown(table: Table): Known {
  const scope = { isSummed: true }
  return { table, scope, starts: [], last: EMPTY, size: NO_SIZE, seen: new Map(), changedLook: 0 }
}

/** A collection with further fields, which its earlier documents lacked. */
function widened(known: Known, table: Table): Known {
  const nulls = ',null'.repeat(table.columns.length - known.table.columns.length)
  const padded = (rows: Look['rows']): Map<string, number> =>
    new Map([...rows].map(([row, number]) => [`${row.slice(0, -1)}${nulls}]`, number]))
  const lookOf = ({ rows, sums }: Look): Look => ({ rows: padded(rows), sums })
  return {
    ...known,
    table,
    starts: known.starts.map(lookOf),
    last: lookOf(known.last),
    seen: padded(known.seen),
  }
}

/** The columns from this position on that have a value in any row. */
async function filledColumns(query: Query, table: Table, from: number): Promise<string[]> {
  const names = table.columns.slice(from).map(({ name }) => name)
  if (names.length === 0) return []
  const counts = names.map((name) => `count(${quoted(table.dialect, name)})`)
  const [cells = []] = await query(`select ${counts.join(', ')} ${fromClause(table)}`)
  return names.filter((_, at) => cells[at] !== '0')
}

async function sumsOf(query: Query, table: Table): Promise<Sums> {
  const names = table.columns.flatMap((it) =>
    it.type === 'number' && !it.isGenerated ? it.name : [],
  )
  const sums = names.map((name) => sumExpression(table.dialect, name))
  const [[rows, ...cells] = []] = await query(
    `select ${['count(*)', ...sums].join(', ')} ${fromClause(table)}`,
  )
  return {
    rows: Number(rows),
    columns: new Map(names.map((name, at) => [name, Number(cells[at])])),
  }
}

function isSameSums(a: Sums | undefined, b: Sums | undefined): boolean {
  const text = (sums?: Sums): string => `${sums?.rows} ${[...(sums?.columns.values() ?? [])]}`
  return text(a) === text(b)
}

function rowsBeyond({ rows }: Look, start: Look | undefined): string[] {
  return [...rows].flatMap(([row, count]) =>
    Array.from({ length: count - (start?.rows.get(row) ?? 0) }, () => row),
  )
}

function cellsBeyond(look: Look, start: Look): Cells[] {
  return look === start ? [] : rowsBeyond(look, start).map((row) => JSON.parse(row))
}

/** A new row with 0 or NULL in a column leaves that as it is. */
function changedColumns({ columns }: Table, before: Look, after: Look): string[] {
  if (before === after) return []
  const [added, removed] = [cellsBeyond(after, before), cellsBeyond(before, after)]
  const changed = columns.flatMap(({ name, type }, at) => {
    const valuesOf = (rows: readonly Cells[]): string =>
      JSON.stringify(
        rows
          .flatMap((it) => it[at] ?? [])
          .filter((it) => type !== 'number' || Number(it) !== 0)
          .sort(),
      )
    const [from, to] = [before, after].map(({ sums }) => sums?.columns.get(name) ?? 0)
    return valuesOf(added) === valuesOf(removed) && Object.is(from, to) ? [] : name
  })
  const isResized = added.length !== removed.length || before.sums?.rows !== after.sums?.rows
  return isResized || (added.length > 0 && changed.length === 0) ? [ROWS, ...changed] : changed
}

function surveyOf(known: Known, change: Change, look: number): TableSurvey {
  const { table, scope, starts, last, seen, changedLook, problem = scope.skipped } = known
  const rows = rowsBeyond(last, starts[0] ?? last)
  for (const row of rows) if (!seen.has(row)) seen.set(row, look)
  const firstLooks = new Map<Cells, number>()
  const parsed = (row: string): Cells => {
    const cells: Cells = JSON.parse(row)
    firstLooks.set(cells, seen.get(row) ?? look)
    return cells
  }
  return {
    ...{ table, firstLooks, ...change, changedLook },
    ...(scope.cursor && { cursor: scope.cursor }),
    ...(known.lateColumns?.[0] !== undefined && { lateColumns: known.lateColumns }),
    ...(problem !== undefined && { skipped: problem }),
    rows: rows.map(parsed),
    formerRows: [...seen.keys()].filter((row) => !last.rows.has(row)).map(parsed),
    changed: changedColumns(table, starts.at(-1) ?? last, last),
    changedRows: cellsBeyond(last, starts.at(-1) ?? last),
    sums: known.problem === undefined ? last.sums : undefined,
    startSums: starts.map(({ sums }) => sums),
  }
}

function notesOf({ cursor, isSummed, skipped }: Scope, { summedRows }: Limits): string[] {
  if (skipped !== undefined) return []
  return [
    ...(cursor ? [`only its rows from ${cursor.column} ${cursor.from} on were searched`] : []),
    ...(isSummed ? [] : [`it has more than ${summedRows} rows, so its columns were not added up`]),
  ]
}
