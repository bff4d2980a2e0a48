// Arguments, results and states as byte strings: JSON where that loses nothing, since it is several times faster and
// any consumer can read it; otherwise the format of `state/value-format.ts`. Pure.

import { bytesOf, hashOf, latin1, textIn, utf8Of } from '@actorlog/io-node/byte-strings'
import { storedLossOf } from '@actorlog/io-node/stored-losses'
import { deserialize, serialize } from '@actorlog/runtime/actors'
import { deserializeValue } from './deserialize-value.ts'
import { canonicalHash } from './fingerprint.ts'
import { serializeChecking, serializeValue } from './serialize-value.ts'
import { encodeStorable, type ObjectCheck } from './storable.ts'
import { HEADER } from './value-format.ts'

/** The hashes of a value. */
export interface Fingerprint {
  /** The same for equal values. */
  readonly canonical: number
  /**
   * For an entry of release 0.2.0, which has no other. It depends on V8 and on the order of fields. Call it before the
   * value can change.
   */
  legacy(): number
}

/** What is stored in the place of the legacy hash. */
export const NO_LEGACY = 0

const JSON_DEPTH_MAX = 32

/** Throws ACTOR_NOT_ENCODABLE as `serializeValue` does. */
export function encodeValue(value: unknown): string {
  return encodeChecking(value, undefined)
}

/** As `checkStorable` and then `encodeValue`, with the check as a part of the encoder's walk. */
export function encodeState(state: unknown, owner: string): string {
  return encodeStorable(state, owner, encodeChecking)
}

/** Whether any code can decode it, unless it is damaged. */
export function isJsonEncoded(encoded: string): boolean {
  // No UTF-8 has this byte.
  return encoded.charCodeAt(0) !== HEADER
}

/** The type is the caller's claim, as that of `JSON.parse`. See `isFromNewerCode` for what it throws. */
export function decodeValue<Value>(encoded: string): Value
export function decodeValue(encoded: string): unknown {
  if (encoded === '') return undefined
  return isJsonEncoded(encoded) ? JSON.parse(textIn(encoded)) : deserializeValue(bytesOf(encoded))
}

/** Of a value that a handler has made, and that can be encoded. */
export function fingerprintOf(value: unknown): Fingerprint {
  const legacy = (): number => {
    try {
      return legacyHashOf(packed(value))
    } catch {
      // That release could not store what V8 refuses, such as a Temporal value.
      return NO_LEGACY
    }
  }
  return { canonical: canonicalHash(value), legacy }
}

/** V8 writes a list that it takes for holey in another way, and optimized code makes such lists of arguments. */
function packed(value: unknown): unknown {
  if (!Array.isArray(value)) return value
  // A literal would take its kind from the earlier arrays of its place. An empty list would turn into one of doubles.
  const copy: unknown[] = JSON.parse('[""]')
  copy.pop()
  for (const item of value) copy.push(item)
  return copy
}

/** Of a message that has arrived. */
export function fingerprintOfCall(message: string, args: readonly unknown[]): Fingerprint {
  const call = [message, args]
  const legacy = (): number => {
    if (isJson(call, new Set(), 0)) return legacyHashOf(call)
    try {
      // V8 writes the arrays that it has read in another way than others.
      return legacyHashOf([message, deserialize(serializeValue(args))])
    } catch {
      // A release that left the reading to this V8 could not take the message either.
      return NO_LEGACY
    }
  }
  return { canonical: canonicalHash(call), legacy }
}

function encodeChecking(value: unknown, check: ObjectCheck | undefined): string {
  if (value === undefined) return ''
  const seen = new Set<object>()
  if (isJson(value, seen, 0, check)) return utf8Of(JSON.stringify(value))
  const checkRest = check && ((object: object): void => void (seen.has(object) || check(object)))
  return latin1(serializeChecking(value, checkRest))
}

function legacyHashOf(value: unknown): number {
  return hashOf(isJson(value, new Set(), 0) ? encodeValue(value) : latin1(serialize(value)))
}

function isJson(value: unknown, seen: Set<object>, depth: number, check?: ObjectCheck): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0)
  if (typeof value !== 'object' || depth === JSON_DEPTH_MAX || seen.has(value)) return false
  seen.add(value)
  check?.(value)
  if (Array.isArray(value)) {
    // A hole is undefined here, and a named field makes the counts differ.
    if (Object.values(value).length !== value.length || 'toJSON' in value) return false
    const isSubclass = Object.getPrototypeOf(value) !== Array.prototype
    if (isSubclass && storedLossOf(value, 'array') !== undefined) return false
    for (const item of value) if (!isJson(item, seen, depth + 1, check)) return false
    return true
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false
  for (const item of Object.values(value)) if (!isJson(item, seen, depth + 1, check)) return false
  return true
}
