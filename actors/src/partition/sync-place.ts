// Decides whether a thread syncs in place or in the background. A quick sync in place costs less than handing it to
// another thread; a slow one would hold up every client, and the syncs of all other logs.
//
//   background ── some quick syncs, once the pause is over ──▶ in place
//        ▲                                                        │
//        └───────── syncs have blocked for too long ──────────────┘   the pause doubles if that was soon

/** A sync of one file that takes no longer is quick. */
const QUICK_MS = 1
/** So many quick syncs in the background show a quick disk. A busy thread hears late of most. */
const QUICK_SYNCS = 8
/** Syncs in place end when they have exceeded `QUICK_MS` by this much; quick syncs pay that off. */
const EXCESS_MS_MAX = 20
/** A sync in the background that takes this long shows a disk that stalls: the pause begins anew. */
const STALL_MS = 100
const PAUSE_MS_MIN = 250
const PAUSE_MS_MAX = 60_000
/** After so long in place, a slow sync counts as an accident, and the pause is the shortest again. */
const SETTLED_MS = 2_000
/**
 * The syncs of different logs in a row block for this long; those of further logs overlap in the background. Beyond a
 * few syncs, the wait of all clients costs more than the handing over.
 */
const ROUND_MS_MAX = 0.5

type State =
  | { readonly place: 'background'; readonly pausedUntil: number; quickSyncs: number }
  | { readonly place: 'in place'; readonly since: number; excessMs: number }

/** One sync that has ended. Times are monotonic. */
export interface EndedSync {
  readonly isInPlace: boolean
  /** The number of files and folders. */
  readonly paths: number
  readonly begunAt: number
  readonly endedAt: number
}

/** The decision for one data directory of a thread. It begins in the background, as nothing is known of the disk. */
export class SyncPlace {
  #state: State = { place: 'background', pausedUntil: Number.NEGATIVE_INFINITY, quickSyncs: 0 }
  #pauseMs = 0
  /** The logs that were synced in place since the thread last did something else, and how long that has taken. */
  readonly #round = new Set<object>()
  #roundMs = 0
  #activeAt = Number.NEGATIVE_INFINITY

  /** Whether the sync that `log` is about to begin happens in place. */
  isInPlace(log: object, now: number): boolean {
    if (this.#state.place === 'background') return false
    // A log comes again only after the thread has read further messages.
    if (this.#round.has(log) || now - this.#activeAt > QUICK_MS) {
      this.#round.clear()
      this.#roundMs = 0
    }
    this.#activeAt = now
    if (this.#roundMs >= ROUND_MS_MAX) return false
    this.#round.add(log)
    return true
  }

  ended({ isInPlace, paths, begunAt, endedAt }: EndedSync): void {
    const state = this.#state
    const ms = endedAt - begunAt
    const excessMs = ms - paths * QUICK_MS
    if (state.place === 'background') {
      if (ms >= STALL_MS) this.#pause(endedAt)
      else if (excessMs <= 0 && endedAt >= state.pausedUntil && ++state.quickSyncs >= QUICK_SYNCS)
        this.#state = { place: 'in place', since: endedAt, excessMs: 0 }
    } else if (isInPlace) {
      this.#roundMs += ms
      this.#activeAt = endedAt
      state.excessMs = Math.max(0, state.excessMs + excessMs)
      if (state.excessMs < EXCESS_MS_MAX) return
      const isSoon = begunAt - state.since < SETTLED_MS
      this.#pauseMs = isSoon ? Math.min(2 * this.#pauseMs, PAUSE_MS_MAX) : 0
      // The longer a disk has stalled, the longer it is likely to stay busy.
      this.#pauseMs = Math.max(this.#pauseMs, PAUSE_MS_MIN, Math.min(10 * ms, PAUSE_MS_MAX))
      this.#pause(endedAt)
    }
  }

  #pause(now: number): void {
    const pausedUntil = now + Math.max(this.#pauseMs, PAUSE_MS_MIN)
    this.#state = { place: 'background', pausedUntil, quickSyncs: 0 }
    this.#round.clear()
  }
}
