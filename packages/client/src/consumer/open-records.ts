// The records of one partition that a run has taken and that no commit may cover yet. They finish in any order; the
// partition's done offset moves only over a prefix without gaps.

import { setMaxListeners } from 'node:events'
import type { Taken } from './delivery.ts'
import type { PartitionFlow } from './partition-flow.ts'

/** A record that a run has taken. The lists are linked, since taking the first entry of a Map repeatedly is slow. */
export interface OpenRecord {
  readonly taken: Taken
  /** Records with the same key wait for each other. */
  readonly key: string | undefined
  isDone: boolean
  /** The next one of the partition. */
  next: OpenRecord | undefined
  nextWithKey: OpenRecord | undefined
}

/** One partition in a run. */
export class OpenRecords {
  readonly flow: PartitionFlow
  readonly #lost = new AbortController()
  /** The ends of the list, which is in the order of the offsets. */
  #first: OpenRecord | undefined
  #last: OpenRecord | undefined
  #size = 0
  /** For each key that is being handled, its newest record. */
  readonly #lastByKey = new Map<string, OpenRecord>()

  constructor(flow: PartitionFlow) {
    this.flow = flow
    // Every running handler may listen.
    setMaxListeners(0, this.#lost.signal)
  }

  get size(): number {
    return this.#size
  }

  /** Aborted when the partition is no longer ours. */
  get lost(): AbortSignal {
    return this.#lost.signal
  }

  /** Adds the partition's next record, and returns it unless it must wait for an earlier one with its key. */
  add(taken: Taken, key: string | undefined): OpenRecord | undefined {
    const record = { taken, key, isDone: false, next: undefined, nextWithKey: undefined }
    if (this.#last === undefined) this.#first = record
    else this.#last.next = record
    this.#last = record
    this.#size += 1
    if (key === undefined) return record
    const earlier = this.#lastByKey.get(key)
    this.#lastByKey.set(key, record)
    if (earlier === undefined) return record
    earlier.nextWithKey = record
    return undefined
  }

  /** Marks a record as done; returns the next one with its key, which may start now. */
  done(record: OpenRecord): OpenRecord | undefined {
    const { key, nextWithKey } = record
    record.isDone = true
    // The links of a record that is old would keep its successors alive until a full garbage collection.
    record.nextWithKey = undefined
    if (key !== undefined && nextWithKey === undefined) this.#lastByKey.delete(key)
    for (let first = this.#first; first?.isDone; first = this.#first) {
      this.#first = first.next
      first.next = undefined
      this.#size -= 1
      const { round, nextOffset, leaderEpoch } = first.taken
      // After a seek, earlier records say nothing about the position.
      if (round === this.flow.round) this.flow.done(nextOffset, leaderEpoch)
    }
    if (this.#first === undefined) this.#last = undefined
    return nextWithKey
  }

  /** Forgets all open records; they are fetched and delivered again. None may be running. */
  takeBack(): void {
    const { doneOffset, position } = this.flow
    if (this.size > 0 && doneOffset !== undefined && position !== undefined) {
      this.flow.rewind(doneOffset)
    }
    this.#first = undefined
    this.#last = undefined
    this.#size = 0
    this.#lastByKey.clear()
  }

  lose(reason: unknown): void {
    this.#lost.abort(reason)
  }
}
