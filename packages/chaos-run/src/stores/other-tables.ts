// Reads the new rows of the tables that are not known to hold results, since a missing input may turn up in them.

import { type Cells, type FinalLogs, type Table, type TableSurvey, tableName } from '../index.ts'
import { type DatabaseDoor, messageOf } from './doors.ts'
import { LIMITS, Surveyor } from './surveyor.ts'

/** A slow read leaves a long gap. A quick read leaves none: the look after a fault must see its dead letters. */
const GAP_FACTOR = 10
const GAP_MS_MAX = 10_000

type WrittenTable = FinalLogs['tables'][number]

/** After a failed read, `tables` are those of the read before. */
export type WrittenTables = Pick<FinalLogs, 'tables' | 'whyTablesUnread'>

/**
 * A table that the run checks. `isPartial`: only some inputs must reach it, so it may hold others for another reason.
 */
export interface CheckedTable {
  readonly table: Table
  readonly isPartial: boolean
  /** Those of the run without faults. */
  readonly rows: readonly Cells[]
}

/** Those of all databases of one run, also the tables that the user has had ignored. */
export class OtherTables {
  readonly #surveyors: readonly Surveyor[]
  /** Those whose catalogue could not be read at the start, with the cause. */
  readonly #unlisted = new Map<Surveyor, string>()
  /** The tables that could not be read at the start. They may belong to another application. */
  readonly #skipped = new Set<string>()
  #whyUnread: string | undefined
  /** The names of the tables that the surveyors leave out. */
  readonly #unread: string[] = []
  readonly #rows = new Map<string, Omit<WrittenTable['rows'][number], 'isGone'>>()
  readonly #now: () => number
  #last: Promise<WrittenTables> = Promise.resolve({ tables: [], whyTablesUnread: undefined })
  #dueMs = Number.NEGATIVE_INFINITY

  constructor(databases: readonly DatabaseDoor[], now: () => number) {
    this.#now = now
    this.#surveyors = databases.map(
      (door) => new Surveyor(door, databases[1] ? door.name : undefined, LIMITS, this.#unread),
    )
  }

  /** Before the applications start. A user's query needs no catalogue; without that, no row excuses a loss. */
  async open(): Promise<void> {
    for (const surveyor of this.#surveyors)
      try {
        for (const { table, skipped } of (await surveyor.markStart()).tables)
          if (skipped !== undefined) this.#skipped.add(tableName(table))
      } catch (error) {
        this.#unlisted.set(surveyor, messageOf(error))
      }
  }

  /** Those of the start, and that of the last read. */
  get problems(): string[] {
    return [...this.#unlisted.values(), this.#whyUnread ?? []].flat()
  }

  /** Unless it is the final read, a recent result may do. */
  read(checked: readonly CheckedTable[], isFinal: boolean): Promise<WrittenTables> {
    this.#last = this.#last.then(async (last) => {
      if (!isFinal && this.#now() < this.#dueMs) return last
      const next = await this.#next(checked).catch((error: unknown) => ({
        ...last,
        whyTablesUnread: messageOf(error),
      }))
      this.#whyUnread = next.whyTablesUnread
      return next
    })
    return this.#last
  }

  async #next(checked: readonly CheckedTable[]): Promise<WrittenTables> {
    const whole = checked.flatMap(({ table, isPartial }) => (isPartial ? [] : tableName(table)))
    this.#unread.splice(0, Infinity, ...whole)
    const startMs = this.#now()
    const listed = this.#surveyors.filter((each) => !this.#unlisted.has(each))
    const surveys = await Promise.all(listed.map((each) => each.survey()))
    const gapMs = GAP_FACTOR * (this.#now() - startMs)
    this.#dueMs = this.#now() + Math.min(GAP_MS_MAX, gapMs)
    const all = new Map<string, WrittenTable>(
      checked.map(({ table, rows }) => [
        tableName(table),
        { ...written(table, true, []), results: rows.map((cells) => textOf(table, cells)) },
      ]),
    )
    const withArrays = checked.flatMap(({ table }) =>
      table.array ? tableName({ ...table, name: table.array.collection }) : [],
    )
    let whyTablesUnread: string | undefined
    for (const survey of surveys.flatMap(({ tables }) => tables)) {
      // The documents of its collection have the same content.
      if (survey.table.array) continue
      const [name, rows] = [tableName(survey.table), this.#rowsOf(survey)]
      if (survey.skipped !== undefined && !this.#skipped.has(name))
        whyTablesUnread ??= `table ${name}: ${survey.skipped}`
      const isChecked = all.has(name) || withArrays.includes(name)
      if (rows.length > 0)
        all.set(name, { ...all.get(name), ...written(survey.table, isChecked, rows) })
    }
    return { tables: [...all.values()], whyTablesUnread }
  }

  #rowsOf({ table, rows, formerRows }: TableSurvey): WrittenTable['rows'] {
    return [...rows, ...formerRows].map((cells, at) => {
      const text = textOf(table, cells)
      const key = `${tableName(table)} ${text.value}`
      const row = this.#rows.get(key) ?? { text, atMs: this.#now() }
      this.#rows.set(key, row)
      return { ...row, isGone: at >= rows.length }
    })
  }
}

function written(table: Table, isChecked: boolean, rows: WrittenTable['rows']): WrittenTable {
  return {
    kind: table.isCollection ? 'collection' : 'table',
    name: tableName(table),
    isChecked,
    rows,
  }
}

function textOf({ columns }: Table, cells: Cells): WrittenTable['rows'][number]['text'] {
  const fields = columns.map(({ name }, at) => [name, cells[at] ?? undefined])
  return { key: null, value: JSON.stringify(Object.fromEntries(fields)), headers: [] }
}
