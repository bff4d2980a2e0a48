// When an application has finished its first inputs, by the pauses that it has made so far. Pure: looks go in.

import type { TablesLook } from '../../facts/tables.ts'

/**
 * The least time without work. `all`: nothing is left that could change. `usual`: longer than a timer of 10 s.
 * `uncommitted`: Kafka Streams writes at its commits, every 30 s.
 */
const QUIET_MS = { all: 1_500, usual: 12_000, uncommitted: 35_000 }
/** The next pause may be this many times as long as the longest so far. */
const SLOWDOWN = 1.5
/** A table that changes for so long without a new row of an input, and without a commit, is not going to rest. */
const RESTLESS_MS = 90_000
/** No application is awaited for longer, besides one turn of its job for each row. */
const WAIT_MS_MAX = 600_000
/** Work that has shown in fewer looks came in batches, whose time says nothing about the time for one input. */
const STEPS_MIN = 4
/** The share of its speed at which an application is fed, so that it can catch up after a fault. */
const LOAD = 0.7

/** What the tables and the requests show at one time. */
interface RhythmLook extends TablesLook {
  /** Since the look before. */
  readonly hasCommitted: boolean
  readonly isJoining: boolean
  /** No input waits for its commit. */
  readonly isCommitted: boolean
}

/** That of the applications of one run. */
export class Rhythm {
  /** When the last inputs were fed. */
  #fedMs: number
  #workedMs: number
  /** The last commit, or new row of an input. */
  #advancedMs: number
  #pauseMs = 0
  #steps = 0
  #rows = 0
  #hasBurst = false
  readonly #jobMs: number

  /** `jobMs` is the least rest that the user has asked for. */
  constructor(fedMs: number, jobMs: number) {
    this.#jobMs = jobMs
    this.#fedMs = fedMs
    this.#workedMs = fedMs
    this.#advancedMs = fedMs
  }

  /** How long the application may stand still amid its work. */
  get quietMs(): number {
    return Math.max(QUIET_MS.usual, this.#jobMs, SLOWDOWN * this.#pauseMs)
  }

  /** Whether work has come after a pause which only the user's interval has made the run wait for. */
  get hasSeenJob(): boolean {
    return this.#jobMs > 0 && this.#pauseMs > QUIET_MS.usual
  }

  /** What to do after this look. `burst`: a batch may be waiting for more input. */
  after(atMs: number, look: RhythmLook): 'wait' | 'burst' | 'choose' {
    const { hasWorked, hasCommitted, isJoining, isCommitted, rows, shown } = look
    if (hasWorked) {
      this.#pauseMs = Math.max(this.#pauseMs, atMs - this.#workedMs)
      this.#workedMs = atMs
      this.#steps += 1
    }
    if (hasCommitted || isJoining || rows > this.#rows) this.#advancedMs = atMs
    this.#rows = Math.max(this.#rows, rows)
    const endMs = this.#fedMs + WAIT_MS_MAX + this.#rows * this.#jobMs
    if (atMs - this.#advancedMs >= RESTLESS_MS + this.quietMs || atMs >= endMs) return 'choose'
    const [sinceWork, sinceAny] = [
      atMs - this.#workedMs,
      atMs - Math.max(this.#workedMs, this.#advancedMs),
    ]
    if (shown === 'all' && isCommitted)
      return sinceWork >= Math.max(QUIET_MS.all, this.#jobMs, SLOWDOWN * this.#pauseMs)
        ? 'choose'
        : 'wait'
    // A commit that a timer makes after the last row is no further work.
    if (shown === 'all' || shown === 'inputs')
      return sinceWork >= this.quietMs && sinceAny >= QUIET_MS.all ? 'choose' : 'wait'
    if (sinceAny < this.quietMs) return 'wait'
    if (shown === 'some') return 'choose'
    if (this.#hasBurst) return isCommitted || sinceAny >= QUIET_MS.uncommitted ? 'choose' : 'wait'
    this.#hasBurst = true
    this.#fedMs = this.#workedMs = this.#advancedMs = atMs
    return 'burst'
  }

  /** How many inputs a second the application can be fed, having worked off so many; Infinity if that has not shown. */
  rateOf(inputs: number): number {
    if (this.#steps < STEPS_MIN) return Number.POSITIVE_INFINITY
    return (LOAD * inputs * 1_000) / (this.#workedMs - this.#fedMs)
  }
}
