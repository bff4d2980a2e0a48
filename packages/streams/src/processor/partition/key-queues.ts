// Runs the steps of a partition so that a failure stays with its key.
//
// A state is changed in place, and serialized only when many steps are settled together. So after a failure its key is
// rolled back to the store, with all that it has sent since, and its records since then are held. A held key settles
// after each step, which finds the step that fails, and repeats only that one from then on.
import { warn } from '../../cluster/thread-client.ts'
import { DueKeys } from '../../handlers/due-keys.ts'
import type { Attempts } from '../functions/attempts.ts'
import type { KeyedSteps } from '../functions/keyed-steps.ts'
import {
  inputQueue,
  ownQueue,
  placeOf,
  type Queue,
  type RecordStep,
  type Step,
} from '../records/steps.ts'
import { limitOf, timeOf } from '../records/windows.ts'
import { HeldRecords } from '../store/blocked-records.ts'
import { needsOtherCode } from '../store/keyed-state.ts'
import type { RecordClock } from '../time/record-clock.ts'
import { type Failure, giveUp, reportFailure } from './failures.ts'

/** As `Logic.step`. */
export type Stepped = boolean | Promise<boolean>

/** A queue that is behind the others. */
interface Held {
  /** By the monotonic clock. */
  readonly since: number
  /** The number of steps that had succeeded by then. */
  readonly successes: number
  /** The earliest event time of its steps; infinite once time no longer waits for it. */
  time: number
  isBeforeKeyBy: boolean
  isOvertaken: boolean
  failure: Failure | undefined
}

/** What the queues need of their task. */
export interface QueueHost {
  readonly keyed: KeyedSteps
  readonly attempts: Attempts
  readonly clock: RecordClock | undefined
  /** Whether tables can be looked up at this time. If not, the task is woken when they can. */
  coversTime(time: number): boolean
}

const LATER = Number.POSITIVE_INFINITY
const BACKOFF_MS_MAX = 30_000
/** With more held than this, the partition takes no further record. */
const HELD_KEYS_MAX = 10_000
const HELD_RECORDS_MAX = 1_000_000
const HELD_BYTES_MAX = 256 * 1024 * 1024
/** So that the engine sees a transaction grow large while the one before commits, and little has to be repeated. */
const CHANGED_MAX = 20_000
const UNSETTLED_MAX = 50_000
const UNSETTLED_BYTES_MAX = 8 * 1024 * 1024

/** One for each task. */
export class KeyQueues {
  /** No window takes a time before this any more: the watermark, less the grace. */
  closedUpTo: number
  /** When held queues go on, by the wall clock. One that waits for a timer is not in it. */
  readonly ready: DueKeys = new DueKeys()
  /** Whether the last step has failed. */
  hasJustFailed = false
  readonly #host: QueueHost
  readonly #keyed: KeyedSteps
  readonly #records: HeldRecords
  readonly #held = new Map<Queue, Held>()
  /** Those whose first record comes after a timer that may not fire yet. */
  readonly #behindTimer = new Set<Queue>()
  /** The records that have changed a state since the last `settle`. */
  #unsettled: RecordStep[] = []
  #unsettledBytes = 0
  #successes = 0
  #heldTimes: { readonly all: number; readonly beforeKeyBy: number } | undefined
  #hasWarned = false

  constructor(host: QueueHost, closedUpTo: number) {
    this.closedUpTo = closedUpTo
    this.#host = host
    this.#keyed = host.keyed
    this.#records = new HeldRecords(host.keyed.host.task.store, host.keyed.state.headers)
    this.#records.restore((step) => this.#hold(step))
  }

  /** The earliest event time that a held step will send with, and that of those which `keyBy` has yet to take. */
  get heldTimes(): { readonly all: number; readonly beforeKeyBy: number } {
    if (this.#heldTimes !== undefined) return this.#heldTimes
    let [all, beforeKeyBy] = [LATER, LATER]
    for (const { time, isBeforeKeyBy } of this.#held.values()) {
      all = Math.min(all, time)
      if (isBeforeKeyBy) beforeKeyBy = Math.min(beforeKeyBy, time)
    }
    this.#heldTimes = { all, beforeKeyBy }
    return this.#heldTimes
  }

  /** Whether the partition must take no further record. */
  get isFull(): boolean {
    if (this.#held.size === 0) return false
    const { count, sizeBytes } = this.#records
    return (
      this.#held.size >= HELD_KEYS_MAX || count >= HELD_RECORDS_MAX || sizeBytes >= HELD_BYTES_MAX
    )
  }

  /** Runs a record that was taken from its input, or holds it behind the others of its key. */
  handle(step: RecordStep): Stepped {
    const { timers } = this.#keyed.host
    const isHeld = this.#held.size > 0 && this.#held.has(step.queue)
    if (!isHeld && !(step.kind === 'record' && timers && timers.due.dueAt(step.key) <= step.at))
      return this.#run(step, undefined)
    // Otherwise a failure would roll back steps that are in no queue.
    if (!isHeld) this.settle()
    this.#hold(step)
    this.#records.add(step)
    this.#resume(step.queue)
    if (this.isFull) this.#becameFull()
    return true
  }

  /** One key of one window, so that a transaction stays small however many close at once. */
  closeNext(watermark: number): Stepped {
    const { settings, state } = this.#keyed
    if (settings.windowing === undefined) return false
    this.closedUpTo = Math.max(this.closedUpTo, watermark - settings.windowing.graceMs)
    const slot = state.windows?.takeClosed(this.closedUpTo)
    if (slot === undefined) return false
    const step = { kind: 'closed', queue: slot.key, key: slot.key, slot } as const
    if (!this.#held.has(slot.key)) return this.#run(step, undefined)
    this.#hold(step)
    return true
  }

  /** The timer that is due first. */
  fireNext(): Stepped {
    const { timers } = this.#keyed.host
    if (timers === undefined || this.#host.clock?.hasPassed(timers.due.nextAt) !== true)
      return false
    const key = timers.due.take() ?? null
    const step = this.#held.has(key) ? void this.#resume(key) : timers.next(key)
    return step === undefined || this.#run(step, undefined)
  }

  /** The next step of a held queue whose pause is over. */
  retryNext(): Stepped {
    if (this.#held.size === 0 || this.ready.nextAt > this.#now()) return false
    const queue = this.ready.take() ?? null
    const held = this.#held.get(queue)
    const step = this.#nextOf(queue)
    if (held === undefined || step === undefined) return true
    this.ready.set(queue, 0)
    if ('lookupTime' in step && !this.#host.coversTime(step.lookupTime)) return false
    const { failure } = held
    if (failure?.isFinal !== true || failure.place !== placeOf(step)) return this.#run(step, held)
    return giveUp(this.#keyed, step, failure).then(
      () => this.#succeeded(step, held),
      (error: unknown) => this.#failed(step, held, error, false),
    )
  }

  /** Only between steps. */
  settleIfLarge(): boolean {
    const { state, host } = this.#keyed
    if (state.changedCount === 0 && this.#unsettled.length === 0) return false
    const isLarge =
      state.changedCount >= CHANGED_MAX ||
      state.changedBytes >= host.task.roomBytes ||
      this.#unsettledBytes >= UNSETTLED_BYTES_MAX ||
      this.#unsettled.length >= UNSETTLED_MAX
    if (isLarge) this.settle()
    return isLarge
  }

  /** Passes the states to the store. Returns the keys that were rolled back instead, with the reasons. */
  settle(): ReadonlyMap<Queue, unknown> {
    const { state, host } = this.#keyed
    const errors = state.flush()
    if (errors.size > 0) this.#rollBack(new Set(errors.keys()))
    host.effects.settle()
    this.#unsettled = []
    this.#unsettledBytes = 0
    return errors
  }

  #run(step: Step, held: Held | undefined): Stepped {
    const failure = held?.failure
    const attempt =
      failure !== undefined && failure.place === placeOf(step) ? failure.attempts + 1 : 1
    let running: Promise<void> | undefined
    try {
      running = this.#host.attempts.attempt(step, attempt)
    } catch (error) {
      return this.#failed(step, held, error)
    }
    if (running === undefined) return this.#succeeded(step, held)
    return running.then(
      () => this.#succeeded(step, held),
      (error: unknown) => this.#failed(step, held, error),
    )
  }

  #succeeded(step: Step, held: Held | undefined): true {
    this.hasJustFailed = false
    if (held !== undefined) {
      const errors = this.settle()
      if (errors.has(step.queue)) return this.#failed(step, held, errors.get(step.queue))
      if ('raw' in step) this.#records.removeFirst(step.queue)
      if (held.failure?.place === placeOf(step)) held.failure = undefined
      return true
    }
    this.#successes++
    if (step.kind !== 'record' || !this.#keyed.settings.isStateful) return true
    this.#unsettled.push(step)
    this.#unsettledBytes += step.raw.value?.length ?? 0
    return true
  }

  #failed(step: Step, before: Held | undefined, error: unknown, mayGiveUp = true): true {
    const { settings, state, host } = this.#keyed
    const { retry } = settings
    host.task.signal.throwIfAborted()
    this.hasJustFailed = true
    this.#host.attempts.failed()
    if (settings.isStateful && step.kind !== 'keyBy') {
      state.rollBack(new Set([step.queue]))
      this.#rollBack(new Set([step.queue]))
    }
    const held = this.#hold(step)
    if (before === undefined && 'raw' in step) this.#records.add(step)
    this.settle()
    const place = placeOf(step)
    const attempts = held.failure?.place === place ? held.failure.attempts + 1 : 1
    const isFinal = mayGiveUp && !needsOtherCode(error) && !this.#isRetried(error, attempts)
    held.failure = { place, attempts, error, isFinal }
    const doubled = retry.backoffMs * 2 ** Math.min(attempts - 1, 32)
    const pauseMs = Math.min(doubled, Math.max(retry.backoffMs, BACKOFF_MS_MAX))
    this.ready.set(step.queue, isFinal ? 0 : this.#now() + Math.max(1, pauseMs))
    // Ever more seldom: the attempts 1, 2, 4, 8 and so on.
    if (!isFinal && (attempts & (attempts - 1)) === 0)
      reportFailure(this.#keyed, step, held.failure)
    if (!needsOtherCode(error)) this.#overtakeIfLasting(step, held)
    if (before === undefined && this.isFull) this.#becameFull()
    return true
  }

  #isRetried(error: unknown, attempts: number): boolean {
    const { retry } = this.#keyed.settings
    try {
      return attempts < retry.attempts && retry.isRetried(error)
    } catch {
      // Then nothing is given up.
      return true
    }
  }

  /** The states of these queues are those of the store again. */
  #rollBack(queues: ReadonlySet<Queue>): void {
    this.#keyed.host.effects.rollBack(queues)
    for (const queue of queues) this.#heldOf(queue)
    for (const step of this.#unsettled) {
      if (!queues.has(step.queue)) continue
      this.#hold(step)
      this.#records.add(step)
    }
    this.#unsettled = this.#unsettled.filter(({ queue }) => !queues.has(queue))
    this.#keyed.host.task.wake()
  }

  /** Event time waits for a failure that passes, and for one of all keys, but not for good for a single key. */
  #overtakeIfLasting(step: Step, held: Held): void {
    const { settings, host } = this.#keyed
    if (host.task.client.doors.clock.now() - held.since < 2 * settings.idleMs) return
    const isKeyless = step.key === null && (step.queue === inputQueue(null) || !settings.isStateful)
    if ('raw' in step && isKeyless && step.queue !== ownQueue(step.raw)) {
      // Nothing but the order in the partition ties the records without a key to each other.
      this.#records.removeFirst(step.queue)
      this.ready.set(step.queue, 0)
      const alone = { ...step, queue: ownQueue(step.raw) }
      this.#records.add(alone)
      this.#hold(alone).failure = held.failure
    } else if (this.#successes > held.successes || this.#records.count <= 1) {
      held.isOvertaken = true
      held.time = LATER
      this.#heldTimes = undefined
    }
  }

  /** Undefined if the queue has caught up, or waits for a timer. */
  #nextOf(queue: Queue): Step | undefined {
    const { state, host } = this.#keyed
    const record = this.#records.first(queue)
    if (record?.kind === 'keyBy') return record
    const slot = state.windows?.firstOverdue(queue, record?.closedUpTo ?? this.closedUpTo)
    if (slot !== undefined) return { kind: 'closed', queue, key: queue, slot }
    const timer = host.timers?.next(queue)
    const isFirst = timer !== undefined && timer.at <= (record?.at ?? LATER)
    if (isFirst && this.#host.clock?.hasPassed(timer.at)) return timer
    // A partition that is full would not read what the timer waits for.
    if (record !== undefined && (!isFirst || this.isFull)) return record
    host.timers?.schedule(queue)
    if (record !== undefined) this.#behindTimer.add(queue)
    else {
      this.#behindTimer.delete(queue)
      this.#held.delete(queue)
      this.#heldTimes = undefined
    }
    return undefined
  }

  #resume(queue: Queue): void {
    if (this.#behindTimer.delete(queue)) this.ready.set(queue, 0)
  }

  #becameFull(): void {
    for (const queue of this.#behindTimer) this.#resume(queue)
    const failing = [...this.#held].filter(([, { failure }]) => failure !== undefined)
    if (this.#hasWarned || failing.length === 0) return
    this.#hasWarned = true
    const { settings, host } = this.#keyed
    warn(
      `Partition ${host.task.partition} of ${settings.owner} holds ${this.#records.count} records for ${failing.length} keys that fail, and reads no more until some succeed. With 'retry: { attempts }' they become dead letters.`,
    )
  }

  /** From now on the step's queue is held. */
  #hold(step: Step): Held {
    const { settings, state, host } = this.#keyed
    const { windowing } = settings
    const held = this.#heldOf(step.queue)
    let time = 'time' in step ? step.time : LATER
    if (step.kind === 'closed' && step.slot.window !== undefined && windowing !== undefined) {
      // Otherwise it was rolled back, and its records make it again.
      if (host.task.store.get(step.slot.id) !== undefined) state.windows?.setOverdue(step.slot)
      time = timeOf(windowing, limitOf(windowing, step.slot.window))
    }
    held.isBeforeKeyBy = step.kind === 'keyBy'
    if (held.isOvertaken || time >= held.time) return held
    held.time = time
    const { all = LATER, beforeKeyBy = LATER } = this.#heldTimes ?? {}
    this.#heldTimes &&= {
      all: Math.min(all, time),
      beforeKeyBy: held.isBeforeKeyBy ? Math.min(beforeKeyBy, time) : beforeKeyBy,
    }
    return held
  }

  #heldOf(queue: Queue): Held {
    const known = this.#held.get(queue)
    if (known !== undefined) return known
    const held = {
      since: this.#keyed.host.task.client.doors.clock.now(),
      successes: this.#successes,
      time: LATER,
      isBeforeKeyBy: false,
      isOvertaken: false,
      failure: undefined,
    }
    this.#held.set(queue, held)
    this.ready.set(queue, 0)
    return held
  }

  #now(): number {
    return this.#keyed.host.task.client.doors.clock.timestamp()
  }
}
