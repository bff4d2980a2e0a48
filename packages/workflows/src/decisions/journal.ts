// Adds entries to a run's journal and ends them, within its limits. Pure.
//
//   small ──half of a limit──▶ warned ──a limit──▶ full (the function gets an error) ──the reserve──▶ the run fails
import { ActorError } from '@actorlog/runtime/actors'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import { type Call, describeCall } from '../function/calls.ts'
import type { Delivery } from '../function/execution.ts'
import { ENTRIES_MAX, JOURNAL_BYTES_MAX, LIMITS, RESERVE } from '../store/limits.ts'
import { type Entry, type Outcome, type RunState, thrownOutcome } from '../store/records.ts'
import type { Changes } from './changes.ts'
import { hasGivenUp } from './failed-runs.ts'

/** A full journal still takes such results: one for each entry fits its reserve. */
const SMALL_RESULT_BYTES = 100

export function newEntry(
  { run }: Changes,
  { type, name, count, drawn }: Pick<Entry, 'type' | 'name' | 'count'> & Pick<Call, 'drawn'>,
): Entry {
  const { state, now } = run
  const number = ++state.entries
  return {
    number,
    type,
    name,
    count,
    after: state.outcomes,
    startedAt: now,
    drawn: drawn ?? 0,
  }
}

/** Calls `begin` for each new entry. If the calls would pass a limit, it returns one error for them all. */
export function addEntries(
  changes: Changes,
  calls: readonly Call[],
  begin: (entry: Entry, call: Call) => void,
): Delivery | undefined {
  const { state } = changes.run
  const [first] = calls
  if (first !== undefined && state.size !== 'full' && shareOf(state, calls) > 1) {
    const entry = { ...newEntry(changes, first), isRefused: true } as const
    markFull(state)
    return endEntry(changes, entry, calls, thrownOutcome(fullError(changes)))
  }
  for (const call of calls) {
    if (isReserveUsed(state)) break
    state.bytes += bytesOf(call)
    begin(newEntry(changes, call), call)
  }
  if (state.size === 'small' && shareOf(state) > 1 / 2) {
    state.size = 'warned'
    changes.warn(`Its journal is half full. ${LIMITS}`)
  }
  return undefined
}

/** Stores the outcome, and returns what the function is to get. */
export function endEntry(
  changes: Changes,
  entry: Entry,
  calls: readonly Call[],
  given: Outcome,
): Delivery {
  const { state, now: at } = changes.run
  let outcome = given
  let encoded = encodeValue(outcome)
  const isResult = (entry.type === 'step' || entry.type === 'child') && entry.isRefused !== true
  // The reserve is for the calls that follow the error, not for those that were open by then.
  const isLate = state.bytes > JOURNAL_BYTES_MAX && entry.number <= (state.fullAt ?? entry.number)
  if (isResult && isLate && encoded.length > SMALL_RESULT_BYTES) {
    markFull(state)
    outcome = thrownOutcome(fullError(changes, `, so ${describeCall(entry)} has lost its outcome`))
    encoded = encodeValue(outcome)
  } else state.bytes += encoded.length
  if (entry.dueAt !== undefined) changes.timers.set(entry.number, null)
  entry.end = { position: ++state.outcomes, at, outcome }
  changes.save(entry)
  // Decoded, so that the function gets now what it gets in a replay.
  return { entry, calls, outcome: decodeValue(encoded), at }
}

export function isReserveUsed(state: RunState): boolean {
  return shareOf(state) > 1 + RESERVE
}

export function fullError({ label }: Changes, effect = ''): ActorError {
  return new ActorError('ACTOR_OVERLOADED', `The journal of ${label} is full${effect}. ${LIMITS}`)
}

/**
 * Takes back the errors of steps and children on which the function has not acted: those since its last call, and those
 * that nothing has handled. A handler that has failed the run may end in another way now.
 */
export function reopenFailedSteps(changes: Changes): void {
  const { state } = changes.run
  const { outcomes } = state
  const entries = changes.readEntries()
  const lastCall = entries.reduce((last, { after }) => Math.max(last, after), 0)
  const actedOn = new Set(entries.flatMap(({ type, after }) => (type === 'handler' ? [] : after)))
  const firstUnhandled = entries.reduce(
    (first, { isUnhandled, end }) => (isUnhandled && end ? Math.min(first, end.position) : first),
    Number.POSITIVE_INFINITY,
  )
  for (const stored of entries) {
    const { end, isUnhandled, ...entry } = stored
    // An unhandled error may have met that condition, as by ending a handler, whose work the result would then lack.
    const isMet = entry.type === 'condition' && end !== undefined && 'value' in end.outcome
    if (isMet && end.position > Math.max(firstUnhandled, lastCall)) changes.save(entry)
    if (entry.type === 'handler' && isUnhandled) changes.save(withoutFailure(stored))
    if (entry.isRefused || end === undefined || !('error' in end.outcome)) continue
    if (entry.type !== 'step' && !hasGivenUp(stored)) continue
    if (isUnhandled ? actedOn.has(end.position) : end.position <= lastCall) continue
    changes.save({ ...entry, attemptsBefore: entry.attempts ?? 0 })
    // The end of a handler may be stored with that position, so no other outcome gets it.
    if (end.position === outcomes && !isUnhandled) state.outcomes--
  }
}

function withoutFailure({ handled, isUnhandled: _, ...entry }: Entry): Entry {
  return handled?.after === undefined ? entry : { ...entry, failedAfter: handled.after }
}

/** Deletes the entries with all that their steps have stored. */
export function clearJournal(changes: Changes): void {
  const { keys, run } = changes
  for (let number = run.state.entries; number > 0; number--)
    for (const kind of ['entry', 'askLog', 'checkpoint', 'interruptions'] as const)
      changes.writes.set(keys[kind](number), null)
  Object.assign(run.state, { entries: 0, outcomes: 0, size: 'small' })
  delete run.state.fullAt
  delete run.state.textLength
}

function markFull(state: RunState): void {
  state.size = 'full'
  state.fullAt ??= state.entries
}

/** Of the journal's limits, with these calls added. */
function shareOf(state: RunState, calls: readonly Call[] = []): number {
  const bytes = calls.reduce((sum, call) => sum + bytesOf(call), state.bytes)
  return Math.max((state.entries + calls.length) / ENTRIES_MAX, bytes / JOURNAL_BYTES_MAX)
}

/** What is sent counts, which keeps the messages of a turn within what one handler may send. */
function bytesOf(call: Call): number {
  return 'args' in call ? call.args.length : 0
}
