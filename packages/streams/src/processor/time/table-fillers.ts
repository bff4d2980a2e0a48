// Makes the lookups in a table wait for the processors that fill it. Their groups tell how far they have come.
//
// Nothing declares where a processor writes, so a filler is known from its first record in the table, or from the
// option `filledBy`.
import { sleep, warnOnce } from '../../cluster/thread-client.ts'
import type { Task } from '../../engine/program/program.ts'
import { ANY_PROCESSOR } from '../records/origin.ts'
import type { KnownProcessor, ProcessorSettings } from '../settings.ts'
import type { TableReader } from '../tables/table-reader.ts'
import { awaitOtherProcessors } from './other-processors.ts'
import { catchUp, POLL_MS, readGroup, warnOfStandstill } from './upstream-group.ts'

const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY
/** Of the processors that one filler waits for, however indirectly. */
const DEPENDENCIES_MAX = 1000

/** One for each table of a task. */
export class TableFillers {
  readonly table: TableReader
  readonly #settings: ProcessorSettings
  readonly #task: Task
  /** From this time on, the table lacks what a filler has yet to send for records that it has taken. */
  #pendingFrom = LATER
  #mayAwaitFirstRecord: boolean

  /** `isNew`: event time has never moved in the task's partition. */
  constructor(settings: ProcessorSettings, task: Task, table: TableReader, isNew: boolean) {
    this.table = table
    this.#settings = settings
    this.#task = task
    this.#mayAwaitFirstRecord = isNew && table.settings.fillers.length === 0
  }

  /** Lookups before this time find all that they can. */
  get completeBefore(): number {
    return Math.min(this.table.completeBefore, this.#pendingFrom)
  }

  /** Reads the table for lookups at `time`. `hasRecords`: the inputs have got records since the last call. */
  async read(time: number, hasRecords: boolean): Promise<void> {
    const { table } = this
    const awaited = new Set<string>()
    let pendingFrom = LATER
    let hasWaited = false
    const waits = hasRecords || time >= this.#pendingFrom
    for (let isRead = false; ; isRead = true) {
      const fillers = [...table.fillers.values()].filter(({ name }) => !awaited.has(name))
      if (isRead && (fillers.length === 0 || !waits)) break
      for (const filler of waits ? fillers : []) {
        awaited.add(filler.name)
        if (await this.#isCircular(filler.name)) continue
        hasWaited = true
        pendingFrom = Math.min(pendingFrom, await this.#await(filler, time))
      }
      const count = table.fillers.size
      await table.read(time, hasWaited)
      if (hasRecords && this.#mayAwaitFirstRecord) await this.#awaitFirstRecord(time)
      // The filler may look up a table that we fill. It learns from our offsets that it must not wait for us too.
      if (table.fillers.size > count) this.#task.requestCommit()
    }
    if (waits) this.#pendingFrom = pendingFrom
    for (const name of table.missedFillers) await this.#reportMissed(name)
  }

  async #reportMissed(filler: string): Promise<void> {
    const { table } = this
    table.missedFillers.delete(filler)
    if (await this.#isCircular(filler, 0)) return
    const text = `The table '${table.settings.topic.name}' of ${this.#settings.owner} was looked up before the processor '${filler}' had written to it, so those lookups may have missed values. To make them wait from the start, give the table that processor as 'filledBy'.`
    warnOnce(this.#task.client, text, text)
  }

  /** When processors start together, the table is still empty, and so its filler is unknown. */
  async #awaitFirstRecord(time: number): Promise<void> {
    this.#mayAwaitFirstRecord = false
    const { table } = this
    if (!table.isEmpty) return
    const hasCome = (): Promise<boolean> => table.read(time, true).then(() => !table.isEmpty)
    await awaitOtherProcessors(this.#task, this.#settings, { isKnown: () => false, hasCome })
  }

  /** Resolves, once that is after `time`, with the time from which the filler's outputs are still missing. */
  async #await(filler: KnownProcessor, time: number): Promise<number> {
    const task = this.#task
    const { client, signal } = task
    const { owner } = this.#settings
    const waiter = { owner, what: 'lookups', isCircular: () => this.#isCircular(filler.name) }
    const { upstream } = await readGroup(client, filler.name, owner)
    const chain = [...upstream.map((name) => ({ name, inputs: [] })), filler]
    for (;;) {
      let pendingFrom = LATER
      for (const each of chain) {
        const group = await catchUp(task, each, waiter)
        if (group === undefined) return LATER
        const own = Math.min(...group.frontiers.flatMap((it) => (it ? this.#pendingIn(it) : [])))
        if (own <= time) warnOfStandstill(client, each.name, group, waiter)
        pendingFrom = Math.min(pendingFrom, own)
      }
      if (pendingFrom > time) return pendingFrom
      await sleep(client.doors, POLL_MS)
      signal.throwIfAborted()
      if (await waiter.isCircular()) return LATER
    }
  }

  /** A table with a function `timestamp` has other times than its filler, so any of its lookups may need a key. */
  #pendingIn({ blocked, closing }: { readonly blocked: number; readonly closing: number }): number {
    if (this.table.settings.timestamp !== undefined) return blocked < LATER ? NEVER : LATER
    return this.table.hasWindowResults ? Math.min(blocked, closing) : blocked
  }

  /** Whether the filler waits for this processor, through inputs or tables. */
  async #isCircular(filler: string, ageMsMax: number = POLL_MS): Promise<boolean> {
    const { name, owner } = this.#settings
    const names = new Set([filler])
    for (const each of names) {
      if (names.has(name) || names.has(ANY_PROCESSOR) || names.size > DEPENDENCIES_MAX) return true
      const { upstream, fillers } = await readGroup(this.#task.client, each, owner, ageMsMax)
      for (const other of [...upstream, ...fillers]) names.add(other)
    }
    return false
  }
}
