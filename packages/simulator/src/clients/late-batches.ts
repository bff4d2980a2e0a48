// Batches from a producer that has lost track of its sequence: a retry that arrives long after its batch was
// acknowledged, or a gap in the numbers. The leader must refuse them, or recognize them as duplicates.
//
//   acknowledged ──▶ seconds later ──▶ once more, as it was
//                                  ├─▶ with numbers that leave a gap
//                                  ├─▶ as the first of the next epoch, which has to begin with 0
//                                  └─▶ as the first of an epoch that is over

import type { CallEnd, ClientParts } from '@actorlog/chaos/clients'
import { produceOf, SURELY_NOT } from '@actorlog/chaos/clients'
import { pick } from '@actorlog/chaos/plan'
import { errorCodes } from '@actorlog/protocol'
import { type ProduceResponse, produceApi } from '@actorlog/protocol/client'
import type { SendOperation } from '@actorlog/simulator-checkers/history'
import { type BatchIdentity, type BatchOptions, batchOf } from './producer-values.ts'

/** The share of acknowledged batches that are sent again. */
const RATE = 0.2
const LATE_MS_MAX = 12_000
/** Late batches pending at the same time. */
const WAITING_MAX = 20
/** Larger than any sequence number in a run. */
const GAP = 1_000_000

/** How batches are made, and the request timeout. */
export interface LateOptions extends Omit<BatchOptions, 'timestamp'> {
  readonly requestMs: number
}

/** Late batches of one producer. */
export class LateBatches {
  readonly #parts: ClientParts
  readonly #options: LateOptions
  readonly #waiting = new Set<() => void>()

  constructor(parts: ClientParts, options: LateOptions) {
    this.#parts = parts
    this.#options = options
  }

  /** The batch is in the log: it may be sent again. */
  acknowledged(send: SendOperation, identity: BatchIdentity): void {
    const { random, timer } = this.#parts.doors
    if (random.next() >= RATE || this.#waiting.size >= WAITING_MAX) return
    const again = pick(WAYS, random)
    const cancel = timer(random.below(LATE_MS_MAX), () => {
      this.#waiting.delete(cancel)
      this.#send(send, again(identity))
    })
    this.#waiting.add(cancel)
  }

  close(): void {
    for (const cancel of this.#waiting) cancel()
    this.#waiting.clear()
  }

  #send(send: SendOperation, identity: BatchIdentity): void {
    const { caller } = this.#parts
    const { requestMs: timeoutMs, valueBytes, codec } = this.#options
    const leader = caller.leaderOf(send.topic, send.partition)
    if (leader < 0) return
    const { timestamp, values } = send
    const records = batchOf(values, { valueBytes, codec, timestamp }, identity)
    const body = produceOf(caller, send, { acks: -1, timeoutMs }, records)
    send.isRepeated = true
    caller.call(leader, produceApi, body, { timeoutMs, shape: 'late' }, (end) => {
      send.isRepeated = !isRejected(end, send)
    })
  }
}

/** True when the batch was certainly not written again. */
function isRejected(end: CallEnd<ProduceResponse>, { baseOffset }: SendOperation): boolean {
  if ('failure' in end) return end.failure === 'unsent'
  const answer = end.response.responses[0]?.partitionResponses[0]
  if (answer === undefined) return false
  const isDuplicate = answer.errorCode === errorCodes.NONE && answer.baseOffset === baseOffset
  return isDuplicate || SURELY_NOT.has(answer.errorCode)
}

function behindGap(identity: BatchIdentity): BatchIdentity {
  return { ...identity, baseSequence: identity.baseSequence + GAP }
}

function nextEpoch(identity: BatchIdentity): BatchIdentity {
  return { ...identity, producerEpoch: identity.producerEpoch + 1, baseSequence: GAP }
}

function lastEpoch(identity: BatchIdentity): BatchIdentity {
  const { producerEpoch } = identity
  return producerEpoch === 0
    ? identity
    : { ...identity, producerEpoch: producerEpoch - 1, baseSequence: 0 }
}

const WAYS: readonly ((identity: BatchIdentity) => BatchIdentity)[] = [
  (identity) => identity,
  behindGap,
  nextEpoch,
  lastEpoch,
]
