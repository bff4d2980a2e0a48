// One share partition for one leader epoch: loads its state from the share coordinator, reads the log for one fetch at
// a time, and writes its changes in order.
//
//   read the state ─▶ (no start offset: find one ─▶ write it) ─▶ serve
import { sometimes } from '@actorlog/assert'
import type { Millis } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import type { AcknowledgementBatch } from './acknowledgements.ts'
import type { DeadLetterRun } from './dead-letter-batch.ts'
import { DeadLetterWriter } from './dead-letter-writer.ts'
import type {
  LogRead,
  PartitionHandle,
  ShareBroker,
  ShareEffect,
  ShareGroupSettings,
  ShareTime,
} from './leader-effects.ts'
import { logBatches } from './log-batches.ts'
import { LATEST_TIMESTAMP, resetTimestamp } from './offset-reset.ts'
import { NO_ERROR, type PendingRequest } from './pending-request.ts'
import {
  type DeliveryEnd,
  type PendingWrite,
  type ShareError,
  SharePartition,
} from './share-partition.ts'
import { partitionId } from './share-sessions.ts'
import type { SharePartitionKey, StateResult, StateWrite } from './state-calls.ts'

/** The size of a read follows from the size of earlier records, within these bounds. */
const READ_BYTES_MIN = 16 * 1024
const READ_BYTES_MAX = 8 * 1024 * 1024
const FIRST_BYTES_PER_OFFSET = 2048
/** The end of the log is read again after this time even without a notification. */
const RECHECK_MS = 1000

/** What a partition shares with the others of its broker. */
export interface PartitionHost<Waiter> {
  readonly broker: ShareBroker
  readonly time: ShareTime
  emit(effect: ShareEffect<Waiter>): void
  /** The request has news, and is to be looked at again. */
  resume(request: PendingRequest<Waiter>): void
}

/** A share partition on its leader. */
export class LedPartition<Waiter> {
  readonly key: SharePartitionKey
  readonly id: string
  readonly handle: PartitionHandle
  readonly leaderEpoch: number
  /** Fetches that found nothing here, oldest first. */
  readonly waiting: Set<PendingRequest<Waiter>> = new Set()
  readonly deadLetters: DeadLetterWriter
  /** Set when it must be unloaded. Without an error code, fetches get no records and no error. */
  failure: ShareError | undefined
  readonly #host: PartitionHost<Waiter>
  /** The member whose fetch has loaded it. */
  readonly #firstMemberId: string
  #startsAtEnd = false
  #phase: 'reading' | 'resetting' | 'serving' = 'reading'
  #records = new SharePartition(0, [])
  #stateEpoch = 0
  #write:
    | { readonly changes: PendingWrite; readonly requests: PendingRequest<Waiter>[] }
    | undefined
  /** Requests whose acknowledgements wait for the next write. */
  #acknowledging: PendingRequest<Waiter>[] = []
  #read: { readonly request: PendingRequest<Waiter>; readonly fetchOffset: number } | undefined
  #hasChangedSinceRead = false
  /** The last read that found nothing. */
  #end: { readonly offset: number; readonly validUntil: Millis } | undefined
  #bytesPerOffset = FIRST_BYTES_PER_OFFSET

  constructor(
    key: SharePartitionKey,
    handle: PartitionHandle,
    leaderEpoch: number,
    host: PartitionHost<Waiter>,
    firstMemberId: string,
  ) {
    this.#firstMemberId = firstMemberId
    this.key = key
    this.id = partitionId(key)
    this.handle = handle
    this.leaderEpoch = leaderEpoch
    this.#host = host
    this.deadLetters = new DeadLetterWriter(this, host)
    host.emit({ type: 'callCoordinator', handle, call: { api: 'read', ...key, leaderEpoch } })
  }

  get records(): SharePartition {
    return this.#records
  }

  /** Whether the coordinator knows everything that this object does, so that it can be dropped and loaded again. */
  get isIdle(): boolean {
    const isBusy = this.#write !== undefined || this.#read !== undefined || this.#records.isDirty
    return (
      this.#phase === 'serving' && !isBusy && !this.#records.hasLocks && this.deadLetters.isIdle
    )
  }

  /** No lock expires and no dead letter is retried before this time. */
  get nextDueAt(): Millis {
    return Math.min(this.#records.nextExpiry, this.deadLetters.retryAt)
  }

  get settings(): ShareGroupSettings {
    return this.#host.broker.settings(this.key.groupId)
  }

  stateAnswered(result: StateResult): void {
    if (this.#phase === 'serving') return this.#written(result)
    if (result.errorCode !== errorCodes.NONE) {
      // Clients treat a coordinator's errors in a fetch as fatal; the next fetch loads the partition again.
      this.failure = isUnavailable(result) ? NO_ERROR : stateError(result)
    } else if (this.#phase === 'resetting') this.#serve(this.#startsAtEnd ? 'end' : undefined)
    else {
      this.#stateEpoch = result.stateEpoch
      if (result.startOffset < 0) {
        this.#findOffset(resetTimestamp(this.settings.autoOffsetReset, this.#host.time.timestamp))
      } else {
        this.#records = new SharePartition(result.startOffset, result.stateBatches)
        const unfinished = this.#records.unfinishedDeadLetters(this.settings)
        if (unfinished.length > 0) sometimes('deadLetters.resumed')
        this.deadLetters.add(unfinished)
        this.#serve('commit')
      }
    }
  }

  offsetFound({
    errorCode,
    offset,
  }: {
    readonly errorCode: number
    readonly offset: number
  }): void {
    if (errorCode !== errorCodes.NONE) this.failure = { errorCode, errorMessage: null }
    else if (offset < 0) this.#findOffset(LATEST_TIMESTAMP)
    else {
      // Stored before anything is delivered: another leader would find a later end of the log, and skip records.
      this.#records = new SharePartition(offset, [])
      this.#phase = 'resetting'
      this.#writeState({ startOffset: offset, deliveryCompleteCount: 0, stateBatches: [] })
    }
  }

  /** Starts a read for this fetch if there may be records for it; otherwise the fetch waits here. */
  tryRead(request: PendingRequest<Waiter>): void {
    const { settings } = this
    const fetchOffset = this.#readableOffset(settings)
    if (fetchOffset === undefined) return void this.waiting.add(request)
    this.waiting.delete(request)
    this.#read = { request, fetchOffset }
    this.#hasChangedSinceRead = false
    request.isReading = true
    const expected = Math.min(request.recordsLeft, settings.recordLocksMax) * this.#bytesPerOffset
    const minBytes = request.isDue ? 1 : Math.min(request.limits.minBytes, READ_BYTES_MAX)
    const wanted = Math.max(Math.ceil(expected) + READ_BYTES_MIN, 2 * minBytes)
    this.#host.emit({
      type: 'readLog',
      handle: this.handle,
      topicId: this.key.topicId,
      partition: this.key.partition,
      leaderEpoch: this.leaderEpoch,
      fetchOffset,
      minBytes,
      maxBytes: Math.min(wanted, READ_BYTES_MAX, request.bytesLeft),
      readCommitted: settings.readCommitted,
    })
  }

  logRead(read: LogRead): void {
    if (this.#read === undefined) return
    const { request, fetchOffset } = this.#read
    this.#read = undefined
    request.isReading = false
    this.#host.resume(request)
    const { errorCode, logStartOffset } = read
    if (errorCode !== errorCodes.NONE && errorCode !== errorCodes.OFFSET_OUT_OF_RANGE) {
      request.fetchFailed(this.key, { errorCode, errorMessage: null })
      return request.becomeDue()
    }
    this.#records.logStartMoved(logStartOffset)
    if (!request.isFetching) return
    if (fetchOffset < logStartOffset) request.candidates.add(this.id)
    else this.#offer(request, fetchOffset, read)
  }

  logChanged(): void {
    this.#hasChangedSinceRead = true
    this.#end = undefined
  }

  acknowledge(request: PendingRequest<Waiter>, batches: readonly AcknowledgementBatch[]): void {
    const { memberId } = request.session
    const result = this.#records.acknowledge(memberId, batches, this.settings, this.#host.time.now)
    request.acknowledged(this.key, typeof result === 'boolean' ? NO_ERROR : result)
    if (result !== true) return
    request.writesAwaited += 1
    this.#acknowledging.push(request)
  }

  deadLettersFinished(runs: readonly DeadLetterRun[]): void {
    for (const run of runs) this.#records.deadLettersFinished(run)
  }

  /** Starts the writes that are due, and lets waiting fetches try again if there may be records. */
  proceed(): void {
    this.#reportEnds(this.#records.takeLostLocks())
    this.deadLetters.proceed()
    if (this.#records.isDirty && this.#write === undefined) {
      this.#write = { changes: this.#records.beginWrite(), requests: this.#acknowledging }
      this.#acknowledging = []
      this.#writeState(this.#write.changes)
    }
    if (this.waiting.size === 0 || this.#readableOffset(this.settings) === undefined) return
    for (const request of this.waiting) {
      // One that has seen too few bytes here is woken only by more of them.
      if (request.bytesFound.has(this.id) && !this.#hasChangedSinceRead) continue
      request.candidates.add(this.id)
      this.#host.resume(request)
    }
  }

  /** Ends everything that waits for this partition. */
  unload(error: ShareError): void {
    for (const request of [...(this.#write?.requests ?? []), ...this.#acknowledging]) {
      this.#endAcknowledgement(request, error)
    }
    if (this.#read !== undefined) {
      this.#read.request.isReading = false
      this.waiting.add(this.#read.request)
    }
    for (const request of this.waiting) {
      if (request.isFetching && error !== NO_ERROR) {
        request.fetchFailed(this.key, error)
        request.becomeDue()
      }
      this.#host.resume(request)
    }
  }

  #serve(origin: 'end' | 'commit' | undefined): void {
    this.#phase = 'serving'
    if (!this.settings.isReported) return
    const start = { memberId: this.#firstMemberId, offset: this.#records.startOffset, origin }
    this.#host.emit({ type: 'reportStart', key: this.key, ...start })
  }

  #reportEnds(ends: readonly DeliveryEnd[] | undefined): void {
    if (ends !== undefined) this.#host.emit({ type: 'reportEnds', key: this.key, ends })
  }

  #readableOffset(settings: ShareGroupSettings): number | undefined {
    if (this.#phase !== 'serving' || this.#read !== undefined) return undefined
    if (this.deadLetters.isFull) return undefined
    const offset = this.#records.nextFetchOffset(settings)
    const end = this.#end
    const isAtEnd =
      end !== undefined && end.offset === offset && this.#host.time.now < end.validUntil
    return isAtEnd ? undefined : offset
  }

  #offer(request: PendingRequest<Waiter>, fetchOffset: number, read: LogRead): void {
    const { now } = this.#host.time
    const batches = logBatches(read.records, read.abortedTransactions)
    const [first, last] = [batches[0], batches.at(-1)]
    if (first === undefined && read.records.some((view) => view.length > 0)) {
      request.fetchFailed(this.key, { errorCode: errorCodes.CORRUPT_MESSAGE, errorMessage: null })
      return request.becomeDue()
    }
    if (first === undefined || last === undefined || last.lastOffset < fetchOffset) {
      if (!this.#hasChangedSinceRead)
        this.#end = { offset: fetchOffset, validUntil: now + RECHECK_MS }
      this.waiting.add(request)
      return
    }
    const sizeBytes = batches.reduce((sum, batch) => sum + batch.sizeBytes, 0)
    this.#bytesPerOffset = (1.25 * sizeBytes) / (last.lastOffset - first.baseOffset + 1)
    // Only the first batch of a response may exceed its limit.
    if (request.hasRecords && sizeBytes > request.bytesLeft) return
    if (!request.isDue && !this.#isEnough(request, sizeBytes)) return void this.waiting.add(request)
    const { memberId } = request.session
    const { isStrict, batchSize } = request.limits
    const wanted = { memberId, fetchOffset, maxRecords: request.recordsLeft, isStrict, batchSize }
    const acquisition = this.#records.acquire(wanted, batches, this.settings, now)
    if (acquisition.count > 0) request.acquired(this.key, acquisition)
    else request.candidates.add(this.id)
  }

  #isEnough(request: PendingRequest<Waiter>, sizeBytes: number): boolean {
    request.bytesFound.set(this.id, sizeBytes)
    let found = 0
    for (const bytes of request.bytesFound.values()) found += bytes
    if (found < Math.min(request.limits.minBytes, READ_BYTES_MAX / 2)) return false
    request.bytesFound.delete(this.id)
    return true
  }

  #written(result: StateResult): void {
    const write = this.#write
    if (write === undefined) return
    this.#write = undefined
    const isWritten = result.errorCode === errorCodes.NONE
    const error = isWritten ? NO_ERROR : stateError(result)
    this.#records.endWrite(write.changes, isWritten)
    if (isWritten) this.#reportEnds(write.changes.ends)
    if (isWritten && write.changes.deadLetters.length > 0) {
      sometimes('deadLetters.due')
      this.deadLetters.add(write.changes.deadLetters)
    }
    for (const request of write.requests) this.#endAcknowledgement(request, error)
    // Fenced, or the state was deleted: what this object knows is outdated.
    if (!isWritten && !isUnavailable(result)) this.failure = error
  }

  #endAcknowledgement(request: PendingRequest<Waiter>, error: ShareError): void {
    request.acknowledged(this.key, error)
    request.writesAwaited -= 1
    this.#host.resume(request)
  }

  #findOffset(timestamp: number): void {
    const { handle, leaderEpoch } = this
    const { topicId, partition } = this.key
    this.#startsAtEnd = timestamp === LATEST_TIMESTAMP
    this.#host.emit({ type: 'findOffset', handle, topicId, partition, leaderEpoch, timestamp })
  }

  #writeState(state: Omit<StateWrite, 'stateEpoch' | 'leaderEpoch'>): void {
    const { groupId, topicId, partition } = this.key
    const call = {
      api: 'write' as const,
      groupId,
      topicId,
      partition,
      stateEpoch: this.#stateEpoch,
      leaderEpoch: this.leaderEpoch,
      startOffset: state.startOffset,
      deliveryCompleteCount: state.deliveryCompleteCount,
      stateBatches: state.stateBatches,
    }
    this.#host.emit({ type: 'callCoordinator', handle: this.handle, call })
  }
}

/** Whether the coordinator gave no verdict, and the same call may succeed later. */
export function isUnavailable({ errorCode }: { readonly errorCode: number }): boolean {
  return (
    errorCode === errorCodes.COORDINATOR_NOT_AVAILABLE ||
    errorCode === errorCodes.NOT_COORDINATOR ||
    errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS
  )
}

/** A coordinator's error as members see it. */
function stateError(result: StateResult): ShareError {
  const { errorCode, errorMessage } = result
  if (isUnavailable(result))
    return { errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE, errorMessage }
  if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) return { errorCode, errorMessage }
  const isFenced =
    errorCode === errorCodes.FENCED_LEADER_EPOCH || errorCode === errorCodes.FENCED_STATE_EPOCH
  return {
    errorCode: isFenced ? errorCodes.NOT_LEADER_OR_FOLLOWER : errorCodes.UNKNOWN_SERVER_ERROR,
    errorMessage,
  }
}
