// ShareFetch and ShareAcknowledge on one broker: checks the session, applies acknowledgements, and takes a fetch from
// partition to partition until it has records or its time is up.
import type { Uuid } from '@actorlog/bytes'
import { Due, type Millis, TimerHeap } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import type { ShareAcknowledgeRequest, ShareFetchRequest } from '@actorlog/protocol/client'
import { areValid } from './acknowledgements.ts'
import { DetachedWriters } from './detached-writers.ts'
import type {
  LogRead,
  PartitionHandle,
  ShareBroker,
  ShareEffect,
  ShareTime,
} from './leader-effects.ts'
import { LedPartition, type PartitionHost } from './led-partition.ts'
import { errorResponse, type FetchLimits, NO_ERROR, PendingRequest } from './pending-request.ts'
import type { ShareError } from './share-partition.ts'
import {
  CLOSE_EPOCH,
  OPEN_EPOCH,
  partitionId,
  type ShareSession,
  ShareSessions,
  type TopicIdPartition,
} from './share-sessions.ts'
import type { StateResult } from './state-calls.ts'

const MEMBER_ID_LENGTH_MAX = 36
/** Partitions of one session; a request that adds more is invalid. */
const SESSION_PARTITIONS_MAX = 100_000
/** ShareAcquireMode `record_limit`. */
const RECORD_LIMIT = 1
const NO_FETCH: FetchLimits = {
  maxRecords: 0,
  maxBytes: 0,
  minBytes: 0,
  batchSize: 0,
  isStrict: false,
}
const NOT_LEADER: ShareError = { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, errorMessage: null }

type Timer = Due<() => void>

/** The share sessions and share partitions of one broker. `Waiter` identifies the recipient of a response. */
export class SharePartitionManager<Waiter> {
  readonly #broker: ShareBroker
  readonly #host: PartitionHost<Waiter> & { time: ShareTime }
  readonly #sessions = new ShareSessions()
  /** By `partitionId`, then by group. */
  readonly #partitions = new Map<string, Map<string, LedPartition<Waiter>>>()
  readonly #byHandle = new Map<PartitionHandle, LedPartition<Waiter>>()
  /** The fetch in progress of each session. */
  readonly #fetches = new Map<ShareSession, { request: PendingRequest<Waiter>; timer: Timer }>()
  readonly #partitionTimers = new Map<LedPartition<Waiter>, Timer>()
  readonly #timers = new TimerHeap<() => void>()
  readonly #detachedWriters = new DetachedWriters(this.#timers)
  #timerAt: Millis = Number.POSITIVE_INFINITY
  #nextHandle = 0
  /** What the current call has touched, and its effects so far. */
  readonly #touchedRequests = new Set<PendingRequest<Waiter>>()
  readonly #touchedPartitions = new Set<LedPartition<Waiter>>()
  readonly #unanswered = new Set<PendingRequest<Waiter>>()
  #effects: ShareEffect<Waiter>[] = []

  constructor(broker: ShareBroker) {
    this.#broker = broker
    this.#host = {
      broker,
      time: { now: 0, timestamp: 0 },
      emit: (effect) => this.#effects.push(effect),
      resume: (request) => this.#touchedRequests.add(request),
    }
  }

  get sessionCount(): number {
    return this.#sessions.count
  }

  /** The share partitions that are loaded. */
  get partitions(): Iterable<LedPartition<Waiter>> {
    return this.#byHandle.values()
  }

  fetch(
    request: ShareFetchRequest,
    connectionId: number,
    waiter: Waiter,
    time: ShareTime,
    mayRead?: (topicId: Uuid) => boolean,
  ): ShareEffect<Waiter>[] {
    this.#host.time = time
    const session = this.#fetchSession(request, connectionId)
    if ('errorCode' in session) {
      // As in Kafka, a client over the limit is made to wait, so that it does not retry at once.
      const mustWait = session.errorCode === errorCodes.SHARE_SESSION_LIMIT_REACHED
      if (!mustWait) this.#refuse(waiter, session)
      else
        this.#timers.add(new Due(time.now + request.maxWaitMs, () => this.#refuse(waiter, session)))
      return this.#finish()
    }
    const maxBytes = Math.min(request.maxBytes, this.#broker.fetchBytesMax)
    const pending = this.#begin(waiter, session, {
      maxRecords: request.maxRecords,
      maxBytes,
      minBytes: Math.max(1, Math.min(request.minBytes, maxBytes)),
      batchSize: request.batchSize,
      isStrict: request.shareAcquireMode === RECORD_LIMIT,
    })
    pending.mayRead = mayRead
    if (hasAcknowledgements(request)) this.#acknowledge(pending, request)
    if (request.shareSessionEpoch === CLOSE_EPOCH) this.#close(session)
    else {
      this.#updateSession(session, request)
      const wantsRecords = request.maxRecords > 0 && maxBytes > 0 && session.partitions.size > 0
      if (wantsRecords) this.#startFetch(pending, request)
    }
    return this.#finish()
  }

  acknowledge(
    request: ShareAcknowledgeRequest,
    waiter: Waiter,
    time: ShareTime,
  ): ShareEffect<Waiter>[] {
    this.#host.time = time
    const session = invalidIds(request) ?? this.#continueSession(request)
    if ('errorCode' in session) this.#refuse(waiter, session)
    else {
      this.#acknowledge(this.#begin(waiter, session, NO_FETCH), request)
      if (request.shareSessionEpoch === CLOSE_EPOCH) this.#close(session)
    }
    return this.#finish()
  }

  /** Ends the sessions of a connection, and releases their records. */
  connectionClosed(connectionId: number, time: ShareTime): ShareEffect<Waiter>[] {
    this.#host.time = time
    for (const session of this.#sessions.ofConnection(connectionId)) this.#close(session)
    return this.#finish()
  }

  stateAnswered(
    handle: PartitionHandle,
    result: StateResult,
    time: ShareTime,
  ): ShareEffect<Waiter>[] {
    this.#touch(handle, time)?.stateAnswered(result)
    return this.#finish()
  }

  offsetFound(
    handle: PartitionHandle,
    found: { readonly errorCode: number; readonly offset: number },
    time: ShareTime,
  ): ShareEffect<Waiter>[] {
    this.#touch(handle, time)?.offsetFound(found)
    return this.#finish()
  }

  logRead(handle: PartitionHandle, read: LogRead, time: ShareTime): ShareEffect<Waiter>[] {
    this.#touch(handle, time)?.logRead(read)
    return this.#finish()
  }

  originalsRead(handle: PartitionHandle, read: LogRead, time: ShareTime): ShareEffect<Waiter>[] {
    this.#touch(handle, time)?.deadLetters.originalsRead(read)
    this.#detachedWriters.report(handle, (writer) => writer.originalsRead(read))
    return this.#finish()
  }

  deadLettersAnswered(
    handle: PartitionHandle,
    errorCode: number,
    time: ShareTime,
  ): ShareEffect<Waiter>[] {
    this.#touch(handle, time)?.deadLetters.answered(errorCode)
    this.#detachedWriters.report(handle, (writer) => writer.answered(errorCode))
    return this.#finish()
  }

  /** The partition has more to read, or another leader, or is gone. */
  logChanged(partition: TopicIdPartition, time: ShareTime): ShareEffect<Waiter>[] {
    for (const { handle } of this.#partitions.get(partitionId(partition))?.values() ?? []) {
      this.#touch(handle, time)?.logChanged()
    }
    return this.#finish()
  }

  timerFired(time: ShareTime): ShareEffect<Waiter>[] {
    this.#host.time = time
    this.#timerAt = Number.POSITIVE_INFINITY
    for (let due = this.#timers.take(time.now); due; due = this.#timers.take(time.now)) due()
    return this.#finish()
  }

  #fetchSession(request: ShareFetchRequest, connectionId: number): ShareSession | ShareError {
    const error = invalidIds(request) ?? invalidRenewal(request)
    if (error !== undefined) return error
    const { groupId, memberId } = idsOf(request)
    const earlier = this.#sessions.find(groupId, memberId)
    const added = request.topics.reduce((sum, topic) => sum + topic.partitions.length, 0)
    const kept = request.shareSessionEpoch > OPEN_EPOCH ? (earlier?.partitions.size ?? 0) : 0
    if (added + kept > SESSION_PARTITIONS_MAX) {
      return invalid(`A share session has at most ${SESSION_PARTITIONS_MAX} partitions.`)
    }
    if (request.shareSessionEpoch !== OPEN_EPOCH) return this.#continueSession(request)
    if (hasAcknowledgements(request)) {
      return invalid('A request that opens a share session cannot acknowledge records.')
    }
    if (earlier !== undefined) this.#endFetchOf(earlier)
    else if (this.#sessions.count >= this.#broker.sessionsMax) {
      const errorMessage = 'The broker has reached group.share.max.share.sessions.'
      return { errorCode: errorCodes.SHARE_SESSION_LIMIT_REACHED, errorMessage }
    }
    return this.#sessions.open(groupId, memberId, connectionId)
  }

  #continueSession(
    request: ShareFetchRequest | ShareAcknowledgeRequest,
  ): ShareSession | ShareError {
    const { groupId, memberId } = idsOf(request)
    const session = this.#sessions.continue(groupId, memberId, request.shareSessionEpoch)
    if (typeof session !== 'number') return session
    const isMissing = session === errorCodes.SHARE_SESSION_NOT_FOUND
    const errorMessage = `The share session ${isMissing ? 'was not found' : 'epoch is invalid'}.`
    return { errorCode: session, errorMessage }
  }

  /** Responses leave in order, so the session's earlier fetch stops waiting. */
  #begin(waiter: Waiter, session: ShareSession, limits: FetchLimits): PendingRequest<Waiter> {
    this.#endFetchOf(session)
    const request = new PendingRequest(waiter, session, limits)
    this.#unanswered.add(request)
    this.#touchedRequests.add(request)
    return request
  }

  #updateSession(session: ShareSession, request: ShareFetchRequest): void {
    for (const { topicId, partitions } of request.topics) {
      for (const { partitionIndex: partition } of partitions) {
        const id = partitionId({ topicId, partition })
        if (session.partitions.has(id)) continue
        session.partitions.set(id, { topicId, partition, mustRespond: true })
        // The group may have been empty meanwhile, and its offsets altered, while a stale session kept this loaded.
        const loaded = this.#partitions.get(id)?.get(session.groupId)
        if (loaded?.isIdle) this.#reload(loaded)
      }
    }
    if (request.shareSessionEpoch === OPEN_EPOCH) return
    for (const { topicId, partitions } of request.forgottenTopicsData) {
      for (const partition of partitions)
        session.partitions.delete(partitionId({ topicId, partition }))
    }
  }

  #acknowledge(
    pending: PendingRequest<Waiter>,
    request: ShareFetchRequest | ShareAcknowledgeRequest,
  ): void {
    // As in Kafka, partitions without acknowledgements are in the response only beside some with.
    const isListed = hasAcknowledgements(request)
    for (const { topicId, partitions } of request.topics) {
      for (const { partitionIndex: partition, acknowledgementBatches: batches } of partitions) {
        const at = { topicId, partition }
        const led = this.#partitions.get(partitionId(at))?.get(pending.session.groupId)
        const errorCode =
          pending.mayRead?.(topicId) === false
            ? errorCodes.TOPIC_AUTHORIZATION_FAILED
            : this.#acknowledgeError(at, led, areValid(batches, request.isRenewAck), batches.length)
        if (errorCode !== errorCodes.NONE)
          pending.acknowledged(at, { errorCode, errorMessage: null })
        else if (batches.length > 0) led?.acknowledge(pending, batches)
        else if (isListed) pending.acknowledged(at, NO_ERROR)
        if (led !== undefined) this.#touchedPartitions.add(led)
      }
    }
  }

  #acknowledgeError(
    { topicId, partition }: TopicIdPartition,
    led: LedPartition<Waiter> | undefined,
    isValid: boolean,
    batchCount: number,
  ): number {
    const { errorCode } = this.#broker.leadership(topicId, partition)
    if (errorCode === errorCodes.UNKNOWN_TOPIC_ID) return errorCode
    if (!isValid) return errorCodes.INVALID_REQUEST
    if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) return errorCode
    if (batchCount === 0) return errorCodes.NONE
    if (led === undefined) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    return this.#isLed(led) ? errorCodes.NONE : errorCodes.NOT_LEADER_OR_FOLLOWER
  }

  #startFetch(
    request: PendingRequest<Waiter>,
    { shareSessionEpoch, maxWaitMs }: ShareFetchRequest,
  ): void {
    // Each request begins at another partition, so that a full one cannot starve the others.
    const ids = [...request.session.partitions.keys()]
    const first = shareSessionEpoch % ids.length
    for (const id of [...ids.slice(first), ...ids.slice(0, first)]) request.candidates.add(id)
    request.isFetching = true
    const timer = new Due(this.#host.time.now + Math.max(0, maxWaitMs), () => {
      request.becomeDue()
      this.#touchedRequests.add(request)
    })
    this.#timers.add(timer)
    this.#fetches.set(request.session, { request, timer })
  }

  #endFetchOf(session: ShareSession): void {
    const fetch = this.#fetches.get(session)
    if (fetch === undefined) return
    this.#fetches.delete(session)
    // Once it has fired, it is no longer in the heap.
    if (fetch.timer.place >= 0) this.#timers.remove(fetch.timer)
    for (const id of session.partitions.keys()) {
      this.#partitions.get(id)?.get(session.groupId)?.waiting.delete(fetch.request)
    }
    fetch.request.endFetch()
    this.#touchedRequests.add(fetch.request)
  }

  #close(session: ShareSession): void {
    this.#endFetchOf(session)
    this.#sessions.remove(session)
    for (const led of this.#byHandle.values()) {
      if (led.key.groupId !== session.groupId) continue
      led.records.releaseMember(session.memberId, led.settings, this.#host.time.now)
      this.#touchedPartitions.add(led)
    }
  }

  /** Follows up on everything that the call has touched, and returns the effects. */
  #finish(): ShareEffect<Waiter>[] {
    while (this.#touchedPartitions.size + this.#touchedRequests.size > 0) {
      for (const led of this.#touchedPartitions) {
        this.#touchedPartitions.delete(led)
        this.#proceedPartition(led)
      }
      for (const request of this.#touchedRequests) {
        this.#touchedRequests.delete(request)
        this.#proceedRequest(request)
      }
    }
    const { nextDueAt } = this.#timers
    if (nextDueAt < this.#timerAt) {
      this.#timerAt = nextDueAt
      this.#effects.push({
        type: 'startTimer',
        afterMs: Math.max(0, nextDueAt - this.#host.time.now),
      })
    }
    const effects = this.#effects
    this.#effects = []
    return effects
  }

  #proceedPartition(led: LedPartition<Waiter>): void {
    if (!this.#byHandle.has(led.handle)) return
    if (led.failure !== undefined) return this.#unload(led, led.failure)
    if (!this.#isLed(led)) return this.#unload(led, NOT_LEADER)
    led.proceed()
    if (!this.#sessions.hasGroup(led.key.groupId) && led.isIdle) return this.#unload(led, NO_ERROR)
    const { nextDueAt } = led
    const earlier = this.#partitionTimers.get(led)
    if (nextDueAt >= (earlier?.dueAt ?? Number.POSITIVE_INFINITY)) return
    if (earlier !== undefined) this.#timers.remove(earlier)
    const timer = new Due(nextDueAt, () => {
      this.#partitionTimers.delete(led)
      led.records.expireLocks(led.settings, this.#host.time.now)
      this.#touchedPartitions.add(led)
    })
    this.#partitionTimers.set(led, timer)
    this.#timers.add(timer)
  }

  #proceedRequest(request: PendingRequest<Waiter>): void {
    if (request.isFetching && !request.isReading) {
      this.#tryCandidates(request)
      if (request.isDue && !request.isReading) this.#endFetchOf(request.session)
    }
    if (request.isFetching || request.writesAwaited > 0 || !this.#unanswered.delete(request)) return
    this.#effects.push({
      type: 'reply',
      waiter: request.waiter,
      response: request.response(this.#broker),
    })
  }

  /** Tries partitions until one starts a read. */
  #tryCandidates(request: PendingRequest<Waiter>): void {
    const { groupId, partitions } = request.session
    for (const id of request.candidates) {
      if (request.isReading || request.recordsLeft <= 0 || request.bytesLeft <= 0) return
      request.candidates.delete(id)
      const at = partitions.get(id)
      if (at === undefined || request.isDoneWith(id)) continue
      if (request.mayRead?.(at.topicId) === false) {
        request.fetchFailed(at, {
          errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
          errorMessage: null,
        })
        request.becomeDue()
        continue
      }
      const { errorCode, leaderEpoch } = this.#broker.leadership(at.topicId, at.partition)
      const loaded = this.#partitions.get(id)?.get(groupId)
      const isCurrent = errorCode === errorCodes.NONE && loaded?.leaderEpoch === leaderEpoch
      if (loaded !== undefined && !isCurrent) this.#unload(loaded, NOT_LEADER)
      if (errorCode === errorCodes.NONE) {
        const led = isCurrent ? loaded : this.#load(request.session, at, leaderEpoch)
        led.tryRead(request)
      } else {
        request.fetchFailed(at, { errorCode, errorMessage: null })
        request.becomeDue()
      }
    }
  }

  #load(
    { groupId, memberId }: ShareSession,
    { topicId, partition }: TopicIdPartition,
    leaderEpoch: number,
  ): LedPartition<Waiter> {
    const led = new LedPartition(
      { groupId, topicId, partition },
      this.#nextHandle++,
      leaderEpoch,
      this.#host,
      memberId,
    )
    this.#partitions.set(led.id, (this.#partitions.get(led.id) ?? new Map()).set(groupId, led))
    this.#byHandle.set(led.handle, led)
    return led
  }

  #reload(led: LedPartition<Waiter>): void {
    for (const request of led.waiting) request.candidates.add(led.id)
    this.#unload(led, NO_ERROR)
  }

  #unload(led: LedPartition<Waiter>, error: ShareError): void {
    const groups = this.#partitions.get(led.id)
    groups?.delete(led.key.groupId)
    if (groups?.size === 0) this.#partitions.delete(led.id)
    this.#byHandle.delete(led.handle)
    const timer = this.#partitionTimers.get(led)
    if (timer !== undefined) this.#timers.remove(timer)
    this.#partitionTimers.delete(led)
    led.unload(error)
    this.#detachedWriters.add(led.handle, led.deadLetters)
  }

  #isLed({ key, leaderEpoch }: LedPartition<Waiter>): boolean {
    const current = this.#broker.leadership(key.topicId, key.partition)
    return current.errorCode === errorCodes.NONE && current.leaderEpoch === leaderEpoch
  }

  #touch(handle: PartitionHandle, time: ShareTime): LedPartition<Waiter> | undefined {
    this.#host.time = time
    const led = this.#byHandle.get(handle)
    if (led !== undefined) this.#touchedPartitions.add(led)
    return led
  }

  #refuse(waiter: Waiter, error: ShareError): void {
    this.#effects.push({ type: 'reply', waiter, response: errorResponse(error) })
  }
}

function idsOf(request: ShareFetchRequest | ShareAcknowledgeRequest): {
  groupId: string
  memberId: string
} {
  return { groupId: request.groupId ?? '', memberId: request.memberId ?? '' }
}

function invalidIds({
  groupId,
  memberId,
}: ShareFetchRequest | ShareAcknowledgeRequest): ShareError | undefined {
  if (groupId === null) return invalid('Invalid group id in the request.')
  const isValid = memberId !== null && memberId !== '' && memberId.length <= MEMBER_ID_LENGTH_MAX
  return isValid ? undefined : invalid('Invalid member id in the request.')
}

function invalidRenewal(request: ShareFetchRequest): ShareError | undefined {
  const { isRenewAck, maxBytes, minBytes, maxRecords, maxWaitMs } = request
  if (!isRenewAck || [maxBytes, minBytes, maxRecords, maxWaitMs].every((it) => it === 0))
    return undefined
  return invalid('maxBytes, minBytes, maxRecords and maxWaitMs must be 0 if isRenewAck is true.')
}

function hasAcknowledgements({ topics }: ShareFetchRequest | ShareAcknowledgeRequest): boolean {
  return topics.some(({ partitions }) =>
    partitions.some((it) => it.acknowledgementBatches.length > 0),
  )
}

function invalid(errorMessage: string): ShareError {
  return { errorCode: errorCodes.INVALID_REQUEST, errorMessage }
}
