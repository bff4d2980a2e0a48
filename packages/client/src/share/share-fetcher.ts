// Fetches the assigned partitions of a share consumer from their leaders, with one session per broker. Locks run from
// the moment of the fetch, so nothing is fetched ahead: only while the loop is waiting.

import type { Millis } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import type { ShareFetchResponse, ShareFetchResponsePartitionData } from '@actorlog/protocol/client'
import { ActorlogError } from '../errors.ts'
import { backoffMs } from '../retry.ts'
import type { Cluster, Lane } from '../wire/cluster.ts'
import { isTransient, refused } from '../wire/refused.ts'
import { partitionId, type SharePartition } from './acknowledgement-queue.ts'
import type { ShareAssignment } from './share-membership.ts'
import { ShareSession, type ShareSessionOptions } from './share-session.ts'

/** Records that a session has acquired in one partition. */
export interface Fetched {
  readonly session: ShareSession
  readonly partition: SharePartition
  readonly data: ShareFetchResponsePartitionData
  readonly lockDurationMs: number
}

/** What a fetcher needs from its consumer. */
export interface ShareFetcherOptions {
  readonly topics: readonly string[]
  readonly lane: Lane
  readonly session: Omit<ShareSessionOptions, 'lost' | 'timer' | 'requestTimeoutMs'>
  /** Whether the loop is waiting for a record. */
  isWanted(): boolean
  fetched(fetched: Fetched): void
  failed(error: unknown): void
}

/** A broker that is this late with its response no longer keeps the others from being asked. */
const silentMs = 2000

/** While one broker has records, asking the idle brokers in turn takes at most about this part of the time. */
const idlePart = 1 / 4

/** How often the topics are marked as in use. */
const useEveryMs = 30_000

/** By their ids. */
type Partitions = ReadonlyMap<string, SharePartition>

/** The assigned partitions by leader, as of one revision of the view. */
interface Placement {
  readonly revision: number
  readonly madeAt: Millis
  readonly byLeader: ReadonlyMap<number, Partitions>
  readonly hasUnknownTopics: boolean
}

interface Leader {
  readonly broker: number
  /** Of its last fetch. */
  turn: number
  /** It had no records. Until then, it gives its turn to a broker that has. */
  idleUntil: Millis
  session: ShareSession | undefined
  isFetching: boolean
  failures: number
  retryAt: Millis
}

/** The sessions of one share consumer. */
export class ShareFetcher {
  readonly #cluster: Cluster
  readonly #options: ShareFetcherOptions
  readonly #leaders = new Map<number, Leader>()
  readonly #unsubscribe: () => void
  #assignment: ShareAssignment = []
  #placement: Placement | undefined
  #cancelRetry: (() => void) | undefined
  /** The newest fetch in flight. With a strict limit, one broker is asked at a time, or each would lock that many. */
  #exclusive: { readonly leader: Leader; readonly until: Millis } | undefined
  #turns = 0
  #emptyFetches = 0
  #isClosed = false

  constructor(cluster: Cluster, options: ShareFetcherOptions) {
    this.#cluster = cluster
    this.#options = options
    this.#unsubscribe = cluster.onChange(() => this.plan())
  }

  get sessions(): ShareSession[] {
    return [...this.#leaders.values()].flatMap(({ session }) => session ?? [])
  }

  /** The assigned partitions whose topics the view knows. */
  get partitions(): SharePartition[] {
    return this.#assignment.flatMap(({ topicId, partitions }) => {
      const topic = this.#cluster.view.nameOf(topicId)
      if (topic === undefined) return []
      return partitions.map((partition) => ({
        topic,
        topicId,
        partition,
        id: partitionId(topicId, partition),
      }))
    })
  }

  assign(assignment: ShareAssignment): void {
    this.#assignment = assignment
    this.#placement = undefined
    this.plan()
  }

  /** Starts a fetch at every leader that has none in flight. */
  plan(): void {
    if (this.#isClosed || !this.#options.isWanted()) return
    const cluster = this.#cluster
    const now = cluster.doors.clock.now()
    const { byLeader, hasUnknownTopics } = this.#placementAt(now)
    if (hasUnknownTopics) cluster.seekLeaders()
    const { isStrict, maxWaitMs } = this.#options.session
    let retryAt = Number.POSITIVE_INFINITY
    const leaders = Array.from(byLeader, ([broker, partitions]) => ({
      leader: this.#leaderOf(broker),
      partitions,
    }))
    const yields = ({ idleUntil }: Leader): number =>
      Number(this.#emptyFetches === 0 && idleUntil > now)
    leaders.sort(({ leader: a }, { leader: b }) => yields(a) - yields(b) || a.turn - b.turn)
    for (const { leader, partitions } of leaders) {
      if (leader.isFetching) continue
      const allowedAt = Math.max(leader.retryAt, isStrict ? (this.#exclusive?.until ?? 0) : 0)
      if (allowedAt > now) retryAt = Math.min(retryAt, allowedAt)
      else {
        // Brokers that are asked in turn are not waited for, unless none of them had records.
        const inTurnMs =
          this.#emptyFetches < leaders.length ? 0 : Math.ceil(maxWaitMs / leaders.length)
        const fetching = this.#fetch(
          leader,
          partitions,
          isStrict && leaders.length > 1 ? inTurnMs : maxWaitMs,
        )
        fetching.catch((error: unknown) => this.#options.failed(error))
      }
    }
    this.#cancelRetry?.()
    if (Number.isFinite(retryAt))
      this.#cancelRetry = cluster.doors.timer(retryAt - now, () => this.plan())
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#unsubscribe()
    this.#cancelRetry?.()
    await Promise.all(this.sessions.map((session) => session.close()))
    for (const broker of this.#leaders.keys()) this.#cluster.closeLane(this.#laneOf(broker))
  }

  /** Kept between plans, as there is a plan for each response. */
  #placementAt(now: Millis): Placement {
    const { view } = this.#cluster
    const known = this.#placement
    if (known?.revision === view.revision && now - known.madeAt < useEveryMs) return known
    for (const topic of this.#options.topics) this.#cluster.use(topic)
    const byLeader = new Map<number, Map<string, SharePartition>>()
    for (const it of this.partitions) {
      const leader = view.topic(it.topic)?.partitions[it.partition]?.leader ?? -1
      byLeader.set(leader, (byLeader.get(leader) ?? new Map()).set(it.id, it))
    }
    const hasUnknownTopics = this.#assignment.some(({ topicId }) => !view.nameOf(topicId))
    this.#placement = { revision: view.revision, madeAt: now, byLeader, hasUnknownTopics }
    return this.#placement
  }

  #leaderOf(broker: number): Leader {
    const leader = this.#leaders.get(broker) ?? {
      broker,
      session: undefined,
      isFetching: false,
      failures: 0,
      retryAt: 0,
      turn: 0,
      idleUntil: 0,
    }
    this.#leaders.set(broker, leader)
    return leader
  }

  async #fetch(leader: Leader, partitions: Partitions, maxWaitMs: number): Promise<void> {
    const session = leader.session ?? this.#open(leader.broker, leader)
    if (session === undefined) return this.#cluster.seekLeaders()
    leader.isFetching = true
    leader.turn = ++this.#turns
    const { clock } = this.#cluster.doors
    const dueAt = clock.now() + maxWaitMs
    this.#exclusive = { leader, until: dueAt + silentMs }
    const response = await this.#cluster.watched(session.fetch(partitions, maxWaitMs))
    leader.isFetching = false
    if (this.#exclusive?.leader === leader) this.#exclusive = undefined
    this.#emptyFetches += 1
    const roundTripMs = Math.min(silentMs, clock.now() - dueAt)
    leader.idleUntil = clock.now() + (roundTripMs * this.#leaders.size) / idlePart
    if (response !== undefined && session.error === undefined) {
      if (this.#take(leader, session, response, partitions)) leader.failures = 0
      else this.#backOff(leader)
    }
    this.plan()
  }

  #open(broker: number, leader: Leader): ShareSession | undefined {
    const cluster = this.#cluster
    const link = cluster.link(broker, this.#laneOf(broker))
    if (link === undefined) return undefined
    leader.session = new ShareSession(link, {
      ...this.#options.session,
      requestTimeoutMs: cluster.requestTimeoutMs,
      timer: (afterMs, due) => cluster.doors.timer(afterMs, due),
      lost: (error) => {
        leader.session = undefined
        // Closing the connection makes the broker release the session's records now.
        cluster.closeLane(this.#laneOf(broker))
        cluster.refreshSoon()
        this.#backOff(leader)
        if (error instanceof ActorlogError && isTransient(error))
          this.#reportRetry(leader.failures, error)
        else this.#options.failed(error)
      },
    })
    return leader.session
  }

  /** Passes the records on; false if there were only errors. */
  #take(
    leader: Leader,
    session: ShareSession,
    response: ShareFetchResponse,
    partitions: Partitions,
  ): boolean {
    const cluster = this.#cluster
    let hasErrors = false
    let hasRecords = false
    cluster.view.applyEndpoints(response.nodeEndpoints)
    for (const { topicId, partitions: results } of response.responses) {
      for (const data of results) {
        const partition = partitions.get(partitionId(topicId, data.partitionIndex))
        if (partition === undefined) continue
        if (data.errorCode !== errorCodes.NONE) {
          hasErrors = true
          this.#partitionFailed(partition, data, leader.failures + 1)
        } else if (data.acquiredRecords.length > 0) {
          hasRecords = true
          this.#emptyFetches = 0
          leader.idleUntil = 0
          this.#options.fetched({
            session,
            partition,
            data,
            lockDurationMs: response.acquisitionLockTimeoutMs,
          })
        }
      }
    }
    return hasRecords || !hasErrors
  }

  #partitionFailed(
    { topic, partition }: SharePartition,
    data: ShareFetchResponsePartitionData,
    attempt: number,
  ): void {
    const error = refused(data.errorCode, { topic, partition }, data.errorMessage)
    if (!isTransient(error) || data.errorCode === errorCodes.CORRUPT_MESSAGE)
      return this.#options.failed(error)
    this.#cluster.refreshSoon()
    this.#reportRetry(attempt, error)
  }

  #reportRetry(attempt: number, error: ActorlogError): void {
    const { topic, partition } = error
    const { group } = this.#options.session
    this.#cluster.events.retry({ operation: 'fetch', attempt, error, topic, partition, group })
  }

  #backOff(leader: Leader): void {
    const { clock, random } = this.#cluster.doors
    leader.failures += 1
    leader.retryAt = clock.now() + backoffMs(leader.failures, random)
  }

  #laneOf(broker: number): Lane {
    return `${this.#options.lane}-${broker}`
  }
}
