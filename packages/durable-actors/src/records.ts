// The records of durable actors.
//
//   journal     key: the actor's id      headers: actor (its name), sequence (from 1), encoding      value: the event
//                                        and time (ms since 1970), if `apply` has read a clock for the event
//   snapshots   key [name, id]           value: a Snapshot, serialized
//               key [name, id, "fallback"]  value: a Snapshot of an actor whose state differs from what a snapshot and
//                                        later events give; used only if the journal no longer gives the state
//               key [name, id, "owner"]  value: the instance that started last
//               key [name, id, "topic"]  value: the id of the journal topic, written with the actor's first entry
//               key [name, id, "last"]   value: the sequence of the last entry, if the journal's retention is limited;
//                                        otherwise of every 100th or so, while a snapshot waits
//               key [name, id, "spans"]  value: where its entries lie, as JSON (`entry-spans.ts`)
//               key indexed              value: the id of a journal in which every actor with entries has a "topic"
//               key partitions           value: the number of partitions that the actors are spread over
//               key end                  no value: written by a reader to find the end of the partition
//
// Keys in brackets are JSON. `state/versions.ts` adds headers to the journal's records.
import { isDeepStrictEqual } from 'node:util'
import type { Codec } from '@actorlog/client'
import { checkNoHiddenData } from '@actorlog/runtime/actors'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'
import {
  deserializeValue,
  type Shape,
  serializeValue,
  shapeHeaders,
  shapeIn,
} from '@actorlog/stateful-engine/state'

/** An event by the topic's codec, as JSON, or serialized; or a whole state, serialized. */
export type Encoding = 'codec' | 'json' | 'v8' | 'state'

/** An event or a state as bytes. */
export interface Encoded {
  readonly encoding: Encoding
  readonly value: Uint8Array | null
  /** What the clocks show in `apply`. For a stored event without that header, it is the record's timestamp. */
  readonly time?: number | undefined
}

/** One record of a journal. */
export interface Entry extends Encoded {
  readonly sequence: number
  readonly shape: Shape
}

/** The state after an entry. No later entry of the actor lies before `offset`. 0.1.0 wrote no optional field. */
export interface Snapshot {
  readonly sequence: number
  readonly offset: bigint
  readonly state: Uint8Array
  /** The journal topic that `offset` belongs to. */
  readonly topicId?: string
  readonly shape?: Shape
  /** The paths of all fields in the initial state, nested ones too. */
  readonly paths?: readonly string[]
  /** In a fallback: the hash of the initial state, if that was made from an input. */
  readonly inputHash?: number | undefined
}

/** The keys of one actor's records. */
export interface ActorKeys {
  readonly entry: Buffer
  readonly snapshot: Buffer
  readonly fallback: Buffer
  readonly owner: Buffer
  readonly topic: Buffer
  readonly last: Buffer
  readonly spans: Buffer
}

export const INDEXED: Buffer = Buffer.from('indexed')

/** What an entry takes beside its value, with its headers. */
export const ENTRY_BYTES = 100

const ENCODINGS: readonly Encoding[] = ['codec', 'json', 'v8', 'state']

export function keysOf(name: string, id: string): ActorKeys {
  const key = (...more: string[]): Buffer => Buffer.from(JSON.stringify([name, id, ...more]))
  return {
    entry: Buffer.from(id),
    snapshot: key(),
    fallback: key('fallback'),
    owner: key('owner'),
    topic: key('topic'),
    last: key('last'),
    spans: key('spans'),
  }
}

export function hasKey(record: RawRecord, key: Buffer): boolean {
  return record.key !== null && key.equals(record.key)
}

/** Also true for the snapshot of an actor whose id is 'owner'. */
export function isOwnerKey(key: string): boolean {
  return key.endsWith(',"owner"]')
}

/** The value of a record as text; undefined for a tombstone. */
export function textOf(value: Uint8Array | null): string | undefined {
  return value === null ? undefined : Buffer.from(value).toString()
}

/** Without a codec, JSON is used where it loses nothing, so that any consumer can read the event. */
export function encodeEvent(event: unknown, codec: Codec<unknown> | undefined): Encoded {
  if (codec?.prepareDecode !== undefined)
    throw new TypeError(
      "A journal's codec cannot use a schema registry: a replay does not wait for one.",
    )
  if (codec !== undefined) return { encoding: 'codec', value: codec.encode(event) }
  const json = exactJson(event)
  if (json === undefined) checkNoHiddenData([event], 'The event')
  return json === undefined
    ? { encoding: 'v8', value: serializeValue(event) }
    : { encoding: 'json', value: Buffer.from(json) }
}

/** The event, or the state, of an entry. */
export function decodeEntry(
  { encoding, value }: Encoded,
  codec: Codec<unknown> | undefined,
): unknown {
  if (encoding === 'codec' && codec !== undefined) return codec.decode(value)
  if (encoding === 'codec' || value === null)
    throw new Error(
      "The journal was written with a topic's codec: pass that topic as 'journal', not its name.",
    )
  return encoding === 'json' ? JSON.parse(Buffer.from(value).toString()) : deserializeValue(value)
}

/** About what the entries take in a journal. */
export function sizeOfEntries(entries: readonly Encoded[]): number {
  return entries.reduce((sum, { value }) => sum + ENTRY_BYTES + (value?.length ?? 0), 0)
}

export function headersOf(
  name: string,
  { sequence, encoding, shape, time }: Entry,
): Record<string, string> {
  const headers = { actor: name, sequence: `${sequence}`, encoding, ...shapeHeaders(shape) }
  return time === undefined ? headers : { ...headers, time: `${time}` }
}

/** The entry in a record; undefined if the record belongs to another actor, or to none. */
export function entryIn(record: RawRecord, name: string, key: Buffer): Entry | undefined {
  const { headers, value } = record
  if (!hasKey(record, key) || headers.get('actor') !== name) return undefined
  const named = headers.get('encoding')
  const encoding = ENCODINGS.find((each) => each === named)
  const sequence = Number(headers.get('sequence'))
  const time = Number(headers.get('time') ?? record.timestamp)
  return encoding && { sequence, encoding, value, time, shape: shapeIn(headers) }
}

function exactJson(value: unknown): string | undefined {
  try {
    const json = JSON.stringify(value)
    return isDeepStrictEqual(JSON.parse(json), value) ? json : undefined
  } catch {
    return undefined
  }
}
