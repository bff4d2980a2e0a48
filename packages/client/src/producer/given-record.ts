// Checks what a caller gives to the producer, and says what is wrong with it.

import { DATE_OR_INSTANT, type DateOrInstant, epochMsOf } from '@actorlog/io-interfaces'
import { isInstance } from '@actorlog/io-node/errors'
import { PAIRS_FIELD } from '@actorlog/io-node/record-headers'
import { errorCodes } from '@actorlog/protocol'
import type { HeaderPart } from '@actorlog/records'
import { HALF_A_PAIR } from '../codec.ts'
import { ActorlogError, detailOf } from '../errors.ts'
import type { HeadersInput } from '../record-headers.ts'
import type { AnyTopic } from '../topic.ts'
import { meantName, unknownNameError } from '../unknown-options.ts'

export const NO_HEADERS: readonly HeaderPart[] = []

const fieldNames = {
  key: true,
  value: true,
  partition: true,
  headers: true,
  timestamp: true,
} as const
/** A consumed record may be sent on as it is. */
const consumedNames = new Set(['topic', 'offset', 'leaderEpoch', 'rawTimestamp', 'deliveryCount'])
const headersExpected = 'expected { name: value } or [name, value] pairs'
const spreadHeaders =
  "record.headers is no plain object: write [...record.headers, ['name', 'value']], or Object.fromEntries(record.headers)"
const oneRecord = "pass { value: 'text' }, and a key if there is one"
const manyRecords = 'use sendBatch(topic, records) or sendAll(topic, records) for several records'

/** The error of one record of a `sendBatch`, which names that record. */
export function invalidAt(index: number, error: unknown): unknown {
  if (!isInstance(error, ActorlogError)) return error
  return new ActorlogError(error.code, `records[${index}]: ${error.message}`, detailOf(error))
}

/** Throws unless `sendBatch` can take it. */
export function expectArray(given: unknown, lengthMax: number): void {
  if (!Array.isArray(given)) {
    const hint = "pass [{ value: 'text' }]; sendAll takes other iterables, and send one record"
    throw invalid(`records must be an array, not ${kind(given)}`, hint)
  }
  if (given.length <= lengthMax) return
  const message = `sendBatch takes at most ${lengthMax} records, not ${given.length}`
  throw invalid(message, 'use sendAll, which takes any number')
}

/** Throws unless this is a topic's name or the result of `topic()`. */
export function expectTopic(given: AnyTopic | string): void {
  if (typeof given === 'string' || typeof given?.value?.encode === 'function') return
  if (typeof given?.name === 'string' && given.value === undefined) {
    const hint = `describe it as topic('${given.name}', { key: codec.string, value: codec.json() })`
    throw invalid(`the topic '${given.name}' has no codec for its values`, hint)
  }
  throw invalid(
    `a topic must be a name or the result of topic(), not ${kind(given)}`,
    "call send('orders', { value: 'text' })",
  )
}

/** Throws unless `sendAll` can iterate over it. */
export function expectRecords(given: unknown): void {
  const isObject = typeof given === 'object' && given !== null
  if (isObject && (Symbol.iterator in given || Symbol.asyncIterator in given)) return
  throw invalid(
    `records must be an array or another iterable, not ${kind(given)}`,
    "pass [{ value: 'text' }], or use send for one record",
  )
}

/**
 * Throws unless this is a record. Anything else has no `value`, and so would be stored as a tombstone: a list, bytes, a
 * promise, or the application's own object.
 */
export function expectRecord(given: unknown): asserts given is object {
  if (typeof given !== 'object' || given === null) {
    throw invalid(`a record must be an object, not ${kind(given)}`, oneRecord)
  }
  const hasValue = 'value' in given
  if (hasValue && given.value === undefined)
    throw invalid("a record's value is undefined; a tombstone has value: null")
  const tag = hasValue ? 'Object' : tagOf(given)
  if (tag !== 'Object') {
    const hint = tag === 'Array' || tag === 'Set' ? manyRecords : oneRecord
    throw invalid(`a record must be an object with a value, not of type ${tag}`, hint)
  }
  for (const name in given) {
    if (name === 'value' || name === 'key' || Object.hasOwn(fieldNames, name)) continue
    if (!hasValue) throw withoutValue(name)
    if (!consumedNames.has(name) && Reflect.get(given, name) !== undefined)
      throw unknownNameError('a record: unknown option', name, fieldNames)
  }
}

function withoutValue(name: string): ActorlogError {
  const message = `a record has the unknown field ${JSON.stringify(name.slice(0, 100))} and no value`
  if (name === 'messages' || name === 'records') return invalid(message, manyRecords)
  const meant = meantName(name, Object.keys(fieldNames))
  const hint = meant === undefined ? oneRecord : `did you mean '${meant}'?`
  return invalid(message, `${hint}; a tombstone has value: null`)
}

function invalid(message: string, hint?: string): ActorlogError {
  const detail = hint === undefined ? {} : { hint }
  return new ActorlogError('INVALID_ARGUMENT', message, { ...detail, outcome: 'not-written' })
}

/** Copying an array whose memory was transferred throws, which must not happen among the records of other calls. */
export function expectBytes(topic: AnyTopic, part: string, bytes: unknown): Uint8Array {
  if (!isBytes(bytes))
    throw refused(topic, part, `expected a string or bytes, received ${kind(bytes)}`)
  try {
    if (bytes.length === 0) bytes.at(0)
    return bytes
  } catch (cause) {
    throw refused(topic, part, 'its memory was transferred', cause)
  }
}

export function headersOf(
  topic: AnyTopic,
  given: HeadersInput | null | undefined,
): readonly HeaderPart[] {
  if (given === undefined || given === null) return NO_HEADERS
  if (typeof given !== 'object') throw refused(topic, 'headers', headersExpected)
  if (!(Symbol.iterator in given)) {
    const names = Object.keys(given)
    // A promise that was not awaited has no names, and so would pass for no headers.
    const tag = names.length > 0 ? 'Object' : tagOf(given)
    if (tag === 'Promise' || tag === 'Date')
      throw refused(topic, 'headers', `${headersExpected}, received a ${tag}`)
    return names.map((key) => headerOf(topic, key, given[key]))
  }
  return [...given].map((pair) => {
    // A string would be taken apart into its first two characters.
    if (!Array.isArray(pair)) throw refused(topic, 'headers', headersExpected)
    return headerOf(topic, pair[0], pair[1])
  })
}

function headerOf(topic: AnyTopic, key: unknown, value: unknown): HeaderPart {
  if (typeof key !== 'string')
    throw refused(topic, 'headers', `a name must be a string, not ${kind(key)}`)
  if (!key.isWellFormed() || (typeof value === 'string' && !value.isWellFormed()))
    throw refused(topic, `header ${key}`, HALF_A_PAIR)
  if (typeof value === 'string' || value === null) return { key, value }
  if (!Array.isArray(value)) return { key, value: expectBytes(topic, `header ${key}`, value) }
  if (key === PAIRS_FIELD) throw refused(topic, 'headers', spreadHeaders)
  const received = 'a list; to repeat a name, pass [name, value] pairs'
  throw refused(topic, `header ${key}`, `expected a string or bytes, received ${received}`)
}

export function timestampOf(
  given: DateOrInstant | number | bigint | null | undefined,
): number | undefined {
  if (given === undefined || given === null) return undefined
  const timestamp = msOf(given)
  if (timestamp === undefined)
    throw invalid(`invalid record timestamp ${given}: expected ms since 1970, ${DATE_OR_INSTANT}`)
  if (timestamp >= 0 && timestamp <= Number.MAX_SAFE_INTEGER) return timestamp
  throw invalid(`invalid record timestamp ${typeof given === 'bigint' ? given : timestamp}`)
}

/** A timestamp that is not checked yet. Undefined for a value that is none. */
export function msOf(given: unknown): number | undefined {
  return typeof given === 'number' || typeof given === 'bigint' ? Number(given) : epochMsOf(given)
}

/** Undefined: the producer chooses the partition. */
export function partitionOf(given: number | null | undefined): number | undefined {
  if (given === undefined || given === null) return undefined
  if (Number.isInteger(given) && given >= 0) return given
  throw invalid(`a partition must be an integer of at least 0, not ${given}`)
}

/** Also accepts arrays from another realm, as test runners create them. */
function isBytes(value: unknown): value is Uint8Array {
  return (
    value instanceof Uint8Array || Object.prototype.toString.call(value) === '[object Uint8Array]'
  )
}

function tagOf(value: object): string {
  return Object.prototype.toString.call(value).slice(8, -1)
}

function kind(value: unknown): string {
  return value === null ? 'null' : typeof value
}

export function refused(
  topic: AnyTopic,
  part: string,
  why: string,
  cause?: unknown,
): ActorlogError {
  const detail = { errno: errorCodes.INVALID_RECORD, topic: topic.name, cause }
  return new ActorlogError('INVALID_RECORD', `${topic.name} ${part}: ${why}`, {
    ...detail,
    outcome: 'not-written',
  })
}
