// Keeps the loop supplied: one fetch in flight to each leader, held there until data arrives, and no more read ahead
// than the consumer allows. A partition that becomes ready while that fetch is held gets an extra fetch, which does not
// wait. Looks up unknown offsets, and after a change of leader checks that the records read still exist. Its work for
// a response is that of the partitions which have changed, however many are read.

import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import {
  type FetchResponse,
  type FetchResponsePartitionData,
  fetchApi,
} from '@actorlog/protocol/client'
import { Deadline } from '../deadline.ts'
import { type ActorlogError, bugOf } from '../errors.ts'
import { backoffMs } from '../retry.ts'
import { StableOffsetWatch } from '../transactions/stable-offset-watch.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import type { Cluster, Lane } from '../wire/cluster.ts'
import { confirmLeaders } from '../wire/confirm-leaders.ts'
import type { LeaderAnswer } from '../wire/leader-calls.ts'
import {
  earliestTimestamp,
  type LeaderOffset,
  latestTimestamp,
  offsetsFrom,
} from '../wire/leader-offsets.ts'
import { isTransient, movesLeader, refused } from '../wire/refused.ts'
import { placeOf } from './assigned.ts'
import { type EpochEnd, endsOfEpochs } from './epoch-end.ts'
import {
  type Asked,
  acceptedInSilence,
  answersOf,
  type FetchContent,
  type FetchOptions,
  fetchRequest,
  lastVersionWithNames,
  noSession,
  recordBytesOf,
} from './fetch-exchange.ts'
import { FetchSession } from './fetch-session.ts'
import { FetchedChunk } from './fetched-chunk.ts'
import type { LostPosition, PartitionFlow, Reset } from './partition-flow.ts'
import { EMPTY_RESPONSES_MAX, type SharedFetches } from './shared-fetch.ts'
import { type TopicIds, topicIdsFrom } from './topic-ids.ts'

/** A partition with this many undelivered chunks is not fetched. */
const bufferedMax = 2
/** How long an answer may take beyond `maxWaitMs` and the request timeout. */
const graceMs = 5000
/** Above any broker's usual limit, and below the largest frame we accept. */
const answerBytesMax = 128 * 1024 * 1024
/** How often a damaged log is read again before giving up; with back-off this takes several seconds. */
const damagedMax = 10
/** How often all topics of a session are marked as in use, which its requests do not name. */
const useEveryMs = 30_000
/** How long closing waits for a broker to end its session; the broker evicts one that is left. */
const closeSessionMs = 1000
/** The broker has lost the session, and the partitions are not at fault. */
const sessionErrors = new Set<number>([
  errorCodes.FETCH_SESSION_ID_NOT_FOUND,
  errorCodes.INVALID_FETCH_SESSION_EPOCH,
  errorCodes.FETCH_SESSION_TOPIC_ID_ERROR,
])
/** All consumers of a client share this lane, as no fetch is held in it. */
const extraLane: Lane = 'extra-fetch'
/** A partition that the held fetch lacks is polled until that fetch ends. The pause doubles from poll to poll. */
const pollMs = { first: 10, max: 250 }
const nobody = { leaderId: -1, leaderEpoch: -1 }

/** What a fetcher needs from its consumer. */
export interface FetcherOptions {
  readonly fetch: Omit<FetchOptions, 'maxBytes'>
  readonly lane: Lane
  /** Undefined if the fetches of this topic are not shared with other consumers. */
  readonly sharedFetches: (topic: string) => SharedFetches | undefined
  readonly prefetchBytes: number
  /** Where to restart when an offset is out of range. */
  readonly outOfRange: Reset
  readonly beyondEnd: Reset
  /** A flow is about to continue at `to`; returns the error if it must not. */
  readonly lost: (flow: PartitionFlow, lost: LostPosition, to: number) => ActorlogError | undefined
  /** A chunk is ready for the loop. */
  readonly arrived: (flow: PartitionFlow, chunk: FetchedChunk) => void
  /** Reading has failed permanently. */
  readonly failed: (error: ActorlogError) => void
}

/** What is asked of one broker. */
interface Leader {
  readonly id: number
  readonly session: FetchSession
  /** The session's fetch: none in flight, one whose response is due at once, or one that the broker may hold. */
  fetch: 'none' | 'prompt' | 'held'
  /** Whether an extra fetch is in flight, or its connection is being opened. */
  hasExtra: boolean
  /** The pause before the next poll, and the end of its timer if that runs. */
  poll: { readonly afterMs: number; readonly cancel?: () => void }
  /** Whether a fetch has had a response. */
  hasAnswered: boolean
  /** When all topics of the session were last marked as in use. */
  usedAt: number
  /** The lookups of offsets and epochs in flight. */
  lookups: number
  /** Flows that need a lookup meanwhile; they share the next. */
  readonly waiting: Set<PartitionFlow>
}

/** Fetches for the current flows. */
export class Fetcher {
  readonly #cluster: Cluster
  readonly #options: FetcherOptions
  /** Each with the leader that fetches it; undefined while it cannot be fetched. */
  readonly #flows = new Map<PartitionFlow, Leader | undefined>()
  /** The flows that the next plan looks at. */
  #changed = new Set<PartitionFlow>()
  readonly #backingOff = new Set<PartitionFlow>()
  readonly #leaders = new Map<number, Leader>()
  /** That of the view at the last plan. */
  #revision = -1
  #bufferedBytes = 0
  /** Since the last one with records. */
  #emptyResponses = 0
  #isPaused = false
  #isPlanDue = false
  #closing: Promise<unknown> | undefined
  #backoffEndsAt = Number.POSITIVE_INFINITY
  #cancelBackoff: (() => void) | undefined
  readonly #stableOffsets: StableOffsetWatch
  readonly #unsubscribe: () => void
  readonly #noteChange = (flow: PartitionFlow): void => void this.#changed.add(flow)

  constructor(cluster: Cluster, options: FetcherOptions) {
    this.#cluster = cluster
    this.#options = options
    this.#stableOffsets = new StableOffsetWatch(cluster)
    this.#unsubscribe = cluster.onChange(() => this.plan())
  }

  /** Replaces the set of partitions to read. */
  set flows(flows: readonly PartitionFlow[]) {
    const kept = new Set(flows)
    for (const [flow, leader] of this.#flows) {
      if (kept.has(flow)) continue
      leader?.session.delete(flow)
      flow.onRound = undefined
      this.#stableOffsets.forget(flow)
      this.#flows.delete(flow)
      this.#changed.delete(flow)
    }
    for (const flow of flows) {
      if (this.#flows.has(flow)) continue
      flow.onRound = this.#noteChange
      this.#flows.set(flow, undefined)
      this.#changed.add(flow)
    }
    this.plan()
  }

  set paused(paused: boolean) {
    this.#isPaused = paused
    this.plan()
  }

  /** A chunk has been read to its end, or dropped. */
  released(flow: PartitionFlow, chunk: FetchedChunk): void {
    this.#bufferedBytes -= chunk.sizeBytes
    this.#changed.add(flow)
    this.plan()
  }

  /** Plans once for all calls of this turn, so that their partitions share requests. */
  planSoon(): void {
    if (this.#isPlanDue) return
    this.#isPlanDue = true
    this.#planAfter(
      Promise.resolve().then(() => {
        this.#isPlanDue = false
      }),
    )
  }

  /** Sends every request that is due; called after every change of state. */
  plan(): void {
    if (this.#isClosed || this.#isPaused) return
    const { revision } = this.#cluster.view
    if (revision !== this.#revision) this.#changed = new Set(this.#flows.keys())
    this.#revision = revision
    if (this.#changed.size > 0) this.#placeChanged()
    if (this.#bufferedBytes >= this.#options.prefetchBytes) return
    for (const leader of this.#leaders.values()) {
      if (leader.fetch === 'none' && leader.session.flows.size > 0) this.#fetch(leader)
      else if (leader.fetch === 'held' && !leader.hasExtra) this.#fetchMissed(leader)
    }
  }

  /** Stops at once, and resolves when the brokers have ended their sessions. Never rejects. */
  close(): Promise<unknown> {
    this.#unsubscribe()
    this.#stableOffsets.close()
    this.#cancelBackoff?.()
    for (const { poll } of this.#leaders.values()) poll.cancel?.()
    this.#closing ??= Promise.allSettled(
      Array.from(this.#leaders.values(), (leader) => this.#closeSession(leader)),
    )
    this.flows = []
    return this.#closing
  }

  get #isClosed(): boolean {
    return this.#closing !== undefined
  }

  async #closeSession({ id, session: { closing } }: Leader): Promise<void> {
    // Not in the lane of the fetches, where the broker holds one.
    const link = closing && this.#cluster.link(id)
    if (closing === undefined || link === undefined) return
    const options = { ...this.#options.fetch, maxWaitMs: 0, maxBytes: 0 }
    await new Deadline(this.#cluster.doors, {}, closeSessionMs).race(() =>
      link.call(fetchApi, (version) => fetchRequest(closing, { ...options, version })),
    )
  }

  #planAfter(work: Promise<void>): void {
    work.then(() => this.plan()).catch((bug) => this.#options.failed(bugOf('consumer', bug)))
  }

  /** Gives each changed flow to its leader's next fetch or lookup, or to none. */
  #placeChanged(): void {
    const now = this.#cluster.doors.clock.now()
    const changed = this.#changed
    this.#changed = new Set()
    const lookups: { readonly flow: PartitionFlow; readonly leader: Leader }[] = []
    for (const flow of changed) {
      if (!this.#flows.has(flow)) continue
      const leader = this.#leaderToAsk(flow, now)
      const isReady =
        leader !== undefined && flow.fetchOffset !== undefined && !this.#mustCheck(flow)
      this.#place(flow, isReady ? leader : undefined)
      if (isReady || leader === undefined) continue
      if (leader.lookups > 0) leader.waiting.add(flow)
      else lookups.push({ flow, leader })
    }
    for (const [leader, its] of Map.groupBy(lookups, (it) => it.leader))
      this.#lookUp(
        leader,
        its.map((it) => it.flow),
      )
  }

  #place(flow: PartitionFlow, leader: Leader | undefined): void {
    const before = this.#flows.get(flow)
    if (before !== leader) before?.session.delete(flow)
    leader?.session.add(flow)
    this.#flows.set(flow, leader)
  }

  /** Undefined while the flow waits: for an answer, the loop, the end of a back-off, or a leader. */
  #leaderToAsk(flow: PartitionFlow, now: number): Leader | undefined {
    if (flow.unreachableLeader >= 0) this.#followLeader(flow)
    if (flow.isAsking || flow.buffered >= bufferedMax) return undefined
    if (flow.pausedUntil > now) return void this.#awaitBackoff(flow, now)
    const id = this.#leaderOf(flow)
    if (id < 0) {
      this.#cluster.use(flow.topic)
      return void this.#cluster.seekLeaders()
    }
    const leader: Leader = this.#leaders.get(id) ?? {
      id,
      session: new FetchSession(),
      fetch: 'none',
      hasExtra: false,
      poll: { afterMs: pollMs.first },
      hasAnswered: false,
      usedAt: now,
      lookups: 0,
      waiting: new Set(),
    }
    this.#leaders.set(id, leader)
    return leader
  }

  #awaitBackoff(flow: PartitionFlow, now: number): void {
    this.#backingOff.add(flow)
    if (flow.pausedUntil >= this.#backoffEndsAt) return
    this.#backoffEndsAt = flow.pausedUntil
    this.#cancelBackoff?.()
    this.#cancelBackoff = this.#cluster.doors.timer(Math.max(1, flow.pausedUntil - now), () => {
      this.#backoffEndsAt = Number.POSITIVE_INFINITY
      this.#backingOff.forEach(this.#noteChange)
      this.#backingOff.clear()
      this.plan()
    })
  }

  #leaderOf({ topic, partition }: Pick<PartitionFlow, 'topic' | 'partition'>): number {
    return this.#cluster.view.leader(topic, partition)
  }

  /** A back-off is meant for the broker that failed: it ends as soon as the partition has another leader. */
  #followLeader(flow: PartitionFlow): void {
    const leader = this.#leaderOf(flow)
    if (leader < 0 || leader === flow.unreachableLeader) return this.#cluster.seekLeaders()
    flow.unreachableLeader = -1
    flow.pausedUntil = 0
  }

  #fetch(leader: Leader): void {
    const { session } = leader
    leader.poll.cancel?.()
    leader.poll = { afterMs: pollMs.first }
    const content = session.next(this.#cluster.view)
    leader.fetch = content.asked.some(({ flow }) => flow.isBehind) ? 'prompt' : 'held'
    for (const { flow } of content.asked) this.#cluster.use(flow.topic)
    const now = this.#cluster.doors.clock.now()
    if (now - leader.usedAt > useEveryMs) {
      for (const { topic } of session.flows) this.#cluster.use(topic)
      leader.usedAt = now
    }
    const fetched = this.#requestInTurn(leader, content).then(
      (answer) => {
        leader.hasAnswered = true
        // The loop may read and plan meanwhile.
        leader.fetch = 'prompt'
        this.#fetched(session, content, answer)
        leader.fetch = 'none'
      },
      (error: ActorlogError) => {
        leader.fetch = 'none'
        session.failed()
        const flows = flowsAskedIn(session)
        for (const flow of flows) flow.unreachableLeader = leader.id
        this.#fetchFailed(flows, error)
      },
    )
    this.#planAfter(fetched)
  }

  /** A connection answers in order, so what the held fetch lacks is fetched over another connection. */
  #fetchMissed(leader: Leader): void {
    const { id, session } = leader
    const asked = session.missed(this.#cluster.view)
    const link = asked.length > 0 ? this.#cluster.link(id, extraLane) : undefined
    if (link === undefined) return
    leader.hasExtra = true
    const ended = (): void => {
      leader.hasExtra = false
    }
    if (!link.isOpen) {
      // The session's fetch reports a broker that is in trouble.
      const postpone = (): void => {
        for (const each of asked) session.postpone(each)
      }
      return this.#planAfter(link.connection().then(undefined, postpone).then(ended))
    }
    // The flows stay in the session, whose next request may leave sooner and be held for long. If both fetches bring
    // the same records, `answersOf` skips the later answer.
    const flows = asked.map(({ flow }) => flow)
    const limits = { maxWaitMs: 0, maxBytes: this.#spaceBytes(id) }
    const fetched = this.#send(link, { ...noSession, asked }, limits).then(
      (answer) => this.#missedFetched(leader, asked, answer),
      (error: ActorlogError) => {
        for (const flow of flows) flow.unreachableLeader = id
        this.#fetchFailed(flows, error)
      },
    )
    this.#planAfter(
      fetched.then(() => {
        ended()
        flows.forEach(this.#noteChange)
      }),
    )
  }

  #missedFetched(leader: Leader, asked: readonly Asked[], answer: FetchResponse): void {
    const { view, doors } = this.#cluster
    const flows = asked.map(({ flow }) => flow)
    for (const flow of flows) flow.unreachableLeader = -1
    view.applyEndpoints(answer.nodeEndpoints)
    if (answer.errorCode !== 0) return this.#fetchFailed(flows, refused(answer.errorCode, {}))
    this.#take(new Map(asked.map((each) => [placeOf(each.flow), each])), answer)
    const now = doors.clock.now()
    const hasMoved = ({ flow, offset }: Asked): boolean => flow.fetchOffset !== offset
    const hasRecords = asked.some(hasMoved)
    // Only a fetch that waits can collect `minBytes`.
    const wantsAny = this.#options.fetch.minBytes <= 1
    for (const each of asked) {
      const { flow, round } = each
      const mayHaveMore = (hasRecords && flow.isBehind) || (wantsAny && hasMoved(each))
      if (mayHaveMore || flow.round !== round || flow.pausedUntil > now) continue
      leader.session.postpone({ ...each, offset: flow.fetchOffset ?? each.offset })
      if (wantsAny) this.#pollLater(leader)
    }
  }

  #pollLater(leader: Leader): void {
    const { afterMs, cancel } = leader.poll
    if (cancel !== undefined || this.#isClosed) return
    const due = (): void => {
      leader.poll = { afterMs: Math.min(2 * afterMs, pollMs.max) }
      leader.session.endPostponing()
      this.plan()
    }
    leader.poll = { afterMs, cancel: this.#cluster.doors.timer(afterMs, due) }
  }

  #fetched(session: FetchSession, content: FetchContent, answer: FetchResponse): void {
    const { view } = this.#cluster
    const { errorCode } = answer
    const isIncremental = content.sessionEpoch > 0
    this.#emptyResponses += 1
    session.answered(answer)
    for (const { flow } of content.asked) flow.unreachableLeader = -1
    view.applyEndpoints(answer.nodeEndpoints)
    if (isIncremental && sessionErrors.has(errorCode)) return
    if (errorCode !== 0) this.#fetchFailed(flowsAskedIn(session), refused(errorCode, {}))
    const fresh = content.asked.filter(({ flow }) => flow.topicId === undefined)
    if (isIncremental && errorCode === 0 && fresh.length > 0)
      for (const { flow, round, topicId } of acceptedInSilence(fresh, answer))
        if (round === flow.round) flow.topicId = topicId
    this.#take(session.positions, answer)
  }

  #take(positions: ReadonlyMap<string, Asked>, answer: FetchResponse): void {
    for (const [place, data, topicId] of answersOf(positions, answer, this.#cluster.view)) {
      if (!isRecreated(place.flow, data, topicId)) this.#partitionFetched(place, data)
    }
  }

  /** How many bytes the next response may have. */
  #spaceBytes(leaderId: number): number {
    const { fetch, prefetchBytes } = this.#options
    const freeBytes = Math.max(fetch.partitionBytes, prefetchBytes - this.#bufferedBytes)
    return Math.min(freeBytes, this.#cluster.fetchWindows.of(leaderId)?.limitBytes ?? freeBytes)
  }

  #send(
    link: BrokerLink,
    content: FetchContent,
    { maxWaitMs, maxBytes }: Pick<FetchOptions, 'maxWaitMs' | 'maxBytes'>,
  ): Promise<FetchResponse> {
    const options = {
      ...this.#options.fetch,
      maxWaitMs,
      maxBytes: Math.min(maxBytes, answerBytesMax),
    }
    const hasIds = content.asked.every(({ topicId }) => topicId !== ZERO_UUID)
    return link.call(fetchApi, (version) => fetchRequest(content, { ...options, version }), {
      timeoutMs: this.#cluster.requestTimeoutMs + maxWaitMs + graceMs,
      ...(hasIds ? {} : { maxVersion: lastVersionWithNames }),
    })
  }

  /** A fetch that the broker may hold takes no room in the window, unless nothing is known of the backlog yet. */
  #requestInTurn(leader: Leader, content: FetchContent): Promise<FetchResponse> {
    const { id, session, hasAnswered } = leader
    const window = this.#cluster.fetchWindows.of(id)
    if (window === undefined || (leader.fetch === 'held' && hasAnswered))
      return this.#request(leader, content)
    const { fetch, prefetchBytes } = this.#options
    const hasMoved = (): boolean =>
      this.#isClosed || flowsAskedIn(session).every((flow) => this.#leaderOf(flow) !== id)
    const moved = (): Promise<never> => Promise.reject(refused(errorCodes.LEADER_NOT_AVAILABLE, {}))
    return window.fetch({
      wantedBytes: Math.min(fetch.partitionBytes * session.positions.size, prefetchBytes),
      isFirst: !hasAnswered,
      probe: () =>
        (hasMoved() ? undefined : this.#cluster.link(id, extraLane))?.roundTripMs() ?? moved(),
      send: (limitBytes) => (hasMoved() ? moved() : this.#request(leader, content, limitBytes)),
      bytesOf: (answer) => recordBytesOf(session.positions, answer, this.#cluster.view),
    })
  }

  #request(
    { id, session }: Leader,
    own: FetchContent,
    limitBytes = Number.POSITIVE_INFINITY,
  ): Promise<FetchResponse> {
    const { fetch, lane, sharedFetches } = this.#options
    const spaceBytes = Math.min(this.#spaceBytes(id), limitBytes)
    // With a limit, others may be waiting for its room in the window.
    const maxWaitMs = Number.isFinite(limitBytes) ? 0 : fetch.maxWaitMs
    const send = (content: FetchContent, lane: Lane, maxBytes: number): Promise<FetchResponse> => {
      const link = this.#cluster.link(id, lane)
      if (link === undefined) return Promise.reject(refused(errorCodes.LEADER_NOT_AVAILABLE, {}))
      return this.#send(link, content, { maxWaitMs, maxBytes })
    }
    const [asked] = own.asked
    const emptyResponses = this.#emptyResponses
    const isSingle = asked !== undefined && session.positions.size === 1 && own.sessionId === 0
    const mayShare = isSingle && emptyResponses <= EMPTY_RESPONSES_MAX
    const shared = mayShare ? sharedFetches(asked.flow.topic) : undefined
    if (asked === undefined || shared === undefined) return send(own, lane, spaceBytes)
    return shared.fetch({
      asked,
      leader: id,
      emptyResponses,
      send: (all, lane) => send({ ...noSession, asked: all }, lane, spaceBytes * all.length),
    })
  }

  #fetchFailed(flows: readonly PartitionFlow[], error: ActorlogError): void {
    if (this.#isClosed) return
    if (!isTransient(error)) {
      this.#options.failed(error)
      return
    }
    this.#cluster.refreshSoon()
    for (const flow of flows) this.#pause(flow)
    if (flows[0] !== undefined) this.#reportRetry(flows[0], error)
  }

  #partitionFetched({ flow, offset, leaderEpoch }: Asked, data: FetchResponsePartitionData): void {
    if (this.#isClosed || !this.#flows.has(flow)) return
    if (data.errorCode === errorCodes.OFFSET_OUT_OF_RANGE) {
      // Buffered records are delivered first; only then is the offset looked up again.
      if (flow.buffered === 0)
        flow.restart(this.#options.outOfRange, { reason: 'out-of-range', offset, leaderEpoch })
      // The offset found may be out of range too.
      this.#pause(flow)
      return
    }
    if (data.errorCode !== 0) {
      this.#partitionFailed(flow, data)
      return
    }
    const isCommitted = this.#options.fetch.isolation === 'read_committed'
    const { topic, partition } = flow
    const end = isCommitted ? data.lastStableOffset : data.highWatermark
    if (isCommitted) this.#stableOffsets.note(flow, end, data.highWatermark)
    if (data.records === null || data.records.length === 0) {
      flow.isBehind = offset < end
      flow.failures = 0
      return
    }
    const chunk = new FetchedChunk({
      topic,
      partition,
      bytes: data.records,
      from: offset,
      end,
      aborted: isCommitted ? (data.abortedTransactions ?? []) : null,
    })
    if (chunk.endOffset() === offset) {
      // No whole batch, although a broker always sends at least one.
      this.#damaged(flow)
      return
    }
    flow.fetched(chunk)
    flow.isBehind = chunk.endOffset() < end
    this.#emptyResponses = 0
    // The next plan puts it behind the others.
    this.#place(flow, undefined)
    this.#changed.add(flow)
    this.#bufferedBytes += chunk.sizeBytes
    this.#options.arrived(flow, chunk)
  }

  #partitionFailed(
    flow: PartitionFlow,
    { errorCode, currentLeader }: Pick<FetchResponsePartitionData, 'errorCode' | 'currentLeader'>,
  ): void {
    const { topic, partition } = flow
    if (errorCode === errorCodes.CORRUPT_MESSAGE) {
      this.#damaged(flow)
      return
    }
    const error = refused(errorCode, { topic, partition })
    if (movesLeader(errorCode)) {
      if (!this.#cluster.leaderMoved(topic, partition, currentLeader)) this.#pause(flow)
    } else if (isTransient(error)) this.#pause(flow)
    else return this.#options.failed(error)
    this.#reportRetry(flow, error)
  }

  #reportRetry({ failures }: PartitionFlow, error: ActorlogError): void {
    const { topic, partition } = error
    const attempt = Math.max(1, failures)
    this.#cluster.events.retry({ operation: 'fetch', attempt, error, topic, partition })
  }

  /** Reports a position that is lost; false if that ends the reading. */
  #mayContinue(flow: PartitionFlow, lost: LostPosition | undefined, to: number): boolean {
    const error = lost === undefined ? undefined : this.#options.lost(flow, lost, to)
    if (error !== undefined) this.#options.failed(error)
    return error === undefined
  }

  /** The new leader never had the rest: discards what was fetched beyond its end and continues there. */
  #truncated(flow: PartitionFlow, endOffset: number): void {
    const offset = flow.position ?? endOffset
    const lost = offset > endOffset ? ({ reason: 'truncated', offset } as const) : undefined
    if (this.#mayContinue(flow, lost, endOffset)) flow.truncated(endOffset)
  }

  /** Retries, since another leader may have an intact copy; fails only after buffered records are delivered. */
  #damaged(flow: PartitionFlow): void {
    const { topic, partition, fetchOffset } = flow
    this.#pause(flow)
    flow.damages += 1
    if (flow.damages <= damagedMax || flow.buffered > 0) return
    const why = `corrupt at offset ${fetchOffset}`
    this.#options.failed(refused(errorCodes.CORRUPT_MESSAGE, { topic, partition }, why))
  }

  #pause(flow: PartitionFlow): void {
    const { clock, random } = this.#cluster.doors
    flow.failures += 1
    flow.pausedUntil = clock.now() + backoffMs(flow.failures, random)
    this.#changed.add(flow)
  }

  /** Looks up the offsets of flows whose start is a time or an end of the log, and checks those of the others. */
  #lookUp(leader: Leader, flows: readonly PartitionFlow[]): void {
    const link = this.#cluster.link(leader.id)
    if (link === undefined) return
    const byTime = Map.groupBy(flows, (flow) =>
      flow.fetchOffset === undefined ? timestampOf(flow.reset as Reset) : undefined,
    )
    // Each time has its own request for offsets. One request for topic ids goes before them all.
    const unplaced = flows.filter((flow) => flow.fetchOffset === undefined)
    let ids: Promise<TopicIds> | undefined
    const topicIds = (): Promise<TopicIds> => {
      ids ??= topicIdsFrom(this.#cluster, link, unplaced)
      return ids
    }
    for (const [timestamp, its] of byTime) {
      leader.lookups += 1
      for (const flow of its) flow.isAsking = true
      const lookup =
        timestamp === undefined
          ? this.#check(link, its)
          : this.#locate(link, its, timestamp, topicIds)
      const ended = (): void => {
        leader.lookups -= 1
        for (const flow of its) flow.isAsking = false
        for (const flow of its) this.#changed.add(flow)
        if (leader.lookups > 0) return
        leader.waiting.forEach(this.#noteChange)
        leader.waiting.clear()
      }
      this.#planAfter(lookup.then(ended))
    }
  }

  #locate(
    link: BrokerLink,
    flows: readonly PartitionFlow[],
    timestamp: number,
    topicIds: () => Promise<TopicIds>,
  ): Promise<void> {
    const rounds = flows.map((flow) => flow.round)
    // A deposed leader refuses the offsets that only its successor has.
    const refusedFlows = flows.filter(({ lost }) => lost?.leaderEpoch !== undefined)
    const confirmed = confirmLeaders(this.#cluster, refusedFlows)
    return Promise.all([this.#offsetsAt(link, flows, timestamp, topicIds), confirmed]).then(
      ([[ids, answers]]) => {
        const found = new Map(answers.map((answer) => [placeOf(answer), answer]))
        for (const [index, flow] of flows.entries()) {
          if (flow.round === rounds[index]) this.#located(flow, found.get(placeOf(flow)), ids)
        }
      },
      (error: ActorlogError) => this.#fetchFailed(flows, error),
    )
  }

  async #offsetsAt(
    link: BrokerLink,
    flows: readonly PartitionFlow[],
    timestamp: number,
    topicIds: () => Promise<TopicIds>,
  ): Promise<[TopicIds, LeaderAnswer<LeaderOffset>[]]> {
    const { isolation } = this.#options.fetch
    const ask = (): Promise<LeaderAnswer<LeaderOffset>[]> =>
      offsetsFrom(link, flows, { timestamp, isolation })
    if (timestamp === earliestTimestamp) {
      // Most logs start at 0, which skips nothing in any topic.
      const answers = await ask()
      if (answers.every(({ offset }) => offset <= 0)) return [new Map(), answers]
    }
    // Not one after the other: a record that is sent right after a seek to the end must come behind that end.
    return await Promise.all([topicIds(), ask()])
  }

  #located(
    flow: PartitionFlow,
    answer: LeaderAnswer<LeaderOffset> | undefined,
    ids: TopicIds,
  ): void {
    if (this.#isClosed) return
    const { lost } = flow
    const topicId = ids.get(flow.topic)
    const isOtherTopic = topicId !== undefined && topicId !== (flow.topicId ?? topicId)
    if (lost?.reason === 'out-of-range' && isOtherTopic) flow.beginAnew(lost.offset)
    else if (lost?.leaderEpoch !== undefined && lost.leaderEpoch < this.#leaderEpochOf(flow))
      flow.regain(lost.offset)
    else if (answer === undefined) this.#pause(flow)
    else if (answer.errorCode !== 0)
      this.#partitionFailed(flow, { ...answer, currentLeader: nobody })
    // Every record is older than the requested time.
    else if (answer.offset < 0) flow.restart('latest', flow.lost)
    else if (this.#options.beyondEnd === 'latest' && isBeyondEnd(flow, answer.offset))
      flow.restart('latest', lost)
    else if (this.#mayContinue(flow, flow.lost, answer.offset))
      flow.begin(answer.offset, -1, topicId)
  }

  #leaderEpochOf({ topic, partition }: PartitionFlow): number {
    return this.#cluster.view.topic(topic)?.partitions[partition]?.leaderEpoch ?? -1
  }

  /** Whether the leader has changed since the flow's position was known to exist. */
  #mustCheck(flow: PartitionFlow): boolean {
    const epoch = this.#leaderEpochOf(flow)
    if (flow.checkedEpoch >= 0 && flow.fetchEpoch >= 0 && epoch > flow.checkedEpoch) return true
    flow.checkedEpoch = Math.max(flow.checkedEpoch, epoch)
    return false
  }

  /** Checks whether the new leader's log still contains what was read (KIP-320). */
  #check(link: BrokerLink, flows: readonly PartitionFlow[]): Promise<void> {
    const queries = flows.map((flow) => {
      const { topic, partition, round, fetchEpoch: leaderEpoch } = flow
      const [fetchOffset, currentLeaderEpoch] = [flow.fetchOffset ?? 0, this.#leaderEpochOf(flow)]
      return { flow, round, fetchOffset, topic, partition, leaderEpoch, currentLeaderEpoch }
    })
    const failed = (flow: PartitionFlow, error: ActorlogError): void => {
      if (this.#isClosed) return
      this.#pause(flow)
      this.#reportRetry(flow, error)
      this.#cluster.refreshSoon()
    }
    const checked = (ends: ReadonlyMap<string, EpochEnd>): void => {
      for (const { flow, round, fetchOffset, topic, partition, currentLeaderEpoch } of queries) {
        const { errorCode = 0, endOffset = -1 } = ends.get(placeOf(flow)) ?? {}
        if (errorCode !== 0) failed(flow, refused(errorCode, { topic, partition }))
        if (errorCode !== 0 || flow.round !== round || this.#isClosed) continue
        flow.checkedEpoch = currentLeaderEpoch
        if (endOffset >= 0 && endOffset < fetchOffset) this.#truncated(flow, endOffset)
      }
    }
    return endsOfEpochs(link, queries).then(checked, (error: ActorlogError) => {
      for (const flow of flows) failed(flow, error)
    })
  }
}

/** A position that is out of range, and not before the log's start, is beyond its end. */
function isBeyondEnd({ lost, reset }: PartitionFlow, found: number): boolean {
  return lost?.reason === 'out-of-range' && reset === 'earliest' && found <= lost.offset
}

function flowsAskedIn(session: FetchSession): PartitionFlow[] {
  return Array.from(session.positions.values(), ({ flow }) => flow)
}

/** Whether the topic was deleted and recreated: its leader accepts a different id. The old position is then void. */
function isRecreated(
  flow: PartitionFlow,
  { errorCode }: Pick<FetchResponsePartitionData, 'errorCode'>,
  topicId: Uuid,
): boolean {
  const isTaken = errorCode === errorCodes.NONE || errorCode === errorCodes.OFFSET_OUT_OF_RANGE
  if (!isTaken) return false
  if (topicId === ZERO_UUID) {
    // Kafka 2.8 and 3.0 have ids in their metadata, but fetch by name: the records may be of any topic of that name.
    flow.topicId = undefined
    return false
  }
  flow.topicId ??= topicId
  if (flow.topicId === topicId) return false
  flow.beginAnew()
  return true
}

function timestampOf(reset: Reset): number {
  if (reset === 'earliest') return earliestTimestamp
  return reset === 'latest' ? latestTimestamp : reset.timestamp
}
