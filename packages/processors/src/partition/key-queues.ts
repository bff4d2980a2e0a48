// Runs the steps of a partition so that a failure stays with its key.
//
// A state is changed in place, and serialized only when many steps are settled together. So after a failure its key is
// rolled back to the store, with all that it has sent since, and its records since then are blocked. A
// blocked key settles
// after each step, which finds the step that fails, and repeats only that one from then on.
import { isInstance } from '@actorlog/runtime/actors'
import { warn } from '@actorlog/stateful-engine/cluster'
import { holdReasonOf, isRetried, RetryPauses } from '@actorlog/stateful-engine/handlers'
import type { BlockedKey, FetchedPlace } from '@actorlog/stateful-engine/program'
import type { Attempts } from '../functions/attempts.ts'
import { type KeyedSteps, StepRepetition } from '../functions/keyed-steps.ts'
import { carriedRecord } from '../records/repartition-record.ts'
import {
  inputQueue,
  ownQueue,
  placeOf,
  type Queue,
  type RecordStep,
  type Step,
} from '../records/steps.ts'
import { limitOf, timeOf } from '../records/windows.ts'
import { BlockedRecords } from '../store/blocked-records.ts'
import { FailingSteps } from '../store/failing-steps.ts'
import type { UnblockOrder } from '../store/unblock-orders.ts'
import type { Progress } from '../time/progress.ts'
import type { RecordClock } from '../time/record-clock.ts'
import {
  type Failure,
  failedAttemptOf,
  failingStepOf,
  giveUp,
  reportFailure,
  skippedFailure,
} from './failures.ts'
import type { OrderListener } from './order-watch.ts'
import { UnsettledRecords } from './unsettled-records.ts'

/** As `Logic.step`. */
export type Stepped = boolean | Promise<boolean>

/** A queue that is behind the others. */
interface Blocked {
  /** By the monotonic clock. */
  readonly since: number
  /** The number of steps that had succeeded by then. */
  readonly successes: number
  /** The earliest event time of its steps; infinite once time no longer waits for it. */
  time: number
  /** The same, however long it has failed. A declared chain waits for that. */
  firstTime: number
  /** The earliest time at which its steps look tables up. */
  lookupTime: number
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
  /** A key fails, so a person may order to retry or skip it. */
  watchOrders(): void
}

const LATER = Number.POSITIVE_INFINITY
/** With more blocked than this, the partition takes no further record. */
const BLOCKED_KEYS_MAX = 10_000
const BLOCKED_RECORDS_MAX = 1_000_000
const BLOCKED_BYTES_MAX = 256 * 1024 * 1024
/** So that the engine sees a transaction grow large while the one before commits, and little has to be repeated. */
const CHANGED_MAX = 20_000
const UNSETTLED_MAX = 50_000
const UNSETTLED_BYTES_MAX = 8 * 1024 * 1024

/** One for each task. */
export class KeyQueues implements OrderListener {
  /** No window takes a time before this any more: the watermark, less the grace. */
  closedUpTo: number
  /** When blocked queues go on. One that waits for a timer is not in it. */
  readonly pauses: RetryPauses<Queue> = new RetryPauses()
  /** Whether the last step has failed. */
  hasJustFailed = false
  readonly #host: QueueHost
  readonly #keyed: KeyedSteps
  readonly #records: BlockedRecords
  readonly #failing: FailingSteps
  readonly #blocked = new Map<Queue, Blocked>()
  /** Those whose first record comes after a timer that may not fire yet. */
  readonly #behindTimer = new Set<Queue>()
  readonly #unsettled: UnsettledRecords
  #successes = 0
  #blockedTimes: { readonly all: number; readonly beforeKeyBy: number } | undefined
  #hasWarned = false

  constructor(host: QueueHost, closedUpTo: number) {
    this.closedUpTo = closedUpTo
    this.#host = host
    this.#keyed = host.keyed
    const hasKeyBy = host.keyed.settings.repartition !== undefined
    this.#unsettled = new UnsettledRecords(hasKeyBy ? carriedRecord : (it) => it)
    const { store, partition } = host.keyed.host.task
    this.#records = new BlockedRecords(store, host.keyed.state.headers)
    this.#records.restore((step) => this.#block(step))
    this.#failing = new FailingSteps(store, host.keyed.state.headers, partition)
    // A window or a timer that fails has no record that would block its queue.
    for (const { queue } of this.#failing.all) this.#blockedOf(queue)
  }

  obey({ command, sequence, attempts }: UnblockOrder): void {
    const failing = this.#failing.withSequence(sequence)
    if (failing === undefined || (command === 'retry' && failing.attempts > attempts)) return
    if (command === 'skip') this.#failing.skip(failing)
    this.pauses.end(failing.queue)
    this.#keyed.host.task.wake()
  }

  /** The earliest event time that a blocked step will send with, and that of those which `keyBy` has yet to take. */
  get blockedTimes(): { readonly all: number; readonly beforeKeyBy: number } {
    if (this.#blockedTimes !== undefined) return this.#blockedTimes
    let [all, beforeKeyBy] = [LATER, LATER]
    for (const { time, isBeforeKeyBy } of this.#blocked.values()) {
      all = Math.min(all, time)
      if (isBeforeKeyBy) beforeKeyBy = Math.min(beforeKeyBy, time)
    }
    this.#blockedTimes = { all, beforeKeyBy }
    return this.#blockedTimes
  }

  /** The earliest event time of a blocked step, also of those that time no longer waits for. */
  get failingTime(): number {
    let time = LATER
    for (const { firstTime } of this.#blocked.values()) time = Math.min(time, firstTime)
    return time
  }

  /** The earliest time at which a blocked step looks tables up. */
  get firstLookupTime(): number {
    let time = LATER
    for (const { lookupTime } of this.#blocked.values()) time = Math.min(time, lookupTime)
    return time
  }

  /** When the first timer of any key is due. The timers of a blocked key are not among those that can fire. */
  get firstTimerAt(): number {
    const { timers } = this.#keyed.host
    if (timers === undefined) return LATER
    let at = timers.due.nextAt
    for (const queue of this.#blocked.keys()) at = Math.min(at, timers.next(queue)?.at ?? LATER)
    return at
  }

  /** As in `Logic`. */
  get blockedKeys(): { readonly held: number; readonly retrying: number } {
    const held = this.#failing.all.filter(({ status }) => status === 'held').length
    return { held, retrying: this.#failing.count - held }
  }

  /** As in `Logic`. */
  listBlocked(limit: number): BlockedKey[] {
    const oldest = this.#failing.all.sort((a, b) => a.since - b.since).slice(0, limit)
    return oldest.map(({ key, decodedKey, status, handler, error, since }) => {
      return { key: decodedKey ?? key, status, handler, error, since }
    })
  }

  /** For the progress. */
  get figures(): Pick<Progress, 'blockedKeys' | 'waitingRecords'> {
    return {
      blockedKeys: this.#failing.count || undefined,
      waitingRecords: this.#records.count || undefined,
    }
  }

  get hasFailing(): boolean {
    return this.#failing.count > 0
  }

  get hasBlocked(): boolean {
    return this.#blocked.size > 0
  }

  /** Whether so much has changed that it must be settled. */
  get isLarge(): boolean {
    const { state, host } = this.#keyed
    if (state.changedCount === 0 && this.#unsettled.count === 0) return false
    return (
      state.changedCount >= CHANGED_MAX ||
      state.changedBytes >= host.task.roomBytes ||
      this.#unsettled.sizeBytes >= UNSETTLED_BYTES_MAX ||
      this.#unsettled.count >= UNSETTLED_MAX
    )
  }

  /** Whether the partition must take no further record. */
  get isFull(): boolean {
    if (this.#blocked.size === 0) return false
    const { count, sizeBytes } = this.#records
    return (
      this.#blocked.size >= BLOCKED_KEYS_MAX ||
      count >= BLOCKED_RECORDS_MAX ||
      sizeBytes >= BLOCKED_BYTES_MAX
    )
  }

  /** Runs a record that was taken from its input, or queues it behind the others of its key. */
  handle(step: RecordStep, place: FetchedPlace | undefined): Stepped {
    const { timers } = this.#keyed.host
    const isBlocked = this.#blocked.size > 0 && this.#blocked.has(step.queue)
    if (!isBlocked && !(step.kind === 'record' && timers && timers.due.dueAt(step.key) <= step.at))
      return this.#run(step, undefined, place)
    // Otherwise a failure would roll back steps that are in no queue.
    if (!isBlocked) this.settle()
    this.#block(step)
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
    if (!slot) return false
    const step = this.#keyed.closeStepOf(slot)
    if (!this.#blocked.has(slot.key)) return this.#run(step, undefined)
    this.#block(step)
    return true
  }

  /** The timer that is due first. */
  fireNext(): Stepped {
    const { timers } = this.#keyed.host
    if (timers === undefined || this.#host.clock?.hasPassed(timers.due.nextAt) !== true)
      return false
    const key = timers.due.take() ?? null
    const step = this.#blocked.has(key) ? void this.#resume(key) : timers.next(key)
    return step === undefined || this.#run(step, undefined)
  }

  /** The next step of a blocked queue whose pause is over. */
  retryNext(): Stepped {
    const queue = this.#blocked.size === 0 ? undefined : this.pauses.takeDue(this.#now())
    if (queue === undefined) return false
    const blocked = this.#blocked.get(queue)
    const step = this.#nextOf(queue)
    if (blocked === undefined || step === undefined) return true
    this.pauses.end(queue)
    const skipped = this.#failing.skippedAt(queue, placeOf(step))
    const failure = skipped === undefined ? blocked.failure : skippedFailure(skipped)
    if (failure?.isFinal === true && failure.place === placeOf(step))
      return giveUp(this.#keyed, step, failure).then(
        () => this.#gaveUp(step, blocked, failure),
        (error: unknown) => this.#failed(step, blocked, error, false),
      )
    if (!('raw' in step)) return this.#run(step, blocked)
    const retry = (timed: RecordStep): Stepped =>
      this.#host.coversTime(timed.lookupTime) && this.#run(timed, blocked)
    const timed = this.#host.attempts.timedAnew(step)
    return timed instanceof Promise ? timed.then(retry) : retry(timed)
  }

  /** Passes the states to the store. Returns the keys that were rolled back instead, with the reasons. */
  settle(): ReadonlyMap<Queue, unknown> {
    const { state, host } = this.#keyed
    const errors = state.flush(host.task.hasBacklog)
    if (errors.size > 0) this.#rollBack(new Set(errors.keys()))
    host.effects.settle()
    this.#unsettled.clear()
    return errors
  }

  /** `place` is that of a record that comes from its input, and may change a state. */
  #run(step: Step, blocked: Blocked | undefined, place?: FetchedPlace): Stepped {
    const failure = blocked?.failure
    const attempt =
      failure !== undefined && failure.place === placeOf(step) ? failure.attempts + 1 : 1
    let running: Promise<void> | undefined
    try {
      running = this.#host.attempts.attempt(step, attempt)
    } catch (error) {
      return this.#failed(step, blocked, error)
    }
    if (running === undefined) return this.#succeeded(step, blocked, place)
    return running.then(
      () => this.#succeeded(step, blocked, place),
      (error: unknown) => this.#failed(step, blocked, error),
    )
  }

  /** A record whose join has failed with one other record is still joined with the rest. */
  #gaveUp(step: Step, blocked: Blocked, { pair }: Failure): Stepped {
    if (pair === undefined || step.kind !== 'record') return this.#succeeded(step, blocked)
    this.#records.replaceFirst({ ...step, skippedPairs: [...(step.skippedPairs ?? []), pair] })
    blocked.failure = undefined
    this.#failing.clear(step.queue)
    return true
  }

  #succeeded(step: Step, blocked: Blocked | undefined, place?: FetchedPlace): Stepped {
    this.hasJustFailed = false
    if (blocked !== undefined) {
      const errors = this.settle()
      if (errors.has(step.queue)) return this.#failed(step, blocked, errors.get(step.queue))
      if ('raw' in step) this.#records.removeFirst(step.queue)
      if (blocked.failure?.place === placeOf(step)) blocked.failure = undefined
      if (this.#failing.of(step.queue)?.place === placeOf(step)) this.#failing.clear(step.queue)
      return true
    }
    this.#successes++
    if (step.kind === 'record' && place !== undefined) this.#unsettled.add(step, place)
    return true
  }

  #failed(step: Step, before: Blocked | undefined, error: unknown, mayGiveUp = true): Stepped {
    const { settings, state, host } = this.#keyed
    const { retry } = settings
    const { pair } = this.#host.attempts
    this.#host.attempts.failed(error)
    host.task.signal.throwIfAborted()
    this.hasJustFailed = true
    if (settings.isStateful && step.kind !== 'keyBy') {
      state.rollBack(new Set([step.queue]))
      this.#rollBack(new Set([step.queue]))
    }
    const blocked = this.#block(step)
    if (before === undefined && 'raw' in step) this.#records.add(step)
    this.settle()
    if (isInstance(error, StepRepetition)) return true
    const place = placeOf(step)
    const byPair = blocked.failure?.place === place ? blocked.failure.byPair : new Map()
    const attempts: number = (byPair.get(pair) ?? 0) + 1
    byPair.set(pair, attempts)
    const isHeld = holdReasonOf(error) !== undefined
    const decided = (retries: boolean): true => {
      blocked.failure = { place, attempts, error, pair, byPair, isFinal: !retries }
      if (retries) {
        this.#failing.note(failingStepOf(this.#keyed, step, blocked.failure))
        this.#host.watchOrders()
      }
      // A skip that has come during the attempt does not wait for the pause.
      const isSkipped = mayGiveUp && this.#failing.skippedAt(step.queue, place) !== undefined
      if (retries && !isSkipped) this.pauses.begin(step.queue, retry, attempts, this.#now())
      else this.pauses.end(step.queue)
      // Ever more seldom: the attempts 1, 2, 4, 8 and so on.
      if (retries && (attempts & (attempts - 1)) === 0)
        reportFailure(this.#keyed, step, blocked.failure)
      if (!isHeld) this.#overtakeIfLasting(step, blocked)
      if (before === undefined && this.isFull) this.#becameFull()
      return true
    }
    if (isHeld || !mayGiveUp) return decided(true)
    const failed = failedAttemptOf(settings, step, { attempts, error })
    const retries = isRetried(host.task.thread, retry, failed)
    return typeof retries === 'boolean' ? decided(retries) : retries.then(decided)
  }

  /** The states of these queues are those of the store again. */
  #rollBack(queues: ReadonlySet<Queue>): void {
    this.#keyed.host.effects.rollBack(queues)
    for (const queue of queues) this.#blockedOf(queue)
    for (const step of this.#unsettled.takeOf(queues)) {
      this.#block(step)
      this.#records.add(step)
    }
    this.#keyed.host.task.wake()
  }

  /** Event time waits for a failure that passes, and for one of all keys, but not for good for a single key. */
  #overtakeIfLasting(step: Step, blocked: Blocked): void {
    const { settings, host } = this.#keyed
    if (host.task.client.doors.clock.now() - blocked.since < 2 * settings.idleMs) return
    const isKeyless = step.key === null && (step.queue === inputQueue(null) || !settings.isStateful)
    if ('raw' in step && isKeyless && step.queue !== ownQueue(step.raw)) {
      // Nothing but the order in the partition ties the records without a key to each other.
      this.#records.removeFirst(step.queue)
      this.pauses.end(step.queue)
      const alone = { ...step, queue: ownQueue(step.raw) }
      this.#records.add(alone)
      this.#block(alone).failure = blocked.failure
      this.#failing.move(step.queue, alone.queue)
    } else if (this.#successes > blocked.successes || this.#records.count <= 1) {
      // In a declared chain, no timeout may make a record late in the processor's own windows either.
      if (step.kind === 'keyBy' && settings.writers.size > 0) return
      blocked.isOvertaken = true
      blocked.time = LATER
      this.#blockedTimes = undefined
    }
  }

  /** Undefined if the queue has caught up, or waits for a timer. */
  #nextOf(queue: Queue): Step | undefined {
    const { state, host } = this.#keyed
    const record = this.#records.first(queue)
    if (record?.kind === 'keyBy') return record
    const slot = state.windows?.firstOverdue(queue, record?.closedUpTo ?? this.closedUpTo)
    if (slot !== undefined) return this.#keyed.closeStepOf(slot)
    const timer = host.timers?.next(queue)
    const isFirst = timer !== undefined && timer.at <= (record?.at ?? LATER)
    if (isFirst && this.#host.clock?.hasPassed(timer.at)) return timer
    // A partition that is full would not read what the timer waits for.
    if (record !== undefined && (!isFirst || this.isFull)) return record
    host.timers?.schedule(queue)
    // A new owner learns only after a while that the timer which fails is due.
    const isTimerFailing = timer !== undefined && this.#failing.of(queue)?.place === placeOf(timer)
    if (record !== undefined || isTimerFailing) this.#behindTimer.add(queue)
    else {
      this.#failing.clear(queue)
      this.#behindTimer.delete(queue)
      this.#blocked.delete(queue)
      this.#blockedTimes = undefined
    }
    return undefined
  }

  #resume(queue: Queue): void {
    if (this.#behindTimer.delete(queue)) this.pauses.end(queue)
  }

  #becameFull(): void {
    for (const queue of this.#behindTimer) this.#resume(queue)
    const failing = [...this.#blocked].filter(([, { failure }]) => failure !== undefined)
    if (this.#hasWarned || failing.length === 0) return
    this.#hasWarned = true
    const { settings, host } = this.#keyed
    warn(
      `Partition ${host.task.partition} of ${settings.owner} keeps ${this.#records.count} records for ${failing.length} keys that fail, and reads no more until some succeed. With 'retry: { attempts }' they become dead letters.`,
    )
  }

  /** From now on the step's queue is blocked. */
  #block(step: Step): Blocked {
    const { settings, state, host } = this.#keyed
    const { windowing } = settings
    const blocked = this.#blockedOf(step.queue)
    let time = 'time' in step ? step.time : LATER
    if (step.kind === 'closed' && step.slot.window !== undefined && windowing !== undefined) {
      // Otherwise it was rolled back, and its records make it again.
      if (host.task.store.get(step.slot.id) !== undefined) state.windows?.setOverdue(step.slot)
      time = timeOf(windowing, limitOf(windowing, step.slot.window))
    }
    blocked.isBeforeKeyBy = step.kind === 'keyBy'
    blocked.firstTime = Math.min(blocked.firstTime, time)
    blocked.lookupTime = Math.min(blocked.lookupTime, 'lookupTime' in step ? step.lookupTime : time)
    if (blocked.isOvertaken || time >= blocked.time) return blocked
    blocked.time = time
    const { all = LATER, beforeKeyBy = LATER } = this.#blockedTimes ?? {}
    this.#blockedTimes &&= {
      all: Math.min(all, time),
      beforeKeyBy: blocked.isBeforeKeyBy ? Math.min(beforeKeyBy, time) : beforeKeyBy,
    }
    return blocked
  }

  #blockedOf(queue: Queue): Blocked {
    const known = this.#blocked.get(queue)
    if (known !== undefined) return known
    const blocked = {
      since: this.#keyed.host.task.client.doors.clock.now(),
      successes: this.#successes,
      time: LATER,
      firstTime: LATER,
      lookupTime: LATER,
      isBeforeKeyBy: false,
      isOvertaken: false,
      failure: undefined,
    }
    this.#blocked.set(queue, blocked)
    this.pauses.end(queue)
    return blocked
  }

  #now(): number {
    return this.#keyed.host.task.client.doors.clock.timestamp()
  }
}
