// Estimates when a coordinator has completed the last transaction. Pure.
//
// A coordinator answers EndTxn after one replicated write, and needs two more before it lets the next transaction
// begin: the markers, and its own record of the end. Until then it refuses the first batch of a partition (KIP-890).
// A batch right behind the refused one arrives out of order, which Apache Kafka logs as an error with a stack trace.
// Sending the first batch alone avoids that, and costs a round trip. So batches leave together only if the coordinator
// will have finished when they arrive, as on a slow link to a quick cluster.

import type { Millis } from '@actorlog/io-interfaces'

/** The two writes that follow the answer, with a margin of as much again. */
const writesAfterAnswer = 4
/** The part of an estimate that carries over to the next transaction, since a busy cluster is slow only at times. */
const carriedOver = 0.98

/** One producer's estimate. A wrong estimate costs a retry or a round trip, and never a record. */
export class TransactionCompletion {
  /** When the coordinator sent its answer, less the way of a request to it; undefined once completion is certain. */
  #answeredAt: Millis | undefined
  #takesMs = 0

  /** EndTxn was answered at `now`, after `tookMs`, of which the link explains `roundTripMs`. */
  answered(now: Millis, tookMs: number, roundTripMs: number): void {
    const writeMs = Math.max(0, tookMs - roundTripMs)
    this.#answeredAt = now - roundTripMs
    this.#takesMs = Math.max(writesAfterAnswer * writeMs, carriedOver * this.#takesMs)
  }

  /** A batch was refused with CONCURRENT_TRANSACTIONS, so completion takes longer than it has had. */
  refused(now: Millis): void {
    if (this.#answeredAt === undefined) return
    this.#takesMs = Math.max(this.#takesMs, 2 * (now - this.#answeredAt))
  }

  /** The coordinator has accepted a part of the next transaction. */
  completed(): void {
    this.#answeredAt = undefined
  }

  /** Whether a request that leaves at `now` should find the last transaction complete. */
  isExpectedBy(now: Millis): boolean {
    return this.#answeredAt === undefined || now - this.#answeredAt >= this.#takesMs
  }
}
