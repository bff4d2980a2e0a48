// One shard of transaction coordination: the transactional ids of one partition of __transaction_state.
//
//   loading ──loaded──▶ active ──unload──▶ unloaded
//
// An id has one change under way at a time, which takes effect and is answered once its record is replicated. Calls
// that arrive meanwhile, or while markers are written, wait for a moment instead of being refused as in Kafka: a
// producer's next transaction begins without a back-off.

import { assert, sometimes } from '@actorlog/assert'
import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import {
  type AddCall,
  failure,
  invalidCallError,
  type TransactionCall,
  type TransactionEffect,
  type TransactionEnd,
  type TransactionResponse,
  type TransactionSettings,
  type TransactionTime,
  type VerifyCall,
} from './call.ts'
import {
  distinctPartitions,
  isPrepared,
  partitionsNotIn,
  type TopicPartitions,
  type Transaction,
  type TransactionRecord,
} from './transaction.ts'
import {
  addPartitions,
  type Circumstances,
  complete,
  type Decision,
  endTransaction,
  fence,
  initProducerId,
  verifyPartitions,
} from './transitions.ts'

/** Beyond this many waiting calls, or changes under way, calls are refused with an error that clients retry. */
const WAITING_MAX = 10_000
/** A new broker first has to get a block of ids from the controller. */
const PRODUCER_ID_WAIT_MS = 2_000
/** How long a partition waits to be added while the record of another one of its transaction is replicated. */
const ADD_WAIT_MS = 1_000
/** The pause before a retry doubles up to this. */
const RETRY_MS_MAX = 500
/** Keeps a batch far below any limit on its size: an id has at most 32 KiB. */
const BATCH_RECORDS_MAX = 16
/** How long the record of a completed transaction waits for another record, with which it shares a batch. */
const COMPLETED_WAIT_MS = 20

type ChangeCall = Exclude<TransactionCall, VerifyCall>

/** Why an append failed. */
export interface WriteFailure {
  /** Kafka's error code from the partition. */
  readonly errorCode: number
  /** The records were appended but not replicated in time, or it is unknown whether they were appended. */
  readonly mayBeInLog: boolean
}

interface Reply<Waiter> {
  readonly waiter: Waiter
  readonly response: TransactionResponse
}

interface Change<Waiter> extends TransactionRecord {
  transaction: Transaction | null
  /** Sent once it is replicated. */
  readonly replies: Reply<Waiter>[]
  /** The partitions of calls that share its record; they are added to `transaction` together, before it is written. */
  joined?: TopicPartitions[]
  /** Why the transaction ends, if this change ends it. */
  readonly cause: TransactionEnd['cause']
  /** An earlier attempt may be in the log, so the change can no longer be dropped. */
  mayBeInLog: boolean
}

interface Waiting<Waiter> {
  readonly call: ChangeCall
  readonly waiter: Waiter
  readonly since: number
  readonly needsProducerId: boolean
}

/** The decisions of one shard. `Waiter` identifies the recipient of a response. */
export class TransactionCoordinator<Waiter> {
  readonly #settings: TransactionSettings
  #phase: 'loading' | 'active' | 'unloaded' = 'loading'
  readonly #transactions = new Map<string, Transaction>()
  /** By transactional id, as are the maps below. */
  readonly #changes = new Map<string, Change<Waiter>>()
  /** The partitions of a prepared transaction that have no marker yet. */
  readonly #unmarked = new Map<string, readonly TopicPartitions[]>()
  /** A change or markers to be written again; `at` is infinite while an attempt is under way. */
  readonly #retries = new Map<string, { readonly at: number; readonly pauseMs: number }>()
  readonly #waiting = new Map<string, Waiting<Waiter>[]>()
  #waitingCount = 0
  /** The changes that each write in flight carries. */
  readonly #writes = new Map<number, readonly Change<Waiter>[]>()
  #nextWrite = 0
  #spareProducerId = -1
  #isAllocating = false
  #timerAt = Number.POSITIVE_INFINITY
  #time: TransactionTime = { now: 0, timestamp: 0 }
  #effects: TransactionEffect<Waiter>[] = []
  #unwritten: Change<Waiter>[] = []
  /** The records of completed transactions, which go before the next change, or alone at `#completedDueAt`. */
  #completed: TransactionRecord[] = []
  #completedDueAt = Number.POSITIVE_INFINITY

  constructor(settings: TransactionSettings) {
    this.#settings = settings
  }

  /** The error for any request in this phase; NONE while active. */
  get errorCode(): number {
    if (this.#phase === 'active') return errorCodes.NONE
    const isLoading = this.#phase === 'loading'
    return isLoading ? errorCodes.COORDINATOR_LOAD_IN_PROGRESS : errorCodes.NOT_COORDINATOR
  }

  /** By transactional id, without changes that are still being replicated. */
  get transactions(): ReadonlyMap<string, Transaction> {
    return this.#transactions
  }

  /** Loads a record of the partition, in log order. */
  replay(record: TransactionRecord): void {
    assert(this.#phase === 'loading', 'the log is read before the shard is active')
    this.#apply(record)
  }

  /** The log was read to its end: finishes what earlier coordinators have prepared. */
  loaded(time: TransactionTime): TransactionEffect<Waiter>[] {
    assert(this.#phase === 'loading', 'a shard is loaded once')
    this.#phase = 'active'
    return this.#step(time, () => {
      for (const [id, transaction] of this.#transactions) {
        if (!isPrepared(transaction)) continue
        sometimes('transaction.preparedLoaded')
        this.#writeMarkers(id, transaction.topics)
      }
    })
  }

  /** Decides one request. */
  call(call: TransactionCall, waiter: Waiter, time: TransactionTime): TransactionEffect<Waiter>[] {
    const errorCode = this.#refusalOf(call)
    if (errorCode !== errorCodes.NONE)
      return [{ type: 'reply', waiter, response: failure(errorCode) }]
    if (call.api === 'verifyPartitions') {
      const response = verifyPartitions(call, this.#transactions.get(call.transactionalId))
      return [{ type: 'reply', waiter, response }]
    }
    return this.#step(time, () => this.#decide(call, waiter, time.now))
  }

  /** The records of this write are replicated. */
  written(write: number, time: TransactionTime): TransactionEffect<Waiter>[] {
    return this.#step(time, () => {
      for (const change of this.#takeWrite(write)) {
        const { transactionalId: id, transaction, replies } = change
        this.#changes.delete(id)
        this.#retries.delete(id)
        this.#apply(change)
        for (const { waiter, response } of replies) this.#reply(waiter, response)
        if (transaction !== null && isPrepared(transaction)) {
          const { state, timeoutMs } = transaction
          const end = { isCommitted: state === 'PrepareCommit', cause: change.cause, timeoutMs }
          this.#effects.push({ type: 'ended', transactionalId: id, end })
          this.#writeMarkers(id, transaction.topics)
        } else this.#resume(id)
      }
    })
  }

  /** The write has failed. A change that may be in the log is written again until it certainly is. */
  writeFailed(
    write: number,
    why: WriteFailure,
    time: TransactionTime,
  ): TransactionEffect<Waiter>[] {
    return this.#step(time, () => {
      for (const change of this.#takeWrite(write)) {
        const { transactionalId: id, replies } = change
        for (const { waiter } of replies.splice(0))
          this.#reply(waiter, failure(writeErrorOf(why.errorCode)))
        change.mayBeInLog ||= why.mayBeInLog
        if (change.mayBeInLog) this.#retryLater(id)
        else {
          this.#changes.delete(id)
          this.#resume(id)
        }
      }
    })
  }

  /** Of the partitions of the last `writeMarkers` for this id, these need no marker any more. */
  markersWritten(
    transactionalId: string,
    done: readonly TopicPartitions[],
    time: TransactionTime,
  ): TransactionEffect<Waiter>[] {
    return this.#step(time, () => {
      const left = partitionsNotIn(this.#unmarked.get(transactionalId) ?? [], done)
      if (left.length === 0) return this.#complete(transactionalId)
      sometimes('transaction.markersRetried')
      this.#unmarked.set(transactionalId, left)
      this.#retryLater(transactionalId)
    })
  }

  /** The result of `allocateProducerId`; -1 if there is none. */
  producerIdAllocated(producerId: number, time: TransactionTime): TransactionEffect<Waiter>[] {
    return this.#step(time, () => {
      this.#isAllocating = false
      this.#spareProducerId = producerId
      if (producerId === -1) this.#refuseWaiting(({ needsProducerId }) => needsProducerId)
      else for (const id of [...this.#waiting.keys()]) this.#resume(id)
    })
  }

  /** The timer of the last `startTimer` has fired. */
  timerFired(time: TransactionTime): TransactionEffect<Waiter>[] {
    return this.#step(time, () => {
      this.#timerAt = Number.POSITIVE_INFINITY
      this.#refuseWaiting((waiting) => this.#deadlineOf(waiting) <= time.now)
      let next = Number.POSITIVE_INFINITY
      for (const calls of this.#waiting.values()) {
        for (const waiting of calls) next = Math.min(next, this.#deadlineOf(waiting))
      }
      for (const [id, { at, pauseMs }] of this.#retries) {
        if (at > time.now) next = Math.min(next, at)
        else this.#retry(id, pauseMs)
      }
      this.#wakeAt(next)
    })
  }

  /** Aborts transactions that have been open for longer than their timeout, and fences their producers. */
  abortTimedOut(time: TransactionTime): TransactionEffect<Waiter>[] {
    return this.#step(time, () => {
      for (const [id, current] of this.#transactions) {
        const isLate = time.timestamp - current.startTimestamp > current.timeoutMs
        if (current.state !== 'Ongoing' || !isLate || this.#isBusy(id)) continue
        sometimes('transaction.timedOut')
        const next = fence(current, this.#circumstances)
        if (next === 'needsProducerId') this.#allocate()
        else {
          this.#change(id, next, [], 'timeout')
          this.#effects.push({
            type: 'timedOut',
            transactionalId: id,
            timeoutMs: current.timeoutMs,
          })
        }
      }
    })
  }

  /** Removes the ids without a transaction that have not been used for `idExpirationMs`. */
  removeExpired(time: TransactionTime): TransactionEffect<Waiter>[] {
    return this.#step(time, () => {
      for (const [id, { state, updateTimestamp }] of this.#transactions) {
        if (this.#changes.size >= WAITING_MAX / 2) return
        const isIdle = time.timestamp - updateTimestamp >= this.#settings.idExpirationMs
        if (isIdle && state !== 'Ongoing' && !this.#isBusy(id)) this.#change(id, null, [])
      }
    })
  }

  /** The leadership has ended: all waiting clients are told to find the new coordinator. */
  unload(): TransactionEffect<Waiter>[] {
    this.#phase = 'unloaded'
    const replies = [...this.#changes.values()].flatMap((change) => change.replies)
    const waiters = [...replies, ...[...this.#waiting.values()].flat()]
    this.#changes.clear()
    this.#waiting.clear()
    const response = failure(errorCodes.NOT_COORDINATOR)
    return waiters.map(({ waiter }) => ({ type: 'reply', waiter, response }))
  }

  get #circumstances(): Circumstances {
    const { timestamp } = this.#time
    return { settings: this.#settings, timestamp, spareProducerId: this.#spareProducerId }
  }

  /** Runs one input, and collects its effects; the records of all its decisions share batches. */
  #step(time: TransactionTime, decide: () => void): TransactionEffect<Waiter>[] {
    if (this.#phase !== 'active') return []
    this.#time = { now: time.now, timestamp: time.timestamp }
    decide()
    if (this.#unwritten.length > 0 || this.#completedDueAt <= time.now) this.#append()
    else this.#wakeAt(this.#completedDueAt)
    const effects = this.#effects
    this.#effects = []
    return effects
  }

  #append(): void {
    for (const change of this.#unwritten) {
      const { transaction, joined } = change
      if (transaction === null || joined === undefined) continue
      const topics = distinctPartitions([...transaction.topics, ...joined.splice(0)])
      change.transaction = { ...transaction, topics }
    }
    const all: (Change<Waiter> | TransactionRecord)[] = [...this.#completed, ...this.#unwritten]
    this.#completed = []
    this.#completedDueAt = Number.POSITIVE_INFINITY
    this.#unwritten = []
    for (let at = 0; at < all.length; at += BATCH_RECORDS_MAX) {
      const records = all.slice(at, at + BATCH_RECORDS_MAX)
      const write = this.#nextWrite++
      this.#writes.set(
        write,
        records.filter((record) => 'replies' in record),
      )
      this.#effects.push({ type: 'append', write, records })
    }
  }

  #refusalOf(call: TransactionCall): number {
    const invalid = invalidCallError(call, this.#settings)
    if (invalid !== errorCodes.NONE) return invalid
    const isFull = this.#changes.size + this.#waitingCount >= WAITING_MAX
    return this.errorCode || (isFull ? errorCodes.COORDINATOR_NOT_AVAILABLE : errorCodes.NONE)
  }

  #isBusy(id: string): boolean {
    return this.#changes.has(id) || this.#unmarked.has(id)
  }

  #decide(call: ChangeCall, waiter: Waiter, since: number): void {
    const id = call.transactionalId
    if (call.api === 'addPartitions' && this.#joinChange(call, waiter)) return
    if (this.#isBusy(id)) {
      const isOfWrite = call.api === 'addPartitions' && call.transactionVersion === 2
      if (this.#settings.refusesConcurrent === true && !isOfWrite)
        return this.#reply(waiter, failure(errorCodes.CONCURRENT_TRANSACTIONS))
      return this.#wait({ call, waiter, since, needsProducerId: false })
    }
    const decision = decisionOf(call, this.#transactions.get(id), this.#circumstances)
    if (decision === 'needsProducerId') {
      this.#allocate()
      return this.#wait({ call, waiter, since, needsProducerId: true })
    }
    const { next, response } = decision
    const cause = call.api === 'initProducerId' ? 'new-producer' : 'request'
    if (next === undefined) this.#reply(waiter, response)
    else this.#change(id, next, [{ waiter, response }], cause)
  }

  /** Each leader adds its own partition. Those that have waited together share one record. */
  #joinChange(call: AddCall, waiter: Waiter): boolean {
    const change = this.#changes.get(call.transactionalId)
    const isUnwritten = change !== undefined && change === this.#unwritten.at(-1)
    if (!isUnwritten || change.transaction?.state !== 'Ongoing') return false
    const { topics } = change.transaction
    const added = { ...call, topics: partitionsNotIn(call.topics, topics) }
    const without = { ...change.transaction, topics: [] }
    const { next, response } = addPartitions(added, without, this.#circumstances)
    if (next !== undefined) {
      change.transaction = { ...next, topics }
      change.joined ??= []
      for (const each of next.topics) change.joined.push(each)
    }
    change.replies.push({ waiter, response })
    return true
  }

  #change(
    id: string,
    transaction: Transaction | null,
    replies: Reply<Waiter>[],
    cause: TransactionEnd['cause'] = 'request',
  ): void {
    const spare = this.#spareProducerId
    if (transaction?.producerId === spare || transaction?.nextProducerId === spare) {
      this.#spareProducerId = -1
    }
    const change = { transactionalId: id, transaction, replies, cause, mayBeInLog: false }
    this.#changes.set(id, change)
    this.#unwritten.push(change)
  }

  #apply({ transactionalId, transaction }: TransactionRecord): void {
    if (transaction === null) this.#transactions.delete(transactionalId)
    else this.#transactions.set(transactionalId, transaction)
  }

  #takeWrite(write: number): readonly Change<Waiter>[] {
    const changes = this.#writes.get(write)
    assert(changes !== undefined, 'a write ends once', { write })
    this.#writes.delete(write)
    return changes
  }

  #prepared(id: string): Transaction {
    const transaction = this.#transactions.get(id)
    assert(transaction !== undefined && isPrepared(transaction), 'markers follow the decision')
    return transaction
  }

  #writeMarkers(id: string, topics: readonly TopicPartitions[]): void {
    if (topics.length === 0) return this.#complete(id)
    const { producerId, producerEpoch, state, transactionVersion } = this.#prepared(id)
    const committed = state === 'PrepareCommit'
    this.#unmarked.set(id, topics)
    const markers = { producerId, producerEpoch, committed, transactionVersion, topics }
    this.#effects.push({ type: 'writeMarkers', transactionalId: id, markers })
  }

  // Takes effect before its record is written. If that record is lost and none follows it, the next coordinator
  // only writes the markers again; any later change of the id is answered after its own record is replicated.
  #complete(id: string): void {
    const transaction = complete(this.#prepared(id), this.#time.timestamp)
    const record = { transactionalId: id, transaction }
    this.#unmarked.delete(id)
    this.#retries.delete(id)
    this.#apply(record)
    this.#completed.push(record)
    this.#completedDueAt = Math.min(this.#completedDueAt, this.#time.now + COMPLETED_WAIT_MS)
    this.#resume(id)
  }

  #retryLater(id: string): void {
    const before = this.#retries.get(id)?.pauseMs
    const pauseMs =
      before === undefined ? this.#settings.retryMs : exponentialBackoffMs(before, 1, RETRY_MS_MAX)
    this.#retries.set(id, { at: this.#time.now + pauseMs, pauseMs })
    this.#wakeAt(this.#time.now + pauseMs)
  }

  #retry(id: string, pauseMs: number): void {
    this.#retries.set(id, { at: Number.POSITIVE_INFINITY, pauseMs })
    const change = this.#changes.get(id)
    if (change !== undefined) this.#unwritten.push(change)
    else this.#writeMarkers(id, this.#unmarked.get(id) ?? [])
  }

  #wait(waiting: Waiting<Waiter>): void {
    const id = waiting.call.transactionalId
    const calls = this.#waiting.get(id)
    if (calls === undefined) this.#waiting.set(id, [waiting])
    else calls.push(waiting)
    this.#waitingCount += 1
    this.#wakeAt(this.#deadlineOf(waiting))
  }

  #resume(id: string): void {
    const calls = this.#waiting.get(id) ?? []
    this.#waiting.delete(id)
    this.#waitingCount -= calls.length
    for (const { call, waiter, since } of calls) this.#decide(call, waiter, since)
  }

  #refuseWaiting(isRefused: (waiting: Waiting<Waiter>) => boolean): void {
    for (const [id, calls] of this.#waiting) {
      for (const { waiter, needsProducerId } of calls.filter(isRefused)) {
        const { COORDINATOR_LOAD_IN_PROGRESS: loading, CONCURRENT_TRANSACTIONS: busy } = errorCodes
        this.#reply(waiter, failure(needsProducerId ? loading : busy))
        this.#waitingCount -= 1
      }
      const left = calls.filter((waiting) => !isRefused(waiting))
      if (left.length === 0) this.#waiting.delete(id)
      else this.#waiting.set(id, left)
    }
  }

  #deadlineOf({ call, since, needsProducerId }: Waiting<Waiter>): number {
    if (needsProducerId) return since + PRODUCER_ID_WAIT_MS
    // With a slow replica, refused partitions would come back one by one, and each would need a record of its own.
    const isAdding = this.#changes.get(call.transactionalId)?.transaction?.state === 'Ongoing'
    const leastMs = isAdding && call.api === 'addPartitions' ? ADD_WAIT_MS : 0
    return since + Math.max(leastMs, this.#settings.concurrentWaitMs)
  }

  #allocate(): void {
    if (!this.#isAllocating) this.#effects.push({ type: 'allocateProducerId' })
    this.#isAllocating = true
  }

  #wakeAt(at: number): void {
    if (at >= this.#timerAt) return
    this.#timerAt = at
    this.#effects.push({ type: 'startTimer', afterMs: Math.max(0, at - this.#time.now) })
  }

  #reply(waiter: Waiter, response: TransactionResponse): void {
    this.#effects.push({ type: 'reply', waiter, response })
  }
}

function decisionOf(
  call: ChangeCall,
  current: Transaction | undefined,
  at: Circumstances,
): Decision {
  if (call.api === 'initProducerId') return initProducerId(call, current, at)
  if (call.api === 'addPartitions') return addPartitions(call, current, at)
  return endTransaction(call, current, at)
}

/** The client's error for an error of the partition. */
function writeErrorOf(errorCode: number): number {
  switch (errorCode) {
    case errorCodes.NOT_LEADER_OR_FOLLOWER:
    case errorCodes.KAFKA_STORAGE_ERROR:
      return errorCodes.NOT_COORDINATOR
    case errorCodes.MESSAGE_TOO_LARGE:
    case errorCodes.RECORD_LIST_TOO_LARGE:
      return errorCodes.UNKNOWN_SERVER_ERROR
    default:
      return errorCodes.COORDINATOR_NOT_AVAILABLE
  }
}
