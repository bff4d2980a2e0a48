// Implements the Transaction interface: tracks the sends of one transaction, and drives it to its outcome.
//
//   open ──commit──▶ committing ──▶ committed
//     └──abort, or any failure──▶ aborting ──▶ aborted
//
// An end that was not confirmed in time stays in `committing` or `aborting`, and is repeated by the next call. A commit
// that is refused goes on to abort. If an earlier attempt may have committed and that abort is refused too, nobody can
// tell the outcome any more: the last state is then `unknown`.

import { isInstance } from '@actorlog/io-node/errors'
import { errorCodes } from '@actorlog/protocol'
import type { Consumer, TopicPartition } from '../consumer/consumer.ts'
import { Deadline } from '../deadline.ts'
import type { CallOptions } from '../duration.ts'
import { ActorlogError, detailOf, type Outcome } from '../errors.ts'
import { outcomeUnknown, withOutcome } from '../outcome.ts'
import type { KafkaProducer } from '../producer/kafka-producer.ts'
import type { BatchMetadata, ProducerRecord, RecordMetadata } from '../producer/producer.ts'
import type { RecordWriter } from '../producer/record-writer.ts'
import type { AnyTopic } from '../topic.ts'
import { callOptionNames, refuseUnknownOptions } from '../unknown-options.ts'
import type { Cluster } from '../wire/cluster.ts'
import { offsetsOf } from './given-offsets.ts'
import type { MarkerGuard } from './marker-guard.ts'
import { type EndAttempts, isStaleEpoch, type TransactionSession } from './session.ts'
import type { Transaction, TransactionOffsets } from './transaction.ts'

/** The default time limit of calls to the coordinator, as Java's `max.block.ms`. */
export const coordinatorTimeoutMs = 60_000

type AnyRecord = ProducerRecord<unknown, unknown>

/** What a transaction needs of its producer. */
export interface TransactionParts {
  readonly cluster: Cluster
  readonly session: TransactionSession
  readonly producer: KafkaProducer
  readonly guard?: MarkerGuard | undefined
}

/** One transaction of a producer. */
export class KafkaTransaction implements Transaction {
  readonly #cluster: Cluster
  readonly #session: TransactionSession
  readonly #producer: KafkaProducer
  readonly #guard: MarkerGuard | undefined
  readonly #beganAt: number
  #state: 'open' | 'committing' | 'committed' | 'aborting' | 'aborted' | 'unknown' = 'open'
  readonly #commits: EndAttempts = { unanswered: 0, hasDoubtfulAnswer: false }
  readonly #aborts: EndAttempts = { unanswered: 0, hasDoubtfulAnswer: false }
  /** `commit` was called: nothing may be added, though earlier calls still run. */
  #isSealed = false
  /** Why the transaction was aborted, or why its outcome is unknown. */
  #error: unknown
  /** What its other calls reject with, if the failure of one call has aborted it. */
  #errorForOthers: ActorlogError | undefined
  /** Whether a broker may know of the transaction. */
  #hasBegun = false
  #pendingCalls = 0
  #allSettled: (() => void)[] = []
  readonly #whenCommitted: (() => void)[] = []
  /** The request that ends the transaction, while it is in flight. */
  #ending: Promise<void> | undefined
  /** Stops the retries of requests that extend the transaction; made when the first one needs it. */
  #extending: AbortController | undefined
  /** In the old protocol: the partitions that the coordinator has (true) or is being told of, as `partition/topic`. */
  readonly #added = new Map<string, boolean>()
  #toAdd: TopicPartition[] = []
  /** The producer needs a new epoch before its next transaction. */
  needsNewEpoch = false

  constructor({ cluster, session, producer, guard }: TransactionParts) {
    this.#guard = guard
    this.#cluster = cluster
    this.#session = session
    this.#producer = producer
    this.#beganAt = cluster.doors.clock.now()
  }

  get isOpen(): boolean {
    return this.#state === 'open'
  }

  get hasEnded(): boolean {
    return this.#state === 'committed' || this.#state === 'aborted'
  }

  /** Whether the coordinator has confirmed a commit. */
  get isConfirmed(): boolean {
    return this.#state === 'committed' && this.#hasBegun
  }

  /** What a call that fails now can say of the transaction. */
  get outcome(): Outcome {
    const isAborting = this.#state === 'aborting' && !this.#mayHaveCommitted
    return isAborting || this.#state === 'aborted' ? 'aborted' : 'unknown'
  }

  get #mayHaveCommitted(): boolean {
    return this.#commits.unanswered > 0 || this.#commits.hasDoubtfulAnswer
  }

  send(
    topic: AnyTopic | string,
    record: AnyRecord,
    options?: CallOptions,
  ): Promise<RecordMetadata> {
    return this.#track(() => this.#producer.send(topic, record, options))
  }

  sendBatch(
    topic: AnyTopic | string,
    records: readonly AnyRecord[],
    options?: CallOptions,
  ): Promise<BatchMetadata> {
    return this.#track(() => this.#producer.sendBatch(topic, records, options))
  }

  sendAll(
    topic: AnyTopic | string,
    records: Iterable<AnyRecord> | AsyncIterable<AnyRecord>,
    options?: CallOptions,
  ): Promise<{ count: number; last: RecordMetadata | undefined }> {
    // While it iterates, the producer may go on to its next transaction.
    return this.#track(() =>
      this.#producer.sendAll(topic, records, options, () => this.checkOpen()),
    )
  }

  /** See `sendWritten`. */
  sendWritten(writer: RecordWriter, topic: string): Promise<RecordMetadata | undefined> {
    return this.#track(() => this.#producer.sendWritten(writer, topic, () => this.checkOpen()))
  }

  flush(options?: CallOptions): Promise<void> {
    return this.#producer.flush(options)
  }

  sendOffsets(
    given: Consumer<unknown, unknown> | TransactionOffsets,
    options: CallOptions = {},
  ): Promise<void> {
    return this.#track(async () => {
      const { offsets, committed } = offsetsOf(given, this.#beganAt)
      this.#whenCommitted.push(committed)
      if (offsets.offsets.length === 0) return
      this.#hasBegun = true
      const deadline = this.#deadline(options)
      const untilAbort = this.#untilAbort(deadline.remainingMs)
      await deadline.race(() => this.#session.commitOffsets(offsets, untilAbort))
    })
  }

  async commit(options: CallOptions = {}): Promise<void> {
    const operation = this.#cluster.telemetry?.begin({ type: 'settle', name: 'commit' })
    try {
      await this.#commit(this.#deadline(options))
      operation?.end()
    } catch (error) {
      operation?.fail(error)
      throw withOutcome(error, this.outcome)
    }
  }

  async #commit(deadline: Deadline): Promise<void> {
    this.#isSealed = true
    if (this.#pendingCalls > 0) {
      this.#producer.flush().catch(() => {
        // It only hurries the sends, which report their own failures.
      })
      await deadline.race(() => new Promise<void>((resolve) => this.#allSettled.push(resolve)))
    }
    if (this.isOpen) this.#state = 'committing'
    if (this.outcome === 'unknown') {
      await this.finish(deadline).catch((error: unknown) => {
        // After a refused commit it does not matter to the caller whether the abort is confirmed.
        if (this.outcome === 'unknown') throw error
      })
    }
    if (this.#state === 'unknown') throw this.#error
    if (this.#state !== 'committed') throw await this.#explained(this.#error, deadline)
  }

  async abort(options: CallOptions = {}): Promise<void> {
    const deadline = this.#deadline(options)
    if (this.#state === 'committing' || this.#state === 'committed') {
      const message = `too late to abort: the transaction is ${this.#state}`
      const detail = this.#state === 'committing' ? { outcome: this.outcome } : {}
      throw new ActorlogError('INVALID_ARGUMENT', message, detail)
    }
    this.fail(abortedError())
    await this.finish(deadline).catch((error: unknown) => {
      throw withOutcome(error, this.outcome)
    })
    if (this.#state === 'unknown') throw this.#error
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // An error here would hide the one that left the block. The producer's next transaction repeats the abort, and
    // the coordinator aborts at the timeout in any case.
    if (this.isOpen || this.#state === 'aborting') await this.abort().catch(() => {})
  }

  /** The producer is closing: waits for a commit that was asked for, and otherwise aborts. */
  close(deadline: Deadline): Promise<void> {
    if (this.#isSealed && this.isOpen) return this.commit({ timeout: deadline.remainingMs })
    this.fail(abortedError())
    return this.finish(deadline)
  }

  /** Brings a transaction that is no longer open to its outcome; rejects only if that is still unknown. */
  async finish(deadline: Deadline): Promise<void> {
    while (this.#state === 'committing' || this.#state === 'aborting') {
      await deadline.race(() => {
        this.#ending ??= this.#end(deadline).finally(() => {
          this.#ending = undefined
        })
        return this.#ending
      })
    }
  }

  /** Throws unless records may be added. */
  checkOpen(): void {
    if (this.isOpen) return
    throw this.#errorForOthers ?? this.#error ?? endedError()
  }

  /** Whether batches may be sent to the partition; if not, the producer is woken when they may. */
  admits(topic: string, partition: number): boolean {
    this.#hasBegun = true
    if (this.#guard?.admits(topic, partition) === false) return false
    if (this.#session.hasEpochPerTransaction) return true
    const key = `${partition}/${topic}`
    const isAdded = this.#added.get(key)
    if (isAdded !== undefined) return isAdded
    this.#added.set(key, false)
    // All partitions of this turn share a request.
    if (this.#toAdd.push({ topic, partition }) === 1) queueMicrotask(() => void this.#add())
    return false
  }

  async #add(): Promise<void> {
    const partitions = this.#toAdd
    this.#toAdd = []
    try {
      await this.#session.addPartitions(partitions, this.#untilAbort(coordinatorTimeoutMs))
      for (const { topic, partition } of partitions) this.#added.set(`${partition}/${topic}`, true)
      this.#producer.wake()
    } catch (error) {
      this.fail(error)
    }
  }

  #track<T>(begin: () => Promise<T>): Promise<T> {
    if (this.isOpen && !this.#isSealed) {
      this.#pendingCalls += 1
      const outcome = begin().then(
        (result) => {
          this.#settled()
          return result
        },
        async (error: unknown) => {
          if (this.isOpen) this.#errorForOthers = forOtherCalls(error)
          this.fail(error)
          this.#settled()
          throw withOutcome(await this.#explained(error, this.#deadline({})), 'aborted')
        },
      )
      return reportedByCommit(outcome)
    }
    if (this.outcome !== 'aborted') return Promise.reject(endedError())
    const error = withOutcome(
      this.#session.fenced ?? this.#errorForOthers ?? this.#error,
      'aborted',
    )
    return reportedByCommit(Promise.reject(error))
  }

  #settled(): void {
    this.#pendingCalls -= 1
    if (this.#pendingCalls === 0) for (const resolve of this.#allSettled.splice(0)) resolve()
  }

  /** Aborts without waiting, so that readers of committed records are not held up. */
  fail(error: unknown): void {
    if (!this.isOpen) return
    this.#state = 'aborting'
    this.#error = error
    const reason =
      this.#errorForOthers ?? (isInstance(error, ActorlogError) ? error : abortedError(error))
    // Only the old protocol keeps the epoch, and with it the gaps that unsent batches leave in the sequence numbers.
    this.needsNewEpoch = !this.#session.hasEpochPerTransaction && this.#pendingCalls > 0
    this.#extending?.abort(reason)
    this.#producer.discard(reason)
    for (const resolve of this.#allSettled.splice(0)) resolve()
    this.finish(this.#deadline({})).catch(() => {
      // The next transaction repeats the abort, and the coordinator aborts at the timeout in any case.
    })
  }

  async #end(deadline: Deadline): Promise<void> {
    const committed = this.#state === 'committing'
    // Brokers without KIP-890 would take a batch that arrives after the marker for the start of a transaction.
    if (!this.#session.hasEpochPerTransaction) await deadline.race(() => this.#producer.idle())
    try {
      const attempts = committed ? this.#commits : this.#aborts
      const { identity } = this.#session
      if (this.#hasBegun) await this.#session.end(committed, deadline, attempts)
      this.#guard?.ended(identity, committed)
      // In the old protocol, a request that is still on its way would end the next transaction.
      const isOnItsWay = this.#commits.unanswered + this.#aborts.unanswered > 0
      if (isOnItsWay && !this.#session.hasEpochPerTransaction) this.needsNewEpoch = true
      this.#state = committed ? 'committed' : 'aborted'
      if (committed) for (const tell of this.#whenCommitted) tell()
    } catch (error) {
      const isRefusal = isInstance(error, ActorlogError) && error.errno !== undefined
      if (!isRefusal || error.retriable || error.errno === errorCodes.UNKNOWN_SERVER_ERROR) {
        throw unconfirmed(error, this.outcome === 'unknown' ? 'commit' : 'abort')
      }
      this.needsNewEpoch = true
      if (!committed && this.#mayHaveCommitted) {
        this.#error = mayBeCommitted(error)
        this.#state = 'unknown'
        return
      }
      this.#error ??= error.errno === errorCodes.INVALID_TXN_STATE ? timedOutError(error) : error
      this.#state = committed ? 'aborting' : 'aborted'
    }
  }

  /** A partition only knows that the epoch is old. Whether the producer may go on shows when it aborts. */
  async #explained(error: unknown, deadline: Deadline): Promise<unknown> {
    if (!isInstance(error, ActorlogError)) return error
    const isOfEpoch = isStaleEpoch(error.errno)
    if (isOfEpoch) {
      await this.finish(deadline).catch(() => {
        // Aborted in any case; the next transaction learns whether the producer is fenced.
      })
    }
    if (this.#session.fenced !== undefined) return this.#session.fenced
    if (isOfEpoch) return timedOutError(error)
    if (!error.retriable) return error
    // Repeating the call cannot help any more, and `retriable` from `commit` means an unknown outcome.
    return error.with({ retriable: false, hint: runAgain, cause: error })
  }

  #deadline(options: CallOptions): Deadline {
    refuseUnknownOptions('transaction', options, callOptionNames)
    return new Deadline(this.#cluster.doors, options, coordinatorTimeoutMs)
  }

  #untilAbort(timeout: number): Deadline {
    this.#extending ??= new AbortController()
    if (!this.isOpen) this.#extending.abort(this.#errorForOthers ?? this.#error)
    return this.#deadline({ timeout, signal: this.#extending.signal })
  }
}

const runAgain = 'the transaction is aborted; run it again from its beginning'

/** The error of the call that has failed a transaction, marked as another's and without its `results`. */
function forOtherCalls(error: unknown): ActorlogError {
  if (!isInstance(error, ActorlogError)) return abortedError(error)
  const message = `another call has failed the transaction: ${error.message}`
  return new ActorlogError(error.code, message, {
    ...detailOf(error),
    hint: runAgain,
    cause: error,
  })
}

/** The promise, which is no unhandled rejection if the caller only awaits `commit`. */
function reportedByCommit<T>(outcome: Promise<T>): Promise<T> {
  outcome.catch(() => {})
  return outcome
}

/** The error for a transaction whose outcome nobody can learn any more. */
export function mayBeCommitted(cause: ActorlogError): ActorlogError {
  return outcomeUnknown('the transaction may be committed', cause)
}

function abortedError(cause?: unknown): ActorlogError {
  return new ActorlogError('TRANSACTION_ABORTED', 'the transaction was aborted', {
    cause,
    outcome: 'aborted',
  })
}

function endedError(): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', 'the transaction has ended', {
    outcome: 'not-written',
    hint: 'begin the next one with producer.transaction()',
  })
}

function timedOutError(cause: ActorlogError): ActorlogError {
  return new ActorlogError('TRANSACTION_ABORTED', 'the coordinator has aborted the transaction', {
    hint: 'run it again; if it needs longer than transactionTimeout, raise that',
    cause,
  })
}

function unconfirmed(error: unknown, verb: 'commit' | 'abort'): unknown {
  if (!isInstance(error, ActorlogError) || error.code === 'CLOSED') return error
  return new ActorlogError(error.code, `the ${verb} was not confirmed: ${error.message}`, {
    retriable: true,
    hint: `call ${verb}() again to learn the outcome`,
    cause: error,
  })
}
