// State that only the leader has: the progress of each replica, appends that wait for a majority, and fetches that wait
// for news.
import { assert } from '@actorlog/assert'
import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type { FetchRequestFetchPartition, FetchResponse } from '@actorlog/protocol/client'
import type { QuorumVoter, QuorumVoters } from './quorum-voters.ts'
import type { Replica } from './replica.ts'
import type { VoterSet } from './voter-set.ts'
import { fetchResponse, refusal } from './wire.ts'

/** Maximum appends that may wait for a majority; more are refused. */
export const WAITING_APPENDS_MAX = 10_000

/** Maximum observers tracked; beyond it, the one with the oldest fetch is forgotten. */
export const OBSERVERS_MAX = 1000

/** An observer that has not fetched for this long is forgotten. */
export const OBSERVER_SESSION_MS = 300_000
/** Fetches with less than this share of their maximum wait left are answered together with overdue ones. */
const NEARLY = 0.1

/** Progress of one replica, by its own fetches. Times are monotonic. */
export interface Progress {
  /** Of the log directory that it fetches to; ZERO_UUID until its first fetch. */
  readonly directoryId: Uuid
  readonly endOffset: number
  /** Monotonic; the start of the epoch until it has fetched. */
  readonly lastFetchAt: number
  /** When it last had caught up with the leader; −1 if never in this epoch. */
  readonly lastCaughtUpAt: number
  /** The leader's end at its last fetch. */
  readonly leaderEndOffset: number
  readonly hasFetched: boolean
  /** Its own, as of its last fetch (KIP-1166). */
  readonly highWatermark: number
}

/** A fetch that waits for news. */
export interface WaitingFetch<Waiter> {
  readonly waiter: Waiter
  readonly replicaId: number
  readonly offset: number
  readonly maxBytes: number
  readonly deadline: number
  /** The follower's high watermark; the fetch is answered when the leader's is higher (KIP-1166). */
  readonly highWatermark: number
}

interface WaitingAppend<Waiter> {
  readonly waiter: Waiter
  readonly baseOffset: number
  readonly endOffset: number
}

/** A change of the voters that is written but not committed; a client may wait for it. */
export interface VotersPending<Waiter> {
  readonly api: 'addRaftVoter' | 'removeRaftVoter' | 'updateRaftVoter' | undefined
  readonly endOffset: number
  readonly waiter: Waiter | undefined
}

/** One epoch of one leader. */
export class Leadership<Waiter> {
  /** Offset of the epoch's first record, a LEADER_CHANGE. */
  readonly epochStartOffset: number
  /** Voters that have not answered BeginQuorumEpoch, and do not fetch. */
  readonly unackedVoters: Set<number>
  /** Everything from before this epoch is committed, and known to be. */
  isActive = false
  /** A change of the voters that is not committed yet. */
  change: VotersPending<Waiter> | undefined
  /** Voters of a static quorum that have introduced themselves: they are written to the log once all have. */
  readonly introduced: Map<number, QuorumVoter> = new Map()
  /** The latest voter set in which the leader has checked its own entry. */
  checked: VoterSet | undefined
  /** The other voters of the current set. */
  readonly #others: () => readonly number[]
  readonly #progress: Map<number, Progress> = new Map()
  readonly #fetches: Map<number, WaitingFetch<Waiter>> = new Map()
  #appends: WaitingAppend<Waiter>[] = []
  /** End of the log, including appends that the current input has emitted. */
  #endOffset: number
  /** Records beyond it go to waiting followers with the next flush, in one response. */
  #flushedOffset: number

  constructor(epochStartOffset: number, others: () => readonly number[], now: number) {
    const otherVoters = others()
    this.epochStartOffset = epochStartOffset
    this.#endOffset = epochStartOffset + 1
    this.#flushedOffset = epochStartOffset
    this.#others = others
    this.unackedVoters = new Set(otherVoters)
    for (const id of otherVoters) {
      this.#progress.set(id, {
        directoryId: ZERO_UUID,
        endOffset: 0,
        lastFetchAt: now,
        lastCaughtUpAt: -1,
        leaderEndOffset: 0,
        hasFetched: false,
        highWatermark: -1,
      })
    }
  }

  get endOffset(): number {
    return this.#endOffset
  }

  /** A record of this epoch is committed, and with it everything that earlier leaders left uncommitted. */
  isSettled({ highWatermark }: Replica<Waiter>): boolean {
    return highWatermark > this.epochStartOffset
  }

  /** The observers whose session has not expired. */
  observersAt(now: number): readonly number[] {
    const others = this.#others()
    return [...this.#progress]
      .filter(([id, progress]) => !others.includes(id) && isInSession(progress, now))
      .map(([id]) => id)
  }

  progressOf(id: number): Progress | undefined {
    return this.#progress.get(id)
  }

  /** A fetch from an offset proves that the replica has everything below it on disk. */
  fetched(id: number, asked: FetchRequestFetchPartition, now: number): void {
    const { replicaDirectoryId: directoryId, fetchOffset: offset, highWatermark } = asked
    assert(offset <= this.#endOffset, 'a replica that does not diverge is not ahead of its leader')
    const known = this.#progress.get(id)
    // The progress of another directory does not count for this one.
    const last = known?.directoryId === directoryId ? known : undefined
    const isAtEnd = offset >= this.#endOffset
    const wasAtEnd = last?.hasFetched === true && offset >= last.leaderEndOffset
    const lastCaughtUpAt = isAtEnd
      ? now
      : wasAtEnd
        ? last.lastFetchAt
        : (last?.lastCaughtUpAt ?? -1)
    this.unackedVoters.delete(id)
    if (!this.#others().includes(id)) {
      this.#progress.delete(id)
      this.#forgetObservers(now)
    }
    this.#progress.set(id, {
      directoryId,
      endOffset: offset,
      lastFetchAt: now,
      lastCaughtUpAt,
      leaderEndOffset: this.#endOffset,
      hasFetched: true,
      highWatermark,
    })
  }

  /** The replica is alive, but its log is not yet a prefix of this one. */
  heard(id: number, now: number): void {
    const last = this.#progress.get(id)
    this.unackedVoters.delete(id)
    if (last !== undefined) this.#progress.set(id, { ...last, lastFetchAt: now })
  }

  /** The other voters, most complete log first. */
  get preferredSuccessors(): readonly number[] {
    const endOffset = (id: number) => this.#progress.get(id)?.endOffset ?? 0
    return [...this.#others()].sort((a, b) => endOffset(b) - endOffset(a) || a - b)
  }

  /** The offset that a majority has on disk; only entries of the current epoch commit by counting (thesis 3.6.2). */
  committable(replica: Replica<Waiter>): number {
    const offset = replica.voters.reachedByMajority((id) => {
      return id === replica.id ? replica.syncedOffset : (this.#progress.get(id)?.endOffset ?? 0)
    })
    return offset > this.epochStartOffset ? offset : replica.highWatermark
  }

  append(replica: Replica<Waiter>, batch: Uint8Array, count: number, waiter: Waiter): void {
    if (this.#appends.length >= WAITING_APPENDS_MAX) {
      replica.emit({ type: 'answerAppend', waiter, outcome: 'full', baseOffset: -1 })
      return
    }
    const baseOffset = replica.log.endOffset
    this.#endOffset = baseOffset + count
    this.#appends.push({ waiter, baseOffset, endOffset: this.#endOffset })
    replica.emit({ type: 'append', batch, baseOffset, epoch: replica.epoch })
    replica.sync()
  }

  /** Appends the new voter set, which takes `recordCount` offsets. */
  appendVoters(replica: Replica<Waiter>, voters: QuorumVoters, recordCount: number): number {
    // After everything that the current input has appended.
    const baseOffset = this.#endOffset
    this.#endOffset = baseOffset + recordCount
    const isFirst = recordCount > 1
    replica.emit({ type: 'appendVoters', baseOffset, epoch: replica.epoch, voters, isFirst })
    replica.sync()
    return this.#endOffset
  }

  /** Sends everything appended since the last flush to waiting followers, while the local disk writes it. */
  flush(replica: Replica<Waiter>): void {
    this.#flushedOffset = this.#endOffset
    this.#answerNews(replica)
  }

  /** Ends the change of the voters, and answers the client that waits for it. */
  endChange(replica: Replica<Waiter>, errorCode: number): void {
    const { api, waiter } = this.change ?? {}
    this.change = undefined
    if (api !== undefined && waiter !== undefined) replica.reply(waiter, refusal(api, errorCode))
  }

  /** Happens once per epoch, as soon as everything from before it is known to be committed. */
  activate(replica: Replica<Waiter>): void {
    if (this.isActive || replica.highWatermark < this.epochStartOffset) return
    this.isActive = true
    replica.emit({ type: 'activate', epoch: replica.epoch })
  }

  /** Advances the high watermark as far as possible, and answers the appends and fetches that waited for it. */
  commit(replica: Replica<Waiter>): void {
    if (replica.highWatermark === this.#endOffset) return
    const highWatermark = this.committable(replica)
    if (highWatermark <= replica.highWatermark) return
    replica.highWatermark = highWatermark
    replica.emit({ type: 'commit', highWatermark })
    this.activate(replica)
    const committed = this.#appends.findIndex((append) => append.endOffset > highWatermark)
    const count = committed === -1 ? this.#appends.length : committed
    for (const { waiter, baseOffset } of this.#appends.splice(0, count)) {
      replica.emit({ type: 'answerAppend', waiter, outcome: 'committed', baseOffset })
    }
    this.#answerNews(replica)
  }

  /** Answers a fetch if there is news, else lets it wait; a replica's newer fetch replaces its older one. */
  answerOrWait(replica: Replica<Waiter>, fetch: WaitingFetch<Waiter>): void {
    const older = this.#fetches.get(fetch.replicaId)
    this.#fetches.delete(fetch.replicaId)
    if (older !== undefined) this.#answer(replica, older)
    if (this.#hasNews(replica, fetch) || fetch.deadline <= replica.now) {
      this.#answer(replica, fetch)
      return
    }
    this.#fetches.set(fetch.replicaId, fetch)
    replica.deadlines.setIfSooner('waitingFetches', fetch.deadline)
  }

  /** Answers overdue fetches, and those that nearly are, so that soon one timer serves them all. */
  answerOverdue(replica: Replica<Waiter>): void {
    const nearly = replica.now + replica.timeouts.fetchMaxWaitMs * NEARLY
    this.#answerFetches(replica, (fetch) => fetch.deadline <= nearly)
    for (const { deadline } of this.#fetches.values()) {
      replica.deadlines.setIfSooner('waitingFetches', deadline)
    }
  }

  /** The epoch is over: answers everything that waits. */
  close(replica: Replica<Waiter>): void {
    this.endChange(replica, errorCodes.NOT_LEADER_OR_FOLLOWER)
    for (const { waiter, baseOffset } of this.#appends) {
      replica.emit({ type: 'answerAppend', waiter, outcome: 'notLeader', baseOffset })
    }
    this.#appends = []
    for (const { waiter } of this.#fetches.values()) {
      const body = this.#response(replica, errorCodes.NOT_LEADER_OR_FOLLOWER)
      replica.reply(waiter, { api: 'fetch', body })
    }
    this.#fetches.clear()
  }

  #answerNews(replica: Replica<Waiter>): void {
    this.#answerFetches(replica, (fetch) => this.#hasNews(replica, fetch))
  }

  /** Unflushed records are not news yet: the flush is imminent, and sends them all in one response. */
  #hasNews(replica: Replica<Waiter>, { offset, highWatermark }: WaitingFetch<Waiter>): boolean {
    if (this.#flushedOffset < this.#endOffset) return false
    return offset < this.#endOffset || highWatermark < replica.highWatermark
  }

  #answerFetches(
    replica: Replica<Waiter>,
    isReady: (fetch: WaitingFetch<Waiter>) => boolean,
  ): void {
    for (const fetch of this.#fetches.values()) {
      if (!isReady(fetch)) continue
      this.#fetches.delete(fetch.replicaId)
      this.#answer(replica, fetch)
    }
  }

  #answer(replica: Replica<Waiter>, fetch: WaitingFetch<Waiter>): void {
    const { waiter, offset, maxBytes } = fetch
    const response = this.#response(replica, errorCodes.NONE)
    if (offset < this.#endOffset) {
      replica.emit({ type: 'replyWithRecords', waiter, response, offset, maxBytes })
    } else {
      replica.reply(waiter, { api: 'fetch', body: response })
    }
  }

  #response(replica: Replica<Waiter>, errorCode: number): FetchResponse {
    const { highWatermark, log, leader } = replica
    return fetchResponse(leader, { errorCode, highWatermark, logStartOffset: log.startOffset })
  }

  /** Makes room for one observer. They are ordered by their last fetch, oldest first. */
  #forgetObservers(now: number): void {
    const others = this.#others()
    let surplus = this.#progress.size - others.length - OBSERVERS_MAX + 1
    for (const [id, progress] of this.#progress) {
      if (others.includes(id)) continue
      if (surplus <= 0 && isInSession(progress, now)) return
      this.#progress.delete(id)
      surplus -= 1
    }
  }
}

function isInSession({ lastFetchAt }: Progress, now: number): boolean {
  return now - lastFetchAt < OBSERVER_SESSION_MS
}
