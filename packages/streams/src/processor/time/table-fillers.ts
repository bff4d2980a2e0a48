// Makes the lookups in a table wait for the processors that fill it. Their groups tell how far they have come.
//
// Nothing declares where a processor writes, so a filler is known from its first record in the table, or from the
// option `filledBy`.
import type { Client } from '@actorlog/client'
import { sleep } from '../../cluster/thread-client.ts'
import type { Task } from '../../engine/program/program.ts'
import type { KnownProcessor, ProcessorSettings } from '../settings.ts'
import type { TableReader } from '../tables/table-reader.ts'
import { catchUp, POLL_MS, readGroup, warnOfStandstill } from './upstream-group.ts'

const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY
const CHANGELOG = '-changelog'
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

  /** `isNew`: the task's partition has never been committed. */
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
    const waits = hasRecords || time >= this.#pendingFrom
    for (let isRead = false; ; isRead = true) {
      const fillers = [...table.fillers.values()].filter(({ name }) => !awaited.has(name))
      if (isRead && (fillers.length === 0 || !waits)) break
      for (const filler of waits ? fillers : []) {
        awaited.add(filler.name)
        pendingFrom = Math.min(pendingFrom, await this.#await(filler, time))
      }
      const count = table.fillers.size
      await table.read(time, awaited.size > 0)
      if (hasRecords && this.#mayAwaitFirstRecord) await this.#awaitFirstRecord(time)
      // The filler may look up a table that we fill. It learns from our offsets that it must not wait for us too.
      if (table.fillers.size > count) this.#task.requestCommit()
    }
    if (waits) this.#pendingFrom = pendingFrom
  }

  /** When processors start together, the table is still empty, and so its filler is unknown. */
  async #awaitFirstRecord(time: number): Promise<void> {
    this.#mayAwaitFirstRecord = false
    const { table } = this
    const { client, signal } = this.#task
    if (!table.isEmpty || !(await hasOtherProcessors(client, this.#settings.changelog))) return
    const { clock } = client.doors
    for (const end = clock.now() + this.#settings.idleMs; table.isEmpty && clock.now() < end; ) {
      await sleep(client.doors, Math.min(POLL_MS, end - clock.now()))
      signal.throwIfAborted()
      await table.read(time, false)
    }
  }

  /** Resolves, once that is after `time`, with the time from which the filler's outputs are still missing. */
  async #await(filler: KnownProcessor, time: number): Promise<number> {
    const task = this.#task
    const { client, signal } = task
    const { owner } = this.#settings
    const waiter = { owner, what: 'lookups', isCircular: () => this.#isCircular(filler.name) }
    if (await waiter.isCircular()) return LATER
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
  async #isCircular(filler: string): Promise<boolean> {
    const { name, owner } = this.#settings
    const names = new Set([filler])
    for (const each of names) {
      if (names.has(name) || names.size > DEPENDENCIES_MAX) return true
      const { upstream, fillers } = await readGroup(this.#task.client, each, owner)
      for (const other of [...upstream, ...fillers]) names.add(other)
    }
    return false
  }
}

/** Each processor creates its changelog before it runs. Without another one, a table that is empty stays so. */
async function hasOtherProcessors(client: Client, ownChangelog: string): Promise<boolean> {
  const topics = await client.admin.listTopics()
  return topics.some(({ name }) => name.endsWith(CHANGELOG) && name !== ownChangelog)
}
