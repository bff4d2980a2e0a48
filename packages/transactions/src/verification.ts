// Holds back the first writes of a transaction to a partition until its coordinator has confirmed that the partition
// is part of it (KIP-890). A late write would otherwise open a transaction that nobody ends, and readers of committed
// records would wait forever. Writes of one producer are released in the order of their arrival.
import { sometimes } from '@actorlog/assert'
import { errorCodes } from '@actorlog/protocol'
import type { ProducerEpoch } from './transaction.ts'

/** The most writes held for one partition; producers retry the others. */
const HELD_MAX = 4096

/** What a partition's leader asks a coordinator. */
export interface Verification extends ProducerEpoch {
  readonly transactionalId: string
  /** False if the producer leaves it to the broker to add the partition (transaction version 2). */
  readonly verifyOnly: boolean
}

/** An effect of a decision. Perform them in order. */
export type VerificationEffect<Write> =
  /** Ask the coordinator, and report its answer with `answered`, even if none comes. */
  | { readonly type: 'verify'; readonly verification: Verification }
  /** Perform the write now if the error is NONE; otherwise refuse it. */
  | { readonly type: 'release'; readonly write: Write; readonly errorCode: number }

interface Held<Write> {
  readonly verification: Verification
  readonly write: Write
}

interface Queue<Write> {
  /** The coordinator is being asked about the first. */
  readonly writes: Held<Write>[]
  /** A marker has ended a transaction of this epoch since then, so the answer may be out of date. */
  isOvertaken: boolean
}

/** The writes to one partition that wait for coordinators. */
export class Verifications<Write> {
  readonly #queues = new Map<number, Queue<Write>>()
  #count = 0

  /** Whether writes of the producer are held, which a further one must not overtake. */
  isHolding(producerId: number): boolean {
    return this.#queues.has(producerId)
  }

  hold(verification: Verification, write: Write): VerificationEffect<Write>[] {
    if (this.#count >= HELD_MAX) {
      return [{ type: 'release', write, errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }]
    }
    this.#count += 1
    const queue = this.#queues.get(verification.producerId)
    if (queue === undefined) return this.#ask([{ verification, write }])
    queue.writes.push({ verification, write })
    return []
  }

  /** A marker was written. One that bumps the epoch need not be reported: the log refuses the older epoch. */
  markerWritten({ producerId, producerEpoch }: ProducerEpoch): void {
    const queue = this.#queues.get(producerId)
    if (queue?.writes[0]?.verification.producerEpoch === producerEpoch) queue.isOvertaken = true
  }

  /** The coordinator's answer to the last `verify` for this producer. */
  answered(producerId: number, answer: number): VerificationEffect<Write>[] {
    const queue = this.#queues.get(producerId)
    const asked = queue?.writes[0]?.verification
    if (queue === undefined || asked === undefined) return []
    this.#queues.delete(producerId)
    const isStale = answer === errorCodes.NONE && queue.isOvertaken
    if (isStale) sometimes('transaction.verificationOvertaken')
    const errorCode = isStale ? errorCodes.INVALID_TXN_STATE : answer
    const other = queue.writes.findIndex(({ verification }) => !isSame(verification, asked))
    const settled = queue.writes.splice(0, other === -1 ? queue.writes.length : other)
    this.#count -= settled.length
    const released = settled.map(({ write }) => ({ type: 'release', write, errorCode }) as const)
    return [...released, ...this.#ask(queue.writes)]
  }

  /** Removes all held writes and returns them. Answers to questions asked so far must not be reported. */
  clear(): Write[] {
    const held = [...this.#queues.values()].flatMap(({ writes }) => writes)
    this.#queues.clear()
    this.#count = 0
    return held.map(({ write }) => write)
  }

  #ask(writes: Held<Write>[]): VerificationEffect<Write>[] {
    const verification = writes[0]?.verification
    if (verification === undefined) return []
    this.#queues.set(verification.producerId, { writes, isOvertaken: false })
    return [{ type: 'verify', verification }]
  }
}

function isSame(one: Verification, other: Verification): boolean {
  return (
    one.producerEpoch === other.producerEpoch &&
    one.transactionalId === other.transactionalId &&
    one.verifyOnly === other.verifyOnly
  )
}
