// Appends that belong to transactions, at a leader: `Verifications` decides which wait for their coordinator, this
// performs. One instance lasts for as long as the replica leads without interruption, since only then it sees every
// marker.
import { errorCodes } from '@actorlog/protocol'
import { RecordBatch } from '@actorlog/records'
import type { Block, Context, ReplyTo } from '@actorlog/runtime'
import { type VerificationEffect, Verifications } from '@actorlog/transactions'
import type { AppendAnswer, AppendRequest } from '../protocols/partition-protocol.ts'
import { refused } from './append-answers.ts'
import {
  askCoordinator,
  type CheckAnswer,
  type CheckCarry,
  type CheckMessages,
  checkErrorOf,
} from './coordinator-check.ts'
import type { LeadingMessages } from './leading.ts'
import type { ReplicaParts } from './partition.ts'

/** The most producers whose refused first batch is remembered. */
const FIRST_SEQUENCES_MAX = 1024
const NO_LEADER = { leaderId: -1, leaderEpoch: -1 }

type AppendContext = Context<CheckMessages & LeadingMessages>

/** An append, and whom to answer. */
export type AskedAppend = AppendRequest & { readonly replyTo: ReplyTo<AppendAnswer> }

interface Held {
  readonly request: AskedAppend
  readonly batch: Uint8Array
  /** Keeps the memory of the batch. */
  readonly block: Block | undefined
}

/** The transactional appends of one leadership. */
export class TransactionalAppends {
  readonly #props: ReplicaParts
  readonly #write: (request: AskedAppend, context: AppendContext) => void
  readonly #held = new Verifications<Held>()
  /**
   * The log accepts any sequence from a producer that it does not know. If the first batch of such a producer could not
   * be verified, a later one must not be written before its retry.
   */
  readonly #firstSequences = new Map<number, { epoch: number; sequence: number }>()

  /** `write` appends and answers. */
  constructor(props: ReplicaParts, write: (request: AskedAppend, context: AppendContext) => void) {
    this.#props = props
    this.#write = write
  }

  /** Appends a batch of a transaction, or its marker, now or after its verification. */
  append(request: AskedAppend, batch: Uint8Array, context: AppendContext): void {
    const producerId = RecordBatch.producerId(batch, 0)
    const producerEpoch = RecordBatch.producerEpoch(batch, 0)
    const { transaction } = request
    if (transaction?.type !== 'verify') {
      if (transaction?.raisesEpoch === false)
        this.#held.markerWritten({ producerId, producerEpoch })
      return this.#write(request, context)
    }
    const known = this.#props.log.producer(producerId)
    const isOpen = known?.epoch === producerEpoch && known.transactionStartOffset !== -1
    if (isOpen && !this.#held.isHolding(producerId)) return this.#write(request, context)
    const block = context.arena.blockOf(batch)
    block?.retain()
    const { transactionalId, verifyOnly } = transaction
    const verification = { transactionalId, producerId, producerEpoch, verifyOnly }
    this.#perform(this.#held.hold(verification, { request, batch, block }), context)
  }

  /** `answer` is undefined if the ask has failed. */
  answered(answer: CheckAnswer | undefined, carry: CheckCarry, context: AppendContext): void {
    if (carry.asker !== this) return
    this.#perform(this.#held.answered(carry.producerId, checkErrorOf(answer)), context)
  }

  /** The leadership has ended: all held appends fail. */
  resign(errorCode: number, context: AppendContext): void {
    for (const { request, block } of this.#held.clear()) {
      context.reply(request.replyTo, refused(errorCode, NO_LEADER))
      block?.release()
    }
  }

  #perform(effects: readonly VerificationEffect<Held>[], context: AppendContext): void {
    const { view, topicName: topic, index: partition } = this.#props
    let performed = 0
    try {
      for (const effect of effects) {
        if (effect.type === 'release') this.#release(effect.write, effect.errorCode, context)
        else if (
          !askCoordinator(effect.verification, { asker: this, view, topic, partition }, context)
        ) {
          this.answered(
            undefined,
            { asker: this, producerId: effect.verification.producerId },
            context,
          )
        }
        performed += 1
      }
    } finally {
      for (const [at, effect] of effects.entries()) {
        if (effect.type !== 'release') continue
        effect.write.block?.release()
        // Only a failure of the disk ends the loop early.
        if (at < performed) continue
        context.reply(
          effect.write.request.replyTo,
          refused(errorCodes.KAFKA_STORAGE_ERROR, NO_LEADER),
        )
      }
    }
  }

  #release({ request, batch }: Held, verdict: number, context: AppendContext): void {
    const errorCode = this.#errorOf(request, batch, verdict)
    if (errorCode === errorCodes.NONE) return this.#write(request, context)
    // As in Kafka, only the log's own refusals tell where it starts.
    const logStartOffset = verdict === errorCodes.NONE ? this.#props.log.logStartOffset : -1
    context.reply(request.replyTo, { ...refused(errorCode, NO_LEADER), logStartOffset })
  }

  #errorOf({ transaction }: AskedAppend, batch: Uint8Array, verdict: number): number {
    const producerId = RecordBatch.producerId(batch, 0)
    if (this.#props.log.producer(producerId) !== undefined) return verdict
    const epoch = RecordBatch.producerEpoch(batch, 0)
    const sequence = RecordBatch.baseSequence(batch, 0)
    if (transaction?.type === 'verify' && !transaction.verifyOnly) {
      // Such a producer begins each transaction at 0.
      return verdict || (sequence === 0 ? errorCodes.NONE : errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER)
    }
    const first = this.#firstSequences.get(producerId)
    if (first?.epoch === epoch && first.sequence < sequence) {
      return verdict || errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER
    }
    this.#firstSequences.delete(producerId)
    if (verdict === errorCodes.NONE) return verdict
    const [oldest = -1] = this.#firstSequences.keys()
    if (this.#firstSequences.size >= FIRST_SEQUENCES_MAX) this.#firstSequences.delete(oldest)
    this.#firstSequences.set(producerId, { epoch, sequence })
    return verdict
  }
}
