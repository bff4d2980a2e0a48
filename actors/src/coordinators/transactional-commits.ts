// The calls of a group shard that belong to transactions: a TxnOffsetCommit waits until the transaction's coordinator
// has confirmed it, as the first batch for any other partition does.
import { type CallOf, type GroupCall, txnOffsetCommitRefused } from '@actorlog/groups'
import { errorCodes } from '@actorlog/protocol'
import type { Context, ReplyTo } from '@actorlog/runtime'
import { type VerificationEffect, Verifications } from '@actorlog/transactions'
import {
  askCoordinator,
  type CheckAnswer,
  type CheckCarry,
  type CheckMessages,
  checkErrorOf,
  isCoordinatorMissing,
} from '../partition/coordinator-check.ts'
import { OFFSETS_TOPIC } from '../view/broker-view.ts'
import type { GroupView } from './group-view.ts'
import { needsVerification } from './transaction-settings.ts'

/** The first version that knows TRANSACTION_ABORTABLE. */
const ABORTABLE_FROM = 4
/** The first version whose producers leave it to brokers to add the group's partition (KIP-890). */
const IMPLICIT_FROM = 5

/** A call, and whom to answer. */
export interface AskedCall<Call = GroupCall> {
  readonly call: Call
  readonly waiter: ReplyTo<{ readonly response: object }>
}

type Held = AskedCall<CallOf<'txnOffsetCommit'>>

/** Decides when the calls of one shard are passed to its coordinator; each method returns those to pass now. */
export class TransactionalCommits {
  readonly #view: GroupView
  readonly #partition: number
  readonly #held = new Verifications<Held>()

  constructor(view: GroupView, partition: number) {
    this.#view = view
    this.#partition = partition
  }

  admit({ call, waiter }: AskedCall, context: Context<CheckMessages>): AskedCall[] {
    if (call.api === 'writeTxnMarker' && call.request.transactionVersion < 2) {
      this.#held.markerWritten(call.request)
    }
    const verifyOnly = call.apiVersion < IMPLICIT_FROM
    if (call.api !== 'txnOffsetCommit' || !needsVerification(this.#view, verifyOnly)) {
      return [{ call, waiter }]
    }
    const { transactionalId, producerId, producerEpoch } = call.request
    const verification = { transactionalId, producerId, producerEpoch, verifyOnly }
    return this.#perform(this.#held.hold(verification, { call, waiter }), context)
  }

  /** `answer` is undefined if the ask has failed. */
  answered(
    answer: CheckAnswer | undefined,
    { producerId }: CheckCarry,
    context: Context<CheckMessages>,
  ): AskedCall[] {
    return this.#perform(this.#held.answered(producerId, checkErrorOf(answer)), context)
  }

  /** The shard stops: all held calls are sent to its successor. */
  stop(context: Context<CheckMessages>): void {
    for (const held of this.#held.clear()) refuse(held, errorCodes.NOT_COORDINATOR, context)
  }

  #perform(
    effects: readonly VerificationEffect<Held>[],
    context: Context<CheckMessages>,
  ): AskedCall[] {
    const at = { asker: this, view: this.#view, topic: OFFSETS_TOPIC, partition: this.#partition }
    return effects.flatMap((effect): AskedCall[] => {
      if (effect.type === 'verify') {
        const { verification } = effect
        if (askCoordinator(verification, at, context)) return []
        return this.answered(
          undefined,
          { asker: this, producerId: verification.producerId },
          context,
        )
      }
      if (effect.errorCode === errorCodes.NONE) return [effect.write]
      refuse(effect.write, shownError(effect.errorCode, effect.write.call.apiVersion), context)
      return []
    })
  }
}

function refuse({ call, waiter }: Held, errorCode: number, context: Context<CheckMessages>): void {
  context.reply(waiter, {
    response: txnOffsetCommitRefused(call.request, call.apiVersion, errorCode),
  })
}

function shownError(errorCode: number, apiVersion: number): number {
  // The others would send the client looking for another coordinator of its group.
  if (isCoordinatorMissing(errorCode)) return errorCodes.COORDINATOR_LOAD_IN_PROGRESS
  const isTooNew = errorCode === errorCodes.TRANSACTION_ABORTABLE && apiVersion < ABORTABLE_FROM
  return isTooNew ? errorCodes.INVALID_TXN_STATE : errorCode
}
