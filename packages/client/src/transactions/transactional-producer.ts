// A producer with a transactional id: it runs one transaction at a time, and sends only within one.

import { assert } from '@actorlog/assert'
import type { TopicPartition } from '../consumer/consumer.ts'
import { Deadline } from '../deadline.ts'
import type { CallOptions } from '../duration.ts'
import { ActorlogError } from '../errors.ts'
import { withOutcome } from '../outcome.ts'
import { KafkaProducer } from '../producer/kafka-producer.ts'
import type { Producer, ProducerOptions, RecordMetadata } from '../producer/producer.ts'
import type { RecordWriter } from '../producer/record-writer.ts'
import { callOptionNames, refuseUnknownOptions } from '../unknown-options.ts'
import type { Cluster } from '../wire/cluster.ts'
import { wireMs } from '../wire-number.ts'
import type { WatchedCommits } from './commit-watch.ts'
import { type ClockReading, FencedAppender } from './fenced-appender.ts'
import { coordinatorTimeoutMs, KafkaTransaction } from './kafka-transaction.ts'
import { MarkerGuard } from './marker-guard.ts'
import { type MarkerOffset, writeMarkers } from './marker-offsets.ts'
import { runTransaction, type Work } from './run-transaction.ts'
import { TransactionSession } from './session.ts'
import type { Transaction } from './transaction.ts'

const defaultTransactionTimeoutMs = 60_000
/** The id is the key of a record in the coordinator's log. */
const idBytesMax = 32_767
/** The last version of Produce with which brokers do not add the partition to the transaction. */
const lastExplicitProduce = 11
/** The coordinator aborts an open transaction by itself later, so closing does not wait long for it. */
const closeTimeoutMs = 5000
const renewalPauseMs = 250

interface MarkOptions extends CallOptions {
  /** While this returns true, and until the first transaction, the id is renewed so that it does not expire. */
  readonly renewsId?: () => boolean
  /** A partition that each commit of the id writes to, and no other id. It proves how a transaction has ended. */
  readonly changelog?: TopicPartition | undefined
}

/** A producer of transactions over a cluster. */
export class TransactionalProducer implements Producer {
  readonly #cluster: Cluster
  readonly #session: TransactionSession
  readonly #producer: KafkaProducer
  readonly #timeoutMs: number
  /** The newest transaction, open or not. */
  #current: KafkaTransaction | undefined
  #beganAt: ClockReading | undefined
  /** For the epoch that the newest transaction has left. */
  #appender: FencedAppender | undefined
  /** Set by `mark`. */
  #guard: MarkerGuard | undefined
  /** The guard uses the session while no transaction is under way. Never rejects. */
  #repairing: Promise<void> | undefined
  #isBeginning = false
  #isInitialized = false
  #initializing: { readonly done: Promise<void>; readonly limit: Deadline } | undefined
  #closing: Promise<void> | undefined

  /** `closed` is called once all resources are released. */
  constructor(cluster: Cluster, options: ProducerOptions, closed: () => void) {
    const timeoutMs = wireMs(options.transactionTimeout ?? defaultTransactionTimeoutMs)
    const session = new TransactionSession(cluster, transactionalIdOf(options), timeoutMs)
    this.#cluster = cluster
    this.#session = session
    this.#timeoutMs = timeoutMs
    this.#producer = new KafkaProducer(cluster, options, closed, {
      transactionalId: session.transactionalId,
      identity: () => session.identity,
      completion: session.completion,
      produceVersionMax: () => (session.hasEpochPerTransaction ? Infinity : lastExplicitProduce),
      checkOpen: () => this.#current?.checkOpen(),
      admits: (topic, partition) => this.#current?.admits(topic, partition) === true,
    })
  }

  send(): Promise<never> {
    return Promise.reject(outsideTransaction())
  }

  sendBatch(): Promise<never> {
    return Promise.reject(outsideTransaction())
  }

  sendAll(): Promise<never> {
    return Promise.reject(outsideTransaction())
  }

  flush(options?: CallOptions): Promise<void> {
    return this.#producer.flush(options)
  }

  async initTransactions(options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions('initTransactions', options, callOptionNames)
    await this.#initialize(new Deadline(this.#cluster.doors, options, coordinatorTimeoutMs))
  }

  transaction(options?: CallOptions): Promise<Transaction>
  transaction<T>(work: Work<T>, options?: CallOptions): Promise<T>
  async transaction<T>(
    first?: Work<T> | CallOptions,
    second?: CallOptions,
  ): Promise<Transaction | T> {
    const options = (typeof first === 'function' ? second : first) ?? {}
    const tx = await this.#begin(options).catch((error: unknown) => {
      throw withOutcome(error, 'not-written')
    })
    if (typeof first !== 'function') return tx
    const limit = new Deadline(this.#cluster.doors, { ...options, timeout: this.#timeoutMs }, 0)
    return await runTransaction(tx, first, limit, options)
  }

  async #begin(options: CallOptions): Promise<KafkaTransaction> {
    refuseUnknownOptions('transaction', options, callOptionNames)
    this.#check()
    if (this.#isBeginning || this.#current?.isOpen === true) {
      throw new ActorlogError('INVALID_ARGUMENT', 'the producer already has an open transaction', {
        hint: 'commit or abort it first, or use a second producer with another transactionalId',
      })
    }
    const deadline = new Deadline(this.#cluster.doors, options, coordinatorTimeoutMs)
    this.#isBeginning = true
    try {
      if (this.#repairing !== undefined) await this.#repairing
      await this.#prepare(deadline)
      const parts = {
        cluster: this.#cluster,
        session: this.#session,
        producer: this.#producer,
        guard: this.#guard,
      }
      const { clock } = this.#cluster.doors
      this.#beganAt = { now: clock.now(), timestamp: clock.timestamp() }
      this.#current = new KafkaTransaction(parts)
      return this.#current
    } finally {
      this.#isBeginning = false
    }
  }

  /** Ends what is left of the last transaction, and gets an epoch for the next. */
  async #prepare(deadline: Deadline): Promise<void> {
    await this.#current?.finish(deadline)
    const owesMarkers = this.#guard?.owesMarkers === true
    // In the old protocol, only a new epoch keeps a late copy of a marker from ending the next transaction.
    const mustRenew = owesMarkers && !this.#session.hasEpochPerTransaction
    if (this.#current?.needsNewEpoch === true || mustRenew) this.#isInitialized = false
    // An abort of nothing gives a new epoch too. InitProducerId would, from a producer that was fenced, abort the
    // open transaction of its successor.
    if (this.#appender?.isUsed === true)
      await this.#session.end(false, deadline, { unanswered: 0, hasDoubtfulAnswer: false })
    this.#appender = undefined
    this.#current = undefined
    await this.#initialize(deadline)
    if (owesMarkers) {
      await this.#guard?.betweenTransactions(deadline).catch((error: unknown) => {
        // The coordinator may have an open transaction, which must not become a part of the next.
        this.#isInitialized = false
        throw error
      })
    }
    this.#check()
  }

  #repairIfIdle(): void {
    const isBusy = this.#isBeginning || this.#current?.hasEnded === false
    if (isBusy || this.#initializing !== undefined) return
    this.#repairing ??= this.#prepare(new Deadline(this.#cluster.doors, {}, coordinatorTimeoutMs))
      .catch(() => {
        // The transaction is found again, and the next one reports a producer that has failed.
      })
      .finally(() => {
        this.#repairing = undefined
      })
  }

  /** See `watchCommits`. */
  watch(watched: WatchedCommits): void {
    this.#guard?.watch(watched)
  }

  /** See `fenceAndMark`. */
  async mark(partitions: readonly TopicPartition[], options: MarkOptions): Promise<MarkerOffset[]> {
    if (this.#isInitialized) throw new ActorlogError('INVALID_ARGUMENT', 'the producer is in use')
    this.#check()
    const deadline = new Deadline(this.#cluster.doors, options, coordinatorTimeoutMs)
    const session = this.#session
    const guarded = {
      wake: () => this.#producer.wake(),
      fail: (error: unknown) => this.#current?.fail(error),
      prepare: () => this.#repairIfIdle(),
    }
    const guard = new MarkerGuard(this.#cluster, session, guarded, options.changelog)
    this.#guard = guard
    this.#isBeginning = true
    const initialized = session.takeOver(deadline).then(() => {
      this.#isInitialized = true
      session.needsSameProducerId = true
      return deadline.race(() => guard.beforeMarkers(partitions, deadline))
    })
    const markers = await writeMarkers(this.#cluster, session, initialized, partitions, deadline)
    this.#isBeginning = false
    if (options.renewsId !== undefined) this.#renewWhile(options.renewsId)
    return markers
  }

  /** See `appenderOf`. */
  get appender(): FencedAppender | undefined {
    const { hasEpochPerTransaction, identity } = this.#session
    const isBetween = this.#current?.isConfirmed === true && !this.#isBeginning && !this.#repairing
    // Only with KIP-890 does a commit leave an epoch without batches.
    if (!isBetween || !hasEpochPerTransaction || this.#beganAt === undefined) return undefined
    this.#appender ??= new FencedAppender(this.#cluster, identity, this.#beganAt)
    return this.#appender.isOpen && this.#closing === undefined ? this.#appender : undefined
  }

  /** See `identityOf`. */
  get identity(): TransactionSession['identity'] {
    return this.#session.identity
  }

  /** See `recordWriterOf`. */
  newWriter(): RecordWriter {
    return this.#producer.newWriter()
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Fails all unsent records immediately. */
  abandon(error: ActorlogError): void {
    this.#guard?.close()
    this.#producer.abandon(error)
  }

  async #close(): Promise<void> {
    const deadline = new Deadline(this.#cluster.doors, {}, closeTimeoutMs)
    await this.#current?.close(deadline).catch(() => {
      // A commit reports to its own caller, and the coordinator finishes an abort.
    })
    this.#guard?.close()
    await this.#producer.close()
  }

  async #initialize(deadline: Deadline): Promise<void> {
    this.#check()
    if (this.#isInitialized) return
    while (this.#initializing !== undefined) {
      const { done, limit } = this.#initializing
      // The other call's timeout or signal is no failure of this one.
      await deadline.race(() =>
        done.catch((error) => (limit.isOver ? undefined : Promise.reject(error))),
      )
      this.#check()
      if (this.#isInitialized) return
    }
    const done = this.#session
      .initialize(deadline)
      .then(() => {
        this.#isInitialized = true
      })
      .finally(() => {
        this.#initializing = undefined
      })
    this.#initializing = { done, limit: deadline }
    await done
  }

  /** A new epoch counts as a use of the id, and is refused to a producer that was fenced. */
  #renewWhile(isWanted: () => boolean): void {
    if (this.#isBeginning || this.#current !== undefined || !isWanted()) return
    if (this.#repairing !== undefined)
      return void this.#repairing.then(() => this.#renewWhile(isWanted))
    const { doors } = this.#cluster
    this.#isInitialized = false
    this.#initialize(new Deadline(doors, {}, coordinatorTimeoutMs)).then(
      () => doors.timer(renewalPauseMs, () => this.#renewWhile(isWanted)),
      // The first transaction initializes the producer again, and reports a failure that lasts.
      () => {},
    )
  }

  #check(): void {
    if (this.#closing !== undefined) throw new ActorlogError('CLOSED', 'the producer is closed')
    if (this.#session.fenced !== undefined) throw this.#session.fenced
  }
}

/**
 * Initializes a new transactional producer, and has a transaction marker written to each partition. All that earlier
 * producers of its id have committed there lies before the marker. The producer then repairs skipped markers, as
 * `marker-guard.ts` describes.
 */
export async function fenceAndMark(
  producer: Producer,
  partitions: readonly TopicPartition[],
  options: MarkOptions = {},
): Promise<MarkerOffset[]> {
  if (producer instanceof TransactionalProducer) return producer.mark(partitions, options)
  throw new ActorlogError('INVALID_ARGUMENT', 'only a producer with a transactionalId can fence')
}

/** After `fenceAndMark`: checks in the background that no marker of the producer's id was skipped. */
export function watchCommits(producer: Producer, watched: WatchedCommits): void {
  assert(producer instanceof TransactionalProducer, 'the producer has a transactionalId')
  producer.watch(watched)
}

/** What writes one batch between two transactions of the producer; undefined if only a transaction can write now. */
export function appenderOf(producer: Producer): FencedAppender | undefined {
  return producer instanceof TransactionalProducer ? producer.appender : undefined
}

/** The id and epoch that the coordinator has last given the producer. */
export function identityOf(producer: Producer): TransactionSession['identity'] {
  assert(producer instanceof TransactionalProducer, 'the producer has a transactionalId')
  return producer.identity
}

/** For the records of one transaction of the producer, which may be written while the one before it commits. */
export function recordWriterOf(producer: Producer): RecordWriter {
  assert(producer instanceof TransactionalProducer, 'the producer has a transactionalId')
  return producer.newWriter()
}

/** Sends the writer's records for one topic, and resolves with the place of the last. */
export function sendWritten(
  transaction: Transaction,
  writer: RecordWriter,
  topic: string,
): Promise<RecordMetadata | undefined> {
  assert(transaction instanceof KafkaTransaction, 'the transaction is one of a producer')
  return transaction.sendWritten(writer, topic)
}

function transactionalIdOf({ transactionalId: id, acks, idempotent }: ProducerOptions): string {
  if (typeof id !== 'string' || id === '' || new TextEncoder().encode(id).length > idBytesMax) {
    const message = `transactionalId must be a string of 1 to ${idBytesMax} bytes`
    throw new ActorlogError('INVALID_ARGUMENT', message)
  }
  if (idempotent === false || (acks ?? 'all') !== 'all') {
    const message = "a transactional producer is idempotent, and needs acks 'all'"
    throw new ActorlogError('INVALID_ARGUMENT', message)
  }
  return id
}

function outsideTransaction(): ActorlogError {
  const message = 'a producer with a transactionalId sends only within a transaction'
  return new ActorlogError('INVALID_ARGUMENT', message, {
    outcome: 'not-written',
    hint: 'await producer.transaction(async (tx) => { await tx.send(…) })',
  })
}
