// Decides what a thread runs next, and when its event loop gets a turn. All its actors share one time slice.
//
//   slice:  due timers ─▶ round ─▶ round ─▶ … ─▶ the event loop
//   round:  each task that was queued at its start, with the pending callbacks before and after each

import type { Clock, Millis } from '@actorlog/io-interfaces'
import type { ActorDoors } from '../../actor-doors.ts'
import { Fifo } from '../../core/fifo.ts'
import { nextTick } from '../../core/ticks.ts'
import { inEmptyContext } from './async-context.ts'
import { Timers } from './timers.ts'

/** An actor with work, a pool with jobs, or timers without a delay. */
export interface Task {
  run(): void
}

/** For the messages that wait when a slice begins. */
const SLICE_MS = 2
/** For further rounds. Actors that answer each other never run out of work, and would hold up I/O for whole slices. */
const ROUNDS_MS = 0.25
/** Ends a turn under a clock that stands still. A pool or a stash may never run out of messages. */
const SLICE_READINGS_MAX = 8192
const RESOLVED = Promise.resolve()

/** The run queue of one thread. Each task is in it at most once, which bounds it. */
export class RunQueue {
  readonly timers: Timers
  /** The latest reading of the clock. */
  now: Millis = 0
  /**
   * Set when an ask is settled, or an async handler has begun. That code goes on before the next round. So a caller has
   * its answer before a later message runs, and a handler that need not wait ends before what it has sent begins.
   */
  hasMicrotasks = false
  /** Set by a task that has begun an async handler. If that need not wait, it ends before its children start. */
  hasBegunHandler = false
  /** Set by an actor that has begun an async handler within the slice, and has further messages. */
  isTurnOpen = false
  /** Shows the supervisor of a worker that the thread is not blocked. */
  beat: (() => void) | undefined
  readonly #doors: ActorDoors
  readonly #clock: Clock
  readonly #flush: () => void
  readonly #tasks = new Fifo<Task>()
  readonly #callbacks = new Fifo<() => void>()
  #sliceEndsAt: Millis = Number.NEGATIVE_INFINITY
  #roundsEndAt: Millis = Number.NEGATIVE_INFINITY
  #isExtended = false
  #readings = 0
  #roundBeganAt: Millis = 0
  /** True while rounds run, or are sure to follow. */
  #isAwake = false
  #isRoundWhole = false
  #isTickDue = false
  #isTickWatched = false

  /** `flush` lets the frames leave between rounds, as the next handler may block the thread or end it. */
  constructor(doors: ActorDoors, flush: () => void) {
    this.#doors = doors
    this.#clock = doors.clock
    this.#flush = flush
    this.timers = new Timers(doors, this)
  }

  get hasCallbacks(): boolean {
    return this.#callbacks.count > 0
  }

  /** Whether a task may take a further message, as of the last reading of the clock. */
  get allowsMore(): boolean {
    return this.now < this.#sliceEndsAt && this.#readings < SLICE_READINGS_MAX
  }

  /**
   * Whether a further round would follow at once, and no task waits for it. A turn that is older than a slice ends all
   * the same, since it has one time limit for all its steps.
   */
  hasSpareTimeFor(turnBeganAt: Millis): boolean {
    return this.now - turnBeganAt < SLICE_MS && !this.#hasWork() && this.#hasTime()
  }

  /** A task calls this after each piece of a user's code, as any of them may take long. */
  readClock(): void {
    this.now = this.#clock.now()
    this.#readings++
    if (this.now >= this.#sliceEndsAt) this.beat?.()
  }

  /** The event loop gets a turn before further work. */
  endSlice(): void {
    this.#sliceEndsAt = this.#roundsEndAt = Number.NEGATIVE_INFINITY
  }

  /** For work that was waiting when the slice began, but takes several rounds. */
  useWholeSlice(): void {
    this.#roundsEndAt = this.#sliceEndsAt
  }

  /** The next round runs all its tasks before the event loop gets a turn, however long they take. */
  keepRoundWhole(): void {
    this.#isRoundWhole = true
  }

  add(task: Task): void {
    this.#tasks.push(task)
    if (!this.#isAwake) this.#wake()
  }

  /** Calls `callback` before the next handler, and outside the code that is running. */
  callSoon(callback: () => void): void {
    this.#callbacks.push(callback)
    if (!this.#isAwake) this.#wake()
  }

  runCallbacks(): void {
    for (let left = this.#callbacks.count; left > 0; left--) {
      const callback = this.#callbacks.shift()
      if (callback !== undefined) inEmptyContext(callback)
    }
    this.readClock()
  }

  /** For a callback of the event loop. What `receive` queues runs in the same turn. */
  runAfter(receive: () => void): void {
    if (this.#isAwake) return receive()
    this.#isAwake = true
    this.hasMicrotasks = false
    try {
      receive()
    } finally {
      this.#beginSlice()
      if (this.hasMicrotasks || !this.#hasWork()) this.#pause()
      else inEmptyContext(this.#runRounds)
    }
  }

  #hasWork(): boolean {
    return this.#tasks.count > 0 || this.#callbacks.count > 0
  }

  /** A clock that stands still, as in virtual time, would never end a slice. */
  #hasTime(): boolean {
    return this.allowsMore && this.now < this.#roundsEndAt && this.now !== this.#roundBeganAt
  }

  #wake(): void {
    this.#isAwake = true
    if (this.now >= this.#roundsEndAt || !this.#doors.allowsTicks())
      return this.#doors.nextTurn(this.#runSlice)
    this.#isTickDue = true
    void RESOLVED.then(this.#continueInTick)
    if (!this.#isTickWatched) this.#doors.nextTurn(this.#replaceMissedTick)
    this.#isTickWatched = true
  }

  #pause(): void {
    if (this.#hasWork()) this.#wake()
    else this.#isAwake = false
  }

  /** A tick from within a microtask follows all microtasks. So a sender runs until it really waits. */
  readonly #continueInTick = (): void => nextTick(this.#continueSlice)

  /** A real tick comes before any immediate. A test may have faked `nextTick` before this module was loaded. */
  readonly #replaceMissedTick = (): void => {
    this.#isTickWatched = false
    if (!this.#isTickDue) return
    this.#isTickDue = false
    this.#runSlice()
  }

  readonly #continueSlice = (): void => {
    if (!this.#isTickDue) return
    this.#isTickDue = false
    // The microtasks may have sent frames, whose own tick comes after this one.
    this.#flush()
    this.readClock()
    if (this.#hasTime()) inEmptyContext(this.#runRounds)
    else this.#doors.nextTurn(this.#runSlice)
  }

  readonly #runSlice = (): void => {
    this.#beginSlice()
    inEmptyContext(this.#runRounds)
  }

  #beginSlice(): void {
    this.readClock()
    this.#sliceEndsAt = this.now + SLICE_MS
    this.#roundsEndAt = this.now + ROUNDS_MS
    this.#isExtended = false
    this.#readings = 0
    this.timers.fire(this.now)
  }

  readonly #runRounds = (): void => {
    this.hasMicrotasks = this.isTurnOpen = false
    try {
      do this.#runRound()
      while (this.#hasWork() && !this.hasMicrotasks && this.#hasTime())
    } finally {
      this.#pause()
      // An async handler goes on only now, and another actor may have used up the slice meanwhile.
      if (this.isTurnOpen && !this.#isExtended && this.now >= this.#sliceEndsAt) {
        this.#isExtended = true
        this.#sliceEndsAt = this.now + SLICE_MS
      }
    }
  }

  #runRound(): void {
    this.#roundBeganAt = this.now
    if (this.hasCallbacks) this.runCallbacks()
    const isWhole = this.#isRoundWhole
    this.#isRoundWhole = false
    for (let left = this.#tasks.count; left > 0; left--) {
      this.hasBegunHandler = false
      this.#tasks.shift()?.run()
      if (this.hasCallbacks && this.hasBegunHandler) break
      if (this.hasCallbacks) this.runCallbacks()
      if (this.now >= this.#sliceEndsAt && !isWhole) break
    }
    this.#flush()
  }
}
