// A member of a share group (KIP-932). Each ShareFetch is an `acquire`; the acknowledgements of one partition and one
// type in a ShareAcknowledge are an `acknowledge`. It has one session and one request at a time with each broker.

import type { CallEnd, ClientParts } from '@actorlog/chaos/clients'
import { Coordinator, type CoordinatorOptions } from '@actorlog/chaos/clients'
import type { Random } from '@actorlog/io-interfaces'
import { errorCodes, errorOf } from '@actorlog/protocol'
import {
  type ShareFetchResponsePartitionData,
  shareAcknowledgeApi,
  shareFetchApi,
  shareGroupHeartbeatApi,
} from '@actorlog/protocol/client'
import type {
  AcknowledgeOperation,
  AcquiredRecord,
  AcquireOperation,
  History,
} from '@actorlog/simulator-checkers/history'
import { type Place, placeName } from './place.ts'
import { valuesOf } from './producer-values.ts'

const TYPES = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const
/** The first version of ShareAcknowledge that can renew a lock. */
const RENEW_SINCE = 2
const CLOSE_EPOCH = -1
const MAX_BYTES = 1_000_000
const RANGE_MAX = 10_000
const WAIT_MS = 500
const RETRY_MS = 100
/** Members that have no partitions yet ask more often than the group requires. */
const HEARTBEAT_MS_MAX = 1_000
/** Longer than a broker waits for the share coordinator. */
const ACKNOWLEDGE_MS = 20_000

/** The options of a member. */
export interface ShareMemberOptions extends CoordinatorOptions {
  readonly workload: string
  readonly topics: readonly string[]
  readonly brokers: number
  readonly maxRecords: number
  readonly isStrict: boolean
  /** The longest time between a fetch and its acknowledgements. */
  readonly workMs: number
  /** The share of records that is not simply accepted: released, rejected, renewed first, or left to expire. */
  troubleRate(): number
}

interface Assigned extends Place {
  readonly topicId: string
}

interface Session {
  readonly broker: number
  /** Changes whenever the session is opened again. */
  id: number
  epoch: number
  isBusy: boolean
}

/** One member. */
export class ShareMember {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #options: ShareMemberOptions
  readonly #random: Random
  readonly #coordinator: Coordinator
  readonly #sessions: readonly Session[]
  #memberEpoch = 0
  #assigned: readonly Assigned[] = []
  #ordinal = 0
  #isGone = false
  readonly #timers = new Map<number, () => void>()

  constructor(parts: ClientParts, history: History, options: ShareMemberOptions) {
    this.#parts = parts
    this.#history = history
    this.#options = options
    this.#random = parts.doors.random
    this.#coordinator = new Coordinator(parts, options)
    this.#sessions = Array.from({ length: options.brokers }, (_, at) => ({
      broker: at + 1,
      id: 0,
      epoch: 0,
      isBusy: false,
    }))
    parts.caller.refresh()
    this.#later(0, 0, () => this.#heartbeat())
    for (const session of this.#sessions)
      this.#later(session.broker, RETRY_MS, () => this.#fetch(session))
  }

  /** Closes its idle sessions, and leaves the group; the other sessions end with their connections. */
  leave(): void {
    this.#stop()
    const { group: groupId, requestMs: timeoutMs } = this.#options
    const memberId = this.#memberId
    for (const { broker, epoch, isBusy } of this.#sessions) {
      const closing = { groupId, memberId, shareSessionEpoch: CLOSE_EPOCH, topics: [] }
      if (epoch > 0 && !isBusy)
        this.#parts.caller.call(
          broker,
          shareAcknowledgeApi,
          () => closing,
          { timeoutMs },
          () => {},
        )
    }
    this.#coordinator.call(
      shareGroupHeartbeatApi,
      () => ({ groupId, memberId, memberEpoch: -1 }),
      timeoutMs,
      () => this.close(),
    )
  }

  close(): void {
    this.#stop()
    this.#parts.caller.close()
  }

  #stop(): void {
    this.#isGone = true
    for (const cancel of this.#timers.values()) cancel()
  }

  get #memberId(): string {
    return `client-${this.#parts.client}`
  }

  #heartbeat(): void {
    const { group: groupId, topics, requestMs } = this.#options
    const { caller } = this.#parts
    const body = {
      groupId,
      memberId: this.#memberId,
      memberEpoch: this.#memberEpoch,
      subscribedTopicNames: topics,
    }
    this.#coordinator.call(
      shareGroupHeartbeatApi,
      () => body,
      requestMs,
      (end) => {
        const response = 'response' in end ? end.response : undefined
        if (response?.errorCode !== errorCodes.NONE) {
          this.#coordinator.heard(response?.errorCode ?? errorCodes.NONE)
          if (response !== undefined && !errorOf(response.errorCode).retriable)
            this.#memberEpoch = 0
          return this.#later(0, RETRY_MS, () => this.#heartbeat())
        }
        this.#memberEpoch = response.memberEpoch
        this.#assigned = (response.assignment?.topicPartitions ?? []).flatMap(
          ({ topicId, partitions }) => {
            const topic = topics.find((name) => caller.topicIdOf(name) === topicId)
            if (topic === undefined) caller.refresh()
            return topic === undefined
              ? []
              : partitions.map((partition) => ({ topic, topicId, partition }))
          },
        )
        this.#later(0, Math.min(response.heartbeatIntervalMs, HEARTBEAT_MS_MAX), () =>
          this.#heartbeat(),
        )
      },
    )
  }

  #fetch(session: Session): void {
    const { caller } = this.#parts
    const { maxRecords, isStrict, workMs, requestMs } = this.#options
    const leaders = this.#assigned.map(({ topic, partition }) => caller.leaderOf(topic, partition))
    if (leaders.includes(-1)) caller.refresh()
    const led = this.#assigned.filter((_, at) => leaders[at] === session.broker)
    if (led.length === 0) return this.#later(session.broker, WAIT_MS, () => this.#fetch(session))
    const operation = this.#history.called<AcquireOperation>({
      f: 'acquire',
      ...this.#operation(session),
      records: [],
      lockMs: 0,
    })
    const others = this.#everything.filter(
      (it) => !led.some((own) => placeName(own) === placeName(it)),
    )
    const body = {
      ...this.#header(session),
      ...{
        maxWaitMs: WAIT_MS,
        minBytes: 1,
        maxBytes: MAX_BYTES,
        maxRecords,
        batchSize: maxRecords,
      },
      shareAcquireMode: isStrict ? 1 : 0,
      topics: led.map(({ topicId, partition }) => ({
        topicId,
        partitions: [{ partitionIndex: partition, acknowledgementBatches: [] }],
      })),
      forgottenTopicsData: others.map(({ topicId, partition }) => ({
        topicId,
        partitions: [partition],
      })),
    }
    caller.call(
      session.broker,
      shareFetchApi,
      () => body,
      { timeoutMs: requestMs },
      (end) => {
        const response = this.#responseOf(session, end, [operation])
        const results =
          response?.responses.flatMap(({ topicId, partitions }) =>
            partitions.map((data) => ({ topicId, data })),
          ) ?? []
        const records = results.flatMap(({ topicId, data }) => this.#acquired(led, topicId, data))
        if (response !== undefined)
          this.#history.end(operation, 'ok', { records, lockMs: response.acquisitionLockTimeoutMs })
        const hasFailed =
          response === undefined || results.some(({ data }) => data.errorCode !== errorCodes.NONE)
        if (hasFailed) caller.refresh()
        if (records.length > 0)
          this.#later(session.broker, this.#random.next() * workMs, () =>
            this.#acknowledge(session, led, records),
          )
        else this.#later(session.broker, hasFailed ? RETRY_MS : 0, () => this.#fetch(session))
      },
    )
  }

  #acquired(
    led: readonly Assigned[],
    topicId: string,
    data: ShareFetchResponsePartitionData,
  ): AcquiredRecord[] {
    const place = led.find((it) => it.topicId === topicId && it.partition === data.partitionIndex)
    if (place === undefined) return []
    const { topic, partition } = place
    const read = valuesOf(data.records, 0)
    const values = new Map(read.offsets.map((offset, at) => [offset, read.values[at]]))
    return data.acquiredRecords.flatMap(({ firstOffset, lastOffset, deliveryCount }) =>
      // A disk that has changed a batch's offsets can make a range of any length.
      Array.from({ length: Math.min(lastOffset - firstOffset + 1, RANGE_MAX) }, (_, at) => {
        const offset = firstOffset + at
        return { topic, partition, offset, value: values.get(offset), deliveryCount }
      }),
    )
  }

  /** Topics have the ids with which they were fetched: the metadata may have lost them since. */
  #acknowledge(
    session: Session,
    led: readonly Assigned[],
    records: readonly AcquiredRecord[],
  ): void {
    const chosen = records.flatMap((record) => {
      const type = this.#typeOf(record)
      return type === undefined ? [] : [{ record, type }]
    })
    const common = this.#operation(session)
    const parts = led.flatMap(({ topic, topicId, partition }) => {
      const own = chosen.filter(
        ({ record }) => record.topic === topic && record.partition === partition,
      )
      if (own.length === 0) return []
      const acknowledgementBatches = own.map(({ record: { offset }, type }) => ({
        firstOffset: offset,
        lastOffset: offset,
        acknowledgeTypes: [TYPES[type]],
      }))
      const acknowledged = own.map(({ record, type }) => ({ ...record, type }))
      const operation = this.#history.called<AcknowledgeOperation>({
        f: 'acknowledge',
        ...common,
        records: acknowledged,
      })
      return [{ operation, topicId, partitionIndex: partition, acknowledgementBatches }]
    })
    const renewed = chosen.filter(({ type }) => type === 'renew').map(({ record }) => record)
    const topics = parts.map(({ topicId, partitionIndex, acknowledgementBatches }) => ({
      topicId,
      partitions: [{ partitionIndex, acknowledgementBatches }],
    }))
    const body = { ...this.#header(session), isRenewAck: renewed.length > 0, topics }
    this.#parts.caller.call(
      session.broker,
      shareAcknowledgeApi,
      () => body,
      { timeoutMs: ACKNOWLEDGE_MS, versionMin: body.isRenewAck ? RENEW_SINCE : 0 },
      (end) => {
        const response = this.#responseOf(
          session,
          end,
          parts.map(({ operation }) => operation),
        )
        if (response === undefined)
          return this.#later(session.broker, RETRY_MS, () => this.#fetch(session))
        for (const { operation, topicId, partitionIndex } of parts) {
          const results = response.responses
            .filter((it) => it.topicId === topicId)
            .flatMap((it) => it.partitions)
          const errorCode =
            results.find((it) => it.partitionIndex === partitionIndex)?.errorCode ??
            errorCodes.UNKNOWN_SERVER_ERROR
          // A write that has failed may still be stored.
          if (errorCode === errorCodes.NONE) this.#history.end(operation, 'ok')
          else this.#history.end(operation, 'info', { error: errorOf(errorCode).name })
        }
        if (renewed.length === 0) this.#later(session.broker, 0, () => this.#fetch(session))
        else
          this.#later(session.broker, this.#random.next() * this.#options.workMs, () =>
            this.#acknowledge(session, led, renewed),
          )
      },
    )
  }

  /** Undefined: left to expire. */
  #typeOf({ value }: AcquiredRecord): keyof typeof TYPES | undefined {
    if (value === undefined) return 'gap'
    if (this.#random.next() >= this.#options.troubleRate()) return 'accept'
    return (['release', 'release', 'reject', 'renew', undefined] as const)[this.#random.below(5)]
  }

  /** Undefined if the session is lost; the operations are then ended. */
  #responseOf<R extends { readonly errorCode: number }>(
    session: Session,
    end: CallEnd<R>,
    operations: readonly (AcquireOperation | AcknowledgeOperation)[],
  ): R | undefined {
    session.isBusy = false
    if ('response' in end && end.response.errorCode === errorCodes.NONE) return end.response
    const error = 'failure' in end ? end.failure : errorOf(end.response.errorCode).name
    for (const operation of operations)
      this.#history.end(operation, error === 'unsent' ? 'fail' : 'info', { error })
    session.id += 1
    session.epoch = 0
    return undefined
  }

  #header(session: Session): { groupId: string; memberId: string; shareSessionEpoch: number } {
    session.isBusy = true
    return {
      groupId: this.#options.group,
      memberId: this.#memberId,
      shareSessionEpoch: session.epoch++,
    }
  }

  #operation({
    broker,
    id,
  }: Session): Pick<AcquireOperation, 'client' | 'workload' | 'ordinal' | 'group' | 'session'> {
    const { workload, group } = this.#options
    const { client } = this.#parts
    return {
      client,
      workload,
      ordinal: this.#ordinal++,
      group,
      session: `${client}/${broker}/${id}`,
    }
  }

  /** All partitions of its topics, as far as it knows them. */
  get #everything(): Assigned[] {
    const { caller } = this.#parts
    return this.#options.topics.flatMap((topic) => {
      const topicId = caller.topicIdOf(topic)
      return topicId === undefined
        ? []
        : Array.from({ length: caller.partitionCountOf(topic) }, (_, partition) => ({
            topic,
            topicId,
            partition,
          }))
    })
  }

  /** There is one timer for the heartbeat, and one for each broker. */
  #later(key: number, ms: number, due: () => void): void {
    if (!this.#isGone) this.#timers.set(key, this.#parts.doors.timer(ms, due))
  }
}
