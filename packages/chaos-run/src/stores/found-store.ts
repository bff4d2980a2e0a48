// Reads the ids of a store that was found in a database.

import { queryOf } from '@actorlog/chaos/scenario'
import {
  cellsQuery,
  countedIds,
  type FoundStore,
  type GoneRow,
  idAt,
  idsQuery,
  isParsedByReader,
} from '../index.ts'
import { messageOf } from './doors.ts'
import { selected } from './selected.ts'
import type { Surveyor } from './surveyor.ts'

/** The ids of this run in the tables of one store. */
export class FoundStoreIds {
  /** The ids that it has had, and that the last read has lacked. */
  gone: readonly GoneRow[] = []
  /** Why the last read has no result. */
  problem: string | undefined
  readonly #store: FoundStore
  readonly #surveyor: Surveyor
  readonly #now: () => number
  readonly #seen = new Map<string, Omit<GoneRow, 'goneMs'> & { readonly goneMs?: number }>()
  /** The start of the last read, and that of the last read which lacked the newest row. */
  #readMs = 0
  #writtenMs = 0
  #old: ReadonlySet<string> = new Set()

  constructor(store: FoundStore, surveyor: Surveyor, now: () => number) {
    this.#now = now
    this.#store = store
    this.#surveyor = surveyor
  }

  /**
   * An id that the store has now is old, unless only rows of this run have it. The first of the `requests` may have
   * come before the first look into a table that a migration has just changed. Rejects if the store cannot be read.
   */
  async open(requests: ReadonlySet<string>): Promise<void> {
    const old = new Set(await this.#ids())
    const { tables } = await this.#surveyor.survey('quick')
    for (const { table, place } of this.#store.sources) {
      const at = table.columns.indexOf(place.column)
      const known = new Set([...this.#surveyor.oldRows(table)].map((row) => idAt(place, row[at])))
      for (const row of tables.find((each) => each.table === table)?.rows ?? []) {
        const id = idAt(place, row[at])
        if (id !== undefined && !known.has(id)) old.delete(id)
      }
    }
    this.#old = new Set([...old].filter((id) => !requests.has(id)))
  }

  /** A text is the reason why they are unknown. A deleted row is one: nobody has said that rows are meant to stay. */
  async read(): Promise<readonly string[] | string> {
    const [{ name, sources }, startMs] = [this.#store, this.#now()]
    try {
      const ids = (await this.#ids()).filter((id) => !this.#old.has(id))
      // The text around an id may be edited.
      if (sources.every(({ place }) => place.form !== 'within')) this.#note(new Set(ids), startMs)
      this.problem = this.gone[0] && 'rows were deleted from it during the run'
      if (this.problem === undefined) return ids
    } catch (error) {
      this.gone = []
      this.problem = `its query failed: ${messageOf(error)}`
    }
    return `${name} is not checked: ${this.problem}`
  }

  #note(ids: ReadonlySet<string>, startMs: number): void {
    const [absentMs, nowMs] = [this.#readMs, this.#now()]
    this.#readMs = startMs
    if ([...ids].some((id) => !this.#seen.has(id))) this.#writtenMs = absentMs
    for (const id of ids) {
      const first = this.#seen.get(id) ?? { absentMs, seenMs: nowMs }
      this.#seen.set(id, {
        id,
        absentMs: first.absentMs,
        seenMs: first.seenMs,
        keptMs: this.#writtenMs,
      })
    }
    this.gone = [...this.#seen.values()]
      .filter(({ id }) => !ids.has(id))
      .map((row) => ({ goneMs: nowMs, ...row }))
    for (const row of this.gone) this.#seen.set(row.id, row)
  }

  async #ids(): Promise<string[]> {
    const { database } = this.#surveyor
    const all = this.#store.sources.map(async (source) => {
      if (isParsedByReader(source))
        return countedIds(source.place, source.count, await selected(database, cellsQuery(source)))
      const rows = await selected(database, queryOf(idsQuery(source))?.sql ?? '')
      return rows.flatMap(([cell]) => cell ?? [])
    })
    return (await Promise.all(all)).flat()
  }
}
