// Compares what a replay does with what has left the run: its calls with their targets and values, the ends of its
// handlers, and its draws. Pure.
import { unpackThrown } from '@actorlog/runtime/actors'
import { summaryOf } from '../../messages/outcomes.ts'
import { canonicalHash } from '../../state/fingerprint.ts'
import { isPlainObject } from '../../state/storable.ts'
import { decodeValue } from '../../state/values.ts'
import { type Call, callId, type Origin, targetOf } from '../function/calls.ts'
import type { Execution } from '../function/execution.ts'
import type { Digest, Draws, Entry, Handled, Outcome, ValueTexts } from '../store/records.ts'
import { bothValues, hasRoom, storedTextsOf, type TextRoom, textOf } from './value-texts.ts'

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
    | 'end'
  readonly entry: Entry | undefined
  /** The field of a value, the method of a draw, or the name and the place of calls in the past. */
  readonly field?: string
  /** Of a value: what has become of the field, and its digest in the journal. */
  readonly change?: 'added' | 'removed' | 'changed'
  readonly stored?: number | string | undefined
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

const FIELDS_MAX = 20
const NAMES_LENGTH_MAX = 400
const ERROR_FIELD_MAX = 100
const NO_VALUE = 'nothing'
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
 * What the journal keeps of a value that leaves the run. There are no texts if the digest is readable, or if the run has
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
  const fields = Object(unpackThrown(outcome.error))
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
  return { kind: 'call', entry, cause: `${has} ${end === undefined ? waits : 'ends before that'}` }
}

export function compareCall(origin: Origin, entry: Entry, call: Call): Difference[] {
  const draws = compareDraws(entry, entry.drawn, call.drawn)
  if (!('args' in call) || entry.child === undefined) return draws
  const stored = `${entry.child.workflow}/${entry.child.id}`
  const found = `${call.definition.workflow}/${targetOf(origin, call)}`
  if (found !== stored) {
    const cause = `This code gives ${nameOf(entry)} another target`
    const detail = `${found} in place of ${stored}`
    return [...draws, { kind: 'target', entry, found, cause, detail }]
  }
  const cause = `This code sends another value with ${nameOf(entry)}`
  const value = sentValueOf(call)
  const digests = { stored: entry.sent, found: digestOf(value) }
  return [...draws, ...compareValues(entry, digests, cause, entry.texts, value)]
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
  return compareValues(entry, digests, other, stored.texts, outcome.value)
}

/** A value follows from the number of earlier draws, so with the same numbers each place has the same values. */
export function compareDraws(
  entry: Entry | undefined,
  stored: Entry['drawn'],
  now: Draws | undefined,
): Difference[] {
  if (stored === undefined) return []
  return (['uuid', 'random'] as const).flatMap((method): Difference[] => {
    const [before, count] = [stored === 0 ? 0 : stored[method], now?.[method] ?? 0]
    if (before === count) return []
    const cause = `This code calls this.${method}() ${count > before ? 'more' : 'less'} often, which changes values that the run has drawn`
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

export function isOfValue({ kind }: Difference): boolean {
  return kind === 'value' || kind === 'target'
}

export function throwing(
  kind: Difference['kind'],
  entry: Entry | undefined,
  text: string,
  outcome: Outcome,
): Difference {
  const error = 'error' in outcome ? unpackThrown(outcome.error) : undefined
  const name = error instanceof Error ? `${error.name}: ` : ''
  return { kind, entry, found: 'throws', cause: `${text}: ${name}${summaryOf(error)}`, error }
}

/** `texts` are those of the stored value, and `value` is the one that was found. Readable digests need neither. */
function compareValues(
  entry: Entry,
  { stored, found }: { readonly stored: Digest | undefined; readonly found: Digest },
  cause: string,
  texts: ValueTexts = {},
  value: unknown = undefined,
): Difference[] {
  if (stored === undefined) return []
  const [before, now] = [fieldsOf(stored), fieldsOf(found)]
  return [...new Set([...before.keys(), ...now.keys()])].flatMap((field): Difference[] => {
    const [was, is] = [before.get(field), now.get(field)]
    if (was === is) return []
    const hashed = (Object.hasOwn(texts, field) && texts[field]) || UNKNOWN_VALUE
    const values = bothValues(
      field,
      typeof was === 'number' ? hashed : (was ?? NO_VALUE),
      typeof is === 'number' ? textOf(fieldIn(value, found, field)) : (is ?? NO_VALUE),
    )
    const detail = field === '' ? values : `the field '${field}': ${values}`
    const change = was === undefined ? 'added' : is === undefined ? 'removed' : 'changed'
    const place = { entry, field, change, stored: was } as const
    return [{ kind: 'value', ...place, found: `${field} ${is}`, cause, detail }]
  })
}

function fieldsOf(digest: Digest): Map<string, number | string> {
  return new Map(typeof digest === 'object' ? Object.entries(digest) : [['', digest]])
}

function fieldIn(value: unknown, digest: Digest, field: string): unknown {
  return typeof digest === 'object' ? Object(value)[field] : value
}

export function nameOf({ type, name }: Pick<Entry, 'type' | 'name'>): string {
  return `the ${type} '${name}'`
}

/** For the entry of a handler. */
export function messageNameOf({ request, name }: Entry): string {
  return `the ${request === undefined ? 'signal' : 'ask'} '${name}'`
}
