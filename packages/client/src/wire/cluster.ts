// The client's access to the cluster: a link for each broker and lane, and a view that is refreshed when it is old or
// an answer proves it stale.

import type { Address } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import {
  type MetadataRequestInput,
  type MetadataResponse,
  metadataApi,
} from '@actorlog/protocol/client'
import type { Deadline } from '../deadline.ts'
import type { ClientDoors } from '../doors.ts'
import { ActorlogError } from '../errors.ts'
import { EventReporter } from '../event-reporter.ts'
import type { ClientEvent } from '../events.ts'
import { retrying } from '../retry.ts'
import { openTelemetry, type Telemetry } from '../telemetry/telemetry.ts'
import { BrokerLink, type LinkOptions } from './broker-link.ts'
import { ClusterView, type LeaderHint, type TopicView } from './cluster-view.ts'
import { FetchWindows } from './fetch-window.ts'
import { firstAnswer, staggerMs } from './first-answer.ts'
import { refused } from './refused.ts'
import { UnresponsiveBrokers } from './unresponsive-brokers.ts'

/**
 * Calls in different lanes do not block each other: a broker may hold a fetch for long, and a join for longer. Apart
 * from 'main', lanes are named by their users.
 */
export type Lane = string

/** An older view is refreshed, so that new brokers and partitions are noticed. */
const viewAgeMsMax = 300_000
/** Topics unused for this long are dropped from refreshes. */
const topicIdleMsMax = 300_000
/**
 * The average interval between refreshes, however many answers prove the view stale; short bursts are allowed. The
 * first attempt of a caller's lookup does not count, and is limited only by being one request at a time.
 */
const refreshEveryMsMin = 50
const refreshBurst = 4
/**
 * While a partition has no leader, the view is refreshed at intervals of this fraction of the time elapsed, up to a
 * maximum. That is short for as long as an election may take, and longer afterwards: a broker that comes back must not
 * be met by a stampede of clients.
 */
const seekPart = 1 / 16
const electionMs = 20_000
const electionSeekEveryMsMax = 300
const seekEveryMsMax = 1000
/** A view of many partitions is a large response, and its broker is slow to answer, so it is asked for less often. */
const seekGapMsPerThousandPartitions = 300
/** How often the view is refreshed during a long request. */
const watchEveryMs = 10_000
/** The most topics one client may use at a time. */
const topicsMax = 10_000

/** Kafka's limit. A broker may close the connection on a far longer name, which would fail all other lookups. */
export const nameLengthMax = 249

/** Brokers before Kafka 2.4 may report stale leader epochs during a reassignment. */
const firstVersionWithEpochs = 9

const unknownTopic = errorCodes.UNKNOWN_TOPIC_OR_PARTITION
const invalidTopic = errorCodes.INVALID_TOPIC_EXCEPTION

interface Interest {
  usedAt: number
  /** Whether the next request lets the broker create the topic. */
  create: boolean
  /** Only producers use it. They ask again when they have records, so nobody waits for it to come back. */
  isOnlyWritten: boolean
  /** The topic's error in the last answer. */
  errorCode: number
}

/** What a topic lookup requires. */
interface Wanted {
  /** Whether the broker may auto-create the topic. */
  readonly create?: boolean
  /** The topic counts as found once it has this partition. */
  readonly partition?: number
}

/** Called with the topics that have changed, or with undefined if any may have. */
type ViewListener = (topics: ReadonlySet<string> | undefined) => void

interface MetadataAnswer {
  readonly answer: MetadataResponse
  readonly version: number
}

interface ClusterOptions extends LinkOptions {
  readonly onEvent?: ((event: ClientEvent) => void) | undefined
  readonly isTraced?: boolean
  /** A client with little time turns sooner from a silent broker to the next. */
  readonly connectMs?: number
}

/** A client's access to one cluster. */
export class Cluster {
  readonly view: ClusterView = new ClusterView()
  readonly doors: ClientDoors
  readonly events: EventReporter
  readonly isTraced: boolean
  readonly unresponsive: UnresponsiveBrokers
  readonly fetchWindows: FetchWindows
  readonly #bootstrap: readonly Address[]
  readonly #options: ClusterOptions
  readonly #links = new Map<string, BrokerLink>()
  /** Until when a quota has last held back any of the client's writes, by the monotonic clock. */
  writesThrottledUntil: number = Number.NEGATIVE_INFINITY
  /** How many of its connections have broken, as each does when its broker restarts. */
  lostConnections = 0
  readonly #interests = new Map<string, Interest>()
  readonly #listeners = new Set<ViewListener>()
  readonly #missingListeners = new Map<string, Set<(topic: string) => void>>()
  /** The number of unanswered metadata requests on each link that has any. */
  readonly #unanswered = new Map<BrokerLink, number>()
  /** Rotates the broker that is asked for metadata. */
  #turn = -1
  /** Resolves when the last refresh that was asked for has ended, in any way. */
  #refreshed: Promise<void> = Promise.resolve()
  /** The refresh whose request is not sent yet. */
  #next: Promise<void> | undefined
  /** The topics that it asks for; undefined: all that are in use. */
  #nextTopics: Set<string> | undefined
  /** The topics whose new leaders the listeners have yet to hear of. */
  readonly #hinted = new Set<string>()
  /** The token bucket for refreshes: when those so far would have ended if spaced evenly; never far ahead of now. */
  #refreshesPaidTo = Number.NEGATIVE_INFINITY
  #cancelAge: (() => void) | undefined
  #cancelSeek: (() => void) | undefined
  #soughtSince = 0
  #soughtAt = Number.NEGATIVE_INFINITY
  #closed: ActorlogError | undefined
  readonly #closeController = new AbortController()

  constructor(bootstrap: readonly Address[], options: ClusterOptions) {
    this.#bootstrap = bootstrap
    this.#options = options
    this.doors = options.doors
    this.unresponsive = new UnresponsiveBrokers(options.doors.clock)
    this.fetchWindows = new FetchWindows(options.doors, options.requestTimeoutMs)
    this.events = new EventReporter(options.doors, options.onEvent)
    this.isTraced = options.isTraced === true
  }

  /** Undefined if nothing is to be traced or measured. */
  get telemetry(): Telemetry | undefined {
    return this.isTraced ? openTelemetry()?.of(this) : undefined
  }

  /** That of the partition's leader; while that is unknown, the first that the client was given. */
  addressOf(topic: string | undefined, partition: number | undefined): Address | undefined {
    const leader =
      topic === undefined || partition === undefined ? -1 : this.view.leader(topic, partition)
    return this.view.broker(leader) ?? this.#bootstrap[0]
  }

  get closeSignal(): AbortSignal {
    return this.#closeController.signal
  }

  get isClosed(): boolean {
    return this.#closed !== undefined
  }

  get clientId(): string {
    return this.#options.clientId
  }

  get requestTimeoutMs(): number {
    return this.#options.requestTimeoutMs
  }

  /** Calls `listener` after every change of the view; the returned function unsubscribes. */
  onChange(listener: ViewListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Calls `listener` after each refresh that leaves the topic out of the view, until `offMissing`. */
  onMissing(topic: string, listener: (topic: string) => void): void {
    const listeners = this.#missingListeners.get(topic) ?? new Set()
    this.#missingListeners.set(topic, listeners.add(listener))
  }

  offMissing(topic: string, listener: (topic: string) => void): void {
    const listeners = this.#missingListeners.get(topic)
    listeners?.delete(listener)
    if (listeners?.size === 0) this.#missingListeners.delete(topic)
  }

  /** The link to a broker; undefined if no broker has that id at the moment. */
  link(broker: number, lane: Lane = 'main'): BrokerLink | undefined {
    const address = this.view.broker(broker)
    return address === undefined ? undefined : this.#linkTo(address, `${broker}/${lane}`)
  }

  /** A link to any broker, preferring those without recent failures, then open ones, then those that gave metadata. */
  anyLink(lane: Lane = 'main'): BrokerLink {
    const failuresOf = (link: BrokerLink): number => link.failures + this.#failuresOf(link.address)
    const rankOf = ({ isOpen, address }: BrokerLink): number =>
      isOpen ? 2 : Number(this.#links.get(metadataKey(address))?.isOpen === true)
    const links = this.view.brokers
      .map(({ id }) => this.link(id, lane))
      .filter((link) => link !== undefined)
      .sort((a, b) => failuresOf(a) - failuresOf(b) || rankOf(b) - rankOf(a))
    return links[0] ?? this.#linkTo(this.#bootstrapAt(0), `bootstrap/${lane}`)
  }

  /** A link to the controller, or to any broker if it is in trouble: every broker forwards controller calls. */
  controllerLink(): BrokerLink {
    const link = this.link(this.view.controllerId)
    return link === undefined || link.failures > 0 ? this.anyLink() : link
  }

  /**
   * Finds a topic, refreshing the view if necessary; UNKNOWN_TOPIC_OR_PARTITION if it does not appear in time. The
   * first answer is awaited however short the deadline is: a slow cluster's topic is not a missing one.
   */
  async findTopic(
    name: string,
    deadline: Deadline,
    { create = false, partition = 0 }: Wanted = {},
  ): Promise<TopicView> {
    if (name.length > nameLengthMax) throw refused(invalidTopic, { topic: name })
    this.#interest(name, create)
    const known = this.view.topic(name)
    if (known !== undefined && partition < known.count) return known
    const look = async (isPaced: boolean): Promise<TopicView> => {
      this.#interest(name, create)
      await this.refresh(isPaced, isPaced ? undefined : [name])
      const found = this.view.topic(name)
      if (found !== undefined && partition < found.count) return found
      if (found !== undefined) throw refused(unknownTopic, { topic: name, partition })
      throw this.missing(name)
    }
    const first = look(false)
    await first.catch(() => {
      // The first attempt below reports it.
    })
    return await retrying(deadline, this, (attempt) => (attempt === 1 ? first : look(true)))
  }

  /** Asks for the unknown ones of these topics in one request, where `findTopic` for each in turn would take many. */
  async lookUpAll(names: readonly string[]): Promise<void> {
    const unknown = names.filter((name) => this.view.topic(name) === undefined)
    if (unknown.length < 2) return
    for (const name of unknown) this.use(name)
    await this.refresh(false, unknown).catch(() => {
      // `findTopic` tries again, and reports it.
    })
  }

  /** The error for a requested topic that is not in the view. */
  missing(name: string): ActorlogError {
    const code = this.#interests.get(name)?.errorCode || unknownTopic
    // An UNKNOWN_SERVER_ERROR may be transient.
    const mayPass = code === errorCodes.UNKNOWN_SERVER_ERROR ? { retriable: true } : {}
    return refused(code, { topic: name, ...mayPass })
  }

  /** The topics that refreshes include. */
  get topicsInUse(): string[] {
    return [...this.#interests.keys()]
  }

  /** Marks a topic as in use, so that refreshes include it. */
  use(name: string, { create = false }: Pick<Wanted, 'create'> = {}): void {
    // Names come from other members of a group too, so they may be invalid.
    if (name.length <= nameLengthMax) this.#interest(name, create)
  }

  /** The topic was deleted: asking for it again could make brokers auto-create it. */
  forget(name: string): void {
    this.#interests.delete(name)
    this.view.forget(name)
  }

  /**
   * Resolves with a refresh whose request is sent after this call. All who call until then share it. With `topics`,
   * it may leave the others as they are.
   */
  refresh(isPaced = true, topics?: readonly string[]): Promise<void> {
    if (this.#next === undefined) {
      this.#nextTopics = new Set()
      this.#next = this.#refreshed.then(() => this.#refresh(isPaced))
      this.#refreshed = this.#next.catch(() => {})
    }
    if (topics === undefined) this.#nextTopics = undefined
    else for (const name of topics) this.#nextTopics?.add(name)
    return this.#next
  }

  /** Refreshes the view, retrying until the deadline. If a broker kept silent meanwhile, the error names it. */
  async refreshWithin(deadline: Deadline, topics?: readonly string[]): Promise<void> {
    const wasLong = deadline.remainingMs > staggerMs
    try {
      await retrying(deadline, this, (attempt) => this.refresh(attempt > 1, topics))
    } catch (error) {
      const [link] = this.#unanswered.keys()
      const isTimeout = error instanceof ActorlogError && error.code === 'TIMED_OUT'
      throw isTimeout && wasLong && link !== undefined ? silent(link.address, error) : error
    }
  }

  /** Refreshes the view in the background. */
  refreshSoon(): void {
    if (this.isClosed) return
    this.refresh().catch(() => {
      // The next caller that needs the view retries and sees the error.
    })
  }

  /** Refreshes the view during a long request: a dead machine closes no connection, but disappears from the view. */
  async watched<T>(answer: Promise<T>): Promise<T> {
    let cancel = (): void => {}
    const watch = (): void => {
      cancel = this.doors.timer(watchEveryMs, () => {
        this.refreshSoon()
        watch()
      })
    }
    watch()
    return await answer.finally(() => cancel())
  }

  /** Refreshes the view repeatedly, because a partition has no leader in it, a silent one, or a stale one. */
  seekLeaders(): void {
    if (this.isClosed || this.#cancelSeek !== undefined) return
    const now = this.doors.clock.now()
    if (now - this.#soughtAt > 2 * seekEveryMsMax) this.#soughtSince = now
    const soughtMs = now - this.#soughtSince
    const pauseMsMax = soughtMs < electionMs ? electionSeekEveryMsMax : seekEveryMsMax
    const partitions = this.view.topics.reduce((sum, { count }) => sum + count, 0)
    const gapMs = Math.floor(partitions / 1000) * seekGapMsPerThousandPartitions
    const pauseMs = Math.max(
      Math.min(pauseMsMax, soughtMs * seekPart),
      this.#soughtAt + gapMs - now,
    )
    this.#cancelSeek = this.doors.timer(pauseMs, () => {
      this.#cancelSeek = undefined
      this.#soughtAt = this.doors.clock.now()
      this.refresh().catch(() => this.seekLeaders())
    })
  }

  /** Applies the leader named in an error answer; refreshes the view if it was not news. */
  leaderMoved(topic: string, partition: number, hint: LeaderHint): boolean {
    const isNews = this.view.applyHint(topic, partition, hint)
    if (!isNews) this.refreshSoon()
    // The listeners hear once of all hints of an answer.
    else if (this.#hinted.size === 0) queueMicrotask(() => this.#reportHints())
    if (isNews) this.#hinted.add(topic)
    return isNews
  }

  #reportHints(): void {
    const topics = new Set(this.#hinted)
    this.#hinted.clear()
    this.#changed(topics)
  }

  /** Closes the connections of a lane that is no longer used. */
  closeLane(lane: Lane): void {
    for (const [key, link] of this.#links) {
      if (!key.endsWith(`/${lane}`)) continue
      this.#links.delete(key)
      link.close(new ActorlogError('CLOSED', 'closed by this client'))
    }
  }

  close(error: ActorlogError): void {
    if (this.#closed !== undefined) return
    this.#closed = error
    this.events.close()
    this.#closeController.abort(error)
    this.#cancelAge?.()
    this.#cancelSeek?.()
    for (const link of this.#links.values()) link.close(error)
    this.#links.clear()
    this.#listeners.clear()
    this.#missingListeners.clear()
  }

  async #refresh(isPaced: boolean): Promise<void> {
    if (isPaced) {
      const now = this.doors.clock.now()
      const waitMs = this.#refreshesPaidTo - refreshEveryMsMin * (refreshBurst - 1) - now
      this.#refreshesPaidTo = Math.max(now, this.#refreshesPaidTo) + refreshEveryMsMin
      if (waitMs > 0) await new Promise<void>((resolve) => this.doors.timer(waitMs, resolve))
    }
    this.#next = undefined
    if (this.#closed !== undefined) throw this.#closed
    const topics = this.#nextTopics
    if (topics === undefined) this.#forgetIdleTopics()
    // Auto-creation applies to a whole request, so topics that are only looked up go in a separate one.
    const mayBegin: string[] = []
    const others: string[] = []
    for (const name of topics ?? this.#interests.keys()) {
      const interest = this.#interests.get(name)
      if (interest === undefined) continue
      if (interest.create && !this.view.topic(name)) mayBegin.push(name)
      else others.push(name)
    }
    if (mayBegin.length > 0) await this.#look(mayBegin, true)
    if (others.length > 0 || mayBegin.length === 0) await this.#look(others, false)
    this.#dropStaleLinks()
    if (topics === undefined || this.#cancelAge === undefined) this.#ageFromNow()
    this.#changed(topics)
  }

  async #look(names: readonly string[], create: boolean): Promise<void> {
    const { answer, version } = await this.#askAnyBroker(names, create)
    const hasEpochs = version >= firstVersionWithEpochs
    for (const [name, errorCode] of this.view.apply(answer, hasEpochs)) {
      const interest = this.#interests.get(name)
      if (interest === undefined) continue
      interest.errorCode = errorCode
      const isGone = errorCode === unknownTopic && interest.isOnlyWritten && !interest.create
      if (isGone) this.#interests.delete(name)
      // Or a later refresh would create the topic again after its deletion.
      else if (create || errorCode === errorCodes.NONE) interest.create = false
    }
  }

  /**
   * Asks a different broker each time, so that an isolated one cannot hide what the others know. Brokers with recent
   * failures or unanswered requests come last, then the bootstrap addresses.
   */
  #askAnyBroker(names: readonly string[], create: boolean): Promise<MetadataAnswer> {
    const brokers = this.view.brokers
    this.#turn += 1
    const inTurn: Address[] = brokers.map(
      (_, at) => brokers.at((this.#turn + at) % brokers.length) as Address,
    )
    inTurn.sort((a, b) => this.#failuresOf(a) - this.#failuresOf(b))
    const request = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: create }
    const asks = [...inTurn, ...this.#bootstrap].map((address) => () => this.#ask(address, request))
    const afterMs = Math.min(staggerMs, (this.#options.connectMs ?? Infinity) / 6)
    return firstAnswer(this.doors, asks, afterMs)
  }

  async #ask(address: Address, request: MetadataRequestInput): Promise<MetadataAnswer> {
    const link = this.#linkTo(address, metadataKey(address))
    let version = 0
    const requestFor = (agreed: number): MetadataRequestInput => {
      version = agreed
      return request
    }
    this.#unanswered.set(link, (this.#unanswered.get(link) ?? 0) + 1)
    try {
      const answer = await link.call(metadataApi, requestFor)
      return { answer, version }
    } catch (error) {
      const isLate = error instanceof ActorlogError && error.code === 'REQUEST_TIMED_OUT'
      throw isLate ? silent(address, error) : error
    } finally {
      const left = (this.#unanswered.get(link) ?? 1) - 1
      if (left > 0) this.#unanswered.set(link, left)
      else this.#unanswered.delete(link)
    }
  }

  #failuresOf(address: Address): number {
    const link = this.#links.get(metadataKey(address))
    const own = link === undefined ? 0 : link.failures + (this.#unanswered.get(link) ?? 0)
    return own + Number(this.unresponsive.has(address))
  }

  #linkTo(address: Address, key: string): BrokerLink {
    const known = this.#links.get(key)
    if (known?.address.host === address.host && known.address.port === address.port) return known
    known?.close(gone(known.address))
    // The cluster may have changed. With `acks=0` there is no other sign that a leader has been replaced.
    const lost = (): void => {
      this.lostConnections += 1
      this.refreshSoon()
    }
    const writesThrottled = (until: number): void => {
      this.writesThrottledUntil = Math.max(this.writesThrottledUntil, until)
    }
    const events = { lost, writesThrottled }
    const link = new BrokerLink({ host: address.host, port: address.port }, this.#options, events)
    if (this.#closed === undefined) this.#links.set(key, link)
    else link.close(this.#closed)
    return link
  }

  /**
   * Closes links to brokers that left the cluster or moved. An isolated broker that has just returned may list no
   * brokers at all; then every link is kept.
   */
  #dropStaleLinks(): void {
    if (this.view.brokers.length === 0) return
    for (const [key, link] of this.#links) {
      const id = Number(key.slice(0, key.indexOf('/')))
      if (Number.isNaN(id) || this.view.broker(id) !== undefined) continue
      this.#links.delete(key)
      link.close(gone(link.address))
    }
  }

  #bootstrapAt(index: number): Address {
    const address = this.#bootstrap[index]
    if (address === undefined)
      throw new ActorlogError('INVALID_ARGUMENT', 'no broker address given')
    return address
  }

  #interest(name: string, isWritten: boolean): void {
    const create = isWritten && this.view.topic(name) === undefined
    const usedAt = this.doors.clock.now()
    const known = this.#interests.get(name)
    if (known === undefined) {
      if (this.#interests.size >= topicsMax) this.#forgetIdleTopics()
      if (this.#interests.size >= topicsMax) {
        throw new ActorlogError('INVALID_ARGUMENT', `more than ${topicsMax} topics in use`)
      }
      this.#interests.set(name, { usedAt, create, isOnlyWritten: isWritten, errorCode: 0 })
      return
    }
    known.usedAt = usedAt
    known.create ||= create
    known.isOnlyWritten &&= isWritten
  }

  #forgetIdleTopics(): void {
    const oldest = this.doors.clock.now() - topicIdleMsMax
    for (const [name, interest] of this.#interests) {
      if (interest.usedAt >= oldest) continue
      this.#interests.delete(name)
      this.view.forget(name)
    }
  }

  #ageFromNow(): void {
    this.#cancelAge?.()
    if (this.isClosed) return
    this.#cancelAge = this.doors.timer(viewAgeMsMax, () => {
      this.#cancelAge = undefined
      this.refreshSoon()
    })
  }

  #changed(topics: ReadonlySet<string> | undefined): void {
    for (const listener of [...this.#listeners]) listener(topics)
    for (const topic of topics ?? [...this.#missingListeners.keys()]) {
      if (this.view.topic(topic) !== undefined) continue
      for (const listener of [...(this.#missingListeners.get(topic) ?? [])]) listener(topic)
    }
  }
}

function silent({ host, port }: Address, cause: unknown): ActorlogError {
  const message = `${host}:${port} does not respond`
  return new ActorlogError('BROKER_UNREACHABLE', message, { retriable: true, cause })
}

function gone(address: Address): ActorlogError {
  const message = `${address.host}:${address.port} is no longer in the cluster`
  return new ActorlogError('BROKER_UNREACHABLE', message, { retriable: true })
}

function metadataKey({ host, port }: Address): string {
  return `${host}:${port}/metadata`
}
