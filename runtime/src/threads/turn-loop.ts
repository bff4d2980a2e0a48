// The event loop of a thread's actors. One turn:
//
//   take the sources' bits ─▶ drain rings (bounded) ─▶ run actors (bounded) ─▶ publish once ─▶ arm, check again
//
// Between turns the thread belongs to Node's event loop; callbacks of sockets and timers end with a turn.
import type { Clock, Millis } from '@actorlog/io-interfaces'
import type { Sleeper } from 'sharedarraybuffer-ringbuffer'
import type { Mesh } from './mesh.ts'
import type { Vitals } from './vitals.ts'

/** A thread's actors, as its loop runs them. */
export interface ThreadActors {
  /** Runs what is due and what is queued, for a bounded time; true if more can run immediately. */
  turn(): boolean
  /** When the next turn is due even if nothing arrives; Infinity for never. */
  readonly nextDueAt: Millis
}

/** The parts and options of a loop. */
export interface TurnLoopOptions {
  readonly actors: ThreadActors
  /** The clock that `nextDueAt` refers to. */
  readonly clock: Clock
  readonly mesh: Mesh
  readonly sleeper: Sleeper
  readonly vitals: Vitals
  /** Empty turns before the thread sleeps: more of them wake it faster but burn CPU. Use 0 unless cores are idle. */
  readonly pollTurns?: number
}

const POLL_MS_MAX = 0.05
// The longest delay of `setTimeout`; a longer wait is split.
const TIMER_MS_MAX = 2 ** 31 - 1

/** Turns one thread's actors on Node's event loop. */
export class TurnLoop {
  readonly #options: TurnLoopOptions
  readonly #turn: () => void
  readonly #pollTurns: number
  #emptyTurns = 0
  #emptySince: Millis = 0
  #isTurning = false
  #isSoon = false
  #isClosed = false
  #timer: NodeJS.Timeout | undefined
  #timerAt: Millis = Number.POSITIVE_INFINITY
  readonly #laterTimers = new Set<NodeJS.Timeout>()

  constructor(options: TurnLoopOptions) {
    this.#options = options
    this.#pollTurns = options.pollTurns ?? 0
    this.#turn = () => this.turn()
  }

  /** Runs a turn now. A no-op inside a turn, which will process everything anyway. */
  turn(): void {
    if (this.#isTurning || this.#isClosed) return
    this.#isTurning = true
    const { actors, mesh, sleeper, vitals } = this.#options
    vitals.beat()
    const sources = sleeper.take()
    const unread = sources === 0 ? 0 : mesh.drain(sources)
    if (unread !== 0) sleeper.putBack(unread)
    const isBusy = actors.turn()
    mesh.publish()
    this.#isTurning = false
    if (isBusy || unread !== 0) {
      this.#emptyTurns = 0
      this.#turnSoon()
      return
    }
    this.#rest(sources !== 0)
  }

  /** Schedules a turn after the callbacks that are already queued. */
  turnSoon(): void {
    if (!this.#isTurning) this.#turnSoon()
  }

  /** Runs `work` after `delayMs`, followed by a turn. */
  later(delayMs: Millis, work: () => void): void {
    const timer = setTimeout(() => {
      this.#laterTimers.delete(timer)
      work()
      this.turn()
    }, delayMs)
    this.#laterTimers.add(timer)
  }

  /** Stops the loop; no turn starts afterwards. */
  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    for (const timer of this.#laterTimers) clearTimeout(timer)
    this.#options.sleeper.close()
  }

  #rest(wasFed: boolean): void {
    this.#emptyTurns = wasFed ? 0 : this.#emptyTurns + 1
    this.#setTimer()
    if (this.#polls() || !this.#options.sleeper.arm(this.#turn)) this.#turnSoon()
  }

  /** Whether to poll again before sleeping: for a limited number of turns, and no longer than a wake-up takes. */
  #polls(): boolean {
    if (this.#emptyTurns >= this.#pollTurns) return false
    const now = this.#options.clock.now()
    if (this.#emptyTurns <= 1) this.#emptySince = now
    return now - this.#emptySince < POLL_MS_MAX
  }

  #turnSoon(): void {
    if (this.#isSoon || this.#isClosed) return
    this.#isSoon = true
    setImmediate(() => {
      this.#isSoon = false
      this.turn()
    })
  }

  // One Node timer for all actor timers, moved only when an earlier one is set.
  #setTimer(): void {
    const { actors, clock } = this.#options
    const { nextDueAt } = actors
    if (nextDueAt >= this.#timerAt || nextDueAt === Number.POSITIVE_INFINITY) return
    clearTimeout(this.#timer)
    this.#timerAt = nextDueAt
    const delayMs = Math.max(0, nextDueAt - clock.now())
    this.#timer = setTimeout(
      () => {
        this.#timerAt = Number.POSITIVE_INFINITY
        this.turn()
      },
      Math.min(Math.ceil(delayMs), TIMER_MS_MAX),
    )
  }
}
