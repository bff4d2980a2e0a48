// The producer interface. Concurrent sends to a partition share batches, and batches for one broker share requests,
// whether the records come from `send`, `sendBatch` or `sendAll`.

import type { DateOrInstant } from '@actorlog/io-interfaces'
import type { CallOptions, Duration } from '../duration.ts'
import type { HeadersInput } from '../record-headers.ts'
import type { Topic } from '../topic.ts'
import type { Transaction } from '../transactions/transaction.ts'
import type { OptionNames } from '../unknown-options.ts'

/** How record batches are compressed. */
export type Compression = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'

/** Options of `client.producer`. Defaults are those of Kafka's Java producer unless stated otherwise. */
export interface ProducerOptions {
  /**
   * Which replicas must have a record before it counts as sent: all in sync, the leader (1), or none (0). Default
   * 'all'.
   */
  readonly acks?: 'all' | 1 | 0
  /** Retries never duplicate or reorder records. Default true; requires acks 'all'. */
  readonly idempotent?: boolean
  /** The codec that batches are compressed with. The default is 'none'. */
  readonly compression?: Compression
  /**
   * How long a batch waits for more records, at most half of `deliveryTimeout`. Default 0: sends within one turn of
   * the event loop share a batch.
   */
  readonly linger?: Duration
  /**
   * A batch of this size is sent immediately. Default 128 KiB; left out, an idempotent producer's batch that is still
   * unsent grows to 512 KiB, since brokers take few large batches faster than many small ones.
   */
  readonly batchBytes?: number
  /**
   * The most bytes in one request; a record that does not fit, uncompressed, fails with MESSAGE_TOO_LARGE. Left out:
   * 1 MiB, and a larger record is sent alone.
   */
  readonly requestBytes?: number
  /** Memory for unacknowledged records; sends wait when it is full. Default 32 MiB. */
  readonly bufferBytes?: number
  /** The upper bound on the time from `send` to success or failure. Default 120 s. */
  readonly deliveryTimeout?: Duration
  /** Requests in flight to one broker, 1 to 5. Default 5. */
  readonly inFlight?: number
  /**
   * Whether a send may create a missing topic, if the brokers' `auto.create.topics.enable` allows it. The default is
   * true.
   */
  readonly allowAutoTopicCreation?: boolean
  /**
   * Whether a record may have a timestamp that its topic's retention has already passed. The brokers soon delete such
   * a record. By default its send fails with INVALID_TIMESTAMP.
   */
  readonly allowExpiredTimestamps?: boolean
  /**
   * Makes the producer transactional: it sends only within `transaction()`. A new producer with the same id fences
   * this one, and aborts its open transaction.
   */
  readonly transactionalId?: string
  /** The coordinator aborts a transaction that is open for longer. Default 60 s. */
  readonly transactionTimeout?: Duration
}

export const producerOptionNames: OptionNames<ProducerOptions> = {
  acks: true,
  idempotent: true,
  compression: true,
  linger: true,
  batchBytes: true,
  requestBytes: true,
  bufferBytes: true,
  deliveryTimeout: true,
  inFlight: true,
  allowAutoTopicCreation: true,
  allowExpiredTimestamps: true,
  transactionalId: true,
  transactionTimeout: true,
}

/** A key or value whose type includes null may be omitted. */
type Optional<Name extends string, T> = null extends T
  ? { readonly [N in Name]?: T }
  : { readonly [N in Name]: T }

/** One record to send. */
export type ProducerRecord<K, V> = Optional<'key', K> &
  Optional<'value', V> & {
    /**
     * The partition to write to. By default the key's murmur2 hash chooses it, as in the Java client and kafkajs
     * (librdkafka's default is CRC32). A record without a key goes to the partition of the current batch.
     */
    readonly partition?: number
    /** The headers of the record. By default it has none. */
    readonly headers?: HeadersInput
    /** The time of the record, as a point in time or in ms since 1970. The default is now. */
    readonly timestamp?: DateOrInstant | number | bigint
  }

/**
 * Where a record was written. `offset` is -1n if the broker did not report it: with acks 0, or for a retried
 * duplicate.
 */
export interface RecordMetadata {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, from 0. */
  readonly partition: number
  /** The position of the record in its partition, or -1n if the broker did not report it. */
  readonly offset: bigint
  /** The timestamp of the record. */
  readonly timestamp: Date
}

/** Where the records of a `sendBatch` were written, in the order given. `[...metadata]` makes an array of it. */
export interface BatchMetadata extends Iterable<RecordMetadata> {
  /** The number of records. */
  readonly length: number
  /** Returns where the record at this index was written. As in an array, -1 is the last one. */
  at(index: number): RecordMetadata | undefined
}

/** A record for a topic that is named by a plain string. */
export type RawRecord = ProducerRecord<string | Uint8Array | null, string | Uint8Array | null>

/** Sends records. Leaving an `await using` block flushes and closes the producer. */
export interface Producer extends AsyncDisposable {
  /**
   * Resolves when the record is acknowledged as `acks` requires, at most `deliveryTimeout` later. Rejects with Kafka's
   * error code (MESSAGE_TOO_LARGE, …), or with DELIVERY_TIMED_OUT if no broker answered. The error's `outcome` tells
   * whether the record may still have been written.
   */
  send<K, V>(
    topic: Topic<K, V, unknown, unknown>,
    record: ProducerRecord<K, V>,
    options?: CallOptions,
  ): Promise<RecordMetadata>
  send(topic: string, record: RawRecord, options?: CallOptions): Promise<RecordMetadata>
  /**
   * Sends an array of up to 1,000,000 records as one `send` for each would, but faster; resolves with their metadata in
   * the same order. If one is malformed, none is sent. If any fails later, rejects with a `SendBatchError` once all
   * have their outcome: only a transaction writes all or none.
   */
  sendBatch<K, V>(
    topic: Topic<K, V, unknown, unknown>,
    records: readonly ProducerRecord<K, V>[],
    options?: CallOptions,
  ): Promise<BatchMetadata>
  sendBatch(
    topic: string,
    records: readonly RawRecord[],
    options?: CallOptions,
  ): Promise<BatchMetadata>
  /**
   * Sends all records in order, waiting while the buffer is full; rejects with the first failure. No default
   * `timeout`. A later send may land between the records, if they exceed `bufferBytes` or come asynchronously.
   */
  sendAll<K, V>(
    topic: Topic<K, V, unknown, unknown>,
    records: Iterable<ProducerRecord<K, V>> | AsyncIterable<ProducerRecord<K, V>>,
    options?: CallOptions,
  ): Promise<{
    /** The number of records that were sent. */
    count: number
    /** Where the last record was written, or undefined if there was none. */
    last: RecordMetadata | undefined
  }>
  sendAll(
    topic: string,
    records: Iterable<RawRecord> | AsyncIterable<RawRecord>,
    options?: CallOptions,
  ): Promise<{
    /** The number of records that were sent. */
    count: number
    /** Where the last record was written, or undefined if there was none. */
    last: RecordMetadata | undefined
  }>
  /** Resolves when every record sent so far has succeeded or failed, by default within `deliveryTimeout`. */
  flush(options?: CallOptions): Promise<void>
  /**
   * Begins a transaction; a producer has one at a time, and needs a `transactionalId` for it. Rejects with
   * PRODUCER_FENCED once a newer producer is known to have the id.
   *
   * @example
   * ```ts
   * const producer = cluster.producer({ transactionalId: 'billing-1' })
   * const transaction = await producer.transaction()
   * await transaction.send('invoices', { key: 'cart-1', value: 'sent' })
   * await transaction.commit()
   * ```
   */
  transaction(options?: CallOptions): Promise<Transaction>
  /**
   * Runs `work` in a transaction, and resolves with its result once that is committed. If `work` throws, or takes
   * longer than `transactionTimeout`, the transaction is aborted and the call rejects.
   */
  transaction<T>(work: (tx: Transaction) => T | Promise<T>, options?: CallOptions): Promise<T>
  /**
   * Fences earlier producers of the `transactionalId`, and resolves once their last transaction is complete. The first
   * `transaction()` does this too.
   */
  initTransactions(options?: CallOptions): Promise<void>
  /** Aborts an open transaction, flushes, then rejects further sends with CLOSED. */
  close(): Promise<void>
}
