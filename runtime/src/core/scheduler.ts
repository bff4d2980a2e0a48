// Decides which actor of a thread runs next, and for how long.
//
//   turn:  clock ─▶ what is due ─▶ run queue, orders before each message ─▶ turn ends ─▶ the host publishes
import { assert } from '@actorlog/assert'
import type { Clock, Millis } from '@actorlog/io-interfaces'
import type { AnyRef, Signal } from '../actor.ts'
import { kindOf } from '../refs.ts'
import type { ActorTimer, AnyActor, Cell } from './cell.ts'
import type { AnyMessage } from './control.ts'
import { Fifo } from './fifo.ts'
import { type HeldMessage, OWN, TIMER } from './mailbox.ts'
import type { Inspected, Order, ThreadCoreOptions } from './options.ts'
import { checkSynchronous } from './synchronous.ts'
import type { ThreadCore } from './thread-core.ts'

/** The most messages an actor receives in a row, and the time it may take, before the next actor runs. */
const QUANTUM_MESSAGES = 16
const QUANTUM_MS = 1
/** The limits of a turn in time and messages, after which the event loop runs again. */
const TURN_MS = 2
const TURN_MESSAGES = 8192
/** The most rounds of run queue and turn ends in one turn. */
const TURN_ROUNDS = 8
/** The clock is read once per this many messages. */
const CLOCK_STRIDE = 8

type Observer = (to: AnyRef, message: AnyMessage) => void

interface TurnEnd {
  readonly cell: Cell
  readonly life: number
  readonly message: AnyMessage
}

/** The parts and options of a scheduler. */
export interface SchedulerOptions {
  readonly clock: Clock
  readonly observe: ((to: AnyRef, message: AnyMessage) => void) | undefined
  readonly witness: ThreadCoreOptions['witness']
  readonly choose: ((count: number) => number) | undefined
  readonly holds: ((kind: number) => boolean) | undefined
}

/** The run queue of one thread. */
export class Scheduler {
  /** Monotonic time in ms at the start of the turn. */
  now: Millis
  isTurning = false
  received = 0
  readonly #core: ThreadCore
  readonly #clock: Clock
  readonly #hostObserve: Observer | undefined
  /** The host's observer and the tracer as one, so that a message costs one check. */
  #observe: Observer | undefined
  readonly #witness: ThreadCoreOptions['witness']
  readonly #choose: ((count: number) => number) | undefined
  readonly #holds: ((kind: number) => boolean) | undefined
  readonly #held: Cell[] = []
  readonly #queue = new Fifo<Cell>()
  readonly #orders = new Fifo<Order>()
  #turnEnds: TurnEnd[] = []
  #isAwake = false
  #isTurnOver = false
  #turnEndsAt = 0
  #readAt: Millis = 0

  constructor(core: ThreadCore, options: SchedulerOptions) {
    this.#core = core
    this.#clock = options.clock
    this.#hostObserve = options.observe
    this.#observe = options.observe
    this.#witness = options.witness
    this.#choose = options.choose
    this.#holds = options.holds
    this.now = options.clock.now()
    assert(this.now >= 0, 'a monotonic clock is never negative')
  }

  get hasWork(): boolean {
    return this.#queue.count > 0 || this.#orders.count > 0 || this.#turnEnds.length > 0
  }

  /** Adds an actor to the run queue; a no-op if it cannot run or is already queued. */
  schedule(cell: Cell): void {
    if (this.enqueue(cell) && !this.isTurning) this.#wake()
  }

  /** The same for a caller that runs a turn next; false if it was a no-op. */
  enqueue(cell: Cell): boolean {
    if (cell.isScheduled || !cell.isRunning) return false
    cell.isScheduled = true
    this.#queue.push(cell)
    return true
  }

  /** Calls `tracer` with each message just before it is received; undefined removes it. */
  trace(tracer: Observer | undefined): void {
    const observe = this.#hostObserve
    if (tracer === undefined || observe === undefined) this.#observe = tracer ?? observe
    else {
      this.#observe = (to, message) => {
        observe(to, message)
        tracer(to, message)
      }
    }
  }

  order(order: Order): void {
    this.#orders.push(order)
    if (!this.isTurning) this.#wake()
  }

  atTurnEnd(cell: Cell, message: AnyMessage): void {
    cell.turnEnds ??= []
    if (cell.turnEnds.includes(message.type)) return
    cell.turnEnds.push(message.type)
    this.#turnEnds.push({ cell, life: cell.life, message })
    if (!this.isTurning) this.#wake()
  }

  /** Runs a turn; true if more can run immediately. */
  turn(): boolean {
    assert(!this.isTurning, 'a turn is not begun inside a turn')
    this.isTurning = true
    this.now = this.#clock.now()
    this.#readAt = this.now
    this.#isTurnOver = false
    this.#turnEndsAt = this.received + TURN_MESSAGES
    this.#core.takeDue()
    for (let round = 0; round < TURN_ROUNDS; round++) {
      this.#runQueue()
      if (this.#turnEnds.length === 0) break
      this.#endTurn()
    }
    this.#obey()
    this.isTurning = false
    this.#isAwake = this.hasWork
    return this.#isAwake
  }

  /** Carries out the pending orders between messages; an order may add others. */
  #obey(): void {
    for (let order = this.#orders.shift(); order !== undefined; order = this.#orders.shift()) {
      const { cell } = order
      if (order.task === 'stop') this.#core.lifecycle.stop(cell)
      else if (order.task === 'fail') this.#core.lifecycle.fail(cell, order.error)
      else if (cell.isGone || cell.life !== order.life) continue
      else if (order.task === 'start') this.#core.lifecycle.start(cell)
      else this.signal(cell, order.signal)
    }
  }

  /** Delivers a signal immediately; an error it causes is a failure of the actor. */
  signal(cell: Cell, signal: Signal<never>): void {
    try {
      checkSynchronous(cell.instance?.signal?.(signal, cell.context as never), 'signal')
    } catch (error) {
      this.#core.lifecycle.fail(cell, error)
    }
  }

  /** Returns the actors that were held back to the run queue. */
  releaseHeld(): void {
    for (const cell of this.#held.splice(0)) this.#queue.push(cell)
  }

  /** Discards all queued work; the thread is closed. */
  clear(): void {
    this.#queue.clear()
    this.#orders.clear()
    this.#turnEnds = []
    this.#held.length = 0
  }

  #wake(): void {
    if (this.#isAwake || this.#core.isClosed) return
    this.#isAwake = true
    this.#core.host.wake()
  }

  #runQueue(): void {
    this.#obey()
    while (this.#queue.count > 0 && !this.#isTurnOver) {
      const cell = this.#choose === undefined ? this.#queue.shift() : this.#chosen(this.#choose)
      this.#run(cell as Cell)
      this.#obey()
    }
  }

  #chosen(choose: (count: number) => number): Cell | undefined {
    const { count } = this.#queue
    return this.#queue.removeAt(count > 1 ? choose(count) : 0)
  }

  #run(cell: Cell): void {
    // The cell remains marked as scheduled, so that it is not queued a second time.
    if (this.#holds?.(kindOf(cell.ref)) === true) return void this.#held.push(cell)
    if (cell.stall !== undefined) {
      cell.stall.isSkipped = true
      return
    }
    const { mailbox } = cell
    const startedAt = this.#readAt
    let left = this.#choose === undefined ? QUANTUM_MESSAGES : 1
    try {
      while (left > 0 && mailbox.count > 0 && cell.isRunning) {
        left--
        cell.received++
        const message = mailbox.shift() as AnyMessage
        if (mailbox.stamp <= this.now) this.#receiveMarked(cell, message, mailbox.stamp)
        else if (cell.bytesOf === undefined) this.#receive(cell, message)
        else this.#receiveBytes(cell, message, cell.bytesOf(message))
        if (this.#orders.count > 0) this.#obey()
        this.#core.host.progressed?.()
        if ((++this.received & (CLOCK_STRIDE - 1)) === 0 && this.#isQuantumOver(startedAt)) break
      }
    } catch (error) {
      this.received++
      this.#core.lifecycle.fail(cell, error)
    }
    cell.isScheduled = false
    if (mailbox.count > 0) this.schedule(cell)
  }

  #receive(cell: Cell, message: AnyMessage): void {
    if (this.#observe !== undefined) this.#observe(cell.ref, message)
    const instance = cell.instance as AnyActor
    const result: unknown = instance.receive(message as never, cell.context as never)
    if (result !== undefined) checkSynchronous(result, 'receive')
    if (this.#witness !== undefined && instance.inspect !== undefined)
      this.#witness(kindOf(cell.ref), instance as Inspected)
  }

  #receiveBytes(cell: Cell, message: AnyMessage, views: readonly Uint8Array[]): void {
    try {
      this.#receive(cell, message)
    } finally {
      this.#core.release(views)
    }
  }

  /** Receives a message requested by the actor itself, or drops an ask whose deadline has passed. */
  #receiveMarked(cell: Cell, message: unknown, stamp: number): void {
    if (stamp >= 0) {
      this.#core.expired(cell, message as AnyMessage)
    } else if (stamp === OWN) {
      this.#receive(cell, message as AnyMessage)
    } else if (stamp === TIMER) {
      const timer = message as ActorTimer
      if (timer.message === undefined) return
      cell.timers?.delete(timer.key)
      this.#receive(cell, timer.message)
    } else {
      const held = message as HeldMessage
      this.#receiveBytes(cell, held.message, held.views)
    }
  }

  #isQuantumOver(startedAt: Millis): boolean {
    this.#readAt = this.#clock.now()
    if (this.#readAt - this.now >= TURN_MS || this.received >= this.#turnEndsAt)
      this.#isTurnOver = true
    return this.#isTurnOver || this.#readAt - startedAt >= QUANTUM_MS
  }

  #endTurn(): void {
    const ends = this.#turnEnds
    this.#turnEnds = []
    for (const { cell, life, message } of ends) {
      if (cell.life !== life) continue
      // Turn ends are delivered in the order they were requested.
      cell.turnEnds?.shift()
      if (!cell.isRunning) continue
      try {
        this.received++
        this.#receive(cell, message)
      } catch (error) {
        this.#core.lifecycle.fail(cell, error)
      }
      this.#obey()
    }
  }
}
