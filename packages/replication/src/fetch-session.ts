// One incremental fetch session (KIP-227): a client lists its partitions once, and then only what changes; responses
// name only partitions with news. Partitions without news are not even read: one becomes due when it is added or
// something changes there, and stays due until a read finds nothing.
//
//   wanted ──▶ due ──▶ read: records, an error ──▶ due again, behind the others
//               ▲        ├── no room for its records ──▶ due still
//               │        └── nothing ──▶ quiet
//               └── changed ────────────────┘
//
// A client that was sent a partition's last records, and next requests the offset after them, has caught up: unless
// the partition has changed meanwhile, a read would find nothing, and none is made.
//
// A follower does not need a new high watermark at once. It is postponed until the partition's next records, so that a
// batch costs one read and one message to the replica, not two of each; without records, it goes out after one wait.
import type { Uuid } from '@actorlog/bytes'
import type { FetchRequestFetchPartition } from '@actorlog/protocol/client'

/** What a reader requests of one partition. The two other fields are the quorum's. */
export type FetchWant = Omit<FetchRequestFetchPartition, 'replicaDirectoryId' | 'highWatermark'>

/** A partition as requested by a fetch. */
export interface FetchTarget {
  /** Identifies the partition within this broker. */
  readonly key: string
  readonly topicId: Uuid
  readonly topicName: string
  readonly want: FetchWant
}

/** Result of reading a partition, as far as the session needs it. */
export interface FetchFinding {
  readonly errorCode: number
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly sizeBytes: number
  /** End offset -1 when the logs agree. */
  readonly divergingEpoch: { readonly epoch: number; readonly endOffset: number }
  /** -1 for none. */
  readonly preferredReadReplica?: number | undefined
  /** There are records, but none fit within the limits of the response. */
  readonly isWithheld?: boolean | undefined
  /** More records follow in the next segment, which takes a separate read. */
  readonly endsSegment?: boolean | undefined
  /** The read has returned records, and has left further records behind. */
  readonly isAtLimit?: boolean | undefined
  /** The offset after the records, if they are the last ones and the partition will report a change; else -1. */
  readonly caughtUpOffset?: number | undefined
  /** The partition's, with `caughtUpOffset`. */
  readonly leaderEpoch?: number | undefined
}

/** The epoch that asks for a new session. */
export const INITIAL_EPOCH = 0
/** The epoch that closes a session, or asks for none. */
export const FINAL_EPOCH = -1
const EPOCH_MAX = 2 ** 31 - 1
/** Nothing was reported yet, or only an error: any result is news. */
const NOTHING_CACHED = -2

interface Entry {
  target: FetchTarget
  cachedHighWatermark: number
  cachedLogStartOffset: number
  /** Something changed since it was last listed as due. */
  hasChanged: boolean
  /** Its high watermark was postponed, and must go with the next response. */
  isOverdue: boolean
  /** Those of the last response, until something changes; -1 for none. */
  caughtUpOffset: number
  leaderEpoch: number
}

/** Fixed properties of a session. */
export type FetchSessionKind = Pick<
  FetchSession,
  'id' | 'isPrivileged' | 'readsToEnd' | 'usesTopicIds' | 'createdAt'
>

/** The partitions that one client fetches, and what it was last told about them. */
export class FetchSession {
  /** 0 for a fetch that keeps no session. */
  readonly id: number
  readonly isPrivileged: boolean
  /** True for followers; consumers read only up to the high watermark. */
  readonly readsToEnd: boolean
  readonly usesTopicIds: boolean
  readonly createdAt: number
  usedAt: number
  #epoch: number = INITIAL_EPOCH
  readonly #entries = new Map<string, Entry>()
  /** Partitions that may have news, in read order: those that just returned records come last. */
  readonly #due = new Map<string, Entry>()
  /** Partitions whose high watermark has moved since they were last listed as due, and when; oldest first. */
  readonly #postponed = new Map<string, number>()

  constructor(kind: FetchSessionKind) {
    this.id = kind.id
    this.isPrivileged = kind.isPrivileged
    this.readsToEnd = kind.readsToEnd
    this.usesTopicIds = kind.usesTopicIds
    this.createdAt = kind.createdAt
    this.usedAt = kind.createdAt
  }

  get size(): number {
    return this.#entries.size
  }

  get dueCount(): number {
    return this.#due.size
  }

  /** The epoch that the next request must carry. */
  get nextEpoch(): number {
    return epochAfter(this.#epoch)
  }

  /** When the oldest postponed high watermark moved; Infinity without any. */
  get postponedSince(): number {
    return this.#postponed.values().next().value ?? Number.POSITIVE_INFINITY
  }

  keys(): Iterable<string> {
    return this.#entries.keys()
  }

  has(key: string): boolean {
    return this.#entries.has(key)
  }

  /** Adds a partition, or changes what is requested of it. False if the client has caught up there: it is not due. */
  want(target: FetchTarget): boolean {
    let entry = this.#entries.get(target.key)
    if (entry === undefined) {
      entry = {
        target,
        cachedHighWatermark: NOTHING_CACHED,
        cachedLogStartOffset: NOTHING_CACHED,
        hasChanged: false,
        isOverdue: false,
        caughtUpOffset: -1,
        leaderEpoch: -1,
      }
      this.#entries.set(target.key, entry)
    } else {
      // A follower that does not move on has paused the partition, and may have dropped a response meanwhile.
      if (this.isPrivileged && target.want.fetchOffset <= entry.target.want.fetchOffset)
        entry.cachedHighWatermark = NOTHING_CACHED
      entry.target = target
    }
    const isDue = !this.#hasCaughtUp(entry)
    entry.caughtUpOffset = -1
    if (isDue) this.#due.set(target.key, entry)
    else this.#due.delete(target.key)
    return isDue
  }

  /** What the client requests of a partition in which it has everything, and waits; undefined otherwise. */
  waitingWant(key: string): FetchWant | undefined {
    return this.#due.has(key) ? undefined : this.#entries.get(key)?.target.want
  }

  forget(key: string): void {
    this.#entries.delete(key)
    this.#postponed.delete(key)
    this.#due.delete(key)
  }

  /** Something may have changed there: records, high watermark, log start, leadership. */
  changed(key: string): void {
    const entry = this.#entries.get(key)
    if (entry === undefined) return
    entry.hasChanged = true
    entry.caughtUpOffset = -1
    this.#due.set(key, entry)
  }

  /** Only the high watermark has moved there, which can wait. */
  postpone(key: string, now: number): void {
    if (!this.#postponed.has(key)) this.#postponed.set(key, now)
  }

  /**
   * Postpones a high watermark that is the only news of a read, as when the follower's own fetch has moved it. True if
   * so: the read is then left out of the response.
   */
  postponeFound(target: FetchTarget, found: FetchFinding, now: number): boolean {
    const entry = this.#entries.get(target.key)
    if (entry?.target !== target || entry.hasChanged || entry.isOverdue) return false
    const { cachedHighWatermark, cachedLogStartOffset } = entry
    const hasRisen = cachedHighWatermark >= 0 && found.highWatermark > cachedHighWatermark
    const hasMore = isUrgent(found) || found.isWithheld === true
    if (!hasRisen || hasMore || found.logStartOffset !== cachedLogStartOffset) return false
    this.#due.delete(target.key)
    this.postpone(target.key, now)
    return true
  }

  /** Makes all partitions with a postponed high watermark due. */
  endPostponement(): void {
    for (const key of this.#postponed.keys()) {
      const entry = this.#entries.get(key)
      if (entry !== undefined) entry.isOverdue = true
      this.changed(key)
    }
    this.#postponed.clear()
  }

  /** Partitions that the session thinks have no records for the client, and the high watermark it was told. */
  *atRest(): Iterable<{ readonly target: FetchTarget; readonly cachedHighWatermark: number }> {
    for (const [key, entry] of this.#entries) {
      if (this.#due.has(key)) continue
      // A busy partition nearly always has one postponed, and must not miss its records either.
      yield this.#postponed.has(key)
        ? { target: entry.target, cachedHighWatermark: Infinity }
        : entry
    }
  }

  /** Partitions to read now, in order. A change from here on makes its partition due again. */
  due(): FetchTarget[] {
    const targets: FetchTarget[] = []
    for (const entry of this.#due.values()) {
      // An earlier request may still be in flight with a result from before the change: `told` must recognize it.
      if (entry.hasChanged) entry.target = copyOf(entry.target)
      entry.hasChanged = false
      this.#postponed.delete(entry.target.key)
      targets.push(entry.target)
    }
    return targets
  }

  /** Due partitions that have changed since they were last listed. */
  changedSinceDue(): ReadonlySet<FetchTarget> {
    const changed = new Set<FetchTarget>()
    for (const entry of this.#due.values()) {
      if (!entry.hasChanged) continue
      entry.hasChanged = false
      changed.add(entry.target)
    }
    return changed
  }

  /** Records a read after which the fetch keeps waiting: a partition without news is no longer due. */
  looked({ key }: FetchTarget, found: FetchFinding): void {
    const entry = this.#entries.get(key)
    if (entry === undefined || entry.hasChanged || isNews(entry, found)) return
    this.#due.delete(key)
  }

  /** Whether the response must name the partition; notes what the client is told. */
  told(target: FetchTarget, found: FetchFinding): boolean {
    const { key } = target
    const entry = this.#entries.get(key)
    if (entry === undefined) return true
    const hasNews = isNews(entry, found)
    entry.cachedHighWatermark = isFailed(found) ? NOTHING_CACHED : found.highWatermark
    entry.cachedLogStartOffset = found.logStartOffset
    const isOutdated = entry.target !== target
    const isCurrent = !isOutdated && !entry.hasChanged
    if (isCurrent) entry.isOverdue = false
    entry.caughtUpOffset = isCurrent && found.sizeBytes > 0 ? (found.caughtUpOffset ?? -1) : -1
    entry.leaderEpoch = found.leaderEpoch ?? -1
    // A partition with records or an error stays due until the client moves on, but goes to the back, to be fair. One
    // that did not fit into the response, or that changed or was requested anew since the read, keeps its place.
    if (found.isWithheld !== true && !isOutdated) this.#due.delete(key)
    if (isUrgent(found) || isOutdated || entry.hasChanged) this.#due.set(key, entry)
    return hasNews
  }

  /** The request for the next epoch has arrived. */
  advance(now: number): void {
    this.#epoch = this.nextEpoch
    this.usedAt = now
  }

  /** Any other epoch needs the partition's checks for fencing and divergence. Consumers need not state theirs. */
  #hasCaughtUp({ target: { want }, caughtUpOffset, leaderEpoch }: Entry): boolean {
    if (caughtUpOffset < 0 || want.fetchOffset !== caughtUpOffset) return false
    const { currentLeaderEpoch, lastFetchedEpoch } = want
    const isSameEpoch =
      currentLeaderEpoch === leaderEpoch || (currentLeaderEpoch < 0 && !this.isPrivileged)
    return isSameEpoch && (lastFetchedEpoch === leaderEpoch || lastFetchedEpoch < 0)
  }
}

/** The epoch of a session's next request. It wraps to 1, as 0 would ask for a new session. */
export function epochAfter(sessionEpoch: number): number {
  return sessionEpoch === EPOCH_MAX ? 1 : sessionEpoch + 1
}

/** A spread would give the copy another shape, and V8 would compile all that reads targets again. */
function copyOf({ key, topicId, topicName, want }: FetchTarget): FetchTarget {
  return { key, topicId, topicName, want }
}

function isFailed({ errorCode, divergingEpoch }: FetchFinding): boolean {
  return errorCode !== 0 || divergingEpoch.endOffset >= 0
}

function isUrgent(found: FetchFinding): boolean {
  return isFailed(found) || found.sizeBytes > 0 || (found.preferredReadReplica ?? -1) >= 0
}

function isNews(entry: Entry, found: FetchFinding): boolean {
  return (
    isUrgent(found) ||
    entry.cachedHighWatermark !== found.highWatermark ||
    entry.cachedLogStartOffset !== found.logStartOffset
  )
}
