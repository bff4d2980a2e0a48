// Inputs and outputs of the share partitions that a broker leads: what they read of the broker, and their effects.
import type { Uuid } from '@actorlog/bytes'
import type { Millis } from '@actorlog/io-interfaces'
import type { ShareFetchResponseInput } from '@actorlog/protocol/client'
import type { DeadLetterCause } from './dead-letter-batch.ts'
import type { DeadLetterPolicy, DeadLetterTopic } from './dead-letter-topic.ts'
import type { AbortedTransaction } from './log-batches.ts'
import type { DeliveryEnd, DeliverySettings } from './share-partition.ts'
import type { TopicIdPartition } from './share-sessions.ts'
import type { SharePartitionKey, StateCall } from './state-calls.ts'

/** A group's settings. */
export interface ShareGroupSettings extends DeliverySettings {
  /** `latest`, `earliest` or `by_duration:` and an ISO 8601 duration. */
  readonly autoOffsetReset: string
  readonly readCommitted: boolean
  /** Empty for none. Records that are stored as archiving go there even without `hasDeadLetters`. */
  readonly deadLetterTopicName: string
  /** A dead letter has the key and the value of its record. */
  readonly copiesRecords: boolean
}

/** The leader of a partition; `errorCode` says why it is not this broker. */
export interface Leadership {
  readonly errorCode: number
  readonly leaderId: number
  readonly leaderEpoch: number
}

/** What share partitions read of their broker, again for each decision. */
export interface ShareBroker {
  readonly sessionsMax: number
  readonly fetchBytesMax: number
  settings(groupId: string): ShareGroupSettings
  leadership(topicId: Uuid, partition: number): Leadership
  topicName(topicId: Uuid): string
  deadLetterPolicy(): DeadLetterPolicy
  /** Undefined if there is no topic of that name. */
  deadLetterTopic(name: string): DeadLetterTopic | undefined
}

/** The time of a call: `now` is monotonic and drives timers, `timestamp` is wall-clock time. */
export interface ShareTime {
  readonly now: Millis
  readonly timestamp: number
}

/** The result of a `readLog` effect. */
export interface LogRead {
  readonly errorCode: number
  readonly logStartOffset: number
  readonly records: readonly Uint8Array[]
  readonly abortedTransactions: readonly AbortedTransaction[] | null
}

/** Identifies the share partition that an effect belongs to, as long as it is loaded; returned with the result. */
export type PartitionHandle = number

interface OfLog extends TopicIdPartition {
  readonly handle: PartitionHandle
  readonly leaderEpoch: number
}

/** A read of at least one batch. */
export interface LogRange extends OfLog {
  readonly fetchOffset: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly readCommitted: boolean
}

/** What became of the dead letters of `records` of the offsets. */
export interface DeadLetterReport extends SharePartitionKey {
  readonly deadLetterTopic: string
  readonly cause: DeadLetterCause
  readonly firstOffset: number
  readonly lastOffset: number
  readonly records: number
  /** So many have only headers, although the group copies records. */
  readonly uncopied: number
  /** Why the dead letters were given up; undefined if they are written. */
  readonly failure: string | undefined
}

/** An effect about dead letters. Each but the last is answered exactly once, with an error if need be. */
export type DeadLetterEffect =
  /** Report with `originalsRead`. */
  | ({ readonly type: 'readOriginals' } & LogRange)
  /** Report with `deadLettersAnswered`. */
  | {
      readonly type: 'createDeadLetterTopic'
      readonly handle: PartitionHandle
      readonly name: string
    }
  /** With acks=all; report with `deadLettersAnswered`. */
  | (TopicIdPartition & {
      readonly type: 'produceDeadLetters'
      readonly handle: PartitionHandle
      readonly leaderId: number
      readonly records: Uint8Array
    })
  | { readonly type: 'reportDeadLetters'; readonly report: DeadLetterReport }

/** For a history; only with the setting `isReported`. */
export type ShareReport = { readonly key: SharePartitionKey } & (
  | {
      readonly type: 'reportStart'
      /** The member whose fetch has loaded the share partition. */
      readonly memberId: string
      readonly offset: number
      /** 'commit' is the stored start. Undefined: the first offset, or that of a time. */
      readonly origin: 'end' | 'commit' | undefined
    }
  | { readonly type: 'reportEnds'; readonly ends: readonly DeliveryEnd[] }
)

/** An effect of a decision. Each of the first three is answered exactly once, with an error if need be. */
export type ShareEffect<Waiter> =
  /** Report with `stateAnswered`. */
  | { readonly type: 'callCoordinator'; readonly handle: PartitionHandle; readonly call: StateCall }
  /** As in ListOffsets; report with `offsetFound`. */
  | ({ readonly type: 'findOffset'; readonly timestamp: number } & OfLog)
  /** Report with `logRead`. After a read of fewer than `minBytes`, call `logChanged` when there is more. */
  | ({ readonly type: 'readLog' } & LogRange)
  /** The response to a ShareAcknowledge has the same form, with its errors in `acknowledgeErrorCode`. */
  | { readonly type: 'reply'; readonly waiter: Waiter; readonly response: ShareFetchResponseInput }
  /** Call `timerFired` after that time; replaces the previous timer. */
  | { readonly type: 'startTimer'; readonly afterMs: number }
  | DeadLetterEffect
  | ShareReport
