// The records of one partition that a run has taken and that no commit may cover yet. They finish in any order; the
// partition's done offset moves only over a prefix without gaps.

import { setMaxListeners } from 'node:events'
import type { Taken } from './delivery.ts'
import type { PartitionFlow } from './partition-flow.ts'

/** One partition in a run. */
export class OpenRecords {
  readonly flow: PartitionFlow
  readonly #lost = new AbortController()
  /** In the order of their offsets, each with whether it is done. */
  readonly #open = new Map<Taken, boolean>()
  /** For each key that is being handled, the records that wait for it. */
  readonly #waiting = new Map<string, Taken[]>()

  constructor(flow: PartitionFlow) {
    this.flow = flow
    // Every running handler may listen.
    setMaxListeners(0, this.#lost.signal)
  }

  get size(): number {
    return this.#open.size
  }

  /** Aborted when the partition is no longer ours. */
  get lost(): AbortSignal {
    return this.#lost.signal
  }

  /** Adds the partition's next record; returns whether it may start, or must wait for an earlier one with its key. */
  add(taken: Taken, key: string | undefined): boolean {
    this.#open.set(taken, false)
    if (key === undefined) return true
    const waiting = this.#waiting.get(key)
    if (waiting === undefined) this.#waiting.set(key, [])
    else waiting.push(taken)
    return waiting === undefined
  }

  /** Marks a record as done; returns the next one with its key, which may start now. */
  done(taken: Taken, key: string | undefined): Taken | undefined {
    this.#open.set(taken, true)
    for (const [first, isDone] of this.#open) {
      if (!isDone) break
      this.#open.delete(first)
      // After a seek, earlier records say nothing about the position.
      if (first.round === this.flow.round) this.flow.done(first.nextOffset, first.leaderEpoch)
    }
    if (key === undefined) return undefined
    const next = this.#waiting.get(key)?.shift()
    if (next === undefined) this.#waiting.delete(key)
    return next
  }

  /** Forgets all open records; they are fetched and delivered again. None may be running. */
  takeBack(): void {
    const { doneOffset, position } = this.flow
    if (this.size > 0 && doneOffset !== undefined && position !== undefined) {
      this.flow.rewind(doneOffset)
    }
    this.#open.clear()
    this.#waiting.clear()
  }

  lose(reason: unknown): void {
    this.#lost.abort(reason)
  }
}
