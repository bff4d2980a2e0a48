// The fetch room: whole Fetch requests, of consumers and of followers alike. Lives on the broker's thread, spawned by
// the node; performs what sessions and the limits on waiting decide (`@actorlog/replication`).
//
//   request ──▶ session: what is due ──▶ read it ──▶ enough, an error, timeout ──▶ answer: what is news
//                                  ▲                └──▶ wait: a partition changed, or time is up
//                                  └───────────────────────────┘ read what is due
//
// A follower that keeps up causes no reads: its records come with the notification, and its next offset goes to the
// partition as a message without a reply.
import type { Uuid } from '@actorlog/bytes'
import { type TopicImage, topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { fetchApi } from '@actorlog/protocol/client'
import { BATCH_BYTES_MAX } from '@actorlog/records'
import {
  CONSUMER_ID,
  DelayedFetches,
  type FetchedTopic,
  type FetchParams,
  type FetchSession,
  FetchSessions,
  type FetchTarget,
  type FetchWant,
  isAnswered,
  type OpenedFetch,
  type PartitionChange,
  type SessionRequest,
  TransientMap,
} from '@actorlog/replication'
import {
  type Actor,
  type ActorKind,
  actorKind,
  type Context,
  type MessageOf,
  type Signal,
} from '@actorlog/runtime'
import { unreadable } from '../partition/reading.ts'
import type { FetchProtocol, PushedRecords } from '../protocols/fetch-protocol.ts'
import type { PartitionFetched } from '../protocols/partition-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { targetKey } from '../view/partition-key.ts'
import { ThreadMeter } from '../view/thread-meter.ts'
import { BorrowedReads, type SweepMessages } from './borrowed-reads.ts'
import { fetchAnswerOf, replicaAnswerOf } from './fetch-answer.ts'
import { fetchCodec } from './fetch-codec.ts'
import {
  FetchPlan,
  type FetchPlanOptions,
  type PartitionRead,
  release,
  replicaIdOf,
} from './fetch-plan.ts'
import { PushedReads } from './pushed-reads.ts'
import { ReadSpace } from './read-space.ts'
import { Throttle } from './throttle.ts'

/** The first version that names topics by id. */
const TOPIC_IDS_SINCE = 13
/** The first version in which consumers send their rack (KIP-392). */
const RACKS_SINCE = 11
const READ_COMMITTED = 1
/** Pushed records hold memory, and their follower may be gone. One that comes later has them read. */
const PUSHED_MS_MAX = 100

/** What the room is given by its node. */
export interface FetchProps {
  readonly view: BrokerView
}

/** The state of the room. */
export interface FetchReport {
  readonly broker: number
  /** Client requests in flight; a follower always has one here. */
  readonly clientFetches: number
  /** Sessions that are still kept although no client can use them any more. */
  readonly endedSessions: number
  /** Partitions whose waiting readers should have everything; only in a whole report. */
  readonly waitingReads?: readonly WaitingRead[]
}

/** A reader that has everything below `fetchOffset`, and waits for more. */
export interface WaitingRead {
  readonly topicId: Uuid
  readonly partition: number
  readonly session: number
  /** Changes with each request. */
  readonly sessionEpoch: number
  readonly fetchOffset: number
  /** The last one that it was sent; -2 after an error or before the first; Infinity while the next is postponed. */
  readonly highWatermark: number
  /** False for consumers, which wait for records to be replicated. */
  readonly readsToEnd: boolean
  /** The broker of a follower; negative for consumers. */
  readonly replicaId: number
}

interface Own extends FetchProtocol, SweepMessages {
  read(message: PartitionFetched & { readonly carry: ReadCarry }): void
  deadlineDue(message: object): void
  throttleDue(message: object): void
  pushedDue(message: object): void
}

type FetchMessage = MessageOf<FetchProtocol> & { readonly type: 'fetch' }
type ReplicaFetchMessage = MessageOf<FetchProtocol> & { readonly type: 'replicaFetch' }

/** One request in flight. */
interface Fetch {
  readonly message: FetchMessage | ReplicaFetchMessage
  readonly arrivedAt: number
  readonly session: FetchSession
  readonly isIncremental: boolean
  params: FetchParams
  /** Takes the place of the deadline in `params` while there is nothing to return, if it is earlier. */
  readonly emptyDeadline: number
  readonly options: FetchPlanOptions
  plan: FetchPlan
  awaited: number
  /** Of the current wave. They join the plan after its reads, which may be for a batch that only fits in first. */
  readonly pushed: PartitionRead[]
  /** A partition changed while the request was being read. */
  isStale: boolean
}

interface ReadCarry {
  readonly fetch: Fetch
  readonly plan: FetchPlan
  readonly target: FetchTarget
  /** The follower is over its quota and got no records. */
  readonly isThrottled: boolean
}

/** Answers fetches. */
export class FetchActor implements Actor<Own> {
  readonly #view: BrokerView
  readonly #sessions: FetchSessions
  readonly #delayed = new DelayedFetches<Fetch>()
  /** The newest request in flight of each session. */
  readonly #inFlight = new TransientMap<FetchSession, Fetch>()
  readonly #throttle: Throttle
  readonly #readSpace = new ReadSpace()
  readonly #pushed = new PushedReads()
  #isPushedDueSet = false
  readonly #borrowed = new BorrowedReads()
  /** Partitions with throttled followers. */
  readonly #throttled = new Set<string>()
  /** Consumers may be sent to followers (KIP-392), and then wait for the high watermark there. */
  readonly #readsFromFollowers: boolean
  #timerAt = Number.POSITIVE_INFINITY

  constructor({ view }: FetchProps) {
    this.#view = view
    this.#throttle = new Throttle(view, 'leader')
    this.#readsFromFollowers = Boolean(view.settings.text('replica.selector.class'))
    const slots = view.settings.number('max.incremental.fetch.session.cache.slots')
    this.#sessions = new FetchSessions(slots)
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type !== 'askFailed') return
    const carry = signal.carry as ReadCarry
    this.#take(carry, unreadable(errorCodes.NOT_LEADER_OR_FOLLOWER), context)
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'fetch':
        return this.#fetch(message, context)
      case 'replicaFetch':
        return this.#replicaFetch(message, context)
      case 'read':
        return this.#take(message.carry, message, context)
      case 'changed': {
        const key = targetKey(message.topicId, message.partition)
        return this.#changed(key, message.change, context, message.pushed)
      }
      case 'pushedDue':
        this.#isPushedDueSet = false
        return this.#pushed.clear()
      case 'sweepDue':
        return this.#borrowed.sweep(context)
      case 'throttleDue': {
        const keys = [...this.#throttled]
        this.#throttled.clear()
        for (const key of keys) this.#changed(key, 'all', context)
        return
      }
      case 'deadlineDue':
        return this.#deadlineDue(context)
      default:
        return message satisfies never
    }
  }

  inspect(depth?: 'whole'): FetchReport {
    let clientFetches = 0
    for (const { options } of this.#inFlight.values()) if (options.replicaId < 0) clientFetches++
    const endedSessions = this.#sessions.endedCount(this.#inFlight)
    const report = { broker: this.#view.brokerId, clientFetches, endedSessions }
    return depth === 'whole' ? { ...report, waitingReads: this.#waitingReads() } : report
  }

  /** Throttled readers wait for their quota, not for news. */
  #waitingReads(): readonly WaitingRead[] {
    return [...this.#delayed.sessions].flatMap((session) => {
      const { id, nextEpoch: sessionEpoch, readsToEnd } = session
      const replicaId = this.#inFlight.get(session)?.options.replicaId ?? CONSUMER_ID
      const waiting = [...session.atRest()].filter(({ target }) => !this.#throttled.has(target.key))
      return waiting.map(({ target, cachedHighWatermark: highWatermark }) => {
        const { topicId, want } = target
        const { partition, fetchOffset } = want
        const reader = { session: id, sessionEpoch, readsToEnd, replicaId }
        return { topicId, partition, ...reader, fetchOffset, highWatermark }
      })
    })
  }

  #fetch(message: FetchMessage, context: Context<Own>): void {
    const { request, apiVersion } = message
    const replicaId = replicaIdOf(request, apiVersion)
    const waits = replicaId < 0 ? message.waits : undefined
    const asked = waits === undefined ? request : { ...request, maxWaitMs: waits.maxWaitMs }
    const opened = this.#open(asked, apiVersion, replicaId, context)
    if (opened.session === undefined) {
      const response = { errorCode: opened.errorCode, responses: [] }
      return context.reply(message.replyTo, { response })
    }
    const options: FetchPlanOptions = {
      apiVersion,
      replicaId,
      brokerEpoch: request.replicaState.replicaEpoch,
      minBytes: request.minBytes,
      readCommitted: request.isolationLevel === READ_COMMITTED,
      rack: replicaId === CONSUMER_ID && apiVersion >= RACKS_SINCE ? request.rackId : undefined,
      watchesEnd: this.#watchesEnd(opened.session),
      maxBytes: this.#limited(request.maxBytes),
      mustNameAll: !opened.isIncremental,
      borrows: message.hold !== undefined,
      regionBytesMin: message.regionBytesMin,
    }
    this.#begin(message, opened, options, context, waits?.emptyWaitMs)
  }

  #replicaFetch(message: ReplicaFetchMessage, context: Context<Own>): void {
    const { replicaId, brokerEpoch, minBytes } = message
    const apiVersion = fetchApi.latestStable
    const opened = this.#open(message, apiVersion, replicaId, context)
    if (opened.session === undefined) {
      const { errorCode } = opened
      ThreadMeter.of(context).followerFetches.observe(context.doors.clock.now() - context.now)
      return context.reply(message.replyTo, { errorCode, sessionId: 0, responses: [] })
    }
    const options: FetchPlanOptions = {
      apiVersion,
      replicaId,
      brokerEpoch,
      minBytes,
      readCommitted: false,
      rack: undefined,
      watchesEnd: this.#watchesEnd(opened.session),
      maxBytes: this.#limited(message.maxBytes),
      mustNameAll: !opened.isIncremental,
      borrows: true,
      regionBytesMin: undefined,
    }
    this.#begin(message, opened, options, context)
  }

  #open(
    request: SessionRequest,
    apiVersion: number,
    replicaId: number,
    context: Context<Own>,
  ): OpenedFetch {
    return this.#sessions.open(request, {
      now: context.now,
      apiVersion,
      replicaId,
      id: () => 1 + context.random.below(2 ** 31 - 2),
      targetOf: (topic, want) => this.#target(topic, want, apiVersion),
      keyOf: (topic, partition) => this.#target(topic, { partition }, apiVersion).key,
    })
  }

  /** Where consumers read from followers, every read chooses a replica, and no high watermark is postponed. */
  #watchesEnd(session: FetchSession): boolean {
    return session.id !== 0 && !this.#readsFromFollowers
  }

  #limited(maxBytes: number): number {
    return Math.min(maxBytes, this.#view.settings.number('fetch.max.bytes'), BATCH_BYTES_MAX)
  }

  #begin(
    message: Fetch['message'],
    opened: OpenedFetch & { readonly session: FetchSession },
    options: FetchPlanOptions,
    context: Context<Own>,
    emptyWaitMs: number = Number.POSITIVE_INFINITY,
  ): void {
    const { session, targets, acknowledged, isIncremental, deadline } = opened
    const before = this.#inFlight.get(session)
    if (before !== undefined) this.#forceComplete(before, context)
    for (const target of acknowledged) this.#acknowledge(target, options, context)
    const { minBytes, maxBytes } = options
    const fetch: Fetch = {
      message,
      arrivedAt: context.now,
      session,
      isIncremental,
      params: { minBytes, maxBytes, deadline },
      emptyDeadline: context.now + emptyWaitMs,
      options,
      plan: new FetchPlan(targets, options),
      awaited: 0,
      pushed: [],
      isStale: false,
    }
    this.#inFlight.set(session, fetch)
    this.#readNext(fetch, context)
  }

  /** A replica that is gone has notified the session, which reads again. */
  #acknowledge(
    { topicId, want }: FetchTarget,
    from: FetchPlanOptions,
    context: Context<Own>,
  ): void {
    const partition = this.#view.partition(topicId, want.partition)
    if (partition === undefined) return
    context.tell(partition, {
      type: 'acknowledge',
      replicaId: from.replicaId,
      brokerEpoch: from.brokerEpoch,
      currentLeaderEpoch: want.currentLeaderEpoch,
      fetchOffset: want.fetchOffset,
      logStartOffset: want.logStartOffset,
    })
  }

  /** Keyed by topic id, or by name where the topic is unknown. */
  #target<Want extends Pick<FetchWant, 'partition'>>(
    { topic = '', topicId }: FetchedTopic,
    want: Want,
    apiVersion: number,
  ): Omit<FetchTarget, 'want'> & { readonly want: Want } {
    const { image } = this.#view
    const usesIds = apiVersion >= TOPIC_IDS_SINCE
    const found: TopicImage | undefined = usesIds
      ? image.topics.get(topicId)
      : topicByName(image, topic)
    const id = found?.id ?? topicId
    const key = targetKey(found === undefined && !usesIds ? topic : id, want.partition)
    return { key, topicId: id, topicName: found?.name ?? topic, want }
  }

  /** The session's next request arrived before this one was answered: it stops waiting. */
  #forceComplete(fetch: Fetch, context: Context<Own>): void {
    const { session, isIncremental, plan } = fetch
    const { minBytes, maxBytes } = fetch.params
    fetch.params = { minBytes, maxBytes, deadline: context.now }
    if (this.#delayed.take(session) === undefined) return
    if (!isIncremental) return this.#answer(fetch, plan.reads, context)
    // The next request will find the same few records.
    plan.abandon()
    this.#answer(fetch, [], context)
  }

  /** A loop, because thousands of waves in a row may need no reply. */
  #readNext(fetch: Fetch, context: Context<Own>): void {
    const { plan, pushed } = fetch
    while (fetch.awaited === 0) {
      for (const { target, found } of pushed) plan.take(target, found)
      while (pushed.pop() !== undefined);
      if (plan.isRead) return this.#decide(fetch, context)
      this.#readWave(fetch, context)
    }
  }

  #readWave(fetch: Fetch, context: Context<Own>): void {
    const { plan, options } = fetch
    const follower = options.replicaId
    for (const target of plan.nextWave()) {
      const { topicId, topicName, want } = target
      const partition = this.#view.partition(topicId, want.partition)
      const isDenied = this.#isDenied(fetch, target)
      if (partition === undefined || isDenied) {
        const found = isDenied
          ? unreadable(errorCodes.TOPIC_AUTHORIZATION_FAILED)
          : this.#absent(fetch, topicId, want.partition)
        if (fetch.message.type === 'fetch')
          fetch.message.reportError?.(
            found.errorCode,
            `Fetch of ${topicName || topicId}-${want.partition}`,
          )
        plan.take(target, found)
        continue
      }
      const isThrottled = follower >= 0 && this.#throttleFollower(target, follower, context)
      const takesPushed = follower >= 0 && !isThrottled && options.borrows
      const found = takesPushed ? this.#pushed.take(target, plan.maxBytesOf(want)) : undefined
      if (found !== undefined) {
        fetch.pushed.push({ target, found })
        continue
      }
      fetch.awaited++
      const ask = plan.ask(target)
      const carry: ReadCarry = { fetch, plan, target, isThrottled }
      const message = isThrottled ? { ...ask, maxBytes: 0, minOneBatch: false } : ask
      context.ask(partition, message, 'read', { carry })
    }
  }

  /** An unknown id has no name to check, and nothing to read. */
  #isDenied({ message }: Fetch, { topicId, topicName }: FetchTarget): boolean {
    if (message.type !== 'fetch' || message.isTopicAllowed === undefined) return false
    const name = this.#view.image.topics.get(topicId)?.name ?? topicName
    return name !== '' && !message.isTopicAllowed(name)
  }

  /** A throttled follower gets no records, only the high watermark. */
  #throttleFollower(
    { key, topicId, want }: FetchTarget,
    follower: number,
    context: Context<Own>,
  ): boolean {
    const waitMs = this.#throttle.waitMs({ topicId, partition: want.partition, follower })
    if (waitMs === 0) return false
    // The first one sets the timer for all: if each restarted it, it might never fire.
    if (this.#throttled.size === 0) context.startTimer('throttle', waitMs, { type: 'throttleDue' })
    this.#throttled.add(key)
    return true
  }

  /** There is no replica on this broker: the metadata may know the leader. */
  #absent(fetch: Fetch, topicId: Uuid, index: number): PartitionFetched {
    const topic = this.#view.image.topics.get(topicId)
    const partition = topic?.partitions[index]
    if (partition !== undefined) {
      const { leader: leaderId, leaderEpoch } = partition
      return { ...unreadable(errorCodes.NOT_LEADER_OR_FOLLOWER), leaderId, leaderEpoch }
    }
    const isId = topic === undefined && fetch.options.apiVersion >= TOPIC_IDS_SINCE
    return unreadable(isId ? errorCodes.UNKNOWN_TOPIC_ID : errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  }

  #take(carry: ReadCarry, read: PartitionFetched, context: Context<Own>): void {
    const { fetch, plan, target, isThrottled } = carry
    if (!this.#borrowed.take(read, context)) return this.#readCopy(carry, context)
    this.#readSpace.hold(read, context.arena, fetch.options.replicaId >= 0)
    // A throttled partition is due again once its quota allows.
    if (isThrottled) plan.take(target, { ...read, isWithheld: false })
    else if (!this.#postpones(fetch, target, read, context.now)) plan.take(target, read)
    if (--fetch.awaited === 0) this.#readNext(fetch, context)
  }

  /** Reads a partition again, as its region cannot be sent. */
  #readCopy(carry: ReadCarry, context: Context<Own>): void {
    const { plan, target } = carry
    const partition = this.#view.partition(target.topicId, target.want.partition)
    if (partition === undefined)
      return this.#take(carry, unreadable(errorCodes.NOT_LEADER_OR_FOLLOWER), context)
    context.ask(partition, { ...plan.ask(target), regionBytesMin: undefined }, 'read', { carry })
  }

  /** Whether the read has only a high watermark for a follower, which can wait. */
  #postpones(fetch: Fetch, target: FetchTarget, read: PartitionFetched, now: number): boolean {
    const { session, isIncremental, params } = fetch
    const mayWait = session.isPrivileged && isIncremental && !this.#readsFromFollowers
    return mayWait && now < params.deadline && session.postponeFound(target, read, now)
  }

  #decide(fetch: Fetch, context: Context<Own>): void {
    const { plan, session } = fetch
    const params = currentParams(fetch)
    if (isAnswered(session, plan.reads, params, context.now)) {
      return this.#answer(fetch, plan.reads, context)
    }
    if (fetch.isStale) return this.#again(fetch, context)
    if (params.minBytes > 1 && fetch.message.type === 'fetch')
      fetch.message.belowMinimum?.(plan.reads)
    this.#delayed.delay(session, fetch, params.deadline)
    this.#wakeAt(params.deadline, context)
  }

  #changed(
    key: string,
    change: PartitionChange,
    context: Context<Own>,
    pushed?: PushedRecords,
  ): void {
    if (change !== 'highWatermark') this.#pushed.drop(key)
    if (pushed !== undefined) this.#keep(key, pushed, context)
    const postponedAt = this.#readsFromFollowers ? undefined : context.now
    const sessions = this.#sessions.changed(key, change, postponedAt)
    for (const session of sessions) {
      const fetch = this.#inFlight.get(session)
      if (fetch !== undefined) fetch.isStale = true
    }
    for (const fetch of this.#delayed.changed(sessions)) this.#again(fetch, context)
  }

  #keep(key: string, { baseOffset, found }: PushedRecords, context: Context<Own>): void {
    const wants = this.#sessions.waitingAt(key, baseOffset, found.leaderEpoch)
    if (wants.length === 0) return
    this.#readSpace.hold(found, context.arena, true)
    this.#pushed.add(key, found, wants)
    if (this.#isPushedDueSet) return
    this.#isPushedDueSet = true
    context.startTimer('pushed', PUSHED_MS_MAX, { type: 'pushedDue' })
  }

  /** One timer for all: set for the first deadline, and never canceled. */
  #wakeAt(deadline: number, context: Context<Own>): void {
    if (deadline >= this.#timerAt) return
    this.#timerAt = deadline
    const afterMs = Math.max(0, deadline - context.now)
    context.startTimer('deadline', afterMs, { type: 'deadlineDue' })
  }

  #deadlineDue(context: Context<Own>): void {
    this.#timerAt = Number.POSITIVE_INFINITY
    for (const fetch of this.#delayed.due(context.now)) {
      fetch.session.endPostponement()
      this.#again(fetch, context)
    }
    const { firstDeadline } = this.#delayed
    if (firstDeadline < Number.POSITIVE_INFINITY) this.#wakeAt(firstDeadline, context)
  }

  /** Data read before the wait may be stale. */
  #again(fetch: Fetch, context: Context<Own>): void {
    const { session, isIncremental, plan, options } = fetch
    fetch.isStale = false
    if (isIncremental) {
      plan.abandon()
      fetch.plan = new FetchPlan(session.due(), options)
    } else fetch.plan = plan.again(session.changedSinceDue())
    this.#readNext(fetch, context)
  }

  #answer(fetch: Fetch, reads: readonly PartitionRead[], context: Context<Own>): void {
    const { message, session, isIncremental, options } = fetch
    if (this.#inFlight.get(session) === fetch) this.#inFlight.delete(session)
    if (options.replicaId >= 0) this.#countCopied(reads, options.replicaId, context)
    if (message.type === 'replicaFetch') {
      const responses = replicaAnswerOf(reads, fetch)
      const sessionId = this.#sessions.close(session)
      ThreadMeter.of(context).followerFetches.observe(context.doors.clock.now() - fetch.arrivedAt)
      // The link holds the records from here on.
      context.reply(message.replyTo, { errorCode: errorCodes.NONE, sessionId, responses })
      for (const { found } of reads) release(found)
      return
    }
    const asker = { session, isIncremental, apiVersion: options.apiVersion }
    const answer = fetchAnswerOf(reads, asker, this.#view)
    const sessionId = this.#sessions.close(session)
    for (const { found } of reads)
      for (const block of found.blocks ?? []) if (message.hold?.(block) !== true) block.release()
    const { throttleTimeMs, errorCode, responses, nodeEndpoints } = answer
    const response = { throttleTimeMs, errorCode, sessionId, responses, nodeEndpoints }
    context.reply(message.replyTo, { response })
  }

  #countCopied(reads: readonly PartitionRead[], follower: number, context: Context<Own>): void {
    for (const { target, found } of reads) {
      if (found.sizeBytes === 0) continue
      const { topicId, want } = target
      this.#throttle.copied({ topicId, partition: want.partition, follower }, found.sizeBytes)
      ThreadMeter.of(context).replication.of(topicId, this.#view.image).bytesOut += found.sizeBytes
    }
  }
}

/** The limits of the wait, given what has been read. */
function currentParams({ params, emptyDeadline, plan }: Fetch): FetchParams {
  if (emptyDeadline >= params.deadline) return params
  const isEmpty = plan.reads.every(({ found }) => found.sizeBytes === 0)
  return isEmpty ? { ...params, deadline: emptyDeadline } : params
}

/** One per broker. */
export const fetchKind: ActorKind<FetchProtocol, FetchProps> = actorKind<FetchProtocol, FetchProps>(
  {
    name: 'fetch',
    create: (props: FetchProps) => new FetchActor(props),
    codec: fetchCodec,
    mailbox: { capacity: 65_536 },
    supervision: { onFailure: 'escalate' },
  },
)
