// The actors of one thread, and the delivery of messages to them. It never waits: its host runs a turn when there is
// work, and transports what leaves the thread. All systems share this core.
import { assert } from '@actorlog/assert'
import { type Millis, TimerHeap } from '@actorlog/io-interfaces'
import type { AnyRef, ReplyTo, Signal } from '../actor.ts'
import type { Doors, Memory } from '../context.ts'
import type { KindTable } from '../kinds.ts'
import type { RandomKey } from '../random/keyed-random.ts'
import { kindOf, slotOf, THREAD_NUMBERS, threadOf } from '../refs.ts'
import type { NodeCounters } from '../system.ts'
import type { ThreadScope } from '../thread-local.ts'
import { Asking } from './asking.ts'
import { ActorTimer, type Cell, type Restart, type Stall } from './cell.ts'
import type {
  Admission,
  AnyMessage,
  AskEnvelope,
  ControlMessage,
  RoundTrip,
  ThreadHost,
} from './control.ts'
import { Counts } from './counts.ts'
import type { DeadLetterReason } from './dead-letters.ts'
import { Lifecycle } from './lifecycle.ts'
import { HELD, type HeldMessage, OWN, TELL, TIMER } from './mailbox.ts'
import type { OpenAsk } from './open-asks.ts'
import type { Order, ThreadCoreOptions } from './options.ts'
import { Scheduler } from './scheduler.ts'
import { Watches } from './watches.ts'

const ASK_TIMEOUT_MS = 30_000
const TIMERS_PER_ACTOR_MAX = 65_536
// Device events beyond this multiple of the mailbox capacity are rejected: the actor is paused or stuck.
const DEVICE_CAPACITY_FACTOR = 4

/** The actors of one thread. */
export class ThreadCore {
  readonly thread: number
  readonly node: string
  readonly scope: ThreadScope
  readonly kinds: KindTable
  readonly doors: Doors
  readonly arena: Memory
  readonly randomKey: RandomKey
  readonly host: ThreadHost
  readonly roundTrip: RoundTrip | undefined
  readonly counts: Counts = new Counts()
  readonly lifecycle: Lifecycle = new Lifecycle(this)
  readonly watches: Watches = new Watches(this)
  readonly due: TimerHeap<OpenAsk | ActorTimer | Restart | Stall> = new TimerHeap()
  readonly asking: Asking
  readonly scheduler: Scheduler
  /** True once everything has stopped, or the thread has failed. */
  isClosed = false
  readonly #cells: (Cell | undefined)[] = []

  constructor(options: ThreadCoreOptions) {
    const { thread } = options
    assert(thread > 0 && thread < THREAD_NUMBERS, 'a thread has a number from 1 to 4095', {
      thread,
    })
    this.thread = thread
    this.node = options.node
    this.scope = { node: options.node }
    this.kinds = options.kinds
    this.doors = options.doors
    this.arena = options.arena
    this.randomKey = options.randomKey
    this.host = options.host
    this.roundTrip = options.roundTrip
    this.asking = new Asking(this, options.askTimeoutMs ?? ASK_TIMEOUT_MS)
    this.scheduler = new Scheduler(this, {
      clock: options.doors.clock,
      observe: options.observe,
      witness: options.witness,
      choose: options.choose,
      holds: options.holds,
    })
  }

  // ---- called by hosts ----

  /** Runs what is due and what is queued. True if more can run immediately. */
  turn(): boolean {
    if (this.isClosed) return false
    this.counts.turns++
    return this.scheduler.turn()
  }

  get isTurning(): boolean {
    return this.scheduler.isTurning
  }

  get hasWork(): boolean {
    return !this.isClosed && this.scheduler.hasWork
  }

  /** When the next turn is due even if nothing arrives; Infinity for never. */
  get nextDueAt(): Millis {
    return this.isClosed ? Number.POSITIVE_INFINITY : this.due.nextDueAt
  }

  /**
   * Accepts a message from another thread or from outside; its bytes are already held for the receiver. If an ask is
   * not accepted, the core fails it at its asker.
   */
  accept(to: AnyRef, message: AnyMessage, ask: AskEnvelope | undefined): Admission {
    const admission = this.#admit(to, message, ask)
    if (admission === 'taken') return admission
    this.release(this.kinds.bytesOf(kindOf(to))?.(message) ?? [])
    if (ask !== undefined)
      this.asking.failAnywhere(ask.replyTo.ask, admission === 'full' ? 'overloaded' : 'dead')
    return admission
  }

  /** Accepts a reply from another thread; its bytes are already held for the asker. */
  acceptReply(to: ReplyTo<unknown>, reply: object): void {
    this.asking.accept(to, reply)
  }

  acceptControl(message: ControlMessage): void {
    if (this.isClosed) return
    if (message.type === 'stop') this.stop(message.target)
    else if (message.type === 'watch') this.watches.watchedFrom(message.watcher, message.target)
    else if (message.type === 'unwatch')
      this.cellOf(message.target)?.watchers?.delete(message.watcher)
    else if (message.type === 'terminated') this.watches.terminated(message.watcher, message.target)
    else this.asking.fail(message.ask, message.reason)
  }

  /** Another thread has died: asks to it fail, and its actors have terminated. */
  threadLost(thread: number): void {
    if (this.isClosed) return
    this.asking.threadLost(thread)
    this.watches.threadLost(thread)
    for (const cell of this.#cells) {
      if (cell === undefined) continue
      for (const watcher of cell.watchers ?? [])
        if (threadOf(watcher) === thread) cell.watchers?.delete(watcher)
    }
  }

  /** Stops all actors in order, outside a turn; messages they send while stopping still leave the thread. */
  stopAll(): void {
    if (this.isClosed) return
    this.lifecycle.stopAll()
    this.scheduler.clear()
    this.isClosed = true
  }

  /** Kills all actors immediately. None of their code runs afterwards, devices included. */
  discard(): void {
    this.isClosed = true
    for (const cell of this.#cells) {
      if (cell === undefined) continue
      cell.isRunning = false
      cell.isGone = true
      cell.life++
    }
    this.#cells.length = 0
    this.scheduler.clear()
    this.due.clear()
  }

  get counters(): NodeCounters {
    const { deadLetters, expired, overloaded, lateReplies, failures, restarts, turns } = this.counts
    return {
      received: this.scheduler.received,
      deadLetters,
      expired,
      overloaded,
      lateReplies,
      failures,
      restarts,
      turns,
      actors: this.lifecycle.population,
      named: this.counts.named(),
    }
  }

  // ---- called by actors, through their contexts ----

  /** Monotonic time in ms at the start of the turn. */
  get now(): Millis {
    return this.scheduler.now
  }

  tell(to: AnyRef, message: AnyMessage): boolean {
    const cell = this.#cells[slotOf(to)]
    if (cell === undefined || cell.ref !== to) return this.send(to, message, undefined) === 'taken'
    if (cell.mailbox.count >= cell.capacity) {
      this.#refused(to, message, 'full')
      return false
    }
    const copy = this.roundTrip === undefined ? message : this.roundTrip.message(to, message)
    if (cell.bytesOf !== undefined) this.hold(cell.bytesOf(copy))
    cell.mailbox.push(copy, TELL)
    if (!cell.isScheduled) this.scheduler.schedule(cell)
    return true
  }

  /** Sends a message to any thread. One that is not accepted counts as a dead letter; the sender handles the rest. */
  send(to: AnyRef, message: AnyMessage, ask: AskEnvelope | undefined): Admission {
    if (threadOf(to) !== this.thread) {
      const admission = this.host.deliver(to, message, ask)
      if (admission !== 'taken') this.#refused(to, message, admission)
      return admission
    }
    const copy = this.roundTrip === undefined ? message : this.roundTrip.message(to, message)
    const admission = this.#admit(to, copy, ask)
    if (admission === 'taken') this.hold(this.kinds.bytesOf(kindOf(to))?.(copy) ?? [])
    return admission
  }

  stop(ref: AnyRef): void {
    const cell = this.cellOf(ref)
    if (cell !== undefined) this.scheduler.order({ task: 'stop', cell })
    else if (threadOf(ref) !== this.thread)
      this.host.control(threadOf(ref), { type: 'stop', target: ref })
  }

  startTimer(cell: Cell, key: string, afterMs: number, message: AnyMessage): void {
    cell.timers ??= new Map()
    const old = cell.timers.get(key)
    if (old !== undefined) this.forgetTimer(old)
    const timer = new ActorTimer(cell, key, this.now + Math.max(0, afterMs), message)
    cell.timers.set(key, timer)
    assert(cell.timers.size <= TIMERS_PER_ACTOR_MAX, 'an actor has a bounded number of timers')
    this.due.add(timer.due)
  }

  cancelTimer(cell: Cell, key: string): void {
    const timer = cell.timers?.get(key)
    if (timer === undefined) return
    cell.timers?.delete(key)
    this.forgetTimer(timer)
  }

  deviceEvent(cell: Cell, life: number, message: AnyMessage, isCompletion = false): boolean {
    if (cell.life !== life || this.isClosed) {
      this.#refused(cell.ref, message, 'dead')
      return false
    }
    if (!isCompletion && cell.mailbox.count >= cell.capacity * DEVICE_CAPACITY_FACTOR) {
      this.#refused(cell.ref, message, 'full')
      return false
    }
    cell.mailbox.push(message, OWN)
    // A wake-up would cost every socket read a second, empty turn, and a round of the event loop.
    if (this.host.turnsAtOnce === true) this.scheduler.enqueue(cell)
    else this.scheduler.schedule(cell)
    if (!this.scheduler.isTurning) this.host.turn()
    return true
  }

  // ---- called by other parts of the core ----

  cellOf(ref: AnyRef): Cell | undefined {
    const cell = this.#cells[slotOf(ref)]
    return cell !== undefined && cell.ref === ref ? cell : undefined
  }

  addCell(cell: Cell): void {
    this.#cells[slotOf(cell.ref)] = cell
  }

  removeCell(cell: Cell): number {
    const slot = slotOf(cell.ref)
    this.#cells[slot] = undefined
    return slot
  }

  order(order: Order): void {
    this.scheduler.order(order)
  }

  /** Queues a signal for the current life of an actor, before its next message. */
  signal(cell: Cell, signal: Signal<never>): void {
    if (!cell.isGone) this.order({ task: 'signal', cell, life: cell.life, signal })
  }

  /** An escalation has reached the thread: stops it. */
  failThread(error: unknown): void {
    this.discard()
    this.host.failed(error)
  }

  takeDue(): void {
    for (let due = this.due.take(this.now); due !== undefined; due = this.due.take(this.now)) {
      if (due.task === 'ask') {
        this.asking.fail(due.ask, 'deadline')
      } else if (due.task === 'timer') {
        due.cell.mailbox.push(due, TIMER)
        this.scheduler.schedule(due.cell)
      } else if (due.task === 'stall') {
        this.endStall(due.cell)
      } else {
        this.order({ task: 'start', cell: due.cell, life: due.life })
      }
    }
  }

  /** Lets an actor receive again; a no-op if it is not stalled. */
  endStall(cell: Cell): void {
    const { stall } = cell
    if (stall === undefined) return
    cell.stall = undefined
    if (stall.due.place >= 0) this.due.remove(stall.due)
    if (!stall.isSkipped) return
    cell.isScheduled = false
    this.scheduler.schedule(cell)
  }

  forgetTimer(timer: ActorTimer): void {
    timer.message = undefined
    if (timer.due.place >= 0) this.due.remove(timer.due)
  }

  /** Drops a message that was queued for a dead actor, or for a former life. */
  drop(cell: Cell, message: unknown, stamp: number): void {
    if (stamp === HELD) this.release((message as HeldMessage).views)
    if (stamp < 0) return
    this.#lost(cell, message as AnyMessage, 'stopped')
    if (stamp !== TELL) this.asking.failAnywhere(askOf(message), 'dead')
  }

  expired(cell: Cell, message: AnyMessage): void {
    this.#lost(cell, message, 'expired')
  }

  hold(views: readonly Uint8Array[]): void {
    for (const view of views) this.arena.blockOf(view)?.retain()
  }

  release(views: readonly Uint8Array[]): void {
    for (const view of views) this.arena.blockOf(view)?.release()
  }

  #admit(to: AnyRef, message: AnyMessage, ask: AskEnvelope | undefined): Admission {
    const cell = this.cellOf(to)
    if (cell === undefined || this.isClosed) {
      this.#refused(to, message, 'dead')
      return 'dead'
    }
    if (cell.mailbox.count >= cell.capacity) {
      this.#refused(to, message, 'full')
      return 'full'
    }
    if (ask === undefined) cell.mailbox.push(message, TELL)
    else cell.mailbox.push(withReplyTo(message, ask.replyTo), stampOf(ask.deadline))
    this.scheduler.schedule(cell)
    return 'taken'
  }

  #lost(cell: Cell, message: AnyMessage, reason: DeadLetterReason): void {
    this.#refused(cell.ref, message, reason)
    if (cell.bytesOf !== undefined) this.release(cell.bytesOf(message))
  }

  #refused(to: AnyRef, message: AnyMessage, reason: DeadLetterReason): void {
    this.counts.deadLetter(to, message.type, reason, this.now)
  }
}

/** Clamped so that an ask's stamp differs from a tell's (Infinity) and from the actor's own (negative). */
function stampOf(deadline: Millis): number {
  return Math.min(Math.max(0, deadline), Number.MAX_VALUE)
}

/**
 * The message object belongs to the runtime now, as copying it would cost more than everything else here. It is copied
 * only if frozen, or if it already was an ask.
 */
function withReplyTo(message: AnyMessage, replyTo: ReplyTo<unknown>): AnyMessage {
  const asked: { type: string; replyTo?: ReplyTo<unknown> } =
    'replyTo' in message || !Object.isExtensible(message) ? { ...message } : message
  asked.replyTo = replyTo
  return asked
}

function askOf(message: unknown): number {
  return (message as { readonly replyTo: ReplyTo<unknown> }).replyTo.ask
}
