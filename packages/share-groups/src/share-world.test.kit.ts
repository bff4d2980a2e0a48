// A broker for tests: the real manager and the real coordinator around one log, a manual clock, and writes that can be
// held back.
import { errorCodes } from '@actorlog/protocol'
import type { ShareFetchRequest, ShareFetchResponseInput } from '@actorlog/protocol/client'
import { BatchBuilder, type BatchFields, RecordBatch } from '@actorlog/records'
import type { DeadLetterPolicy, DeadLetterTopic } from './dead-letter-topic.ts'
import type {
  DeadLetterEffect,
  DeadLetterReport,
  ShareEffect,
  ShareGroupSettings,
  ShareReport,
} from './leader-effects.ts'
import type { AbortedTransaction } from './log-batches.ts'
import { ShareCoordinator, type ShareCoordinatorEffect } from './share-coordinator.ts'
import { SharePartitionManager } from './share-partition-manager.ts'
import { decodeShareRecord, encodeShareRecord, type ShareRecord } from './share-state.ts'
import { type StateCall, type StateResult, stateResult } from './state-calls.ts'

export const KEY = { groupId: 'workers', topicId: 'AAAAAAAAAAAAAAAAAAAAAg', partition: 0 }

/** First offset, last offset, acknowledge type. */
export type Ack = readonly [number, number, number]

type DeadLetterRequest = DeadLetterEffect & { type: 'createDeadLetterTopic' | 'produceDeadLetters' }

/** A coordinator and its log. */
export class CoordinatorWorld {
  readonly log: ShareRecord[] = []
  logStart = 0
  timestamp = 1
  partitionCount = 1
  /** How the next appends end. */
  failure: { errorCode: number; isInLog: boolean } | undefined
  coordinator: ShareCoordinator<StateResult[]> = this.#loaded()

  call(call: StateCall): StateResult {
    const results: StateResult[] = []
    this.perform(this.coordinator.call(call, results, this.timestamp))
    return results[0] as StateResult
  }

  failover(): void {
    this.coordinator = this.#loaded()
  }

  perform(effects: ShareCoordinatorEffect<StateResult[]>[]): void {
    for (const effect of effects) {
      if (effect.type === 'reply') effect.waiter.push(effect.result)
      else if (effect.type === 'prune') this.logStart = effect.offset
      else {
        const { failure, coordinator, timestamp } = this
        if (failure?.isInLog !== false)
          this.log.push(
            ...effect.records.flatMap((it) => decodeShareRecord(encodeShareRecord(it)) ?? []),
          )
        effects.push(
          ...(failure
            ? coordinator.writeFailed(failure, timestamp)
            : coordinator.written(this.log.length, timestamp)),
        )
      }
    }
  }

  #loaded(): ShareCoordinator<StateResult[]> {
    const coordinator = new ShareCoordinator<StateResult[]>({
      updatesPerSnapshot: 3,
      coldSnapshotIntervalMs: 1000,
      partitionCount: () => this.partitionCount,
    })
    for (const [offset, record] of this.log.entries())
      if (offset >= this.logStart) coordinator.replay(record, offset)
    coordinator.loaded(this.log.length)
    return coordinator
  }
}

/** Gets the response when there is one. */
export interface Reply {
  response?: ShareFetchResponseInput
}

/** One share partition and everything around it. */
export class ShareWorld {
  readonly state: CoordinatorWorld = new CoordinatorWorld()
  settings: ShareGroupSettings = {
    lockDurationMs: 30_000,
    deliveryCountLimit: 5,
    recordLocksMax: 2000,
    mayRenew: true,
    autoOffsetReset: 'earliest',
    readCommitted: false,
    hasDeadLetters: false,
    deadLetterTopicName: '',
    copiesRecords: false,
  }
  deadLetterPolicy: DeadLetterPolicy = { topicNamePrefix: 'dlq.', mayCreateTopics: false }
  deadLetterTopic: DeadLetterTopic | undefined
  /** Each waits for `endDeadLetterRequest`. */
  readonly deadLetterRequests: DeadLetterRequest[] = []
  readonly reports: DeadLetterReport[] = []
  readonly shareReports: ShareReport[] = []
  batches: Uint8Array[] = []
  aborted: AbortedTransaction[] = []
  logStart = 0
  logEnd = 0
  leaderEpoch = 0
  now = 0
  holdsWrites = false
  /** How reads of the log end. */
  readErrorCode: number = errorCodes.NONE
  /** Why this broker does not lead the partition. */
  leadershipErrorCode: number = errorCodes.NONE
  manager: SharePartitionManager<Reply> = this.#newManager()
  readonly #held: (ShareEffect<Reply> & { type: 'callCoordinator' })[] = []
  readonly #epochs = new Map<string, number>()
  #timerAt = Number.POSITIVE_INFINITY

  constructor(settings: Partial<ShareGroupSettings> = {}) {
    this.settings = { ...this.settings, ...settings }
    this.state.call({ api: 'initialize', ...KEY, stateEpoch: 2, startOffset: -1 })
  }

  get time(): { now: number; timestamp: number } {
    return { now: this.now, timestamp: this.now }
  }

  produce(count: number, fields: BatchFields = {}): void {
    const builder = new BatchBuilder()
    for (let at = 0; at < count; at++) builder.append(0, null, Uint8Array.of(at))
    this.append(builder.build(fields))
  }

  append(batch: Uint8Array): void {
    RecordBatch.setBaseOffset(batch, 0, this.logEnd)
    this.batches.push(batch)
    this.logEnd = RecordBatch.nextOffset(batch, 0)
    this.perform(this.manager.logChanged(KEY, this.time))
  }

  /** Sends a ShareFetch in the member's session, on a connection numbered by the length of its id. */
  send(
    memberId: string,
    changes: Partial<ShareFetchRequest> = {},
    acks: readonly Ack[] = [],
  ): Reply {
    const shareSessionEpoch = changes.shareSessionEpoch ?? this.#epochs.get(memberId) ?? 0
    this.#epochs.set(memberId, shareSessionEpoch + 1)
    const acknowledgementBatches = acks.map(([firstOffset, lastOffset, type]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes: [type],
    }))
    const partitions = [{ partitionIndex: 0, partitionMaxBytes: 0, acknowledgementBatches }]
    const request = {
      groupId: KEY.groupId,
      memberId,
      shareSessionEpoch,
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 1_000_000,
      maxRecords: 500,
      batchSize: 500,
      shareAcquireMode: 0,
      isRenewAck: false,
      topics: [{ topicId: KEY.topicId, partitions }],
      forgottenTopicsData: [],
      ...changes,
    }
    const reply: Reply = {}
    this.perform(this.manager.fetch(request, memberId.length, reply, this.time))
    return reply
  }

  /** What a fetch acquires now. */
  fetch(memberId: string, changes: Partial<ShareFetchRequest> = {}): string {
    const reply = this.send(memberId, changes)
    this.after(0)
    return acquiredOf(reply)
  }

  sendAcks(memberId: string, ...acks: Ack[]): Reply {
    return this.send(memberId, { maxRecords: 0, maxBytes: 0, minBytes: 0, isRenewAck: true }, acks)
  }

  /** The error code of the acknowledgements. */
  acknowledge(memberId: string, ...acks: Ack[]): number | undefined {
    return ackErrorOf(this.sendAcks(memberId, ...acks))
  }

  /** Ends the oldest held write: at the coordinator, or with this error on the way there. */
  endWrite(errorCode: number = errorCodes.NONE): void {
    const effect = this.#held.shift()
    if (effect === undefined) return
    const result =
      errorCode === errorCodes.NONE ? this.state.call(effect.call) : stateResult(errorCode)
    this.perform(this.manager.stateAnswered(effect.handle, result, this.time))
  }

  /** Answers the oldest request about dead letters, and returns it. */
  endDeadLetterRequest(errorCode: number = errorCodes.NONE): DeadLetterRequest | undefined {
    const request = this.deadLetterRequests.shift()
    if (request !== undefined)
      this.perform(this.manager.deadLettersAnswered(request.handle, errorCode, this.time))
    return request
  }

  /** Another broker takes over, which knows only what the coordinator has. */
  failover(): void {
    this.leaderEpoch += 1
    this.#held.length = 0
    this.deadLetterRequests.length = 0
    this.#epochs.clear()
    this.#timerAt = Number.POSITIVE_INFINITY
    this.manager = this.#newManager()
  }

  after(ms: number): void {
    const end = this.now + ms
    while (this.#timerAt <= end) {
      this.now = this.#timerAt
      this.#timerAt = Number.POSITIVE_INFINITY
      this.perform(this.manager.timerFired(this.time))
    }
    this.now = end
  }

  perform(effects: ShareEffect<Reply>[]): void {
    const { manager, time } = this
    for (const effect of effects) {
      if (effect.type === 'reply') effect.waiter.response = effect.response
      else if (effect.type === 'startTimer') this.#timerAt = this.now + effect.afterMs
      else if (effect.type === 'findOffset') {
        const offset = effect.timestamp === -1 ? this.logEnd : this.logStart
        effects.push(...manager.offsetFound(effect.handle, { errorCode: 0, offset }, time))
      } else if (effect.type === 'reportDeadLetters') this.reports.push(effect.report)
      else if (effect.type === 'reportStart' || effect.type === 'reportEnds')
        this.shareReports.push(effect)
      else if (effect.type === 'createDeadLetterTopic' || effect.type === 'produceDeadLetters')
        this.deadLetterRequests.push(effect)
      else if (effect.type === 'readLog' || effect.type === 'readOriginals') {
        const isInRange = effect.fetchOffset >= this.logStart && effect.fetchOffset <= this.logEnd
        let bytesLeft = effect.maxBytes
        const read = {
          errorCode: isInRange ? this.readErrorCode : errorCodes.OFFSET_OUT_OF_RANGE,
          logStartOffset: this.logStart,
          records: this.batches
            .filter((it) => isInRange && RecordBatch.lastOffset(it, 0) >= effect.fetchOffset)
            .filter((it, index) => {
              bytesLeft -= it.length
              return index === 0 || bytesLeft >= 0
            }),
          abortedTransactions: effect.readCommitted ? this.aborted : null,
        }
        const report = effect.type === 'readLog' ? 'logRead' : 'originalsRead'
        effects.push(...manager[report](effect.handle, read, time))
      } else if (this.holdsWrites && effect.call.api === 'write') this.#held.push(effect)
      else effects.push(...manager.stateAnswered(effect.handle, this.state.call(effect.call), time))
    }
  }

  #newManager(): SharePartitionManager<Reply> {
    return new SharePartitionManager({
      sessionsMax: 3,
      fetchBytesMax: 1_000_000,
      settings: () => this.settings,
      leadership: () => ({
        errorCode: this.leadershipErrorCode,
        leaderId: 1,
        leaderEpoch: this.leaderEpoch,
      }),
      topicName: (id) => (this.leadershipErrorCode === errorCodes.UNKNOWN_TOPIC_ID ? id : 'jobs'),
      deadLetterPolicy: () => this.deadLetterPolicy,
      deadLetterTopic: () => this.deadLetterTopic,
    })
  }
}

/** The acquired ranges, such as `0-9#1 12-12#2` with the delivery count after `#`. */
export function acquiredOf({ response }: Reply): string {
  if (response === undefined) return 'waiting'
  const ranges = response.responses[0]?.partitions[0]?.acquiredRecords ?? []
  return ranges.map((it) => `${it.firstOffset}-${it.lastOffset}#${it.deliveryCount}`).join(' ')
}

export function ackErrorOf({ response }: Reply): number | undefined {
  return response?.errorCode || response?.responses[0]?.partitions[0]?.acknowledgeErrorCode
}
