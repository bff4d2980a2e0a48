// Compares what a replay does with what has left the run: its calls with their targets and values, the ends of its
// handlers, and its draws. Pure.
import { isRefusal, unpackThrown } from '@actorlog/runtime/actors'
import { redactedError, summaryOf } from '@actorlog/stateful-engine/messages'
import { canonicalHash, decodeValue, isPlainObject } from '@actorlog/stateful-engine/state'
import { type Call, callId, type Origin, signalsOf, targetOf } from '../function/calls.ts'
import type { Execution } from '../function/execution.ts'
import type {
  Digest,
  Draws,
  Entry,
  Handled,
  Outcome,
  RunState,
  ValueTexts,
} from '../store/records.ts'
import { DRAW_METHODS } from '../store/records.ts'
import type { OpenEntries } from './open-entries.ts'
import { type Change, changeOf, changesOf, detailOf, NO_VALUE, patternOf } from './value-changes.ts'
import {
  bothValues,
  hasRoom,
  storedTextsOf,
  type TextRoom,
  textOf,
  valueIn,
} from './value-texts.ts'

/** One way in which the code does not fit a run. */
export interface Difference {
  /**
   * Three kinds are calls that are added to the run's past. If the run goes on, it leaves out a 'pastSend' and makes a
   * 'pastCall'. An 'unclearSend' could be either.
   */
  readonly kind:
    | 'call'
    | 'target'
    | 'value'
    | 'refusal'
    | 'draws'
    | 'addedCall'
    | 'pastSend'
    | 'pastCall'
    | 'unclearSend'
    | 'lostReceive'
    | 'end'
  readonly entry: Entry | undefined
  /** The field of a value, the method of a draw, or the name and the place of calls in the past. */
  readonly field?: string
  /** Of a value: the paths that differ, each with the kind of its change. */
  readonly pattern?: string
  /** Of a value: one text for each part that has changed, and none for a field that is added or removed. */
  readonly pairs?: readonly string[]
  /** What the replay has in place of the journal's. With `kind`, it is stored when a person accepts it. */
  readonly found?: string
  /** A sentence without its period. It is the same for all runs that differ in this way. */
  readonly cause: string
  /** Of calls in the past: when the function had got to the last of them, unless that was at its beginning. */
  readonly at?: number | undefined
  /** What is particular to this run. */
  readonly detail?: string | undefined
  /** What the code has thrown. */
  readonly error?: unknown
}

/** See `likenessOf`. */
export type Likeness = 'number' | 'target' | 'value'

const FIELDS_MAX = 20
const NAMES_LENGTH_MAX = 400
const ERROR_FIELD_MAX = 100
const READABLE: Readonly<Record<string, unknown>> = {
  true: true,
  false: false,
  null: null,
  undefined,
}
const UNKNOWN_VALUE = 'a value that is stored only as a hash'

export function signatureOf({ kind, found = '' }: Pick<Difference, 'kind' | 'found'>): string {
  return `${kind} ${found}`
}

/** By fields, so that a time in one field does not keep the others from being checked. */
function digestOf(value: unknown): Digest {
  const fields = isPlainObject(value)
    ? Object.entries(value).filter(([, it]) => it !== undefined)
    : []
  const namesLength = fields.reduce((sum, [name]) => sum + name.length, 0)
  if (fields.length === 0 || fields.length > FIELDS_MAX || namesLength > NAMES_LENGTH_MAX)
    return wholeDigestOf(value)
  return Object.fromEntries(fields.map(([name, its]) => [name, wholeDigestOf(its)]))
}

/** A number, a boolean and the like stay readable, so that a hold can show them. */
function wholeDigestOf(value: unknown): number | string {
  const isPlain = value === null || !['object', 'string', 'bigint'].includes(typeof value)
  return isPlain ? String(value) : canonicalHash(value)
}

/**
 * What the journal keeps of a value that leaves the run. There are no texts if the digest is readable, or the run has
 * stored enough of them, which `room` counts.
 */
export function recordOf(value: unknown, room: TextRoom): { digest: Digest; texts?: ValueTexts } {
  const digest = digestOf(value)
  if (!hasRoom(room)) return { digest }
  const hashed: [string, unknown][] = typeof digest === 'number' ? [['', value]] : []
  if (typeof digest === 'object')
    for (const field of Object.keys(digest))
      if (typeof digest[field] === 'number') hashed.push([field, Object(value)[field]])
  return hashed.length === 0 ? { digest } : { digest, texts: storedTextsOf(hashed, room) }
}

/** The input of a child or a start, or the value of a signal. Not a start's token, which is ours. */
export function sentValueOf({ type, args }: Extract<Call, { args: string }>): unknown {
  const decoded = decodeValue<Outcome[]>(args)
  return Object(type === 'child' ? decoded : decoded[1]).value
}

/** What callers tell errors apart by. A message is left out, as it may be reworded, also by Node or a library. */
function errorDigestOf(outcome: Extract<Outcome, { error: unknown }>): Digest {
  const error = unpackThrown(outcome.error)
  // A hold shows the digest. Other errors are redacted already.
  const fields = Object(isRefusal(error) ? redactedError(error) : error)
  const fieldOf = (it: unknown): string =>
    ['string', 'number'].includes(typeof it) ? `${it}`.slice(0, ERROR_FIELD_MAX) : 'none'
  return { name: fieldOf(fields.name), code: fieldOf(fields.code) }
}

export function handledOf(
  { request }: Entry,
  outcome: Outcome,
  after: number,
  room: TextRoom = {},
): Handled {
  if ('error' in outcome) return { after, isRefused: true, answer: errorDigestOf(outcome) }
  if (request === undefined) return { after }
  const { digest: answer, texts } = recordOf(outcome.value, room)
  return texts === undefined ? { after, answer } : { after, answer, texts }
}

/** The journal has the entry, and the code has not called it by then. */
export function missingCall({ calls, end }: Execution, entry: Entry, thrown?: Outcome): Difference {
  const last = [...calls.values()].at(-1)
  const has = `The journal has ${nameOf(entry)}, but this code`
  const failure = end !== undefined && 'error' in end ? end : thrown
  if (failure !== undefined) return throwing('call', entry, `${has} throws before that`, failure)
  const waits = last === undefined ? 'does not get there' : `calls ${nameOf(last)}`
  if (end !== undefined && 'next' in end) {
    const detail = entry.end && 'what the run has received or done since then would be lost'
    return { kind: 'call', entry, cause: `${has} continues as new before that`, detail }
  }
  return { kind: 'call', entry, cause: `${has} ${end === undefined ? waits : 'ends before that'}` }
}

export function compareCall(origin: Origin, entry: Entry, call: Call): Difference[] {
  const draws = compareDraws(entry, entry.drawn, call.drawn)
  if (!('args' in call) || entry.child === undefined) return draws
  const stored = `${entry.child.workflow}/${entry.child.id}`
  const found = `${call.definition.workflow}/${targetOf(origin, call, entry)}`
  if (found !== stored) {
    const cause = `This code gives ${nameOf(entry)} another target`
    const detail = `${found} in place of ${stored}`
    return [...draws, { kind: 'target', entry, found, cause, detail }]
  }
  const cause = `This code sends another value with ${nameOf(entry)}`
  const value = sentValueOf(call)
  const digests = { stored: entry.sent, found: digestOf(value) }
  return [...draws, ...compareValues(entry, digests, cause, { texts: entry.texts, value })]
}

/** What the send shares with the entry of its number: nothing else, its time and target, or its value too. */
export function likenessOf(origin: Origin, entry: Entry, call: Call): Likeness {
  if (!('args' in call) || entry.child === undefined) return 'value'
  const found = `${call.definition.workflow}/${targetOf(origin, call)}`
  const isAccepted = entry.accepted?.includes(signatureOf({ kind: 'target', found }))
  const isTarget = isAccepted || found === `${entry.child.workflow}/${entry.child.id}`
  if (!isTarget || entry.after > call.after) return 'number'
  const isSame = canonicalHash(entry.sent) === canonicalHash(digestOf(sentValueOf(call)))
  return isSame ? 'value' : 'target'
}

/** `outcome` is undefined if the handler has not ended in the replay. */
export function compareHandler(entry: Entry, stored: Handled, outcome?: Outcome): Difference[] {
  const what = messageNameOf(entry)
  if (outcome === undefined) {
    const cause = `The handler has finished with ${what}, but in this code it still waits`
    return [{ kind: 'refusal', entry, found: 'waits', cause }]
  }
  if ('error' in outcome) {
    const cause = `The handler has not refused ${what}, but in this code it throws`
    if (!stored.isRefused) return [throwing('refusal', entry, cause, outcome)]
    const other = `This code refuses ${what} with another error`
    return compareValues(entry, { stored: stored.answer, found: errorDigestOf(outcome) }, other)
  }
  const cause = `The handler has refused ${what}, but in this code it takes it`
  if (stored.isRefused) return [{ kind: 'refusal', entry, found: 'taken', cause }]
  const digests = { stored: stored.answer, found: digestOf(outcome.value) }
  const other = `This code gives another answer to ${what}`
  return compareValues(entry, digests, other, { texts: stored.texts, value: outcome.value })
}

/** A value follows from the number of earlier draws, so with the same numbers each place has the same values. */
export function compareDraws(
  entry: Entry | undefined,
  stored: Entry['drawn'],
  now: Draws | undefined,
): Difference[] {
  if (stored === undefined) return []
  return DRAW_METHODS.flatMap((method): Difference[] => {
    const [before, count] = [stored === 0 ? 0 : (stored[method] ?? 0), now?.[method] ?? 0]
    if (before === count) return []
    const name = method === 'randomUUID' ? method : `this.${method}`
    const cause = `This code calls ${name}() ${count > before ? 'more' : 'less'} often, which changes values that the run has drawn`
    const detail = `${count} calls in place of ${before}${entry ? ` before ${nameOf(entry)}` : ''}`
    return [{ kind: 'draws', entry, field: method, found: `${method} ${count}`, cause, detail }]
  })
}

/**
 * Calls of one name are told apart by their order. So a new one may as well be the journal's last, whose outcome an
 * added call has got. Not so if a failed run is retried, and goes on from where it has failed.
 */
export function compareAddedCalls(
  calls: readonly Call[],
  entries: readonly Entry[],
  isRetried: boolean,
  differences: readonly Difference[],
): Difference[] {
  const byId = new Map(calls.length === 0 ? [] : entries.map((it) => [callId(it), it]))
  return calls.flatMap((call): Difference[] => {
    const entry = byId.get(callId({ ...call, count: call.count - 1 }))
    if (entry === undefined) return []
    // The target and the value of a send or a child show which one it is, if they are the same.
    const isOther = (it: Difference): boolean =>
      isOfValue(it) && it.entry?.type === call.type && it.entry.name === call.name
    if (entry.sent !== undefined && !differences.some(isOther)) return []
    if (isRetried && entry.after < call.after) return []
    const cause = `This code calls ${nameOf(call)} once more, so the journal's could be either call`
    return [
      { kind: 'addedCall', entry, cause, detail: 'if the run goes on, it makes the last one' },
    ]
  })
}

/**
 * For a run without `rules`. Up to 0.9.0, a receive went on after a lost race if its `then` assigned to a variable. The
 * stored state then lists it among what the run waits for. If another receive waits too, that one
 * gets the signal anyway.
 */
export function compareLostReceives(state: RunState, open: OpenEntries): Difference[] {
  const isListedOnly = (signal: string): boolean =>
    !open.isReceiving(signal) &&
    state.open.some(({ type, name }) => type === 'receive' && name === signal)
  return [...open.all.values()].flatMap(({ entry, call }): Difference[] => {
    if (!call.hasLost || !call.hasCallback || !signalsOf(call).some(isListedOnly)) return []
    const cause = `The run waits for the then() of ${nameOf(entry)}, which has lost a race and so would never run`
    const detail = 'pass the receive itself to the race, and call its then() beside that'
    return [{ kind: 'lostReceive', entry, cause, detail }]
  })
}

export function isOfValue({ kind }: Difference): boolean {
  return kind === 'value' || kind === 'target'
}

export function throwing(
  kind: Difference['kind'],
  entry: Entry | undefined,
  text: string,
  outcome: Outcome,
): Difference {
  const error = 'error' in outcome ? redactedError(unpackThrown(outcome.error)) : undefined
  const name = error instanceof Error ? `${error.name}: ` : ''
  return { kind, entry, found: 'throws', cause: `${text}: ${name}${summaryOf(error)}`, error }
}

/** The digests of a stored value and of the one that was found. */
interface Digests {
  readonly stored: Digest
  readonly found: Digest
}

/** The texts of the stored value, and the value that was found. The digest of an error has neither. */
interface Values {
  readonly texts: ValueTexts | undefined
  readonly value: unknown
}

/** One difference for each field of the digests, as their signatures are stored. */
function compareValues(
  entry: Entry,
  { stored, found }: { readonly stored: Digest | undefined; readonly found: Digest },
  cause: string,
  values?: Values,
): Difference[] {
  if (stored === undefined) return []
  const [before, now] = [fieldsOf(stored), fieldsOf(found)]
  return [...new Set([...before.keys(), ...now.keys()])].flatMap((field): Difference[] => {
    if (before.get(field) === now.get(field)) return []
    const changes = changesIn({ stored, found }, field, values)
    const pairs = changes.flatMap(({ path, pair }) => (pair ? JSON.stringify([path, pair]) : []))
    const how = { pattern: patternOf(changes), pairs, detail: detailOf(changes) }
    return [{ kind: 'value', entry, field, found: `${field} ${now.get(field)}`, cause, ...how }]
  })
}

function changesIn({ stored, found }: Digests, field: string, values?: Values): Change[] {
  const { texts = {}, value } = values ?? {}
  const textIn = (name: string) => (Object.hasOwn(texts, name) ? texts[name] : undefined)
  const storedIn = (name: string, digest: number | string): { value: unknown } | undefined => {
    if (typeof digest === 'number') return valueIn(textIn(name), digest)
    return { value: Object.hasOwn(READABLE, digest) ? READABLE[digest] : Number(digest) }
  }
  // Only the stored value has a digest for each field, so the two are compared as wholes.
  if (typeof stored === 'object' && typeof found !== 'object') {
    const fields = Object.entries(stored).map(([name, it]) => [name, storedIn(name, it)] as const)
    if (fields.every(([, it]) => it !== undefined))
      return changesOf([], Object.fromEntries(fields.map(([name, it]) => [name, it?.value])), value)
    const both = () => bothValues('', UNKNOWN_VALUE, textOf(value))
    return [{ path: [], kind: 'unknown', pair: JSON.stringify([stored, found]), values: both }]
  }
  const [path, name] = typeof stored === 'object' ? [[field], field] : [[], '']
  const was = fieldsOf(stored).get(name)
  const is = typeof stored === 'object' ? fieldsOf(found).get(name) : found
  const part: unknown = typeof stored === 'object' ? Object(value)[name] : value
  if (was === undefined) return [changeOf(path, 'added', undefined, part)]
  const pair = JSON.stringify([was, is])
  if (values === undefined)
    return [{ path, kind: 'changed', pair, values: () => bothValues(name, `${was}`, `${is}`) }]
  const whole = storedIn(name, was)
  if (whole !== undefined && is !== undefined) return changesOf(path, whole.value, part)
  if (whole !== undefined) return [changeOf(path, 'removed', whole.value, undefined)]
  const text = textIn(name) ?? UNKNOWN_VALUE
  const both = () => bothValues(name, text, is === undefined ? NO_VALUE : textOf(part))
  if (is === undefined) return [{ path, kind: 'removed', values: both }]
  return [{ path, kind: 'unknown', pair, values: both }]
}

function fieldsOf(digest: Digest): Map<string, number | string> {
  return new Map(typeof digest === 'object' ? Object.entries(digest) : [['', digest]])
}

export function nameOf({ type, name }: Pick<Entry, 'type' | 'name'>): string {
  return `the ${type} '${name}'`
}

/** For the entry of a handler. */
export function messageNameOf({ request, name }: Entry): string {
  return `the ${request === undefined ? 'signal' : 'ask'} '${name}'`
}
