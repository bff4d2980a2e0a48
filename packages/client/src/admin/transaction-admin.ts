// The part of the Admin interface that inspects and aborts transactions (KIP-664).

import type { TopicPartition } from '../consumer/consumer.ts'
import type { CallOptions, Duration } from '../duration.ts'

/** A transactional id. `state` is Kafka's name: Empty, Ongoing, PrepareCommit, CompleteAbort, … */
export interface TransactionListing {
  readonly transactionalId: string
  readonly state: string
  readonly producerId: bigint
  /** The broker that coordinates the id. */
  readonly coordinator: number
}

/** A transactional id with its current or last transaction. */
export interface TransactionDescription extends TransactionListing {
  readonly producerEpoch: number
  readonly timeoutMs: number
  /** Undefined before the producer's first transaction. */
  readonly startedAt: Date | undefined
  /** The partitions of a transaction that is not complete. */
  readonly partitions: readonly TopicPartition[]
}

/** Which transactional ids to list; all parts must apply. */
export interface TransactionFilter {
  readonly states?: readonly string[]
  /** Only those whose current or last transaction began longer ago. */
  readonly olderThan?: Duration
  /** A regular expression in RE2 syntax that matches the whole id. */
  readonly pattern?: string
}

/** A producer as one partition knows it. */
export interface ProducerDescription extends TopicPartition {
  readonly producerId: bigint
  readonly producerEpoch: number
  readonly lastSequence: number
  readonly lastWrittenAt: Date | undefined
  readonly coordinatorEpoch: number
  /** The first offset of its open transaction, if it has one. */
  readonly transactionStartOffset: bigint | undefined
}

/** Administers transactions. */
export interface TransactionAdmin {
  /** Sorted by id. */
  listTransactions(options?: CallOptions & TransactionFilter): Promise<TransactionListing[]>
  /** TRANSACTIONAL_ID_NOT_FOUND if any is missing. */
  describeTransactions(
    transactionalIds: readonly string[],
    options?: CallOptions,
  ): Promise<TransactionDescription[]>
  /** The idempotent and transactional producers that have written to these partitions. */
  describeProducers(
    partitions: readonly TopicPartition[],
    options?: CallOptions,
  ): Promise<ProducerDescription[]>
  /**
   * Aborts the open transaction of a transactional id, if there is one, and fences its producer.
   *
   * Given a partition and the offset at which a transaction starts, aborts it in that partition alone. That is for a
   * transaction that no coordinator knows; any other would lose its atomicity.
   */
  abortTransaction(
    transaction: string | (TopicPartition & { readonly startOffset: bigint }),
    options?: CallOptions,
  ): Promise<void>
}
