// Encodes records once their codecs have looked up what they need, such as the id of a schema. Meanwhile the records
// keep their places in their topic's lane.

import { isInstance, textOf } from '@actorlog/io-node/errors'
import { sizeOfPart } from '@actorlog/records'
import { type Codec, copyForEncoding } from '../codec.ts'
import { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import type { AnyTopic } from '../topic.ts'
import type { Cluster } from '../wire/cluster.ts'
import { invalidAt } from './given-record.ts'
import { type OutgoingRecord, sizeBound } from './outgoing-batch.ts'
import type { ProducerRecord } from './producer.ts'
import {
  copyOfRecord,
  encodePart,
  RecordEncoder,
  RepeatedHeaders,
  type SendCall,
} from './record-encoder.ts'
import type { RetentionCheck } from './retention-check.ts'

/** A record whose codecs are not ready. */
export interface DeferredRecord extends OutgoingRecord {
  readonly deferred: NonNullable<OutgoingRecord['deferred']>
  /** Call it once they are. */
  encode(): OutgoingRecord
}

/** The lookups of one producer. */
export class CodecLookups {
  readonly #cluster: Cluster
  readonly #timeoutMs: number
  /** All sends that wait for a lookup share its timer. */
  readonly #limited = new WeakMap<Promise<void>, Promise<void>>()

  constructor(cluster: Cluster, timeoutMs: number) {
    this.#cluster = cluster
    this.#timeoutMs = timeoutMs
  }

  /** Undefined if the topic's codecs are ready. */
  of({ key, value }: AnyTopic): Promise<unknown> | undefined {
    const ofKey = key?.prepareEncode?.(this.#cluster.closeSignal)
    const ofValue = value.prepareEncode?.(this.#cluster.closeSignal)
    if (ofKey === undefined && ofValue === undefined) return undefined
    const both = Promise.all([ofKey, ofValue].map((it) => it && this.#limit(it)))
    // The call may be refused before it waits; one that waits reports the failure.
    both.catch(() => {})
    return both
  }

  #limit(lookup: Promise<void>): Promise<void> {
    const limited =
      this.#limited.get(lookup) ??
      new Deadline(this.#cluster.doors, {}, this.#timeoutMs).race(() => lookup)
    this.#limited.set(lookup, limited)
    return limited
  }
}

/**
 * Checks and encodes the record, but a key or value whose codec looks something up is only copied. `retention` has
 * the last word on its timestamp.
 */
export function deferredOf(
  topic: AnyTopic,
  call: SendCall,
  given: ProducerRecord<unknown, unknown> | undefined,
  index: number,
  retention: RetentionCheck | undefined,
): DeferredRecord {
  const copies = new Map<'key' | 'value', unknown>()
  const copying = (part: 'key' | 'value'): Codec<unknown, unknown> => {
    if (topic[part]?.prepareEncode === undefined) return topic[part]
    const encode = (value: unknown): null => {
      copies.set(part, copyForEncoding(value))
      return null
    }
    return { ...topic[part], encode }
  }
  const codecs = { key: copying('key'), value: copying('value') }
  const encoder = new RecordEncoder({ ...topic, ...codecs }, call, new RepeatedHeaders())
  const record = copyOfRecord(encoder.encode(given, index), true)
  const encode = (): OutgoingRecord => {
    retention?.expectKept(record.timestamp, call.timestamp)
    const [key = null, value = null] = (['key', 'value'] as const).map((part) =>
      copies.has(part) ? encodePart(topic, part, copies.get(part)) : record[part],
    )
    const [keySize, valueSize] = [sizeOfPart(key), sizeOfPart(value)]
    const sizeBytes = sizeBound(keySize, valueSize, record.headers)
    return { ...record, key, keySize, value, valueSize, sizeBytes }
  }
  return { ...record, deferred: { result: undefined }, encode }
}

/** Gives each record of one call its result; if one does not fit, none is sent. */
export async function encodeAfter(
  lookup: Promise<unknown>,
  topic: string,
  records: readonly DeferredRecord[],
): Promise<void> {
  try {
    await lookup
    for (const [index, record] of records.entries()) {
      try {
        record.deferred.result = record.encode()
      } catch (error) {
        throw records.length > 1 ? invalidAt(index, error) : error
      }
    }
  } catch (cause) {
    const error = isInstance(cause, ActorlogError)
      ? cause
      : new ActorlogError('INVALID_RECORD', `${topic}: ${textOf(cause)}`, { cause })
    const result = error.with({ outcome: 'not-written', topic })
    for (const { deferred } of records) deferred.result = result
  }
}
