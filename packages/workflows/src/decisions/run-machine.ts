// Decides what one message does to a run. It has no clock, no I/O and no promise, and calls no code of the user's:
// it asks for the function to be loaded or given an outcome, and is told what that has done. Pure.
//
//   message ──▶ load ──▶ loaded ──▶ deliver ──▶ advanced ──▶ deliver ──▶ … ──▶ nothing: `changes` is complete
//
// What the function may still do depends on its phase, which follows from the stored state:
//
//   working ──cancel──▶ cancelling ──nothing runs: the error is thrown──▶ working
//      └──the function ends, and nothing goes on beside it──▶ ending ──no uncancellable step is left──▶ over

import { unpackThrown } from '@actorlog/runtime/actors'
import { summaryWithCauses } from '@actorlog/stateful-engine/messages'
import {
  type Call,
  callId,
  describeCall,
  isWaitedFor,
  type StepWork,
  signalsOf,
} from '../function/calls.ts'
import type { Delivery, End, Report } from '../function/execution.ts'
import { OpenEntries, type OpenEntry } from '../replay/open-entries.ts'
import type { EndedAttempt, RunMessage } from '../store/kind.ts'
import { type Entry, type Outcome, type RunState, thrownOutcome } from '../store/records.ts'
import { Changes, type RunInput } from './changes.ts'
import {
  callRun,
  cancelChild,
  cancelledOutcome,
  childOutcome,
  givenUpOutcome,
  outlivesFailure,
  retryChild,
} from './children.ts'
import { withUnhandled } from './failed-runs.ts'
import { addEntries, endEntry, fullError, isReserveUsed } from './journal.ts'
import { abandon, accept, finish, startsRun } from './lifecycle.ts'
import {
  checkRoom,
  handlerAbandoned,
  handlerEnded,
  hasEarlierSignal,
  isUnanswered,
  markLeftSignals,
  takeSignal,
} from './signals.ts'

/** What the machine is told. */
export type RunEvent =
  | RunMessage
  | {
      readonly type: 'loaded'
      readonly open: OpenEntries
      readonly report: Report
      readonly isReplayed: boolean
    }
  | { readonly type: 'advanced'; readonly report: Report }
  /** In place of 'loaded': the function keeps ending its thread or process. */
  | { readonly type: 'refused'; readonly error: unknown }

/** What it needs next. */
export type RunNeed = 'load' | Delivery | undefined

const OPEN_SHOWN = 10
const ERRORS_KEPT = 5
const SHOWN_ERROR_LENGTH = 300

/** One for each message. */
export class RunMachine {
  readonly changes: Changes
  readonly #state: RunState
  /** The outcomes that are known, in the order in which the function is to get them. */
  readonly #due: [OpenEntry, Outcome][] = []
  #open = new OpenEntries()
  #message: RunMessage | undefined
  #hadFailed = false

  constructor(run: RunInput) {
    this.changes = new Changes(run)
    this.#state = run.state
  }

  decide(event: RunEvent): RunNeed {
    const { changes } = this
    switch (event.type) {
      case 'loaded':
        this.#open = event.open
        // No attempt at its steps may be queued.
        if (event.isReplayed || this.#message?.type === 'resume') this.#reviewSteps()
        return this.#goOn(event.report, this.#message)
      case 'advanced':
        return this.#goOn(event.report, undefined)
      case 'refused': {
        const entries = changes.readEntries()
        const open = entries.filter(({ end }) => end === undefined)
        for (const entry of entries)
          if (isUnanswered(changes, entry)) handlerAbandoned(changes, entry)
        return void finish(changes, thrownOutcome(event.error), open)
      }
      default:
        this.#message = event
        this.#hadFailed = this.#state.status === 'failed'
        return accept(changes, event) ? 'load' : undefined
    }
  }

  get #phase(): 'working' | 'cancelling' | 'ending' {
    if (this.#state.endedAfter !== undefined) return 'ending'
    return this.#state.cancellation === 'requested' ? 'cancelling' : 'working'
  }

  /** Whether the entry goes on in this phase. One that does not is neither begun nor given its own outcome. */
  #goesOn({ call }: OpenEntry): boolean {
    const phase = this.#phase
    if (phase === 'working') return true
    if (phase === 'cancelling' && this.changes.hasStarted) return false
    return call.type === 'send' || (call.type === 'step' && !call.isCancellable)
  }

  #goOn(report: Report, message: RunMessage | undefined): RunNeed {
    const { changes } = this
    const { end } = report
    this.#note(report)
    if (message !== undefined) this.#apply(message, report)
    if (end !== undefined && this.#phase !== 'ending' && !this.#workGoesOn(report)) this.#end(end)
    const refusal = addEntries(changes, report.calls, (entry, call) => {
      const repeats = this.#open.leftOut.get(callId(entry))
      if (repeats !== undefined) entry.repeats = repeats
      this.#begin({ entry, call })
    })
    if (refusal !== undefined) return refusal
    if (isReserveUsed(this.#state))
      return this.#finish(end ?? thrownOutcome(fullError(changes)), report)
    if (this.#phase === 'cancelling' && this.#due.length === 0 && this.#cancel()) {
      for (const open of this.#open.all.values()) this.#due.push([open, cancelledOutcome(changes)])
    }
    const [due, outcome] = this.#due.shift() ?? []
    if (due !== undefined && outcome !== undefined) return this.#deliver(due, outcome)
    if (end !== undefined && this.#phase === 'ending' && !this.#hasStep((it) => this.#goesOn(it)))
      return this.#finish(end, report)
    const next = this.#phase === 'working' ? this.#conditionOrSignal(report) : undefined
    if (next !== undefined) return next
    if (this.#state.cancellation !== 'thrown' || end !== undefined || this.#open.active.size > 0)
      return this.#rest(report)
    changes.warn(
      'The run was cancelled while its function awaited a promise of its own, so its catch and finally have not run. Wait with this.condition() instead.',
    )
    return this.#finish(cancelledOutcome(changes), report)
  }

  #note({ changed, progress, answers, mistakes, drawn }: Report): void {
    const { changes } = this
    const state = this.#state
    if (drawn !== undefined) state.drawn = { ...drawn, token: state.token, after: state.outcomes }
    else if (state.drawn !== undefined) delete state.drawn
    for (const call of changed) this.#open.update(call)
    if (progress !== undefined) this.#state.progress = Object(progress).value
    for (const [entry, outcome] of answers) handlerEnded(changes, entry, outcome)
    for (const { text, level } of mistakes) changes.warn(text, level)
  }

  /** The part of a message that concerns an entry. */
  #apply({ type, args }: RunMessage, report: Report): void {
    const { changes } = this
    const find = (number: number, token: string): OpenEntry | undefined =>
      token === this.#state.token ? this.#open.all.get(number) : undefined
    if (type === 'signal' || type === 'request') checkRoom(changes, this.#open, report)
    else if (type === 'cancel') this.#reviewSteps()
    else if (type === 'retry') this.#retryAll(report)
    else if (type === 'attempted') {
      const open = find(args[0].number, args[0].token)
      if (open !== undefined) this.#attempted(open, args[0])
    } else if (type === 'childEnded') {
      const open = find(args[1], args[0])
      if (open !== undefined && this.#goesOn(open))
        this.#due.push([open, childOutcome(changes, open.entry, args[2])])
      else if (open !== undefined) changes.save(Object.assign(open.entry, { cancellation: 'done' }))
    } else if (type === 'due') {
      const open = find(args[0], this.#state.token)
      if (open?.entry.type === 'step') changes.setDue(open.entry, undefined)
      else if (open !== undefined && this.#goesOn(open)) this.#timeUp(open)
    }
  }

  /** A lost receive whose signal has come in time does not time out. It gets that signal if it is waited for again. */
  #timeUp(open: OpenEntry): void {
    if (!hasEarlierSignal(this.changes, open)) return void this.#due.push([open, {}])
    open.entry.lastSerial ??= this.#state.serial
    this.changes.save(open.entry)
    this.#open.overdue.add(open)
  }

  #attempted(open: OpenEntry, { startedAt, outcome, pauseMs }: EndedAttempt): void {
    const { changes } = this
    const { keys, run, writes } = changes
    const { entry } = open
    entry.attempts = (entry.attempts ?? 0) + 1
    if ('error' in outcome) {
      const error = summaryWithCauses(unpackThrown(outcome.error))
      const failed = { attempt: entry.attempts, startedAt, endedAt: run.now, error }
      entry.errors = [...(entry.errors ?? []), failed].slice(-ERRORS_KEPT)
      if (pauseMs === null && this.#phase === 'ending')
        changes.warn(`After the function's end, ${describeCall(entry)} has failed: ${error}`)
    } else writes.set(keys.askLog(entry.number), null).set(keys.checkpoint(entry.number), null)
    if (!this.#goesOn(open)) changes.save(entry)
    else if (pauseMs === null) this.#due.push([open, outcome])
    else changes.setDue(entry, run.now + pauseMs)
  }

  #retryAll(report: Report): void {
    for (const open of this.#open.all.values()) this.#retry(open, report)
    const { end, runningHandlers } = report
    const [running] = runningHandlers
    if (!this.#hadFailed || running === undefined || end === undefined || 'error' in end) return
    const text = `The function had ended before the retry, so its result or next input lacks what its handler '${running.name}' does from now on.`
    this.changes.warn(text, 'warning')
  }

  #retry(open: OpenEntry, { end }: Report): void {
    const { entry } = open
    const isLeft = end !== undefined && ('error' in end || !isWaitedFor(open.call, this.#state))
    if (entry.type === 'step') this.changes.setDue(entry, undefined)
    else if (!this.#hadFailed || isLeft) return
    else if (entry.child === undefined || !this.#goesOn(open)) this.#begin(open)
    else if (entry.type === 'child' && (entry.cancellation === undefined || !open.call.hasLost))
      retryChild(this.changes, entry)
    else this.#due.push([open, givenUpOutcome(this.changes, entry)])
  }

  #begin(open: OpenEntry): void {
    const { changes } = this
    const { entry, call } = open
    this.#open.add(open)
    if (call.type === 'step') entry.sequence = changes.run.nextSequence()
    else if (!this.#goesOn(open)) {
      if (call.type === 'child') entry.cancellation = 'done'
    } else if ('args' in call) {
      // A retry starts a child that the function's failure has kept from starting.
      delete entry.cancellation
      callRun(changes, entry, call)
      if (call.type === 'send') this.#due.push([open, {}])
    } else {
      const dueAt = entry.dueAt ?? call.dueAt?.(changes.run.now)
      if (dueAt !== undefined) return changes.setDue(entry, dueAt)
    }
    changes.save(entry)
  }

  #deliver(open: OpenEntry, outcome: Outcome): Delivery {
    this.#open.delete(open)
    return endEntry(this.changes, open.entry, [open.call], outcome)
  }

  #conditionOrSignal(report: Report): Delivery | undefined {
    // Another receive or a handler has taken its signal.
    for (const open of this.#open.overdue)
      if (!hasEarlierSignal(this.changes, open)) return this.#deliver(open, {})
    const [call, outcome] = report.met ?? []
    const met = call && this.#open.of(call)
    if (met !== undefined && outcome !== undefined) {
      this.changes.setDue(met.entry, undefined)
      return this.#deliver(met, outcome)
    }
    return report.end === undefined ? takeSignal(this.changes, this.#open, report) : undefined
  }

  /** Returns whether the error is to be thrown: only once nothing runs, so that no compensation overtakes a step. */
  #cancel(): boolean {
    const all = [...this.#open.all.values()]
    for (const { entry } of all) cancelChild(this.changes, entry)
    const isBusy = (it: OpenEntry): boolean => this.#goesOn(it) || it.entry.cancellation === 'sent'
    if (this.changes.run.isAttempting() || all.some(isBusy)) return false
    this.#state.cancellation = 'thrown'
    return true
  }

  /**
   * After the function's end, the steps and children that have not lost a race finish. So does a handler that has
   * begun, for as long as that depends on no further signal or time.
   */
  #workGoesOn({ end = {}, runningHandlers, calls, met }: Report): boolean {
    if ('error' in end) return false
    const all = [...calls, ...[...this.#open.active].map(({ call }) => call)]
    const has = (type: Call['type']): boolean => all.some((it) => it.type === type && !it.hasLost)
    if (this.#phase === 'working' && all.some((it) => isWaitedFor(it, this.#state))) return true
    return (
      runningHandlers.size > 0 && (met !== undefined || has('step') || has('child') || has('send'))
    )
  }

  #end(end: End): void {
    this.#state.endedAfter = this.#state.outcomes
    this.#reviewSteps()
    for (const open of this.#open.all.values())
      if (!this.#goesOn(open)) abandon(this.changes, open.entry, end)
  }

  #finish(end: End, report: Report): undefined {
    const { runningHandlers, hasLosers } = report
    const { changes } = this
    const open = [...this.#open.all.values()]
    const { endedAfter = 0 } = this.#state
    const left = open.filter(
      ({ call, entry }) =>
        !call.hasLost && signalsOf(call).length === 0 && !outlivesFailure(entry, end),
    )
    // A sleep or a condition in the background is left on purpose, unless it was called only just now.
    const isWork = ({ type, after }: Entry): boolean =>
      type === 'step' || type === 'child' || after >= endedAfter
    const first = left.find(({ entry }) => isWork(entry)) ?? left[0]
    if (first !== undefined) {
      const others = left.length > 1 ? ` and ${left.length - 1} more calls` : ''
      const text = `The function has ended without waiting for ${describeCall(first.entry)}${others}, which it has thereby given up. ${'next' in end ? 'continueAsNew() ends it at once, so call that after the try of a finally. ' : ''}Await each call, as in Promise.all(items.map(…)), or give a step 'cancellable: false'.`
      const isMeant = !isWork(first.entry) || (hasLosers && first.entry.after < endedAfter)
      changes.warn(text, isMeant ? 'status' : 'event')
    }
    const parked = new Set(open.flatMap(({ call }) => (call.hasLost ? signalsOf(call) : [])))
    const missed =
      'next' in end
        ? undefined
        : this.#state.signals.find((it) => parked.has(it.name) && !startsRun(changes, it))
    if (missed !== undefined)
      changes.warn(
        `The signal '${missed.name}' was not handled, as its receive had lost a race, and no callback of that receive has run. To set a flag whenever it comes, use this.on().`,
      )
    for (const entry of runningHandlers) handlerAbandoned(changes, entry)
    // A run whose steps or children a cancellation has stopped has not done its work, whatever the function returned.
    const isStopped =
      this.#state.cancellation === 'requested' &&
      !('error' in end || 'next' in end) &&
      left.some(({ call }) => call.type !== 'send' && isWaitedFor(call, this.#state))
    if (isStopped) this.#state.cancellation = 'thrown'
    finish(
      changes,
      isStopped ? cancelledOutcome(changes) : withUnhandled(changes, end, report),
      open.map(({ entry }) => entry),
    )
    return undefined
  }

  /** Nothing more is at hand. Sets what the status shows, and which steps are to be attempted. */
  #rest({ handlers, hasReadNow, end }: Report): undefined {
    const { changes } = this
    const state = this.#state
    const isEnding = this.#phase === 'ending'
    state.status = this.#open.steps.size > 0 ? 'running' : 'waiting'
    if (end === undefined) delete state.isFinishing
    else state.isFinishing = true
    state.open = []
    for (const open of isEnding ? this.#open.steps : this.#open.active) {
      if (state.open.length >= OPEN_SHOWN) break
      if (isEnding && !this.#goesOn(open)) continue
      const { type, name, errors } = open.entry
      const error = errors?.at(-1)?.error.slice(0, SHOWN_ERROR_LENGTH)
      for (const each of type === 'receive' ? signalsOf(open.call) : [name])
        state.open.push({ type, name: each, ...(error && { error }) })
    }
    for (const name of isEnding ? [] : handlers.keys()) state.open.push({ type: 'handler', name })
    state.open.splice(OPEN_SHOWN)
    markLeftSignals(changes, this.#open)
    changes.hasSteps = this.#hasStep((open) => this.#workOf(open) !== undefined)
    changes.isAtStart = state.outcomes === 0 && state.continuedAt === undefined && !hasReadNow
    for (const number of changes.entries) {
      const open = this.#open.all.get(number)
      const work = open && this.#workOf(open)
      changes.attempts.set(number, open && work ? { entry: open.entry, work } : null)
    }
    return undefined
  }

  /** Undefined unless the entry is a step that is to be attempted now. */
  #workOf(open: OpenEntry): StepWork | undefined {
    const { call, entry } = open
    return call.type === 'step' && entry.dueAt === undefined && this.#goesOn(open)
      ? call
      : undefined
  }

  #hasStep(test: (open: OpenEntry) => boolean): boolean {
    for (const open of this.#open.steps) if (test(open)) return true
    return false
  }

  #reviewSteps(): void {
    for (const { entry } of this.#open.steps) this.changes.entries.add(entry.number)
  }
}
