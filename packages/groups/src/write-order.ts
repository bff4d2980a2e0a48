// When a write may be sent to the partition. The records of a modern group are changes that build on each other: if one
// write failed and the next succeeded, the log could give a partition to two members. So a group has one batch at the
// partition at a time, and a failure also fails the writes that wait. Writes are always sent in the order of their
// numbers; those that have waited are sent as one batch, which has the number of the last.
import type { GroupEffect } from './effects.ts'
import { encodeGroupRecord } from './group-record.ts'

/** Writes are combined up to this size, far below the limit of a batch. */
const COMBINED_BYTES_MAX = 131_072

type Append<W> = Extract<GroupEffect<W>, { type: 'append' }>

interface Held<W> {
  readonly effect: Append<W>
  /** The modern groups that it changes. */
  readonly groupIds: ReadonlySet<string>
}

/** What a batch that has failed takes with it. */
export interface Failure {
  /** The writes in the batch, oldest first. */
  readonly writes: readonly number[]
  /** Writes that were never sent. */
  readonly unsent: readonly number[]
  /** The modern groups that lose records. */
  readonly groupIds: ReadonlySet<string>
}

/** The writes of one shard that are sent or wait. */
export class WriteOrder<W> {
  #held: Held<W>[] = []
  /** The writes of each batch at the partition, except plain ones that were sent at once. */
  readonly #sent = new Map<number, readonly Held<W>[]>()
  /** Per modern group, its batch at the partition. */
  readonly #busy = new Map<string, number>()
  /** Per modern group, its newest batch that timed out and is not known to be replicated. */
  readonly #late = new Map<string, number>()

  /** Returns the batches to send now. `groupIds` are the modern groups that the write changes. */
  add(effect: Append<W>, groupIds: ReadonlySet<string>): Append<W>[] {
    if (groupIds.size === 0 && this.#held.length === 0) return [effect]
    this.#held.push({ effect, groupIds })
    return this.#release()
  }

  /** The newest write of a modern group that is not known to be replicated. */
  newestOf(groupId: string): number | undefined {
    const held = this.#held.findLast(({ groupIds }) => groupIds.has(groupId))
    return held?.effect.write ?? this.#busy.get(groupId) ?? this.#late.get(groupId)
  }

  /** Returns the writes in the batch, oldest first, and the batches to send now. */
  replicated(batch: number): { readonly writes: readonly number[]; readonly next: Append<W>[] } {
    const { writes } = this.#end(batch)
    for (const [groupId, late] of this.#late) if (late < batch) this.#late.delete(groupId)
    return { writes, next: this.#release() }
  }

  failed(batch: number, isInLog: boolean): Failure {
    const { writes, groupIds: own } = this.#end(batch)
    if (own.length === 0) return { writes, unsent: [], groupIds: new Set() }
    if (isInLog) for (const groupId of own) this.#late.set(groupId, batch)
    const held = this.#held
    this.#held = []
    return {
      writes,
      unsent: held.map(({ effect }) => effect.write),
      groupIds: new Set([...(isInLog ? [] : own), ...groupIdsOf(held)]),
    }
  }

  #end(batch: number): {
    readonly writes: readonly number[]
    readonly groupIds: readonly string[]
  } {
    const parts = this.#sent.get(batch)
    if (parts === undefined) return { writes: [batch], groupIds: [] }
    this.#sent.delete(batch)
    const groupIds = groupIdsOf(parts)
    for (const groupId of groupIds) this.#busy.delete(groupId)
    return { writes: parts.map(({ effect }) => effect.write), groupIds }
  }

  #release(): Append<W>[] {
    const batches: Append<W>[] = []
    for (;;) {
      const parts = this.#held.splice(0, this.#batchLength())
      const last = parts.at(-1)?.effect
      if (last === undefined) return batches
      this.#sent.set(last.write, parts)
      for (const groupId of groupIdsOf(parts)) this.#busy.set(groupId, last.write)
      batches.push({ ...last, records: parts.flatMap(({ effect }) => effect.records) })
    }
  }

  /** How many of the waiting writes make the next batch. */
  #batchLength(): number {
    let sizeBytes = 0
    for (const [at, { effect, groupIds }] of this.#held.entries()) {
      if ([...groupIds].some((groupId) => this.#busy.has(groupId))) return at
      // The batch of a transaction has its producer's id.
      if (effect.transaction !== undefined || this.#held.length === 1) return Math.max(at, 1)
      for (const { key, value } of effect.records.map(encodeGroupRecord)) {
        sizeBytes += key.length + (value?.length ?? 0)
      }
      if (sizeBytes > COMBINED_BYTES_MAX) return Math.max(at, 1)
    }
    return this.#held.length
  }
}

function groupIdsOf<W>(writes: readonly Held<W>[]): string[] {
  return writes.flatMap(({ groupIds }) => [...groupIds])
}
