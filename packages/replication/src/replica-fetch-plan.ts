// What one broker fetches from another: all partitions that follow it, in one incremental session (KIP-227). A request
// names only partitions whose position has moved, so idle ones cost nothing. One request is in flight at a time; a
// second one only reports partitions that have moved since, as a leader without news holds back its first response.
//
//   moved ──▶ wanted ──▶ next request ──▶ known to the session
//     ▲                                     │
//     └── an answer was appended ───────────┤
//   paused ◀── an error ────────────────────┘ forgotten by the session until it is resumed
import { assert } from '@actorlog/assert'
import type { Uuid } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import { epochAfter, type FetchWant, FINAL_EPOCH, INITIAL_EPOCH } from './fetch-session.ts'

/** A partition that follows a leader on the other broker. */
export interface FollowedPartition {
  readonly topicId: Uuid
  readonly index: number
}

/** Partitions of one topic. A request may name a topic several times. */
export interface Listed<T> {
  readonly topicId: Uuid
  readonly partitions: T[]
}

/** The parts of a Fetch request that belong to its session. */
export interface PlannedFetch<Partition = FollowedPartition> {
  readonly sessionId: number
  readonly sessionEpoch: number
  /** False for a request that opens a session: until it is answered, no second request can be sent. */
  readonly mayWait: boolean
  /** Incremented by each restart of the plan: responses to earlier requests are then stale. */
  readonly generation: number
  /** Number of requests before this one. */
  readonly number: number
  readonly topics: readonly Listed<FetchWant>[]
  /** The partitions in `topics`, as they were passed to `want`. */
  readonly named: readonly Partition[]
  readonly forgottenTopicsData: readonly Listed<number>[]
}

interface Followed<Partition> {
  readonly partition: Partition
  /** undefined while paused. */
  want: FetchWant | undefined
  isInSession: boolean
  /** The number of the last request that names it. */
  namedIn: number
}

/** The follower's side of the session between two brokers. */
export class ReplicaFetchPlan<Partition extends FollowedPartition = FollowedPartition> {
  readonly #followed = new Map<string, Followed<Partition>>()
  /** To be named in the next request. */
  readonly #moved = new Set<Followed<Partition>>()
  readonly #forgotten = new Map<string, Partition>()
  #wantedCount = 0
  #brokerEpoch = -1
  #sessionId = 0
  /** The epoch of the next request. */
  #sessionEpoch: number = INITIAL_EPOCH
  /** The leader has no room for a session, so every request is a full one. */
  #isRefused = false
  #underWay = 0
  #generation = 0
  #requestCount = 0

  /** Partitions that are being fetched. */
  get wantedCount(): number {
    return this.#wantedCount
  }

  has(key: string): boolean {
    return this.#followed.has(key)
  }

  /** Adds a partition, or sets the offset from which it is fetched next. */
  want(key: string, partition: Partition, want: FetchWant): void {
    let followed = this.#followed.get(key)
    if (followed === undefined) {
      followed = { partition, want: undefined, isInSession: false, namedIn: 0 }
      this.#followed.set(key, followed)
    }
    if (followed.want === undefined) this.#wantedCount++
    followed.want = want
    this.#moved.add(followed)
    this.#forgotten.delete(key)
  }

  /** Stops fetching the partition until `want` resumes it: it failed, or its records are not appended yet. */
  pause(key: string): void {
    const followed = this.#followed.get(key)
    if (followed?.want === undefined) return
    followed.want = undefined
    this.#wantedCount--
    this.#moved.delete(followed)
    if (!followed.isInSession) return
    followed.isInSession = false
    this.#forgotten.set(key, followed.partition)
  }

  /** The partition no longer follows that broker. */
  forget(key: string): void {
    this.pause(key)
    this.#followed.delete(key)
  }

  /** The next request; undefined when there is nothing to fetch, or no change to report while one is in flight. */
  next(): PlannedFetch<Partition> | undefined {
    if (this.#underWay === 0 ? this.#wantedCount === 0 : !this.#hasMore()) return undefined
    this.#underWay++
    const sessionEpoch = this.#sessionEpoch
    const number = this.#requestCount++
    if (sessionEpoch !== INITIAL_EPOCH) this.#sessionEpoch = epochAfter(sessionEpoch)
    const topics: Listed<FetchWant>[] = []
    const named: Partition[] = []
    for (const followed of this.#moved) {
      const { partition, want } = followed
      followed.isInSession = true
      followed.namedIn = number
      assert(want !== undefined, 'only what is wanted is asked for')
      listed(topics, partition.topicId).push(want)
      named.push(partition)
    }
    const forgotten: Listed<number>[] = []
    this.#moved.clear()
    if (this.#forgotten.size > 0) {
      for (const { topicId, index } of this.#forgotten.values())
        listed(forgotten, topicId).push(index)
      this.#forgotten.clear()
    }
    return {
      sessionId: this.#sessionId,
      sessionEpoch,
      mayWait: sessionEpoch !== INITIAL_EPOCH || this.#isRefused,
      generation: this.#generation,
      number,
      topics,
      named,
      forgottenTopicsData: forgotten,
    }
  }

  /** Takes the head of a response; false when its partitions must be ignored: it is stale, or an error. */
  answered(
    { generation, sessionEpoch }: Pick<PlannedFetch, 'generation' | 'sessionEpoch'>,
    { errorCode, sessionId }: { readonly errorCode: number; readonly sessionId: number },
  ): boolean {
    if (generation !== this.#generation) return false
    this.#underWay--
    if (errorCode !== errorCodes.NONE) {
      this.restart(errorCode === errorCodes.FETCH_SESSION_ID_NOT_FOUND ? 0 : this.#sessionId)
      return false
    }
    if (sessionId === 0) {
      this.restart()
      this.#isRefused = true
    } else if (sessionEpoch === INITIAL_EPOCH) {
      this.#sessionId = sessionId
      this.#sessionEpoch = 1
    } else if (this.#underWay > 0 && epochAfter(sessionEpoch) === this.#sessionEpoch) {
      // The response before this one may be lost, with high watermarks that a session sends only once.
      this.restart(sessionId)
    }
    return true
  }

  /** Whether a newer request names the partition, which makes the response to this one stale. */
  isLate(key: string, { number }: Pick<PlannedFetch, 'number'>): boolean {
    return number < (this.#followed.get(key)?.namedIn ?? 0)
  }

  /**
   * The response is lost, and with it the state of the leader's session. The session must end, or a fetch that still
   * waits there would be served from outdated offsets. False when the request was stale anyway.
   */
  lost({ generation }: Pick<PlannedFetch, 'generation'>): boolean {
    if (generation !== this.#generation) return false
    this.restart(this.#sessionId)
    return true
  }

  /**
   * Sets the epoch of the following broker. A new epoch restarts the session, so that every partition is fetched again:
   * fetches of an earlier registration do not count towards joining the in-sync set (KIP-903).
   */
  registered(brokerEpoch: number): void {
    if (brokerEpoch === this.#brokerEpoch) return
    this.#brokerEpoch = brokerEpoch
    this.restart(this.#sessionId)
  }

  /** Starts over with a new session, after the leader restarted or the old session failed. */
  restart(closing: number = 0): void {
    this.#generation++
    this.#underWay = 0
    this.#isRefused = false
    this.#sessionId = closing
    this.#sessionEpoch = INITIAL_EPOCH
    this.#forgotten.clear()
    for (const followed of this.#followed.values()) {
      followed.isInSession = false
      if (followed.want !== undefined) this.#moved.add(followed)
    }
  }

  /** The last request of the session, sent when this broker shuts down. */
  closing(): PlannedFetch<Partition> {
    return {
      sessionId: this.#sessionId,
      sessionEpoch: FINAL_EPOCH,
      mayWait: false,
      generation: this.#generation,
      number: this.#requestCount,
      topics: [],
      named: [],
      forgottenTopicsData: [],
    }
  }

  /** A second request ends the leader's wait with the first; a third must wait for a response. */
  #hasMore(): boolean {
    return this.#underWay === 1 && this.#sessionEpoch !== INITIAL_EPOCH && this.#moved.size > 0
  }
}

function listed<T>(lists: Listed<T>[], topicId: Uuid): T[] {
  const last = lists.at(-1)
  if (last?.topicId === topicId) return last.partitions
  const partitions: T[] = []
  lists.push({ topicId, partitions })
  return partitions
}
