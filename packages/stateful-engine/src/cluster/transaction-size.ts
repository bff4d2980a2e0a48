// How much may go into the next transaction, so that it commits well within its timeout.
//
// The time of the last commit alone would mislead: a quota lets about ten seconds' worth pass at full speed, and then
// holds up all that is under way. So a transaction is a share of what was committed in the last ten seconds. Whatever
// number of partitions share a quota, what they have under way is then that share of what the quota allows.
//
// Few commits fit into ten seconds if each takes long, so such commits grow by a factor instead, which the busy
// partitions of a thread share. And a smaller one is no quicker if the time is latency. To tell latency from a queue,
// the commits after a slow one are as small as can be. A queue then drains, as all that share it do the same. If they
// stay slow, their time is the latency:
//
//   sizing ── a slow commit ──▶ probing ── a quick commit ──▶ sizing, with a size that would have been quick
//                                  └── two small, slow ones ──▶ sizing, with that latency and the former size
//
// The queue of a quota does not drain so soon. While the brokers throttle the client, a slow commit therefore says
// nothing of the latency, and no size grows by a factor.
import type { Thread } from '@actorlog/runtime/actors'
import { TRANSACTION_TIMEOUT_MS, type Transacted } from './transactions.ts'

/** The window of Kafka's quotas. */
const WINDOW_MS = 10_000
/** The parts of its timeout that the bytes of a commit should take, and that it may be open for. */
const TARGET_PART = 1 / 5
const OPEN_PART = 4 / 5
const BYTES_MIN = 1024
const FIRST_BYTES = 64 * 1024
const BYTES_MAX = 8 * 1024 * 1024
/** Commits that take this long double. Quicker ones grow by less, and slower ones by more. */
const DOUBLING_MS = 250
const FACTOR_MAX = 4
/** Commits that take this long, as with synced writes, grow by at least a third. A quota then holds one up for 3 s. */
const GROWING_MS = 10
const GROWTH_MIN = 1 / 3
const RECENT_COMMITS = 3
/** They follow the commit that was filled meanwhile. The first may still wait behind the large ones of others. */
const PROBES = 2

/** What a record takes beside its key and value. */
export const RECORD_OVERHEAD_BYTES = 32

/** A commit that has ended. */
export interface EndedCommit {
  readonly bytes: number
  readonly tookMs: number
  readonly outcome: Transacted<unknown>['outcome']
  /** It was one write, which is quicker than any transaction. */
  readonly isAppend?: boolean
  /** As `Client.writesThrottledUntil`. */
  readonly throttledUntil?: number
}

interface Probing {
  /** Those of the slow commit. */
  readonly formerBytes: number
  /** The commits that have ended since. */
  readonly tookMs: number[]
}

const sizes = new WeakMap<Thread, Map<string, TransactionSize>>()

/** The limit for one transactional id. */
export class TransactionSize {
  /** Nothing more is added to a transaction that has this many bytes. */
  limitBytes: number = FIRST_BYTES
  /** What a transaction takes however small it is, as far as that is known. */
  latencyMs = 0
  readonly timeoutMs: number
  readonly #targetMs: number
  /** What may be tried when little is known. */
  #floorBytes = FIRST_BYTES
  /** The bytes that were committed, and the size that they have grown to, each weighted by its age at `#endedAt`. */
  #recentBytes = 0
  #grownBytes = 0
  #endedAt = 0
  /** When it last grew by a factor. */
  #busyAt = Number.NEGATIVE_INFINITY
  readonly #all: ReadonlyMap<string, TransactionSize>
  readonly #recentMs: number[] = []
  #wasAppend = false
  #probing: Probing | undefined

  /** One that outlives a task, which may have failed because its transaction was too large. */
  static of(thread: Thread, transactionalId: string, timeoutMs?: number): TransactionSize {
    const known = sizes.get(thread) ?? new Map<string, TransactionSize>()
    const size = known.get(transactionalId) ?? new TransactionSize(timeoutMs, known)
    sizes.set(thread, known.set(transactionalId, size))
    return size
  }

  /** `all` are those that may share a quota with it. */
  constructor(
    timeoutMs: number = TRANSACTION_TIMEOUT_MS,
    all: ReadonlyMap<string, TransactionSize> = new Map(),
  ) {
    this.#all = all
    this.timeoutMs = timeoutMs
    this.#targetMs = Math.min(timeoutMs * TARGET_PART, WINDOW_MS)
  }

  /** The time of the quickest of the last few commits, with whatever they have waited for. */
  get usualMs(): number {
    return this.#recentMs.length === 0 ? this.latencyMs : Math.min(...this.#recentMs)
  }

  /** Whether the latency leaves the bytes of a transaction less than their part of the timeout. */
  get isCramped(): boolean {
    return this.#spareMs < this.#targetMs
  }

  /** A transaction is open from the arrival of its records to that of its end, which is half of its latency. */
  get #spareMs(): number {
    return Math.max(this.#targetMs / 2, this.timeoutMs * OPEN_PART - this.latencyMs / 2)
  }

  /** A take-over has measured this. A transaction takes two. */
  assumeRoundTrip(ms: number): void {
    if (this.#recentMs.length === 0) this.latencyMs = 2 * ms
  }

  /** `now` is by the monotonic clock. */
  ended(commit: EndedCommit, now: number): void {
    const { bytes, tookMs, outcome, isAppend = false } = commit
    const isThrottled = (commit.throttledUntil ?? Number.NEGATIVE_INFINITY) > now - WINDOW_MS
    this.age(now)
    const isCommitted = outcome === 'committed'
    const followsAppend = this.#wasAppend
    this.#wasAppend = isAppend
    if (isCommitted && this.#recentMs.push(tookMs) > RECENT_COMMITS) this.#recentMs.shift()
    if (isCommitted && !isAppend) this.latencyMs = Math.min(this.latencyMs, tookMs)
    const waitedMs = Math.max(0, tookMs - this.latencyMs)
    // A large transaction may need one more round trip.
    const allowedMs = Math.min(this.#targetMs + this.latencyMs / 2, this.#spareMs)
    if (waitedMs > allowedMs) {
      const probing = this.#probing
      // Between appends, a commit of nothing but offsets says nothing of sizes, and probes would hold up the calls.
      if (followsAppend && bytes === 0 && isCommitted && probing === undefined) return
      this.#probing ??= { formerBytes: bytes, tookMs: [] }
      // One that has failed would have taken longer still.
      if (probing === undefined || !isCommitted)
        this.#shrink(bytes, allowedMs / waitedMs / (isCommitted ? 1 : 2))
      else if (!isThrottled) this.#probe(probing, tookMs)
    } else if (isCommitted) this.#quick(bytes, allowedMs / waitedMs, isThrottled)
    this.age(now)
  }

  /** Lowers the limit by the time that has passed without a commit. */
  age(now: number): void {
    const weight = Math.exp(-Math.max(0, now - this.#endedAt) / WINDOW_MS)
    this.#recentBytes *= weight
    this.#grownBytes *= weight
    this.#endedAt = now
    const share = (this.#recentBytes * this.#targetMs) / WINDOW_MS
    const bytes = Math.min(BYTES_MAX, Math.max(this.#floorBytes, this.#grownBytes, share))
    this.limitBytes = this.#probing === undefined ? bytes : BYTES_MIN
  }

  /** `fit` times as many bytes would still have been quick. */
  #quick(bytes: number, fit: number, isThrottled: boolean): void {
    this.#probing = undefined
    this.#floorBytes = Math.min(FIRST_BYTES, this.#floorBytes + BYTES_MIN)
    this.#recentBytes += bytes
    // The rest matters only to commits that are large and take long.
    if (isThrottled || bytes < this.#floorBytes / 2 || this.usualMs < GROWING_MS) return
    this.#busyAt = this.#endedAt
    let busy = 0
    for (const other of this.#all.values()) if (other.#busyAt > this.#busyAt - WINDOW_MS) busy++
    const factor = 1 + Math.max(GROWTH_MIN, this.usualMs / DOUBLING_MS) / Math.max(1, busy)
    this.#grownBytes = Math.max(this.#grownBytes, bytes * Math.min(FACTOR_MAX, factor, 2 * fit))
  }

  /** Only the share `fit` of these bytes would have been quick. */
  #shrink(bytes: number, fit: number): void {
    const fitting = Math.max(BYTES_MIN, Math.max(bytes, this.#floorBytes) * fit)
    this.#floorBytes = Math.min(this.#floorBytes, fitting)
    this.#grownBytes = fitting
    this.#recentBytes = Math.min(this.#recentBytes + bytes, (fitting * WINDOW_MS) / this.#targetMs)
  }

  #probe(probing: Probing, tookMs: number): void {
    if (probing.tookMs.push(tookMs) <= PROBES) return
    this.#probing = undefined
    this.latencyMs = Math.min(...probing.tookMs)
    this.#floorBytes = FIRST_BYTES
    this.#grownBytes = probing.formerBytes
  }
}
