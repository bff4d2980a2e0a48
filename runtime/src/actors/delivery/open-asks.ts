// The asks of one thread that wait for an answer: each ends with its reply, its deadline, its signal, or the death of
// the thread that it was sent to.

import {
  addOutcome,
  type Clock,
  Due,
  type Millis,
  noteMayHaveRun,
  TimerHeap,
} from '@actorlog/io-interfaces'
import type { ActorDoors, DoorTimer } from '../../actor-doors.ts'
import { ActorError, type ActorOutcome } from '../../errors.ts'
import { type Address, labelOf } from '../api/address.ts'
import { TIMER_MS_MAX } from '../scheduling/time-limit.ts'
import type { Peer } from '../transport/peer.ts'
import type { Packed } from '../values/packed.ts'

/** While a default timeout runs, the timer fires this often. If it is this late, the thread was blocked. */
const WATCH_MS = 1000
// The number of an ask is a serial and a slot, together below 2^53; a late reply has an older serial.
const SLOTS = 2 ** 24
const SERIALS = 2 ** 28

function slotOf(number: number): number {
  return number & (SLOTS - 1)
}

/** What has sent an ask. */
export interface AskRoute {
  /** The caller has given up. True if the handler has not begun, and never will. */
  withdraw(ask: OpenAsk): boolean
  /** From when the default timeout counts, if not from the ask. */
  countsFrom?(): Millis
}

/** Takes the items of an ask to an `async *` handler. */
export interface ItemReceiver {
  /** `key` is that of the actor which has yielded the item. */
  receive(item: unknown, packed: Packed, from: Peer, key: string, ask: number): void
  /** The ask is about to resolve with this value. */
  willEndWith(packed: Packed): void
  /** A default timeout counts only while the reader waits for an item. */
  waitsSince(): Millis
}

/** One ask. */
export class OpenAsk {
  readonly number: number
  readonly message: string
  readonly timeoutMs: Millis
  readonly askedAt: Millis
  readonly due: Due<number>
  readonly resolve: (value: unknown) => void
  readonly reject: (error: unknown) => void
  /** Whether the user has chosen `timeoutMs`. */
  isTimeoutSet = true
  /** For how long its own thread was blocked, which a default timeout does not count. */
  blockedMs: Millis = 0
  /** Undefined for the job of a pool. */
  worker: number | undefined
  route: AskRoute | undefined
  unlisten: (() => void) | undefined
  items: ItemReceiver | undefined
  /** Links of the list of asks that are not in the heap yet. */
  earlier: OpenAsk | undefined
  later: OpenAsk | undefined
  readonly #subject: Address | string

  constructor(
    number: number,
    subject: Address | string,
    message: string,
    askedAt: Millis,
    timeoutMs: Millis,
    resolve: (value: unknown) => void,
    reject: (error: unknown) => void,
  ) {
    this.number = number
    this.#subject = subject
    this.message = message
    this.askedAt = askedAt
    this.timeoutMs = timeoutMs
    this.due = new Due(askedAt + timeoutMs, number)
    this.resolve = resolve
    this.reject = reject
  }

  /** What was asked, for errors. */
  get label(): string {
    return typeof this.#subject === 'string' ? this.#subject : labelOf(this.#subject)
  }
}

/** The open asks of a thread, with one timer for all their deadlines. */
export class OpenAsks {
  readonly #doors: ActorDoors
  readonly #clock: Clock
  readonly #receiveAnswers: () => void
  // An array rather than a Map, whose rehashing causes much garbage collection.
  readonly #slots: (OpenAsk | undefined)[] = []
  readonly #freeSlots: number[] = []
  readonly #deadlines = new TimerHeap<number>()
  /** The list of asks opened since the timer was set. Most asks end before the timer fires, and skip the heap. */
  #firstNew: OpenAsk | undefined
  #lastNew: OpenAsk | undefined
  // One listener per signal, as Node warns from the eleventh on.
  readonly #bySignal = new Map<AbortSignal, { asks: Set<number>; abort: () => void }>()
  #timer: DoorTimer | undefined
  #timerAt: Millis = Number.POSITIVE_INFINITY
  #last = 0
  /** How many open asks have a default timeout. */
  #defaults = 0

  /** `receiveAnswers` takes the answers that are ready, which a busy thread may not have seen when its timer fires. */
  constructor(doors: ActorDoors, receiveAnswers: () => void) {
    this.#doors = doors
    this.#clock = doors.clock
    this.#receiveAnswers = receiveAnswers
  }

  get count(): number {
    return this.#slots.length - this.#freeSlots.length
  }

  // Positional, because it runs once per ask.
  open(
    subject: Address | string,
    message: string,
    timeoutMs: Millis,
    resolve: (value: unknown) => void,
    reject: (error: unknown) => void,
  ): OpenAsk {
    const slot = this.#freeSlots.pop() ?? this.#slots.length
    this.#last = (this.#last % SERIALS) + 1
    const number = this.#last * SLOTS + slot
    const ask = new OpenAsk(number, subject, message, this.#clock.now(), timeoutMs, resolve, reject)
    this.#slots[slot] = ask
    if (this.count === 1) this.#timer?.ref()
    this.#addNew(ask)
    if (ask.due.dueAt < this.#timerAt) this.#setTimer()
    return ask
  }

  /**
   * The timeout of an ask is not one that the user has chosen, so it counts only time in which an answer was possible.
   */
  markAsDefault(ask: OpenAsk): void {
    ask.isTimeoutSet = false
    this.#defaults++
    if (ask.askedAt + WATCH_MS < this.#timerAt) this.#setTimer()
  }

  /** Rejects the ask when the signal is aborted. */
  listen(ask: OpenAsk, signal: AbortSignal): void {
    const listener = this.#bySignal.get(signal) ?? this.#listenTo(signal)
    listener.asks.add(ask.number)
    ask.unlisten = () => {
      listener.asks.delete(ask.number)
      if (listener.asks.size > 0) return
      signal.removeEventListener('abort', listener.abort)
      this.#bySignal.delete(signal)
    }
  }

  isOpen(ask: OpenAsk): boolean {
    return this.#slots[slotOf(ask.number)] === ask
  }

  find(number: number): OpenAsk | undefined {
    const ask = this.#slots[slotOf(number)]
    return ask?.number === number ? ask : undefined
  }

  /** Ends an ask whose promise nobody needs any more, and tells its actor. */
  withdraw(ask: OpenAsk): void {
    this.take(ask.number)?.route?.withdraw(ask)
  }

  /** Ends an ask, for the caller to settle it; undefined if it has already ended. */
  take(number: number): OpenAsk | undefined {
    const slot = slotOf(number)
    const ask = this.#slots[slot]
    if (ask?.number !== number) return undefined
    this.#slots[slot] = undefined
    this.#freeSlots.push(slot)
    if (!ask.isTimeoutSet) this.#defaults--
    if (ask.due.place >= 0) this.#deadlines.remove(ask.due)
    else this.#removeNew(ask)
    // The timer stays, as the next ask would set it again, but it must not keep the process alive.
    if (this.count === 0) this.#timer?.unref()
    ask.unlisten?.()
    return ask
  }

  /** Rejects the asks to a dead thread. If its messages wait for its next start, only the calls of services end. */
  threadDied(worker: number, reason: string, areMessagesKept: boolean): void {
    for (const ask of [...this.#slots]) {
      if (ask?.worker !== worker || (areMessagesKept && ask.route !== undefined)) continue
      this.take(ask.number)?.reject(deathError(ask, reason))
    }
  }

  /** Rejects each ask: with `withdrawn` if its handler has not begun and never will, and otherwise with `unknown`. */
  close(withdrawn: ActorError, unknown: ActorError): void {
    for (const ask of this.#slots) {
      if (ask === undefined) continue
      this.take(ask.number)?.reject(ask.route?.withdraw(ask) === true ? withdrawn : unknown)
    }
    this.#timer?.cancel()
  }

  #listenTo(signal: AbortSignal): { asks: Set<number>; abort: () => void } {
    const asks = new Set<number>()
    const abort = (): void => {
      const ended = [...asks].flatMap((number) => this.take(number) ?? [])
      // The latest first, as members take the earliest.
      const withdrawn = ended.toReversed().map((ask) => ask.route?.withdraw(ask) === true)
      const isPool = ended.some((ask) => ask.worker === undefined)
      if (withdrawn.includes(false)) noteMayHaveRun(signal.reason)
      if (isPool) addOutcome(signal.reason)
      for (const ask of ended) ask.reject(signal.reason)
    }
    signal.addEventListener('abort', abort)
    this.#bySignal.set(signal, { asks, abort })
    return { asks, abort }
  }

  #addNew(ask: OpenAsk): void {
    ask.earlier = this.#lastNew
    if (this.#lastNew === undefined) this.#firstNew = ask
    else this.#lastNew.later = ask
    this.#lastNew = ask
  }

  /** A no-op for an ask that is not in the list. */
  #removeNew(ask: OpenAsk): void {
    const { earlier, later } = ask
    if (earlier !== undefined) earlier.later = later
    if (later !== undefined) later.earlier = earlier
    if (this.#firstNew === ask) this.#firstNew = later
    if (this.#lastNew === ask) this.#lastNew = earlier
    ask.earlier = ask.later = undefined
  }

  #moveNewToHeap(): void {
    for (let ask = this.#firstNew; ask !== undefined; ask = this.#firstNew) {
      this.#removeNew(ask)
      this.#deadlines.add(ask.due)
    }
  }

  #setTimer(): void {
    this.#timer?.cancel()
    this.#moveNewToHeap()
    const now = this.#clock.now()
    const longestMs = this.#defaults > 0 ? WATCH_MS : TIMER_MS_MAX
    const { nextDueAt } = this.#deadlines
    const isNeeded = nextDueAt < Number.POSITIVE_INFINITY || this.#defaults > 0
    this.#timerAt = isNeeded ? Math.min(nextDueAt, now + longestMs) : Number.POSITIVE_INFINITY
    if (!isNeeded) return
    const delayMs = Math.min(Math.ceil(this.#timerAt - now), longestMs)
    this.#timer = this.#doors.timer(Math.max(1, delayMs), () => this.#expire())
  }

  #expire(): void {
    const now = this.#clock.now()
    this.#moveNewToHeap()
    if (now - this.#timerAt > WATCH_MS) this.#noteBlocked(this.#timerAt, now)
    if (this.#deadlines.nextDueAt <= now) this.#receiveAnswers()
    for (let due = this.#deadlines.take(now); due !== undefined; due = this.#deadlines.take(now)) {
      const ask = this.#slots[slotOf(due)] as OpenAsk
      const dueAt = ask.isTimeoutSet ? now : defaultDueAtOf(ask)
      if (dueAt > now) {
        ask.due.dueAt = dueAt
        this.#deadlines.add(ask.due)
      } else this.take(due)?.reject(deadlineError(ask, ask.route?.withdraw(ask) === true))
    }
    this.#setTimer()
  }

  #noteBlocked(from: Millis, to: Millis): void {
    for (const ask of this.#slots)
      if (ask !== undefined) ask.blockedMs += to - Math.max(from, ask.askedAt)
  }
}

function defaultDueAtOf({ askedAt, route, items, blockedMs, timeoutMs }: OpenAsk): Millis {
  return (
    Math.max(askedAt, route?.countsFrom?.() ?? askedAt, items?.waitsSince() ?? askedAt) +
    blockedMs +
    timeoutMs
  )
}

/** The time from which a receiver skips a message. Only the sender can decide that a default timeout has passed. */
export function deadlineOf(ask: OpenAsk | undefined): Millis {
  return ask?.isTimeoutSet === true ? ask.due.dueAt : Number.POSITIVE_INFINITY
}

/** The error of an ask whose thread has died. */
export function deathError({ label, message }: OpenAsk, reason: string | undefined): ActorError {
  const text = `The worker thread of ${label} died before '${message}' was answered`
  return new ActorError('ACTOR_DEAD', reason === undefined ? `${text}.` : `${text}: ${reason}`, {
    outcome: 'unknown',
  })
}

/** The error of an ask at its timeout. `isWithdrawn`: its handler has not begun, and never will. */
export function deadlineError(ask: OpenAsk, isWithdrawn: boolean): ActorError {
  const { label, message, timeoutMs, isTimeoutSet, worker } = ask
  const text = `${label} did not answer '${message}' within ${timeoutMs} ms.`
  if (!isWithdrawn) return new ActorError('ACTOR_ASK_DEADLINE', text, { outcome: 'unknown' })
  const cause = isTimeoutSet ? '' : ' No member of the pool has begun a job in that time.'
  const fate =
    worker === undefined
      ? `The job was still in the queue, and will never run.${cause}`
      : 'The message was still waiting, and will never run.'
  return new ActorError('ACTOR_ASK_DEADLINE', `${text} ${fate}`, { outcome: 'not-written' })
}

/** The error of a call to a closed system. */
export function closedError(outcome: ActorOutcome = 'not-written'): ActorError {
  return new ActorError('ACTOR_SYSTEM_CLOSED', 'The system is closed.', { outcome })
}
