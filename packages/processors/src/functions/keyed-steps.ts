// Calls a processor's functions with the states of a key: in each window of a record, when one closes, and for a timer.

import { bytesOf } from '@actorlog/io-node/byte-strings'
import {
  ActorError,
  type Contents,
  invalid,
  isThenable,
  messageOf,
  UnreceivedStates,
} from '@actorlog/runtime/actors'
import { holdError } from '@actorlog/stateful-engine/handlers'
import { isPlainObject } from '@actorlog/stateful-engine/state'
import { type DecodedRecord, inputNamed, rekeyed } from '../records/decoding.ts'
import { keyIn } from '../records/repartition-record.ts'
import { keyHeaders } from '../records/shown-keys.ts'
import type { CloseStep, RecordStep, TimerStep } from '../records/steps.ts'
import {
  limitOf,
  type Slot,
  slotOf,
  type TimeWindow,
  timeOf,
  WindowFinder,
} from '../records/windows.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { KeyedState } from '../store/keyed-state.ts'
import { lateHeaders, prepareForDeadLetter } from './dead-letters.ts'
import { guarded } from './guarded-call.ts'
import { closeJoined, firstUnmatched, joinRecord } from './join.ts'
import type { ContextHost, StepContext } from './step-context.ts'

/** Thrown to have a step taken back and run again at once. That is no failure. */
export class StepRepetition extends Error {}

/** A record that is decoded. A class, so that V8 does not pretenure it. */
export class Handled {
  readonly step: RecordStep
  readonly record: DecodedRecord
  readonly time: number

  constructor(step: RecordStep, record: DecodedRecord, time: number) {
    this.step = step
    this.record = record
    this.time = time
  }
}

/** The part of a task that has state. What its methods return is awaited if it is a promise. */
export class KeyedSteps {
  readonly settings: ProcessorSettings
  readonly state: KeyedState
  readonly host: ContextHost
  readonly #windows = new WindowFinder()
  readonly #unreceived = new UnreceivedStates()

  constructor(settings: ProcessorSettings, state: KeyedState, host: ContextHost) {
    this.settings = settings
    this.state = state
    this.host = host
  }

  /** Each call of a function gets a record of its own, since a state may keep it. The codecs must be prepared. */
  decode({ kind, key, raw }: Pick<RecordStep, 'kind' | 'key' | 'raw'>): DecodedRecord {
    const { inputs, repartition } = this.settings
    const topic = inputNamed(inputs, raw.topic) ?? inputs[0]
    const isRekeyed = kind === 'record' && key !== null && repartition !== undefined
    return isRekeyed ? rekeyed(topic, raw, keyIn(key)) : raw.decoded(topic)
  }

  handle(context: StepContext, step: RecordStep, record: DecodedRecord): unknown {
    const { windowing, steps } = this.settings
    const { time } = context
    const { key, closedUpTo } = step
    context.key = record.key
    if (!this.settings.isStateful && windowing === undefined)
      return steps.process?.call(context, undefined, record)
    this.host.eventTimes.see(step.raw.timestampMs, time)
    if (windowing === undefined)
      return this.#process(context, record, slotOf(windowing, key, undefined))
    const handled = new Handled(step, record, time)
    if ('gapMs' in windowing) {
      const alone = { window: { start: time, end: time }, merged: [] }
      const found = steps.join
        ? undefined
        : this.state.windows?.sessionAt(key, time, windowing.gapMs)
      const { window, merged } = found ?? alone
      if (limitOf(windowing, window) <= closedUpTo) return this.late(context, handled, [window])
      if (steps.join !== undefined) return joinRecord(this, context, handled, windowing)
      return this.#inSession(context, record, slotOf(windowing, key, window), merged)
    }
    const windows = this.#windows.at(windowing, time)
    if ((windows[0]?.end ?? 0) > closedUpTo) return this.#inWindows(context, handled, windows, 0)
    const missed = windows.filter(({ end }) => end <= closedUpTo).map((window) => ({ ...window }))
    return context.next(this.late(context, handled, missed), () =>
      this.#inWindows(context, handled, windows, missed.length),
    )
  }

  /** Passes a record to `late`, or else keeps it among the dead letters. */
  late(
    context: StepContext,
    { step, record, time }: Handled,
    missed: readonly TimeWindow[],
  ): unknown {
    const { late, join } = this.settings.steps
    const { task, effects } = this.host
    context.window = missed.at(-1)
    if (late !== undefined) return late.call(context, record, missed)
    const prepared = prepareForDeadLetter(this.settings, task, effects.destinations)?.catch(
      (cause) => {
        const text = `The record is late, and its dead letter cannot be written: ${messageOf(cause)}`
        throw new ActorError('ACTOR_FAILED', text, { cause })
      },
    )
    return context.next(prepared, () =>
      effects.keepLate(step.raw, [
        ...lateHeaders(join !== undefined, time, missed),
        ...keyHeaders(step, this.settings),
      ]),
    )
  }

  /** The next step for a window that has closed. */
  closeStepOf(slot: Slot): CloseStep {
    const { key } = slot
    const unmatched = this.settings.steps.unmatched && firstUnmatched(this.state, slot)
    return { kind: 'closed', queue: key, key, slot, unmatched }
  }

  close(context: StepContext, { slot }: CloseStep): unknown {
    const { steps, windowing } = this.settings
    const { window } = slot
    if ((steps.closed ?? steps.unmatched) === undefined || !window || !windowing)
      return this.state.delete(slot)
    const last = timeOf(windowing, limitOf(windowing, window))
    context.window = window
    context.time = context.lookupTime = last
    // A result belongs to its window in the next processor too. An own event time may be none that a topic accepts.
    if (!this.host.eventTimes.isOwn) context.timestamp = Math.max(0, last)
    if ('gapMs' in windowing && steps.join) return closeJoined(this, context, slot, windowing)
    const state = this.state.take(slot)
    return this.#withKey(context, slot.key, (key) =>
      steps.closed?.call(context, state, { ...window, key }),
    )
  }

  fire(context: StepContext, { key, at, timer }: TimerStep): unknown {
    const { handlers, steps, owner } = this.settings
    const { timers, task } = this.host
    const slot = slotOf(undefined, key, undefined)
    if (timer === undefined) {
      this.state.delete(slot)
      return timers?.used(key, undefined)
    }
    const handler = handlers.get(timer.message)
    if (handler === undefined)
      throw holdError(
        'handler',
        invalid(`There is no handler '${timer.message}' in 'on' of ${owner}.`),
      )
    const { args = [] } = timers?.take(key, task.client.doors.clock.timestamp()) ?? {}
    context.isDeleted = false
    return this.#withKey(context, key, () => {
      const state = steps.state && this.state.touch(slot)
      const { guard } = this.state.shape
      const before = guard.before(state)
      const result = handler.call(context, state, ...args)
      const holder = this.state.holderOf(slot)
      return context.next(guarded(guard, timer.message, holder, state, before, result), () => {
        timers?.finish(key, context.busyMs)
        return context.isDeleted ? this.#processed(context, slot) : timers?.keep(key, at)
      })
    })
  }

  #withKey(context: StepContext, key: string | null, next: (key: unknown) => unknown): unknown {
    const { repartition, inputs } = this.settings
    const [{ key: codec }] = inputs
    const isNew = repartition !== undefined && key !== null
    const bytes = key === null ? null : bytesOf(key)
    return context.next(isNew || codec.prepareDecode?.(bytes, this.host.task.signal), () => {
      context.key = isNew ? keyIn(key) : codec.decode(bytes)
      return next(context.key)
    })
  }

  #inWindows(
    context: StepContext,
    handled: Handled,
    windows: readonly TimeWindow[],
    from: number,
  ): unknown {
    const { key } = handled.step
    for (let at = from; at < windows.length; at++) {
      const window = windows[at]
      const open = window && this.state.windows?.slotIn(key, window)
      // The user's functions get the window, and all keys share those of the finder.
      const slot = open ?? slotOf(this.settings.windowing, key, window && { ...window })
      const result = this.#process(
        context,
        at === 0 ? handled.record : this.decode(handled.step),
        slot,
      )
      if (isThenable(result))
        return context.next(result, () => this.#inWindows(context, handled, windows, at + 1))
    }
    return undefined
  }

  #inSession(
    context: StepContext,
    record: DecodedRecord,
    slot: Slot,
    merged: readonly Slot[],
  ): unknown {
    const { steps, owner } = this.settings
    const [earlier, later] = merged.map((each) => this.state.take<object>(each))
    context.window = slot.window
    return context.next(later && steps.merge?.call(context, earlier, later), (result) => {
      if (isPlainObject(result) && result !== earlier)
        throw invalid(
          `'merge' of ${owner} must change its first state in place, and return no other.`,
        )
      if (earlier !== undefined) this.state.put(slot, earlier)
      return this.#process(context, record, slot)
    })
  }

  #process(context: StepContext, record: DecodedRecord, slot: Slot): unknown {
    const { steps } = this.settings
    context.window = slot.window
    context.isDeleted = false
    const { guard } = this.state.shape
    const state = steps.state && this.state.touch(slot)
    const before = guard.before(state)
    const contents = this.#unreceived.before(state, before)
    const returned = steps.process?.call(context, state, record)
    if (typeof returned === 'object' && !isThenable(returned) && !context.isDeleted)
      this.#checkReturned(returned, state, contents, [record, ...(context.found ?? [])])
    const holder = this.state.holderOf(slot)
    const result = guarded(guard, 'process', holder, state, before, returned, record)
    return context.nextWith(result, this.#processed, slot)
  }

  #checkReturned(
    result: object | null,
    state: unknown,
    before: Contents | undefined,
    given: unknown[],
  ): void {
    if (result === null || typeof state !== 'object' || state === null) return
    const verdict = this.#unreceived.verdictOn({ result, state, before, given })
    if (verdict === 'repeat') throw new StepRepetition('The step runs again, to check its state.')
    if (verdict === 'sound') return
    const text = `'process' of ${this.settings.owner} has returned a new state, which nobody receives. Change the state in place, as with Object.assign(state, next). If that object is no state, do not return it.`
    throw new ActorError('ACTOR_INVALID_STATE', text)
  }

  readonly #processed = (context: StepContext, slot: Slot): void => {
    if (context.isDeleted && this.settings.isStateful) this.state.delete(slot)
    this.host.timers?.used(slot.key, context.isDeleted ? undefined : context.now)
  }
}
