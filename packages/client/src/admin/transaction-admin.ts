// The part of the Admin interface that inspects and aborts transactions (KIP-664).

import type { TopicPartition } from '../consumer/consumer.ts'
import type { CallOptions, Duration } from '../duration.ts'
import type { PartialOptions } from './admin.ts'

/** A transactional id. `state` is Kafka's name: Empty, Ongoing, PrepareCommit, CompleteAbort, … */
export interface TransactionListing {
  /** The transactional id that the producer chose. */
  readonly transactionalId: string
  /** Kafka's name of the transaction's state. */
  readonly state: string
  /** The id that the cluster gave the producer. */
  readonly producerId: bigint
  /** The broker that coordinates the id. */
  readonly coordinator: number
}

/** A transactional id with its current or last transaction. */
export interface TransactionDescription extends TransactionListing {
  /** The epoch of the producer. Requests with an older epoch are refused. */
  readonly producerEpoch: number
  /** How long a transaction may stay open before the broker aborts it, in milliseconds. */
  readonly timeoutMs: number
  /** When the transaction began. It is undefined before the producer's first transaction. */
  readonly startedAt: Date | undefined
  /** The partitions of a transaction that is not complete. */
  readonly partitions: readonly TopicPartition[]
}

/** Which transactional ids to list; all parts must apply. */
export interface TransactionFilter {
  /** Lists only the ids in one of these states, such as `Ongoing`. */
  readonly states?: readonly string[]
  /** Lists only the ids whose current or last transaction began longer ago than this. */
  readonly olderThan?: Duration
  /** A regular expression in RE2 syntax that matches the whole id. */
  readonly pattern?: string
}

/** A producer as one partition knows it. */
export interface ProducerDescription extends TopicPartition {
  /** The id that the cluster gave the producer. */
  readonly producerId: bigint
  /** The epoch of the producer. Requests with an older epoch are refused. */
  readonly producerEpoch: number
  /** The sequence number of the last record that it wrote to the partition. */
  readonly lastSequence: number
  /** The timestamp of its last write, if there is one. */
  readonly lastWrittenAt: Date | undefined
  /** The epoch of the coordinator that last ended one of its transactions here, or -1. */
  readonly coordinatorEpoch: number
  /** The first offset of its open transaction, if it has one. */
  readonly transactionStartOffset: bigint | undefined
}

/** Administers transactions. */
export interface TransactionAdmin {
  /** Lists the transactional ids that match the filter, sorted by id. */
  listTransactions(options?: PartialOptions & TransactionFilter): Promise<TransactionListing[]>
  /**
   * Describes the current or last transaction of each id. It fails with TRANSACTIONAL_ID_NOT_FOUND if one is missing.
   */
  describeTransactions(
    transactionalIds: readonly string[],
    options?: CallOptions,
  ): Promise<TransactionDescription[]>
  /** Lists the idempotent and transactional producers that have written to these partitions. */
  describeProducers(
    partitions: readonly TopicPartition[],
    options?: CallOptions,
  ): Promise<ProducerDescription[]>
  /**
   * Aborts the open transaction of a transactional id, if there is one, and fences its producer.
   *
   * Given a partition and the offset at which a transaction starts, aborts it in that partition alone. That is for a
   * hanging transaction. It refuses one that may be live, which would lose its atomicity.
   */
  abortTransaction(
    transaction:
      | string
      | (TopicPartition & {
          /** The first offset of the transaction in that partition. */
          readonly startOffset: bigint
        }),
    options?: CallOptions & {
      /** Ends the transaction in that partition even if it may be live. */
      readonly force?: boolean
    },
  ): Promise<void>
  /**
   * Commits a hanging transaction in one partition, where its coordinator has skipped the marker. Use it only for one
   * that is known to be committed. It refuses a transaction that may be live.
   */
  commitTransaction(
    transaction: TopicPartition & {
      /** The first offset of the transaction in that partition. */
      readonly startOffset: bigint
    },
    options?: CallOptions & {
      /** Ends the transaction in that partition even if it may be live. */
      readonly force?: boolean
    },
  ): Promise<void>
}
