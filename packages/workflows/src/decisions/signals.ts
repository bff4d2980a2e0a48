// The signals and asks that a run has stored, and the answers to the asks. Pure.
import { ActorError, invalid, isRefusal, messageOf, unpackThrown } from '@actorlog/runtime/actors'
import { summaryOf } from '@actorlog/stateful-engine/messages'
import { canonicalHash, encodeValue } from '@actorlog/stateful-engine/state'
import { signalsOf } from '../function/calls.ts'
import type { Delivery, Report } from '../function/execution.ts'
import { handledOf } from '../replay/differences.ts'
import type { OpenEntries, OpenEntry } from '../replay/open-entries.ts'
import { JOURNAL_BYTES_MAX, SIGNALS_MAX } from '../store/limits.ts'
import {
  type BufferedSignal,
  type Entry,
  type Outcome,
  type Request,
  thrownOutcome,
} from '../store/records.ts'
import type { Changes } from './changes.ts'
import { failsRun } from './failed-runs.ts'
import { endEntry, newEntry } from './journal.ts'

/** Begins the id of an ask with an idempotency key. */
const KEYED = 'k'
/** The callers of one such ask. Earlier ones have given up. */
const REPLIES_MAX = 100
const DROP_EVERY_MS = 3_600_000
const KEYS_KEPT_MS = 24 * 3_600_000
const FAILS_AT_END = ' (The run will fail at its end. To turn a signal down, throw a RefusalError.)'

export function storeSignal(
  changes: Changes,
  name: string,
  value: Outcome,
  request?: string,
): void {
  const { state, now: at } = changes.run
  const serial = ++state.serial
  state.bytes += changes.write(changes.keys.signal(serial), value)
  state.signals.push({ name, at, serial, ...(request && { request }) })
}

/** Throws if the signal that was stored last would have to wait, and has no room. */
export function checkRoom(changes: Changes, open?: OpenEntries, report?: Report): void {
  const { signals, bytes } = changes.run.state
  const last = signals.at(-1)
  if (last === undefined || (signals.length <= SIGNALS_MAX && bytes <= JOURNAL_BYTES_MAX)) return
  if (open !== undefined && report !== undefined && isWanted(last, open, report)) return
  const text = `${changes.label} has no room for the signal '${last.name}'. A run keeps ${SIGNALS_MAX} signals that it has not received, and ${JOURNAL_BYTES_MAX} bytes in all.`
  throw new ActorError('ACTOR_OVERLOADED', text, { outcome: 'not-written' })
}

/** Gives the oldest signal that is waited for to its receive, or else to its handler. */
export function takeSignal(
  changes: Changes,
  open: OpenEntries,
  report: Report,
): Delivery | undefined {
  const signal = changes.run.state.signals.find((it) => isWanted(it, open, report))
  if (signal === undefined) return undefined
  const { name, request } = signal
  const value = removeSignal(changes, signal)
  const receive = request === undefined ? open.receiveOf(name) : undefined
  if (receive === undefined) {
    const count = (report.handlers.get(name)?.count ?? 0) + 1
    const entry = newEntry(changes, { type: 'handler', name, count, drawn: report.drawn })
    return endEntry(changes, { ...entry, ...(request && { request }) }, [], value)
  }
  const { entry, call } = receive
  open.delete(receive)
  changes.setDue(entry, undefined)
  return endEntry(changes, entry, [call], 'names' in call ? { value: { name, ...value } } : value)
}

/** Whether a signal that came before the receive's timeout is stored. */
export function hasEarlierSignal({ run }: Changes, { entry, call }: OpenEntry): boolean {
  const [names, last] = [signalsOf(call), entry.lastSerial ?? run.state.serial]
  return run.state.signals.some((it) => !it.request && it.serial <= last && names.includes(it.name))
}

/** The function waits for something else. Marks the signals that its lost receives with callbacks would take. */
export function markLeftSignals({ run }: Changes, open: OpenEntries): void {
  const { signals } = run.state
  const hasLost = signals.length > 0 && open.all.size > open.active.size
  const lost = hasLost ? [...open.all.values()].filter(({ call }) => call.hasLost) : []
  const names = new Set(lost.flatMap(({ call }) => (call.hasCallback ? signalsOf(call) : [])))
  for (const signal of signals) {
    if (signal.request === undefined && names.has(signal.name)) signal.isLeft = true
    else if (signal.isLeft) delete signal.isLeft
  }
}

/**
 * Returns whether it is new, and waits for a handler. Otherwise its caller gets an answer now or with the first
 * one.
 */
export function storeRequest(
  changes: Changes,
  name: string,
  value: Outcome,
  key: string | null,
): boolean {
  const { state, now: at, reply = '' } = changes.run
  const id = key === null ? `r${reply}` : KEYED + key
  const hash = canonicalHash([name, value])
  const known = changes.read<Request | undefined>(changes.keys.request(id))
  let answer = known?.answer
  if (known !== undefined && known.hash !== hash)
    answer = refusal(`The idempotency key was used for another ask to ${changes.label}.`)
  else if (known === undefined && state.status === 'notStarted')
    answer = refusal(`${changes.label} was not started, so it cannot answer '${name}'.`)
  else if (known === undefined && state.endedAt !== null)
    answer = refusal(`${changes.label} cannot answer '${name}': its status is ${state.status}.`)
  if (answer !== undefined) changes.replies.push([reply, answer])
  else {
    const replies = [...(known?.replies ?? []), reply].slice(-REPLIES_MAX)
    changes.write(changes.keys.request(id), { name, hash, at, replies })
    if (known === undefined) storeSignal(changes, name, value, id)
  }
  return answer === undefined && known === undefined
}

/** A handler has ended. The error of one without a caller is a warning. */
export function handlerEnded(changes: Changes, entry: Entry, outcome: Outcome): void {
  const { name, request } = entry
  const { state } = changes.run
  changes.amend(entry, { handled: handledOf(entry, outcome, state.outcomes, state) })
  const cause = 'error' in outcome ? unpackThrown(outcome.error) : undefined
  if (request === undefined) {
    const effect = failsRun(changes, outcome) ? FAILS_AT_END : ''
    if ('error' in outcome)
      changes.warn(`The handler of the signal '${name}' has failed: ${summaryOf(cause)}${effect}`)
    return
  }
  const text = `${changes.label} failed in '${name}': ${summaryOf(messageOf(cause))}`
  const failure = (): Outcome =>
    isRefusal(cause) ? outcome : thrownOutcome(new ActorError('ACTOR_FAILED', text, { cause }))
  answer(changes, request, 'error' in outcome ? failure() : outcome)
}

export function isUnanswered(changes: Changes, { request }: Entry): boolean {
  const stored = request && changes.read<Request | undefined>(changes.keys.request(request))
  return typeof stored === 'object' && stored.answer === undefined
}

/** The function is over, and this handler has not ended. */
export function handlerAbandoned(changes: Changes, { name, request }: Entry): void {
  const text = `The function has ended while its handler '${name}' was still waiting.`
  changes.warn(text)
  const error = new ActorError('ACTOR_FAILED', `${changes.label}: ${text}`, { outcome: 'unknown' })
  if (request !== undefined) answer(changes, request, thrownOutcome(error))
}

/** The run has ended, so the asks that no handler has taken never will be. */
export function refuseRequests(changes: Changes): void {
  for (const signal of [...changes.run.state.signals]) {
    if (signal.request === undefined) continue
    removeSignal(changes, signal)
    const text = `${changes.label} has ended without answering '${signal.name}'.`
    answer(changes, signal.request, refusal(text))
  }
}

/** For a new call of the function. Drops the answers that are old, and returns the bytes of what is kept. */
export function carrySignalsOver(changes: Changes): number {
  const { keys, run } = changes
  const { state, now } = run
  const { answerBytes = 0, answersDroppedAt = 0 } = state
  if (answerBytes > 0 && answersDroppedAt + DROP_EVERY_MS < now) {
    state.answersDroppedAt = now
    for (const key of changes.keysOf(keys.requests)) {
      const request = changes.read<Request>(key)
      if (request.answer === undefined || request.at + KEYS_KEPT_MS >= now) continue
      state.answerBytes = (state.answerBytes ?? 0) - encodeValue(request).length
      changes.writes.set(key, null)
    }
  }
  const sizes = state.signals.map((it) => encodeValue(changes.read(keys.signal(it.serial))))
  return sizes.reduce((sum, { length }) => sum + length, state.answerBytes ?? 0)
}

function answer(changes: Changes, id: string, outcome: Outcome): void {
  const key = changes.keys.request(id)
  const request = changes.read<Request | undefined>(key)
  // A failed run that is retried may end a handler whose caller has had an error.
  if (request === undefined || request.answer !== undefined) return
  for (const reply of request.replies) changes.replies.push([reply, outcome])
  if (!id.startsWith(KEYED)) return void changes.writes.set(key, null)
  const { state } = changes.run
  const bytes = changes.write(key, { ...request, replies: [], answer: outcome })
  state.bytes += bytes
  state.answerBytes = (state.answerBytes ?? 0) + bytes
}

function isWanted({ name, request }: BufferedSignal, open: OpenEntries, report: Report): boolean {
  return report.handlers.has(name) || (request === undefined && open.isReceiving(name))
}

function removeSignal(changes: Changes, signal: BufferedSignal): Outcome {
  const { state } = changes.run
  const key = changes.keys.signal(signal.serial)
  const value = changes.read<Outcome>(key)
  state.signals.splice(state.signals.indexOf(signal), 1)
  state.bytes -= encodeValue(value).length
  changes.writes.set(key, null)
  return value
}

function refusal(text: string): Outcome {
  return thrownOutcome(Object.assign(invalid(text), { outcome: 'not-written' }))
}
