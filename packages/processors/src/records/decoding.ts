// From the bytes of a record to what a processor's functions get.

import {
  ActorlogError,
  type AnyTopic,
  bytesToDecode,
  type ConsumedRecord,
  copiedHeaders,
  decodeKey,
  decodeValue,
  type FetchedRecord,
} from '@actorlog/client'
import { DATE_OR_INSTANT, type DateOrInstant, epochMsOf } from '@actorlog/io-interfaces'
import { isThenable, messageOf } from '@actorlog/runtime/actors'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'

export type DecodedRecord = ConsumedRecord<unknown, unknown>

const DATE_MS_MAX = 8.64e15
/** Keeps the literal in `rekeyed` from being pretenured, as in `FetchedRecord`. */
const REKEYED_TEMPLATE = {
  topic: null,
  partition: null,
  offset: null,
  timestamp: null,
  key: null,
  inputKey: null,
  value: null,
  headers: null,
  leaderEpoch: null,
}

export function inputNamed(inputs: readonly AnyTopic[], name: string): AnyTopic | undefined {
  for (const topic of inputs) if (topic.name === name) return topic
  return undefined
}

/** What the codecs must look up first. A failure says nothing about the record, so it is not given to `invalid`. */
export function prepareDecode(
  { key, value }: AnyTopic,
  raw: RawRecord,
  signal: AbortSignal,
): Promise<unknown> | undefined {
  const forKey = key.prepareDecode?.(bytesToDecode(key, raw.key, raw), signal)
  const forValue = value.prepareDecode?.(bytesToDecode(value, raw.value, raw), signal)
  return (forKey ?? forValue) && Promise.all([forKey, forValue])
}

/** Field by field, since adding one to a copy is several times slower. */
export function rekeyed(
  codecs: AnyTopic,
  raw: FetchedRecord,
  key: unknown,
): DecodedRecord & { readonly inputKey: unknown } {
  const { topic, partition, offset, timestamp, leaderEpoch } = raw
  const headers = copiedHeaders(raw.headers)
  const inputKey = decodeKey(codecs.key, raw)
  const value = decodeValue(codecs.value, raw, true)
  return {
    ...REKEYED_TEMPLATE,
    topic,
    partition,
    offset,
    timestamp,
    key,
    inputKey,
    value,
    headers,
    leaderEpoch,
  }
}

/** Throws unless it is a time that a Date can hold. */
export function eventTimeOf(given: number | bigint | DateOrInstant): number {
  const isNumber = typeof given === 'number' || typeof given === 'bigint'
  const time = isNumber ? Number(given) : epochMsOf(given)
  if (time !== undefined && Math.abs(time) <= DATE_MS_MAX) return time
  const shown = isThenable(given) ? 'a promise' : given
  throw new RangeError(`its event time is ${shown}, not a number of ms, ${DATE_OR_INSTANT}`)
}

export function invalidRecord(raw: FetchedRecord, cause: unknown, hint: string): ActorlogError {
  const { topic, partition, offset } = raw
  const message = `${topic}-${partition} at offset ${offset}: ${messageOf(cause)}; ${hint}`
  return new ActorlogError('INVALID_RECORD', message, { topic, partition, cause, hint })
}
