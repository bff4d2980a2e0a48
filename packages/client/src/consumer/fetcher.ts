// Keeps the loop supplied: at most one fetch in flight to each leader, held there until data arrives, and no more read
// ahead than the consumer allows. Looks up unknown offsets, and after a change of leader checks that the records read
// still exist.

import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import {
  type FetchResponse,
  type FetchResponsePartitionData,
  fetchApi,
} from '@actorlog/protocol/client/01-fetch'
import { type ActorlogError, bugOf } from '../errors.ts'
import { groupBy } from '../group-by.ts'
import { backoffMs } from '../retry.ts'
import type { Cluster, Lane } from '../wire/cluster.ts'
import type { LeaderAnswer } from '../wire/leader-calls.ts'
import {
  earliestTimestamp,
  type LeaderOffset,
  latestTimestamp,
  offsetsFrom,
} from '../wire/leader-offsets.ts'
import { isTransient, movesLeader, refused } from '../wire/refused.ts'
import { placeOf } from './assigned.ts'
import { endOfEpoch } from './epoch-end.ts'
import {
  type Asked,
  answersOf,
  type FetchOptions,
  fetchRequest,
  lastVersionWithNames,
} from './fetch-exchange.ts'
import { FetchedChunk } from './fetched-chunk.ts'
import type { LostPosition, PartitionFlow, Reset } from './partition-flow.ts'
import { EMPTY_RESPONSES_MAX, type SharedFetches } from './shared-fetch.ts'

/** A partition with this many undelivered chunks is not fetched. */
const bufferedMax = 2
/** How long an answer may take beyond `maxWaitMs` and the request timeout. */
const graceMs = 5000
/** Above any broker's usual limit, and below the largest frame we accept. */
const answerBytesMax = 128 * 1024 * 1024
/** How often a damaged log is read again before giving up; with back-off this takes several seconds. */
const damagedMax = 10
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
  /** A flow is about to continue at `to`; returns the error if it must not. */
  readonly lost: (flow: PartitionFlow, lost: LostPosition, to: number) => ActorlogError | undefined
  /** A chunk is ready for the loop. */
  readonly arrived: (flow: PartitionFlow, chunk: FetchedChunk) => void
  /** Reading has failed permanently. */
  readonly failed: (error: ActorlogError) => void
}

/** Fetches for the current flows. */
export class Fetcher {
  readonly #cluster: Cluster
  readonly #options: FetcherOptions
  /** Those that returned data last are asked last: a broker fills its answer in request order. */
  #flows = new Set<PartitionFlow>()
  readonly #fetching = new Set<number>()
  #bufferedBytes = 0
  /** Since the last one with records. */
  #emptyResponses = 0
  #isPaused = false
  #isClosed = false
  #cancelPlan: (() => void) | undefined
  readonly #unsubscribe: () => void

  constructor(cluster: Cluster, options: FetcherOptions) {
    this.#cluster = cluster
    this.#options = options
    this.#unsubscribe = cluster.onChange(() => this.plan())
  }

  /** Replaces the set of partitions to read. */
  set flows(flows: readonly PartitionFlow[]) {
    this.#flows = new Set(flows)
    this.plan()
  }

  set paused(paused: boolean) {
    this.#isPaused = paused
    this.plan()
  }

  /** A chunk has been read to its end, or dropped. */
  released(chunk: FetchedChunk): void {
    this.#bufferedBytes -= chunk.sizeBytes
    // Planning walks all partitions. It is in vain now if a later chunk, or the leader's response, will cause it.
    const isFull = this.#bufferedBytes > 0 && this.#bufferedBytes >= this.#options.prefetchBytes
    if (!isFull && !this.#fetching.has(this.#leaderOf(chunk))) this.plan()
  }

  /** Sends every request that is due; called after every change of state. */
  plan(): void {
    if (this.#isClosed || this.#isPaused) return
    const now = this.#cluster.doors.clock.now()
    let next = Number.POSITIVE_INFINITY
    const lost: PartitionFlow[] = []
    const ready: PartitionFlow[] = []
    for (const flow of this.#flows) {
      if (flow.unreachableLeader >= 0) this.#followLeader(flow)
      if (flow.isAsking || flow.buffered >= bufferedMax) continue
      if (flow.pausedUntil > now) next = Math.min(next, flow.pausedUntil)
      else if (flow.fetchOffset === undefined) lost.push(flow)
      else if (!this.#mustCheck(flow)) ready.push(flow)
    }
    if (next !== Number.POSITIVE_INFINITY) this.#planIn(next - now)
    this.#locate(lost)
    if (this.#bufferedBytes >= this.#options.prefetchBytes) return
    for (const [leader, flows] of groupBy(ready, (flow) => this.#leaderOf(flow))) {
      if (leader < 0) this.#seekLeader()
      else if (!this.#fetching.has(leader)) this.#fetch(leader, flows)
    }
  }

  close(): void {
    this.#isClosed = true
    this.#flows = new Set()
    this.#unsubscribe()
    this.#cancelPlan?.()
  }

  #planIn(afterMs: number): void {
    this.#cancelPlan?.()
    this.#cancelPlan = this.#cluster.doors.timer(Math.max(1, afterMs), () => {
      this.#cancelPlan = undefined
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

  #seekLeader(): void {
    for (const flow of this.#flows) this.#cluster.use(flow.topic)
    this.#cluster.seekLeaders()
  }

  #fetch(leader: number, flows: readonly PartitionFlow[]): void {
    const { view } = this.#cluster
    if (view.broker(leader) === undefined) return
    const asked = flows.map(
      (flow): Asked => ({ flow, round: flow.round, offset: flow.fetchOffset as number }),
    )
    this.#fetching.add(leader)
    for (const { topic } of flows) this.#cluster.use(topic)
    this.#request(leader, asked)
      .then(
        (answer) => {
          this.#emptyResponses += 1
          this.#fetching.delete(leader)
          for (const flow of flows) flow.unreachableLeader = -1
          this.#cluster.view.applyEndpoints(answer.nodeEndpoints)
          if (answer.errorCode !== 0) this.#fetchFailed(flows, refused(answer.errorCode, {}))
          for (const [place, data, topicId] of answersOf(asked, answer, view)) {
            if (!isRecreated(place.flow, data, topicId)) this.#partitionFetched(place, data)
          }
        },
        (error: ActorlogError) => {
          this.#fetching.delete(leader)
          for (const flow of flows) flow.unreachableLeader = leader
          this.#fetchFailed(flows, error)
        },
      )
      .then(() => this.plan())
      .catch((bug: unknown) => this.#options.failed(bugOf('consumer', bug)))
  }

  #request(leader: number, own: readonly Asked[]): Promise<FetchResponse> {
    const cluster = this.#cluster
    const { view } = cluster
    const { fetch, prefetchBytes, lane, sharedFetches } = this.#options
    const spaceBytes = Math.max(fetch.partitionBytes, prefetchBytes - this.#bufferedBytes)
    const send = (asked: readonly Asked[], lane: Lane): Promise<FetchResponse> => {
      const link = cluster.link(leader, lane)
      if (link === undefined) return Promise.reject(refused(errorCodes.LEADER_NOT_AVAILABLE, {}))
      const hasIds = asked.every(({ flow }) => view.topic(flow.topic)?.hasId === true)
      const maxBytes = Math.min(spaceBytes * (asked.length / own.length), answerBytesMax)
      const request = (version: number) =>
        fetchRequest(asked, view, { ...fetch, maxBytes, version })
      return link.call(fetchApi, request, {
        timeoutMs: cluster.requestTimeoutMs + fetch.maxWaitMs + graceMs,
        ...(hasIds ? {} : { maxVersion: lastVersionWithNames }),
      })
    }
    const [asked] = own
    const emptyResponses = this.#emptyResponses
    if (asked === undefined || own.length > 1 || emptyResponses > EMPTY_RESPONSES_MAX)
      return send(own, lane)
    const shared = sharedFetches(asked.flow.topic)
    return shared?.fetch({ asked, leader, emptyResponses, send }) ?? send(own, lane)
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

  #partitionFetched({ flow, offset }: Asked, data: FetchResponsePartitionData): void {
    if (this.#isClosed || !this.#flows.has(flow)) return
    if (data.errorCode !== 0) {
      this.#partitionFailed(flow, data)
      return
    }
    const isCommitted = this.#options.fetch.isolation === 'read_committed'
    flow.endOffset = isCommitted ? data.lastStableOffset : data.highWatermark
    const { topic, partition } = flow
    if (data.records === null || data.records.length === 0) {
      flow.failures = 0
      return
    }
    const chunk = new FetchedChunk({
      topic,
      partition,
      bytes: data.records,
      from: offset,
      end: flow.endOffset,
      aborted: isCommitted ? (data.abortedTransactions ?? []) : null,
    })
    if (chunk.endOffset() === offset) {
      // No whole batch, although a broker always sends at least one.
      this.#damaged(flow)
      return
    }
    flow.fetched(chunk)
    this.#emptyResponses = 0
    this.#flows.delete(flow)
    this.#flows.add(flow)
    this.#bufferedBytes += chunk.sizeBytes
    this.#options.arrived(flow, chunk)
  }

  #partitionFailed(
    flow: PartitionFlow,
    { errorCode, currentLeader }: Pick<FetchResponsePartitionData, 'errorCode' | 'currentLeader'>,
  ): void {
    const { topic, partition } = flow
    if (errorCode === errorCodes.OFFSET_OUT_OF_RANGE) {
      // Buffered records are delivered first; only then is the offset looked up again.
      const offset = flow.fetchOffset
      if (flow.buffered === 0 && offset !== undefined) {
        flow.restart(this.#options.outOfRange, { reason: 'out-of-range', offset })
      }
      // The offset found may be out of range too.
      this.#pause(flow)
      return
    }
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
  }

  /** Looks up offsets for flows whose start is a time or an end of the log. */
  #locate(lost: readonly PartitionFlow[]): void {
    for (const [leader, flows] of groupBy(lost, (flow) => this.#leaderOf(flow))) {
      if (leader < 0) this.#seekLeader()
      else {
        const byTime = groupBy(flows, (flow) => timestampOf(flow.reset as Reset))
        for (const [timestamp, its] of byTime) this.#locateAt(leader, its, timestamp)
      }
    }
  }

  #locateAt(leader: number, flows: readonly PartitionFlow[], timestamp: number): void {
    const link = this.#cluster.link(leader)
    if (link === undefined) return
    const rounds = flows.map((flow) => flow.round)
    const { isolation } = this.#options.fetch
    for (const flow of flows) flow.isAsking = true
    offsetsFrom(link, flows, { timestamp, isolation })
      .finally(() => {
        for (const flow of flows) flow.isAsking = false
      })
      .then(
        (answers) => {
          const found = new Map(answers.map((answer) => [placeOf(answer), answer]))
          for (const [index, flow] of flows.entries()) {
            if (flow.round === rounds[index]) this.#located(flow, found.get(placeOf(flow)))
          }
        },
        (error: ActorlogError) => this.#fetchFailed(flows, error),
      )
      .then(() => this.plan())
      .catch((bug: unknown) => this.#options.failed(bugOf('consumer', bug)))
  }

  #located(flow: PartitionFlow, answer: LeaderAnswer<LeaderOffset> | undefined): void {
    if (this.#isClosed) return
    if (answer === undefined) this.#pause(flow)
    else if (answer.errorCode !== 0)
      this.#partitionFailed(flow, { ...answer, currentLeader: nobody })
    // Every record is older than the requested time.
    else if (answer.offset < 0) flow.restart('latest', flow.lost)
    else if (this.#mayContinue(flow, flow.lost, answer.offset)) flow.begin(answer.offset)
  }

  /** After a change of leader, checks whether its log still contains what was read (KIP-320). */
  #mustCheck(flow: PartitionFlow): boolean {
    const epoch =
      this.#cluster.view.topic(flow.topic)?.partitions[flow.partition]?.leaderEpoch ?? -1
    if (flow.checkedEpoch < 0 || flow.fetchEpoch < 0 || epoch <= flow.checkedEpoch) {
      flow.checkedEpoch = Math.max(flow.checkedEpoch, epoch)
      return false
    }
    const { round, fetchOffset } = flow
    flow.isAsking = true
    endOfEpoch(this.#cluster, flow, epoch)
      .then(
        (endOffset) => {
          flow.isAsking = false
          if (flow.round !== round || this.#isClosed) return
          flow.checkedEpoch = epoch
          if (endOffset >= 0 && endOffset < (fetchOffset as number))
            this.#truncated(flow, endOffset)
        },
        (error: ActorlogError) => {
          flow.isAsking = false
          this.#pause(flow)
          if (!this.#isClosed) this.#reportRetry(flow, error)
          this.#cluster.refreshSoon()
        },
      )
      .then(() => this.plan())
      .catch((bug: unknown) => this.#options.failed(bugOf('consumer', bug)))
    return true
  }
}

/** Whether the topic was deleted and recreated: its leader accepts a different id. The old position is then void. */
function isRecreated(
  flow: PartitionFlow,
  { errorCode }: Pick<FetchResponsePartitionData, 'errorCode'>,
  topicId: Uuid,
): boolean {
  const isTaken = errorCode === errorCodes.NONE || errorCode === errorCodes.OFFSET_OUT_OF_RANGE
  if (!isTaken || topicId === ZERO_UUID) return false
  flow.topicId ??= topicId
  if (flow.topicId === topicId) return false
  flow.beginAnew()
  return true
}

function timestampOf(reset: Reset): number {
  if (reset === 'earliest') return earliestTimestamp
  return reset === 'latest' ? latestTimestamp : reset.timestamp
}
