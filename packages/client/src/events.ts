// What a client does or meets that no call reports: the events of the option `onEvent`.

import type { ActorlogError } from './errors.ts'

/** A request has failed and will be sent again. */
export interface RetryEvent {
  /** Tells this event from the others. */
  readonly type: 'retry'
  /** Describes the event for a log. */
  readonly message: string
  /** 'group' is joining and heartbeats; 'request' is any other call, which has its own timeout. */
  readonly operation: 'produce' | 'fetch' | 'group' | 'request'
  /** The number of the attempt that failed, from 1. */
  readonly attempt: number
  /** Why the attempt failed. */
  readonly error: ActorlogError
  /** The topic that the request was about, if any. */
  readonly topic?: string | undefined
  /** The partition that the request was about, if any. */
  readonly partition?: number | undefined
  /** The group that the request was about, if any. */
  readonly group?: string | undefined
}

/** A commit that no caller awaits has failed, so its records may be delivered again. */
export interface CommitFailedEvent {
  /** Tells this event from the others. */
  readonly type: 'commitFailed'
  /** Describes the event for a log. */
  readonly message: string
  /** The name of the group. */
  readonly group: string
  /** 'acknowledgement' is that of a share consumer. */
  readonly during: 'auto-commit' | 'revocation' | 'close' | 'acknowledgement'
  /** Why the commit failed. */
  readonly error: ActorlogError
}

/** A consumer's position no longer exists, and it continues at another. */
export interface OffsetResetEvent {
  /** Tells this event from the others. */
  readonly type: 'offsetReset'
  /** Describes the event for a log. */
  readonly message: string
  /**
   * Why the position is gone. 'truncated' means that a new leader lacks records that were fetched from the former one.
   */
  readonly reason: 'out-of-range' | 'truncated' | 'topic-recreated'
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition. */
  readonly partition: number
  /** The group of the consumer, if it has one. */
  readonly group?: string | undefined
  /** The offset that the consumer was about to read. */
  readonly from: bigint
  /** The offset at which it continues. */
  readonly to: bigint
}

/** The offsets from `from` up to, but not including, `to` will not be processed. */
export interface RecordsSkippedEvent {
  /** Tells this event from the others. */
  readonly type: 'recordsSkipped'
  /** Describes the event for a log. */
  readonly message: string
  /** 'out-of-range' follows an `offsetReset`. Processors give reasons of their own. */
  readonly reason: string
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition. */
  readonly partition: number
  /** The group of the consumer, if it has one. */
  readonly group?: string | undefined
  /** The first offset that is skipped. */
  readonly from: bigint
  /** The first offset after the skipped ones. */
  readonly to: bigint
}

/** A processor has put records among its dead letters, because their window had closed. */
export interface RecordsLateEvent {
  /** Tells this event from the others. */
  readonly type: 'recordsLate'
  /** Describes the event for a log. */
  readonly message: string
  /** The name of the processor. */
  readonly processor: string
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition. */
  readonly partition: number
  /** The offset of the first of them. */
  readonly offset: bigint
  /** The number of late records. */
  readonly count: number
}

/** A processor has looked up values at times that lie further back than the `history` of its table. */
export interface LookupsLateEvent {
  /** Tells this event from the others. */
  readonly type: 'lookupsLate'
  /** Describes the event for a log, and names the first of the records. */
  readonly message: string
  /** The name of the processor. */
  readonly processor: string
  /** The name of the table's topic. */
  readonly topic: string
  /** The number of such lookups. */
  readonly count: number
}

/** A processor has made lookups that may have missed a value of its table. */
export interface LookupsIncompleteEvent {
  /** Tells this event from the others. */
  readonly type: 'lookupsIncomplete'
  /** Describes the event for a log. */
  readonly message: string
  /** The name of the processor. */
  readonly processor: string
  /** The name of the table's topic. */
  readonly topic: string
  /**
   * 'max-wait': the processor that fills the table was still behind after the table's `maxWait`. Otherwise the topic
   * has lost records, of which one may have had the value.
   */
  readonly reason: 'max-wait' | 'compaction' | 'retention'
  /** With 'max-wait': the name of the processor that was behind. */
  readonly filler?: string | undefined
  /** The number of such lookups. */
  readonly count: number
}

/** A transaction is open in a partition, and no coordinator will end it. Readers of committed records wait there. */
export interface TransactionHangingEvent {
  /** Tells this event from the others. */
  readonly type: 'transactionHanging'
  /** Describes the event for a log, with the commands that end the transaction. */
  readonly message: string
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition. */
  readonly partition: number
  /** The first offset of the transaction. */
  readonly offset: bigint
  /** The id of its producer, if the client may read the topic. */
  readonly producerId?: bigint | undefined
  /** The transactional id of that producer, if a coordinator still has it. */
  readonly transactionalId?: string | undefined
  /** How the transaction has ended, if the client has a proof. */
  readonly outcome?: 'commit' | 'abort' | undefined
}

/** Every event has a `type` and a `message` for logs. Later versions may add types. */
export type ClientEvent =
  | RetryEvent
  | CommitFailedEvent
  | OffsetResetEvent
  | RecordsSkippedEvent
  | RecordsLateEvent
  | LookupsLateEvent
  | LookupsIncompleteEvent
  | TransactionHangingEvent
