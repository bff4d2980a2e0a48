// Where a read starts and stops in each partition. A partition whose leader is unavailable is looked up again while
// the others are read.

import type { Admin, TopicPartition } from '@actorlog/client'
import type { Warn } from '@actorlog/user-io'
import { partitionName } from '../partitions/partition-name.ts'
import { Unavailable } from '../unavailable.ts'
import type { OffsetRange } from './offset-range.ts'
import { type HeldPartition, heldPartitions, stableEnds } from './open-transactions.ts'
import { endsOf, hasEnd, type Offsets, startsOf } from './read-bounds.ts'

const LOOK_UP_MS = 30_000

/** What decides the bounds. */
export interface Wanted {
  /** Undefined in a group, which knows its starts. */
  readonly range: OffsetRange | undefined
  readonly exits: boolean
  readonly isolation: 'read_committed' | 'read_uncommitted'
  /** How long a read waits for transactions that are open at its start. Left out: it does not look for them. */
  readonly transactionWaitMs?: number | undefined
}

/** The bounds that are known so far. */
export class PartitionBounds {
  readonly starts: Map<string, bigint> = new Map()
  readonly ends: Map<string, bigint> = new Map()
  readonly hasEnd: boolean
  /** The partitions with a transaction that was still open after `transactionWaitMs`. */
  readonly held: HeldPartition[] = []
  readonly #wanted: Wanted
  readonly #open: Map<string, TopicPartition>
  #unavailable = new Unavailable()

  constructor(places: readonly TopicPartition[], wanted: Wanted) {
    this.#open = new Map(places.map((place) => [partitionName(place), place]))
    this.#wanted = wanted
    this.hasEnd = hasEnd(wanted.range, wanted.exits)
  }

  /** The partitions without bounds, and why; undefined if there are none. */
  get missing(): string | undefined {
    return this.#open.size === 0 ? undefined : (this.#unavailable.text ?? 'a topic was deleted')
  }

  /** False also for a partition that was added after the start. */
  isMissing(name: string): boolean {
    return this.#open.has(name)
  }

  /** Looks up the bounds that are missing. */
  async lookUp(admin: Admin, remainingMs: number, warn: Warn, signal?: AbortSignal): Promise<void> {
    const { range, isolation, transactionWaitMs } = this.#wanted
    const endsAt = performance.now() + remainingMs
    const unavailable = new Unavailable()
    const call = () => ({
      // The rest of the time is for reading.
      timeout: Math.min(LOOK_UP_MS, Math.ceil(Math.max(0, endsAt - performance.now()) / 2) + 1),
      onUnavailable: unavailable.add,
      ...(signal && { signal }),
    })
    let places = [...this.#open.values()]
    const find = async (): Promise<{ starts: Offsets | undefined; ends: Offsets | undefined }> => {
      const starts = range && (await startsOf(admin, places, range, isolation, warn, call))
      places = places.filter((place) => starts?.has(partitionName(place)) ?? true)
      const needsEnds = this.hasEnd || starts === undefined
      const ends = needsEnds ? await endsOf(admin, places, range, isolation, call) : undefined
      places = places.filter((place) => ends?.has(partitionName(place)) ?? true)
      return { starts, ends }
    }
    let { starts, ends } = await find()
    if (isolation === 'read_committed' && transactionWaitMs !== undefined) {
      const written = await endsOf(admin, places, range, 'read_uncommitted', call)
      const findHeld = async (): Promise<HeldPartition[]> =>
        heldPartitions(ends ?? (await endsOf(admin, places, range, isolation, call)), written)
      if ((await findHeld()).length > 0) {
        await stableEnds(admin, places, written, transactionWaitMs, call)
        // The start of the last records moves with the end.
        ;({ starts, ends } = await find())
        const held = await findHeld()
        this.held.push(...held.filter(({ name, end }) => (starts?.get(name) ?? 0n) < end))
      }
    }
    for (const name of (ends ?? starts)?.keys() ?? []) {
      const [start, end] = [starts?.get(name), ends?.get(name)]
      this.#open.delete(name)
      if (start !== undefined) this.starts.set(name, start)
      if (end !== undefined && this.hasEnd) this.ends.set(name, end)
    }
    this.#unavailable = unavailable
  }
}
