// The changes of a run's status, which need no function. Pure.
//
//   notStarted ──start──▶ running ◀──▶ waiting ──▶ completed, failed or cancelled ──expire──▶ notStarted
//                          ▲   ▲          │                    │
//                          │   └─continue─┘                    │
//                          └───────────────retry───────────────┘ (only failed)
//
// With `startOn`, a signal also leads from `notStarted` and from each end to a new run, unless the run `awaitsRetry`.

import { codeOf, invalid, messageOf, unpackThrown } from '@actorlog/runtime/actors'
import { summaryOf, summaryWithCauses } from '@actorlog/stateful-engine/messages'
import { keyOf } from '../function/calls.ts'
import type { End } from '../function/execution.ts'
import type { RunMessage } from '../store/kind.ts'
import {
  type BufferedSignal,
  type Entry,
  failedOutcome,
  type Outcome,
  type Parent,
  RULES,
  type RunState,
  thrownOutcome,
} from '../store/records.ts'
import { type Changes, CONTINUATION, EXPIRY } from './changes.ts'
import { addParent, answerParent, cancelChild, mayCancel, outlivesFailure } from './children.ts'
import { awaitsRetry, isUnfinished, waitingSignalText } from './failed-runs.ts'
import { clearJournal, reopenFailedSteps } from './journal.ts'
import {
  carrySignalsOver,
  checkRoom,
  refuseRequests,
  storeRequest,
  storeSignal,
} from './signals.ts'

const KEEP_MS = 7 * 24 * 3_600_000
const ADVICE = "To have such a signal start the next run, name it in the option 'startOn'."

/** Stores what the message brings. Returns whether the function has to learn of it. */
export function accept(changes: Changes, message: RunMessage): boolean {
  const { state, settings, now } = changes.run
  if (state.status === 'notStarted') startByLeftSignals(changes)
  switch (message.type) {
    case 'start': {
      const [token, input, parent] = message.args
      if (typeof token !== 'string' || typeof input !== 'object' || parent === undefined)
        throw new TypeError(
          `${changes.label} is a run of a workflow: start it with workflow(…).start().`,
        )
      if (parent !== null) addParent(changes, parent, state.status === 'notStarted')
      if (state.status !== 'notStarted') return false
      Object.assign(state, { status: 'running', token, version: settings.version, startedAt: now })
      state.rules = RULES
      state.hasStrictRules = true
      state.bytes += changes.write(changes.keys.input, input)
      changes.timers.set(EXPIRY, null)
      changes.hasStarted = true
      break
    }
    case 'signal':
      storeSignal(changes, message.args[0], message.args[1])
      if (isActive(state)) break
      if (settings.startOn.includes(message.args[0]) && !awaitsRetry(changes)) {
        startBySignal(changes)
        break
      }
      checkRoom(changes)
      if (state.status === 'notStarted') expireLater(changes)
      else if (awaitsRetry(changes)) reportWaiting(changes, message.args[0])
      else {
        const text = `The signal '${message.args[0]}' has come after the run's end, so nothing receives it. ${ADVICE}`
        changes.unreceived = [1, text]
      }
      break
    case 'resume':
      if (state.endedAt !== null && hasNextRun(changes) && !awaitsRetry(changes))
        startBySignal(changes)
      break
    case 'request':
      return storeRequest(changes, ...message.args)
    case 'cancel': {
      const [parent] = message.args
      if (state.endedAt !== null || (parent && !mayCancel(changes, parent))) return false
      if (state.cancellation !== 'none') return false
      state.cancellation = 'requested'
      if (state.status === 'notStarted') expireLater(changes)
      break
    }
    case 'retry':
      retry(changes, message.args[0])
      break
    case 'expire':
      return !isActive(state) && expire(changes)
  }
  return isActive(state)
}

/** Returns whether a new run takes its place. */
function expire(changes: Changes): boolean {
  const { state, settings } = changes.run
  // Again and again, since a later release may set `keep`.
  if (settings.keepMs === undefined && awaitsRetry(changes)) expireLater(changes)
  else if (hasWaitingRun(changes)) startBySignal(changes)
  else {
    changes.isDeleted = true
    if (state.signals.length > 0) changes.warn(unreceivedText(state))
  }
  return isActive(state)
}

/** Whether a signal would have started the next run, if this one did not await a retry. */
export function hasWaitingRun(changes: Changes): boolean {
  const { signals, endedAt } = changes.run.state
  const isLate = (it: BufferedSignal): boolean =>
    it.at >= (endedAt ?? 0) && it.serial !== changes.run.state.startedBy && startsRun(changes, it)
  return (hasNextRun(changes) || signals.some(isLate)) && awaitsRetry(changes)
}

function reportWaiting({ mistakes, label, run }: Changes, signal: string): void {
  const text = `${label}: ${waitingSignalText(run.settings.name, run.id, signal)}`
  mistakes.push({ text, level: 'warning' })
}

/** The function is over. `open` has the entries that it leaves. */
export function finish(changes: Changes, end: End, open: Iterable<Entry>): void {
  const { state, now } = changes.run
  for (const entry of open) abandon(changes, entry, end)
  changes.isFunctionOver = true
  state.open = []
  delete state.isFinishing
  if ('next' in end) return continueAsNew(changes, end.next)
  let result = end
  state.status = 'completed'
  delete state.awaitsRetry
  if ('error' in end) {
    const cause = unpackThrown(end.error)
    const isCancelled = state.cancellation === 'thrown' && codeOf(cause) === 'ACTOR_CANCELLED'
    const text = `${changes.label} has failed: ${summaryOf(messageOf(cause))}`
    state.status = isCancelled ? 'cancelled' : 'failed'
    state.error = isCancelled ? null : summaryWithCauses(cause)
    if (!isCancelled) state.awaitsRetry = end.awaitsRetry ?? isUnfinished(end)
    result = isCancelled ? { error: end.error } : failedOutcome(text, end.error)
  }
  // Only a retry needs it.
  if (state.status !== 'failed') delete state.endedAfter
  changes.write(changes.keys.result, result)
  changes.result = result
  state.endedAt = now
  for (const parent of state.parents.splice(0)) answerParent(changes, parent, result)
  refuseRequests(changes)
  expireLater(changes)
  const [first] = state.signals
  if (first === undefined) return
  if (awaitsRetry(changes)) reportWaiting(changes, first.name)
  else if (hasNextRun(changes)) changes.timers.set(CONTINUATION, now)
  else {
    const others = state.signals.length > 1 ? ` and ${state.signals.length - 1} more` : ''
    const text = `The run has ended without receiving the signal '${first.name}'${others}.`
    changes.unreceived = [
      state.signals.length,
      startsRun(changes, first) ? text : `${text} ${ADVICE}`,
    ]
  }
}

export function startsRun({ run }: Changes, { name, request }: BufferedSignal): boolean {
  return request === undefined && run.settings.startOn.includes(name)
}

/** Not if the run has left the very signal that has started it, or runs would follow each other without end. */
function hasNextRun(changes: Changes): boolean {
  const { signals, startedBy } = changes.run.state
  const next = signals.find((it) => startsRun(changes, it))
  return next !== undefined && next.serial !== startedBy
}

/** Before any other message, so that the signals of a deleted run keep their order. */
function startByLeftSignals(changes: Changes): void {
  const signals = changes.read<BufferedSignal[] | undefined>(changes.keys.leftSignals)
  if (signals === undefined) return
  changes.writes.set(changes.keys.leftSignals, null)
  Object.assign(changes.run.state, { signals, serial: signals.at(-1)?.serial })
  startBySignal(changes)
}

/** The new run takes the place of one that has ended, and keeps its signals. */
function startBySignal(changes: Changes): void {
  const { state, now, nextSequence } = changes.run
  if (state.endedAt !== null) state.cancellation = 'none'
  state.token = keyOf(state.token, `${changes.label} ${now} ${nextSequence()}`)
  state.startedBy = state.signals.find((it) => startsRun(changes, it))?.serial ?? 0
  beginAgain(changes, {})
  Object.assign(state, { startedAt: now, endedAt: null, error: null })
  delete state.progress
  delete state.warnings
  changes.writes.set(changes.keys.result, null)
  changes.timers.set(EXPIRY, null)
}

/** The function will not get this entry's outcome. `end` is given if the function has ended. */
export function abandon(changes: Changes, entry: Entry, end: End = {}): void {
  if (entry.dueAt !== undefined) changes.timers.set(entry.number, null)
  if (!outlivesFailure(entry, end)) cancelChild(changes, entry)
}

function isActive({ status }: RunState): boolean {
  return status === 'running' || status === 'waiting'
}

/** A timer begins the function, so that one which only continues cannot keep its partition busy. */
function continueAsNew(changes: Changes, input: Outcome): void {
  beginAgain(changes, input)
  changes.timers.set(CONTINUATION, changes.run.now)
}

function beginAgain(changes: Changes, input: Outcome): void {
  const { state, settings, now } = changes.run
  clearJournal(changes)
  state.bytes = changes.write(changes.keys.input, input) + carrySignalsOver(changes)
  // The new token gives its steps new keys, and tells the messages for the old journal apart.
  const token = keyOf(state.token, 'continued')
  Object.assign(state, { status: 'running', token, version: settings.version, continuedAt: now })
  state.rules = RULES
  state.hasStrictRules = true
  if (state.cancellation === 'thrown') state.cancellation = 'none'
  delete state.endedAfter
}

function retry(changes: Changes, parent: Parent | undefined): void {
  const { status } = changes.run.state
  // A parent takes a final answer as it is. Only a person retries a run that has refused.
  const isReopened = parent === undefined ? status === 'failed' : awaitsRetry(changes)
  if (isReopened) reopen(changes)
  if (parent === undefined) return
  if (status !== 'notStarted') return addParent(changes, parent, isReopened)
  // To start it again would repeat its finished steps.
  const deleted = invalid(`${changes.label} has been deleted, so it cannot be retried.`)
  answerParent(changes, parent, thrownOutcome(deleted))
}

function reopen(changes: Changes): void {
  const { state } = changes.run
  reopenFailedSteps(changes)
  Object.assign(state, { status: 'running', endedAt: null, error: null })
  delete state.endedAfter
  // Code that no longer fails goes further.
  delete state.drawn
  changes.writes.set(changes.keys.result, null)
  changes.timers.set(EXPIRY, null)
}

function expireLater({ timers, run }: Changes): void {
  timers.set(EXPIRY, run.now + (run.settings.keepMs ?? KEEP_MS))
}

function unreceivedText({ status, signals }: RunState): string {
  const why =
    status === 'notStarted'
      ? "It was not started within the time that 'keep' gives"
      : "It has ended, and the time that 'keep' gives is over"
  const first = `'${signals[0]?.name}'`
  return signals.length === 1
    ? `${why}, so the signal ${first}, which it has not received, is deleted.`
    : `${why}, so ${signals.length} signals that it has not received are deleted, the first being ${first}.`
}
