// Tells the changes that an application makes by itself, at a start or by a timer, from its work on the inputs.

import {
  type Cells,
  isClock,
  ROWS,
  type Survey,
  type Table,
  type TableSurvey,
  tableName,
} from './survey.ts'

/** The columns that have changed, and the rows in which they have. */
interface Updates {
  readonly columns: readonly string[]
  readonly rows: readonly Cells[]
}

const NO_UPDATES: Updates = { columns: [], rows: [] }

/** What the looks into the databases have shown of that. */
export class OwnChanges {
  /** The tables that the start of the application has changed. */
  readonly #started = new Set<string>()
  /** The columns that changed while the application waited for its first input. */
  #idle = new Set<string>()
  /** By table: the updates since the application last worked. Added rows may be a timer's or those of an input. */
  readonly #quiet = new Map<string, Updates>()
  /** The tables that got rows before the first input, and again since the application last worked. */
  readonly #growing = new Set<string>()

  /** `first` has the changes up to the start, and `second` those of a while without input after it. */
  noteStart(first: Survey, second: Survey): void {
    for (const { table, changed } of [...first.tables, ...second.tables])
      if (changed.length > 0) this.#started.add(tableName(table))
    this.#idle = new Set(second.tables.flatMap((it) => keysOf(it.table, it.changed)))
  }

  /** Takes a look without input. Returns whether it shows work. `traced` are the tables with test ids. */
  noteLook({ tables }: Survey, traced: ReadonlySet<Table>, hasCommitted: boolean): boolean {
    const isWork = (each: TableSurvey): boolean =>
      each.justChanged.some(
        (column) =>
          traced.has(each.table) ||
          !(this.#idle.has(keyOf(each.table, column)) || isClock(each, column)),
      )
    const hasWorked = tables.some(isWork)
    if (hasWorked || hasCommitted) for (const each of [this.#quiet, this.#growing]) each.clear()
    else
      for (const { table, justChanged, justChangedRows } of tables) {
        if (justChanged.includes(ROWS)) this.#growing.add(tableName(table))
        if (justChanged.length === 0 || justChanged.includes(ROWS)) continue
        const { columns, rows } = this.#quiet.get(tableName(table)) ?? NO_UPDATES
        this.#quiet.set(tableName(table), {
          columns: [...columns, ...justChanged],
          rows: [...rows, ...justChangedRows],
        })
      }
    return hasWorked
  }

  /** Without the changes of the cells that went on changing when the work was done. */
  withoutTimers(survey: Survey): Survey {
    const tables = survey.tables.map((it) => ({
      ...it,
      changed: this.#untimed(it),
      // The rows that a timer adds may be as many as the inputs by chance.
      ...(this.#growing.has(tableName(it.table)) && { sums: undefined }),
    }))
    return { ...survey, tables }
  }

  /** Whether timers and so many restarts explain how a table without test ids has changed since the plan. */
  explain(survey: TableSurvey, restarts: number): boolean {
    const { table, sums, startSums } = survey
    const others = this.#untimed(survey).filter((it) => !isClock(survey, it))
    const before = startSums.at(-1)
    if (others.length === 0) return true
    if (!this.#started.has(tableName(table)) || !sums || !before) return false
    // A start adds a row, or counts itself. Anything more may be the work on rows that it has only created.
    const isCounted = (column: string): boolean => {
      const added = (sums.columns.get(column) ?? 0) - (before.columns.get(column) ?? 0)
      return added !== 0 && Math.abs(added) <= restarts
    }
    if (!others.includes(ROWS)) return others.every(isCounted)
    const added = Math.abs(sums.rows - before.rows)
    return added <= restarts && this.#untimedRows(survey).length <= restarts
  }

  #untimed(survey: TableSurvey): readonly string[] {
    const { table, changed } = survey
    const { columns } = this.#quiet.get(tableName(table)) ?? NO_UPDATES
    if (columns.length === 0 || this.#untimedRows(survey).length > 0) return changed
    return changed.filter((column) => !columns.includes(column))
  }

  /** The changed rows that no timer was seen to update. A row is known by the cells that its timer leaves alone. */
  #untimedRows({ table, changedRows }: TableSurvey): Cells[] {
    const { columns, rows } = this.#quiet.get(tableName(table)) ?? NO_UPDATES
    const isSteady = table.columns.map(({ name }) => !columns.includes(name))
    const identityOf = (cells: Cells): string =>
      JSON.stringify(cells.filter((_, at) => isSteady[at]))
    const timed = new Set(rows.map(identityOf))
    return changedRows.filter((cells) => !timed.has(identityOf(cells)))
  }
}

function keyOf(table: Table, column: string): string {
  return JSON.stringify([tableName(table), column])
}

function keysOf(table: Table, columns: readonly string[]): string[] {
  return columns.map((column) => keyOf(table, column))
}
