// Outputs: effects as plain data, for the actor to perform in order.

import type { GroupResponse } from './call.ts'
import type { GroupRecord } from './group-record.ts'
import type { ShareStateEffect } from './share/state-requests.ts'

/** The producer whose transaction a write belongs to. With a marker, the write has no records and ends it. */
export interface TransactionalWrite {
  readonly producerId: number
  readonly producerEpoch: number
  readonly marker?: {
    readonly committed: boolean
    readonly coordinatorEpoch: number
    readonly transactionVersion: number
  }
}

/** Why the coordinator has removed a member. Only the timing 'fast' removes a member for being 'disconnected'. */
export interface Removal {
  readonly cause:
    | 'session-timeout'
    | 'rebalance-timeout'
    | 'join-timeout'
    | 'disconnected'
    | 'group-full'
  readonly timeoutMs?: number
}

/** An effect of a decision. */
export type GroupEffect<Waiter> =
  /** Write these records as one batch; report the result with `written` or `writeFailed`. */
  | {
      readonly type: 'append'
      readonly write: number
      readonly records: readonly GroupRecord[]
      readonly transaction?: TransactionalWrite
    }
  | { readonly type: 'reply'; readonly waiter: Waiter; readonly response: GroupResponse }
  | ShareStateEffect
  /** For the history: a member is gone, and has not asked to leave. */
  | {
      readonly type: 'memberRemoved'
      readonly groupId: string
      readonly memberId: string
      readonly removal: Removal
    }
  /** Call `timerFired` after that time; replaces the previous timer. */
  | { readonly type: 'startTimer'; readonly afterMs: number }
