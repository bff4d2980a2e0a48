// The consumer interface: an async iterable of records, or of batches.
//
// A record is done when the loop asks for the next one; after `throw` or `break` the current one is not done. Commits
// cover only done records and happen in the background, before partitions are revoked, and on close: at-least-once
// delivery.

import type { DateOrInstant } from '@actorlog/io-interfaces'
import type { CallOptions, Duration } from '../duration.ts'
import type { RecordHeaders } from '../record-headers.ts'
import type { AnyTopic } from '../topic.ts'
import type { RecordHandler, RunOptions } from './run-options.ts'

/** One partition of a topic. */
export interface TopicPartition {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, from 0. */
  readonly partition: number
}

/** A place in the log of a partition: the records before `offset` lie behind it. */
export interface PartitionPosition extends TopicPartition {
  /** The offset of the next record. */
  readonly offset: bigint
}

/** A record with its position in the log. */
export interface ConsumedRecord<K, V> {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, from 0. */
  readonly partition: number
  /** The position of the record in its partition. */
  readonly offset: bigint
  /**
   * The time of the record. The producer sets it, or the broker if the topic's `message.timestamp.type` is
   * LogAppendTime.
   */
  readonly timestamp: Date
  /**
   * Present only if the producer wrote a time that no Date can hold, such as nanoseconds; `timestamp` is then invalid.
   */
  readonly rawTimestamp?: bigint
  /** Present only if the broker set the timestamp. */
  readonly timestampType?: 'LogAppendTime'
  /** The key, decoded by the topic's codec. For a topic given by name, it is bytes or null. */
  readonly key: K
  /** The value, decoded by the topic's codec. For a topic given by name, it is bytes or null. */
  readonly value: V
  /** The headers of the record. */
  readonly headers: RecordHeaders
  /** The epoch of the leader that appended the record (KIP-101). */
  readonly leaderEpoch: number
}

/** Records of one partition, in order. */
export interface ConsumedBatch<K, V> {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, from 0. */
  readonly partition: number
  /** The records, in the order of their offsets. */
  readonly records: readonly ConsumedRecord<K, V>[]
  /** Records between this batch and the end of the partition at the last fetch. */
  readonly lag: bigint
}

/**
 * Where to start reading: an end of the log, an offset, or the first record at or after a date. 'committed' is the
 * group's committed offset, or the earliest record if there is none.
 */
export type StartOffset = 'earliest' | 'latest' | 'committed' | DateOrInstant | bigint

/** How the leader of a classic group divides the partitions. */
export type AssignorName = 'range' | 'roundrobin' | 'cooperative-sticky'

/** Options of `client.consumer`. */
export interface ConsumerOptions<T extends AnyTopic | string | RegExp = AnyTopic | string> {
  /**
   * The topics to read: names, results of `topic()`, or regular expressions. An expression stands for every topic with
   * a match in its name, now or later, except Kafka's internal ones; their keys and values are bytes.
   */
  readonly topics: T | readonly T[]
  /** How often to look for added partitions and matching topics. Default 5 s with an expression, else 5 min. */
  readonly discoveryInterval?: Duration
  /** The group to join, whose members share the partitions. Without a group, the consumer reads all partitions. */
  readonly group?: string
  /**
   * With 'consumer' (KIP-848) the broker assigns, and a rebalance stops only the partitions that move. The group's
   * settings then replace `sessionTimeout` and `heartbeatInterval`, and `serverAssignor` replaces `assignors`. Default
   * 'classic'.
   */
  readonly groupProtocol?: 'classic' | 'consumer'
  /** The broker's assignor, such as 'uniform' or 'range'; only with `groupProtocol: 'consumer'`. Default: its first. */
  readonly serverAssignor?: string
  /** A static member id (KIP-345): a restart within `sessionTimeout` causes no rebalance. */
  readonly groupInstanceId?: string
  /** The partitions that a consumer without a group reads. The default is all of them. */
  readonly partitions?: readonly number[]
  /** Where to start; in a group only if nothing is committed. Default 'committed' in a group, else 'latest'. */
  readonly from?: StartOffset
  /**
   * What happens when the position is no longer in the log: after retention, a truncation, or in a topic that was
   * created again. 'reset' goes on and reports `offsetReset`; 'error' ends the loop with OFFSET_OUT_OF_RANGE. Default
   * 'reset'.
   */
  readonly outOfRange?: 'reset' | 'error'
  /** With 'ignore' a group's offsets are not read, for positions that are stored elsewhere. Default 'resume'. */
  readonly groupOffsets?: 'resume' | 'ignore'
  /** The user data of the member's subscription in a classic group. @internal */
  readonly userData?: Uint8Array | undefined
  /** 'auto' commits done records in the background. Default 'auto' with a group. */
  readonly commit?: 'auto' | 'manual'
  /** The interval between background commits. Default 5 s. */
  readonly commitInterval?: Duration
  /**
   * With 'read_committed', the default, transactional records are delivered only once committed (KIP-98).
   * 'read_uncommitted' also delivers those of open and aborted transactions.
   */
  readonly isolation?: 'read_committed' | 'read_uncommitted'
  /**
   * The assignors, in order of preference. The default is range, then roundrobin. With 'cooperative-sticky', a
   * rebalance takes from a member only the partitions that move.
   */
  readonly assignors?: readonly AssignorName[]
  /** The group evicts a member that sends no heartbeat for this long. Default 45 s. */
  readonly sessionTimeout?: Duration
  /** The time between two heartbeats to the group's coordinator. The default is 3 s. */
  readonly heartbeatInterval?: Duration
  /**
   * A loop that does not ask for the next record within this time loses its partitions; an `onAssigned` or `onRevoked`
   * that takes longer ends the consumer with TIMED_OUT. Default 5 min.
   */
  readonly maxPollInterval?: Duration
  /** How long a broker may hold a fetch while it has fewer than `minBytes`. Default 500 ms. */
  readonly maxWait?: Duration
  /** The fewest bytes a broker answers with before `maxWait` is over. Default 1. */
  readonly minBytes?: number
  /** The most bytes one partition returns per fetch. Default 1 MiB. */
  readonly partitionBytes?: number
  /** Bytes fetched ahead of the loop; fetching pauses above this. Default 16 MiB. */
  readonly prefetchBytes?: number
  /** Ends an item of `batches()` at this size of its records. By default it has those of one fetch. @internal */
  readonly batchBytes?: number
  /** Aborting closes the consumer and ends the loop. */
  readonly signal?: AbortSignal
  /**
   * Is called with the partitions that the consumer gets. In a group it is awaited before the first of them is read;
   * without a group it is called once.
   */
  onAssigned?(partitions: readonly TopicPartition[]): void | Promise<void>
  /** Awaited before partitions are given up; done records are committed afterwards. */
  onRevoked?(partitions: readonly TopicPartition[]): void | Promise<void>
}

/** The options with topics of any kind. */
export type AnyConsumerOptions = ConsumerOptions<AnyTopic | string | RegExp>

/** Reads records. Leaving an `await using` block commits and closes the consumer. */
export interface Consumer<K, V> extends AsyncIterable<ConsumedRecord<K, V>>, AsyncDisposable {
  /** The same records, one batch of a partition at a time; a batch is done when the loop asks for the next. */
  batches(): AsyncIterable<ConsumedBatch<K, V>>
  /**
   * Calls `handler` for each record, with concurrency, retries and a dead-letter topic as `options` say. Resolves when
   * its signal aborts or the consumer closes; rejects with the error of a record that has failed for good.
   *
   * @example
   * ```ts
   * const consumer = cluster.consumer({ topics: 'orders', group: 'billing' })
   * await consumer.run(async (record) => console.log(record.offset), { concurrency: 4 })
   * ```
   */
  run(handler: RecordHandler<K, V>, options?: RunOptions): Promise<void>
  /** The loop's current batch is done up to and including this record, even if the loop ends. @internal */
  doneThrough(record: Pick<ConsumedRecord<K, V>, 'offset' | 'leaderEpoch'>): void
  /** Commits all done records; resolves once the group has stored them. INVALID_ARGUMENT without a group. */
  commit(options?: CallOptions): Promise<void>
  /**
   * Continues from `offset` in that partition and drops records fetched ahead. INVALID_ARGUMENT if the partition is
   * not assigned; in a group, seek from `onAssigned` on.
   */
  seek(partition: TopicPartition, offset: bigint | 'earliest' | 'latest' | DateOrInstant): void
  /** Stops delivering records; heartbeats continue. */
  pause(): void
  /** Continues to deliver records after `pause`. */
  resume(): void
  /** The partitions this consumer reads at the moment. */
  assignment(): readonly TopicPartition[]
  /** The offset of the next record to deliver; undefined until it is known. */
  position(partition: TopicPartition): bigint | undefined
  /**
   * Resolves once all records before these offsets are done, with the positions that are done by then. 'latest' stands
   * for all that is stored at the call. It reads nothing itself, so a loop or `run` must. In a group, or with a regular
   * expression, only the assigned partitions count. It has no timeout by default.
   */
  reach(
    positions: readonly PartitionPosition[] | 'latest',
    options?: CallOptions,
  ): Promise<PartitionPosition[]>
  /** The number of records between the current positions and the log ends, over all assigned partitions. */
  lag(options?: CallOptions): Promise<bigint>
  /**
   * Commits done records and leaves the group; if called in `onAssigned` or `onRevoked`, after that callback returns.
   * Rejects with the error that `onRevoked` throws meanwhile.
   */
  close(): Promise<void>
}
