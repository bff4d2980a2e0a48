// A hash that is the same for equal values: whatever the order of their fields or of the entries of a Map or Set, and
// whether they share a part or hold copies of it. Its results are stored, so it cannot change. Pure.
import { types } from 'node:util'
import { hashOf, latin1 } from './byte-strings.ts'

/** What is nested deeper is left out, so that the result does not depend on the size of the stack. */
const DEPTH_MAX = 500
const CYCLE = 0

/** For a value that can be stored. */
export function canonicalHash(value: unknown): number {
  return hash(value, new Map(), 0)
}

function hash(value: unknown, known: Map<object, number>, depth: number): number {
  if (typeof value !== 'object' || value === null)
    return hashOf(String(value), hashOf(typeof value))
  const before = depth === DEPTH_MAX ? CYCLE : known.get(value)
  if (before !== undefined) return before
  known.set(value, CYCLE)
  const result = hashOf(contentsOf(value, (part) => hash(part, known, depth + 1)))
  known.set(value, result)
  return result
}

function contentsOf(object: object, inner: (part: unknown) => number): string {
  if (types.isDate(object)) return `Date ${object.getTime()}`
  if (types.isMap(object))
    return `Map ${[...object].map(([key, item]) => `${inner(key)}:${inner(item)}`).sort()}`
  if (types.isSet(object)) return `Set ${[...object].map((item) => `${inner(item)}`).sort()}`
  if (types.isRegExp(object)) return `RegExp ${object.flags} ${object.source}`
  if (types.isBoxedPrimitive(object)) return `Object ${inner(object.valueOf())}`
  // Not its stack, which tells where the call was made.
  if (types.isNativeError(object)) return `Error ${inner(object.message)} ${inner(object.cause)}`
  if (types.isArrayBuffer(object)) return `ArrayBuffer ${latin1(new Uint8Array(object))}`
  if (ArrayBuffer.isView(object)) {
    const bytes = new Uint8Array(object.buffer, object.byteOffset, object.byteLength)
    return `${Reflect.get(object, Symbol.toStringTag)} ${latin1(bytes)}`
  }
  const fields = Object.keys(object)
    .sort()
    .map((key) => `${hashOf(key)}:${inner(Reflect.get(object, key))}`)
  return `${Array.isArray(object) ? `Array ${object.length}` : 'Fields'} ${fields}`
}
