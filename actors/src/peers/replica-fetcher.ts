// Fetches all partitions of this broker that follow one leader: one Fetch in flight at a time, which also acknowledges
// the answer to the one before. A second one is only sent for partitions that the first did not include. Lives on the
// follower's thread, spawned by the node, one per leader.
//
//   positions ──▶ Fetch over the link ──▶ records (descriptors into the leader's memory) ──▶ partitions append
//        ▲                                                                          │
//        └───────────────────── the new positions ◀─────────────────────────────────┘

import type { Uuid } from '@actorlog/bytes'
import { OWN_DEFAULTS } from '@actorlog/config'
import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import { fetchApi } from '@actorlog/protocol/client'
import { type FetchWant, type PlannedFetch, ReplicaFetchPlan } from '@actorlog/replication'
import {
  type Actor,
  type ActorKind,
  type ActorRef,
  actorKind,
  type Block,
  type Context,
  type MessageOf,
  type Signal,
} from '@actorlog/runtime'
import type { FetchProtocol } from '../protocols/fetch-protocol.ts'
import type { FetchPosition, PartitionProtocol } from '../protocols/partition-protocol.ts'
import type { ReplicaFetchedPartition } from '../protocols/replica-fetch.protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { targetKey } from '../view/partition-key.ts'
import { ThreadMeter } from '../view/thread-meter.ts'
import { held } from './held-records.ts'
import type { CopiedReplica, Throttle } from './throttle.ts'

/** On top of the time that the leader may hold a Fetch, before the link counts as dead. */
const GRACE_MS = OWN_DEFAULTS['replica.socket.timeout.ms']
/**
 * Pause of a link after an error, unless configured (Kafka: 1000), and the longest one of a partition: mostly its
 * leader is only a few milliseconds behind with the metadata.
 */
const BACKOFF_MS = OWN_DEFAULTS['replica.fetch.backoff.ms']
const BACKOFF_MS_MIN = 3
/** An answer must fit the leader's arena, beside those to other followers. A single batch may be larger. */
const ANSWER_BYTES_MAX = 16 * 1024 * 1024
/** The settings of every Fetch. */
interface FetchOptions {
  readonly waitMs: number
  readonly timeoutMs: number
  readonly minBytes: number
  /** Limits for one partition in an answer, and for the whole answer. */
  readonly partitionBytes: number
  readonly answerBytes: number
  readonly backoffMs: number
}

/** The leader to fetch from, and the broker that follows it. */
export interface ReplicaFetcherProps {
  readonly leaderId: number
  readonly view: BrokerView
  /** Shared by all fetchers of the broker. */
  readonly throttle: Throttle
}

/** What a fetcher understands. */
export interface ReplicaFetcherProtocol {
  /** Starts to fetch a partition for that replica. */
  follow(message: {
    readonly topicId: Uuid
    readonly index: number
    readonly replica: ActorRef<PartitionProtocol>
  }): void
  unfollow(message: { readonly topicId: Uuid; readonly index: number }): void
  /** The leader's fetch actor; undefined while that broker is down. */
  leaderChanged(message: { readonly fetch: ActorRef<FetchProtocol> | undefined }): void
}

/** The state of a fetcher. */
export interface ReplicaFetcherReport {
  readonly broker: number
  readonly leaderId: number
  readonly followed: readonly { readonly topicId: Uuid; readonly partition: number }[]
}

interface Own extends ReplicaFetcherProtocol {
  positioned(message: FetchPosition & { readonly carry: Followed }): void
  answered(message: FetchResponse & { readonly carry: Planned }): void
  appended(message: FetchPosition & { readonly carry: Taken }): void
  resume(message: object): void
  throttleDue(message: object): void
}

type Planned = PlannedFetch<Followed>
type FetchResponse = ReturnType<FetchProtocol['replicaFetch']>

/** One replica that follows. */
interface Followed {
  readonly key: string
  readonly topicId: Uuid
  readonly index: number
  readonly replica: ActorRef<PartitionProtocol>
  position: FetchPosition | undefined
  /** Consecutive failures. */
  failures: number
  /** The position in the last Fetch, which the leader's answers refer to. */
  sent: FetchPosition | undefined
  /** The leader's last known high watermark. */
  committed: number
}

/** Records on their way into a replica, and the blocks held for it; records on the heap need none. */
interface Taken {
  readonly followed: Followed
  readonly blocks: readonly Block[]
  /** The position that these records, or this error, must change; undefined for other news. */
  readonly leaves: FetchPosition | undefined
}

/** All partitions of this broker that follow one leader. */
export class ReplicaFetcherActor implements Actor<Own> {
  readonly #props: ReplicaFetcherProps
  readonly #options: FetchOptions
  readonly #plan = new ReplicaFetchPlan<Followed>()
  readonly #followed = new Map<string, Followed>()
  /** After an error: to be asked for their position soon, and fetched again. */
  readonly #paused = new Set<Followed>()
  /** Over their quota: they wait for the throttle. */
  readonly #throttled = new Set<Followed>()
  #leader: ActorRef<FetchProtocol> | undefined
  #appending = 0

  constructor(props: ReplicaFetcherProps) {
    this.#props = props
    const { settings } = props.view
    const waitMs = settings.number('replica.fetch.wait.max.ms')
    this.#options = {
      waitMs,
      timeoutMs: waitMs + (settings.given('replica.socket.timeout.ms') ?? GRACE_MS),
      minBytes: settings.number('replica.fetch.min.bytes'),
      partitionBytes: settings.number('replica.fetch.max.bytes'),
      answerBytes: Math.min(settings.number('replica.fetch.response.max.bytes'), ANSWER_BYTES_MAX),
      backoffMs: settings.given('replica.fetch.backoff.ms') ?? BACKOFF_MS,
    }
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type !== 'askFailed') return
    if (signal.then === 'answered') {
      if (this.#plan.lost(signal.carry as Planned)) this.#resumeLater(context)
    } else if (signal.then === 'appended') {
      this.#appended(signal.carry as Taken, undefined, context)
    } else {
      this.#pause(signal.carry as Followed, context)
    }
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'follow':
        return this.#follow(message, context)
      case 'unfollow':
        return this.#unfollow(targetKey(message.topicId, message.index))
      case 'leaderChanged':
        this.#leader = message.fetch
        this.#plan.restart()
        return this.#fetch(context)
      case 'positioned':
        if (message.errorCode === errorCodes.NONE)
          this.#updatePosition(message.carry, message, context)
        else this.#abandon(message.carry)
        return this.#fetch(context)
      case 'answered':
        return this.#answered(message.carry, message, context)
      case 'appended':
        return this.#appended(message.carry, message, context)
      case 'resume':
        for (const followed of this.#paused) this.#askPosition(followed, context)
        this.#paused.clear()
        return this.#fetch(context)
      case 'throttleDue':
        for (const followed of this.#throttled) this.#askPosition(followed, context)
        return this.#throttled.clear()
      default:
        return message satisfies never
    }
  }

  inspect(): ReplicaFetcherReport {
    const { leaderId, view } = this.#props
    const followed = [...this.#followed.values()].map(({ topicId, index }) => {
      return { topicId, partition: index }
    })
    return { broker: view.brokerId, leaderId, followed }
  }

  #follow(
    { topicId, index, replica }: { topicId: Uuid; index: number; replica: Followed['replica'] },
    context: Context<Own>,
  ): void {
    const key = targetKey(topicId, index)
    this.#unfollow(key)
    const none = { position: undefined, sent: undefined, failures: 0 }
    const committed = Number.POSITIVE_INFINITY
    const followed: Followed = { key, topicId, index, replica, committed, ...none }
    this.#followed.set(key, followed)
    this.#askPosition(followed, context)
  }

  #unfollow(key: string): void {
    const followed = this.#followed.get(key)
    if (followed === undefined) return
    this.#followed.delete(key)
    this.#paused.delete(followed)
    this.#throttled.delete(followed)
    this.#plan.forget(key)
  }

  /** Its disk has failed. If it continued to fetch, its leader would expect it to join the in-sync set. */
  #abandon(followed: Followed): void {
    if (this.#followed.get(followed.key) === followed) this.#unfollow(followed.key)
  }

  #askPosition(followed: Followed, context: Context<Own>): void {
    const options = { carry: followed }
    context.ask(followed.replica, { type: 'position' }, 'positioned', options)
  }

  /** The replica's new position: included in the next Fetch if it has changed. */
  #updatePosition(followed: Followed, reply: FetchPosition, context: Context<Own>): void {
    if (this.#followed.get(followed.key) !== followed) return
    const position = positionOf(reply)
    const { position: before, key, index } = followed
    followed.position = position
    if (isSame(before, position)) return
    // Never throttled when it has everything committed: it may join the in-sync set as soon as its leader knows.
    const isBehind = position.fetchOffset < followed.committed
    const waitMs = isBehind ? this.#props.throttle.waitMs(this.#copied(followed)) : 0
    if (waitMs > 0) return this.#throttle(followed, waitMs, context)
    this.#plan.want(key, followed, wanted(index, position, this.#options.partitionBytes))
  }

  /** Over the quota: the replica is asked for its position again after `waitMs`. */
  #throttle(followed: Followed, waitMs: number, context: Context<Own>): void {
    followed.position = undefined
    this.#plan.pause(followed.key)
    this.#throttled.add(followed)
    context.startTimer('throttle', waitMs, { type: 'throttleDue' })
  }

  #copied({ topicId, index }: Followed): CopiedReplica {
    return { topicId, partition: index, follower: this.#props.view.brokerId }
  }

  #fetch(context: Context<Own>): void {
    if (this.#appending > 0 || this.#leader === undefined) return
    this.#plan.registered(this.#props.view.brokerEpoch)
    const planned = this.#plan.next()
    if (planned === undefined) return
    for (const followed of planned.named) followed.sent = followed.position
    const { brokerId, brokerEpoch } = this.#props.view
    const { answerBytes, minBytes, waitMs, timeoutMs } = this.#options
    const request = {
      type: 'replicaFetch' as const,
      apiKey: fetchApi.key,
      replicaId: brokerId,
      brokerEpoch,
      maxWaitMs: planned.mayWait ? waitMs : 0,
      minBytes,
      maxBytes: answerBytes,
      sessionId: planned.sessionId,
      sessionEpoch: planned.sessionEpoch,
      topics: planned.topics,
      forgottenTopicsData: planned.forgottenTopicsData,
    }
    context.ask(this.#leader, request, 'answered', { timeoutMs, carry: planned })
  }

  #answered(planned: Planned, response: FetchResponse, context: Context<Own>): void {
    if (!this.#plan.answered(planned, response)) return this.#resumeLater(context)
    for (const { topicId, partitions } of response.responses) {
      for (const data of partitions) {
        const key = targetKey(topicId, data.partition)
        const followed = this.#followed.get(key)
        if (followed === undefined) continue
        // The records may no longer connect to the log's end. The high watermark is sent only once, and holds for any
        // log that agreed.
        if (!this.#plan.isLate(key, planned)) this.#take(followed, data, context)
        else if (isConsistent(data)) this.#take(followed, { ...data, records: [] }, context)
      }
    }
    this.#fetch(context)
  }

  #take(followed: Followed, data: ReplicaFetchedPartition, context: Context<Own>): void {
    const { sent } = followed
    // A replica that began to follow after the Fetch was sent has not asked for anything.
    if (sent === undefined) return
    if (data.errorCode !== errorCodes.NONE && data.errorCode !== errorCodes.OFFSET_OUT_OF_RANGE) {
      return this.#pause(followed, context)
    }
    const { records } = data
    const blocks = held(records, context)
    if (data.highWatermark >= 0) followed.committed = data.highWatermark
    this.#appending++
    const news = {
      type: 'follow' as const,
      errorCode: data.errorCode,
      leaderEpoch: sent.leaderEpoch,
      asked: { fetchOffset: sent.fetchOffset, lastFetchedEpoch: sent.lastFetchedEpoch },
      highWatermark: data.highWatermark,
      logStartOffset: data.logStartOffset,
      divergingEpoch: data.divergingEpoch,
      records,
      isLent: blocks.length === records.length,
    }
    const sizeBytes = records.reduce((sum, view) => sum + view.length, 0)
    this.#props.throttle.copied(this.#copied(followed), sizeBytes)
    if (sizeBytes > 0) {
      const { image } = this.#props.view
      ThreadMeter.of(context).replication.of(followed.topicId, image).bytesIn += sizeBytes
    }
    const mustMove = records.length > 0 || !isConsistent(data)
    const taken: Taken = { followed, blocks, leaves: mustMove ? sent : undefined }
    context.ask(followed.replica, news, 'appended', { carry: taken })
  }

  /** Whatever happened to one replica, the others of the same answer must not wait for it. */
  #appended(taken: Taken, position: FetchPosition | undefined, context: Context<Own>): void {
    const { followed, blocks, leaves } = taken
    for (const block of blocks) block.release()
    this.#appending--
    // The log is damaged, but can only be truncated once the replica has left the ISR.
    const mustWait = position?.errorCode === errorCodes.CORRUPT_MESSAGE
    // The answer was of no use, and the leader would repeat it immediately.
    const isStuck = position !== undefined && isSame(leaves, position)
    if (position === undefined || mustWait || isStuck) this.#pause(followed, context)
    else if (position.errorCode !== errorCodes.NONE) this.#abandon(followed)
    else {
      followed.failures = 0
      this.#updatePosition(followed, position, context)
    }
    this.#fetch(context)
  }

  /** The leader is not ready yet, or has moved: ask the replica for its position, and retry soon. */
  #pause(followed: Followed, context: Context<Own>): void {
    if (this.#followed.get(followed.key) !== followed) return
    followed.position = undefined
    followed.sent = undefined
    this.#plan.pause(followed.key)
    this.#paused.add(followed)
    this.#resumeLater(
      context,
      exponentialBackoffMs(BACKOFF_MS_MIN, followed.failures, this.#options.backoffMs),
    )
    followed.failures++
  }

  #resumeLater(context: Context<Own>, afterMs: number = this.#options.backoffMs): void {
    context.startTimer('resume', afterMs, { type: 'resume' })
  }
}

/** A reply carries the position before it, so keeping replies would keep every position that the replica ever had. */
function positionOf(reply: FetchPosition): FetchPosition {
  const { errorCode, leaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset, highWatermark } =
    reply
  return { errorCode, leaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset, highWatermark }
}

function isSame(before: FetchPosition | undefined, position: FetchPosition): boolean {
  return (
    before?.fetchOffset === position.fetchOffset &&
    before.leaderEpoch === position.leaderEpoch &&
    before.lastFetchedEpoch === position.lastFetchedEpoch &&
    before.logStartOffset === position.logStartOffset
  )
}

function isConsistent({ errorCode, divergingEpoch }: ReplicaFetchedPartition): boolean {
  return errorCode === errorCodes.NONE && divergingEpoch.endOffset < 0
}

function wanted(partition: number, position: FetchPosition, partitionMaxBytes: number): FetchWant {
  return {
    partition,
    currentLeaderEpoch: position.leaderEpoch,
    fetchOffset: position.fetchOffset,
    lastFetchedEpoch: position.lastFetchedEpoch,
    logStartOffset: position.logStartOffset,
    partitionMaxBytes,
  }
}

export const replicaFetcherKind: ActorKind<ReplicaFetcherProtocol, ReplicaFetcherProps> = actorKind<
  ReplicaFetcherProtocol,
  ReplicaFetcherProps
>({
  name: 'replica-fetcher',
  create: (props: ReplicaFetcherProps) => new ReplicaFetcherActor(props),
  mailbox: { capacity: 32_768 },
  supervision: { onFailure: 'escalate' },
})
