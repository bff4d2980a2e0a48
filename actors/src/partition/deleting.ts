// DeleteRecords at the leader: raises its log start immediately, and answers when every live replica has done so.
import { errorCodes } from '@actorlog/protocol'
import { type DeletionAnswer, deletionOf, WaitingDeletions } from '@actorlog/replication'
import type { BaseContext, ReplyTo } from '@actorlog/runtime'
import type { DeletionRequest, RecordsDeleted } from '../protocols/partition-protocol.ts'
import type { Readers } from './readers.ts'
import type { ReplicaLog } from './replica-log.ts'

/** What the leadership provides. */
export interface DeletingOptions {
  readonly data: ReplicaLog
  readonly readers: Readers
  /** The lowest log start of all living replicas. */
  readonly lowWatermark: () => number
}

/** The deletions of one leadership; pending ones carry over when the replica leads the next epoch too. */
export class Deleting {
  readonly #options: DeletingOptions
  readonly #waiting: WaitingDeletions<ReplyTo<RecordsDeleted>>

  constructor(options: DeletingOptions, before?: Deleting) {
    this.#options = options
    this.#waiting = before === undefined ? new WaitingDeletions() : before.#waiting
  }

  delete(request: DeletionRequest, replyTo: ReplyTo<RecordsDeleted>, context: BaseContext): void {
    const { data, readers } = this.#options
    const { log, config } = data
    const mayDelete = config.isDeleted || !config.isCompacted
    const verdict = deletionOf(request.offset, { highWatermark: log.highWatermark, mayDelete })
    const { errorCode, offset } = verdict
    if (errorCode !== errorCodes.NONE || this.#waiting.isFull) {
      const refusal = errorCode || errorCodes.REQUEST_TIMED_OUT
      return context.reply(replyTo, { errorCode: refusal, lowWatermark: -1 })
    }
    if (offset > log.logStartOffset) {
      log.advanceLogStart(offset)
      // Followers learn of it from their fetch responses, and confirm it with their next fetch.
      readers.startMoved(context)
    }
    this.#waiting.add(offset, replyTo, context.now + request.timeoutMs)
    this.settle(context)
  }

  get isWaiting(): boolean {
    return this.#waiting.size > 0
  }

  /** A follower has fetched, or time has passed. */
  settle(context: BaseContext): void {
    if (this.#waiting.size === 0) return
    this.#answer(this.#waiting.settle(this.#options.lowWatermark(), context.now), context)
  }

  resign(errorCode: number, context: BaseContext): void {
    this.#answer(this.#waiting.takeAll(errorCode), context)
  }

  #answer(answers: readonly DeletionAnswer<ReplyTo<RecordsDeleted>>[], context: BaseContext): void {
    for (const { waiter, errorCode, lowWatermark } of answers) {
      context.reply(waiter, { errorCode, lowWatermark })
    }
  }
}
