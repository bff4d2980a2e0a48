// The records of durable actors.
//
//   journal     key: the actor's id      headers: actor (its name), sequence (from 1), encoding      value: the event
//   snapshots   key: [name, id] as JSON  value: { sequence, offset, state }, serialized by V8
import { isDeepStrictEqual } from 'node:util'
import type { Codec } from '@actorlog/client'
import { deserialize, serialize } from '@actorlog/runtime/actors'
import type { RawRecord } from '../cluster/read-to-end.ts'

/** An event by the topic's codec, as JSON, or serialized by V8; or a whole state, serialized by V8. */
export type Encoding = 'codec' | 'json' | 'v8' | 'state'

/** One record of a journal. */
export interface Entry {
  readonly sequence: number
  readonly encoding: Encoding
  readonly value: Uint8Array | null
}

/** The state after an entry. No later entry of the actor lies before `offset`. */
export interface Snapshot {
  readonly sequence: number
  readonly offset: bigint
  readonly state: Uint8Array
}

const ENCODINGS: readonly Encoding[] = ['codec', 'json', 'v8', 'state']

/** Without a codec, JSON is used where it loses nothing, so that any consumer can read the event. */
export function encodeEvent(
  event: unknown,
  codec: Codec<unknown> | undefined,
): Omit<Entry, 'sequence'> {
  if (codec !== undefined) return { encoding: 'codec', value: codec.encode(event) }
  const json = exactJson(event)
  return json === undefined
    ? { encoding: 'v8', value: serialize(event) }
    : { encoding: 'json', value: Buffer.from(json) }
}

/** The event, or the state, of an entry. */
export function decodeEntry(
  { encoding, value }: Omit<Entry, 'sequence'>,
  codec: Codec<unknown> | undefined,
): unknown {
  if (encoding === 'codec' && codec !== undefined) return codec.decode(value)
  if (encoding === 'codec' || value === null)
    throw new Error(
      "The journal was written with a topic's codec: pass that topic as 'journal', not its name.",
    )
  return encoding === 'json' ? JSON.parse(Buffer.from(value).toString()) : deserialize(value)
}

export function headersOf(name: string, { sequence, encoding }: Entry): Record<string, string> {
  return { actor: name, sequence: `${sequence}`, encoding }
}

/** The entry in a record; undefined if the record belongs to another actor, or to none. */
export function entryIn(record: RawRecord, name: string, key: Buffer): Entry | undefined {
  const { headers, value } = record
  if (record.key === null || !key.equals(record.key) || headers.get('actor') !== name)
    return undefined
  const encoding = ENCODINGS.find((each) => each === headers.get('encoding'))
  return encoding && { sequence: Number(headers.get('sequence')), encoding, value }
}

function exactJson(value: unknown): string | undefined {
  try {
    const json = JSON.stringify(value)
    return isDeepStrictEqual(JSON.parse(json), value) ? json : undefined
  } catch {
    return undefined
  }
}
