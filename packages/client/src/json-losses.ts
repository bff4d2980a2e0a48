// Says which values the JSON codecs write, with a schema and without: JSON's own data, what `toJSON` turns into such
// data, and instances whose data is all in their own fields. It runs for each value, so plain data costs one pass
// without allocations, and the path is put together only on the way back from a loss.

import { types } from 'node:util'
import { hiddenDataOf } from '@actorlog/io-node/hidden-data'
import { isPlainPrototype } from '@actorlog/io-node/plain-prototype'
import { PAIRS_FIELD } from '@actorlog/io-node/record-headers'

interface Loss {
  readonly what: string
  readonly cure: string
  /** From the outside in. */
  readonly path: (string | number)[]
}

/** A codec with a schema writes a Map as an object. */
type Maps = 'written' | 'lost'

/** What would be lost, where, and what to do. The value must have been converted, so that it has no cycle. */
export function jsonLossIn(value: unknown, maps: Maps = 'lost'): string | undefined {
  const loss = lossIn(value, '', maps)
  if (loss === undefined) return undefined
  const place = loss.path.length === 0 ? '' : ` in '${loss.path.join('.').slice(0, 200)}'`
  return `cannot encode ${loss.what}${place}: ${loss.cure}`
}

function lossIn(given: unknown, key: string | number, maps: Maps): Loss | undefined {
  if (typeof given !== 'object' || given === null) return lossOfPrimitive(given)
  if (!('toJSON' in given) || typeof given.toJSON !== 'function') return lossOfObject(given, maps)
  if (types.isDate(given))
    return Number.isNaN(given.getTime()) ? lost('an invalid Date', 'check its source') : undefined
  if (ArrayBuffer.isView(given)) return undefined
  const value: unknown = given.toJSON(String(key))
  return typeof value === 'object' && value !== null
    ? lossOfObject(value, maps)
    : lossOfPrimitive(value)
}

/** JSON leaves out a method and an undefined field on purpose. */
function lossOfPrimitive(value: unknown): Loss | undefined {
  if (typeof value === 'number' && !Number.isFinite(value))
    return lost(String(value), 'JSON would have null; check the numbers that it was computed from')
  return typeof value === 'symbol' ? lost('a symbol', 'write a string in its place') : undefined
}

function lossOfObject(object: object, maps: Maps): Loss | undefined {
  if (Array.isArray(object)) {
    for (let at = 0; at < object.length; at++) {
      const item: unknown = object[at]
      const loss =
        typeof item === 'function'
          ? lost('a function', 'JSON would have null; call it')
          : lossIn(item, at, maps)
      if (loss !== undefined) return within(at, loss)
    }
    return undefined
  }
  const isPlain = isPlainPrototype(Object.getPrototypeOf(object))
  if (!isPlain && maps === 'written' && types.isMap(object)) return lossOfEntries(object)
  const ofClass = isPlain ? undefined : lossOfInstance(object)
  if (ofClass !== undefined) return ofClass
  for (const key in object) {
    const field: unknown = (object as Record<string, unknown>)[key]
    if (typeof field === 'string') continue
    if (key === PAIRS_FIELD)
      return lost(
        "a spread of a record's headers",
        'write Object.fromEntries(record.headers) in its place',
      )
    const loss = lossIn(field, key, maps)
    if (loss !== undefined && Object.hasOwn(object, key)) return within(key, loss)
  }
  return undefined
}

function lossOfEntries(map: ReadonlyMap<unknown, unknown>): Loss | undefined {
  for (const [key, value] of map) {
    const loss = lossIn(value, String(key), 'written')
    if (loss !== undefined) return within(String(key), loss)
  }
  return undefined
}

function lossOfInstance(object: object): Loss | undefined {
  if (types.isMap(object))
    return object.size > 0 ? lost('a Map', 'write Object.fromEntries(map) in its place') : undefined
  if (types.isSet(object))
    return object.size > 0 ? lost('a Set', 'write [...set] in its place') : undefined
  if (types.isPromise(object)) return lost('a promise', 'await it')
  if (object instanceof Error || types.isNativeError(object))
    return lost('an error', 'JSON would lack its message; write error.message in its place')
  if (types.isBoxedPrimitive(object)) return lossOfPrimitive(object.valueOf())
  const reason = types.isTypedArray(object)
    ? undefined
    : (hiddenDataOf(object) ?? inheritedDataOf(object))
  if (reason === undefined) return undefined
  const cure = `${reason}, so JSON would lack data; give it a method toJSON, or write plain data`
  return lost(`an instance of ${object.constructor?.name || 'a class'}`, cure)
}

/** For an object that is not plain: a clause that names a value which only its prototype holds. */
export function inheritedDataOf(object: object): string | undefined {
  for (
    let each = Object.getPrototypeOf(object);
    !isPlainPrototype(each);
    each = Object.getPrototypeOf(each)
  )
    for (const name of Object.getOwnPropertyNames(each)) {
      const value: unknown = Object.getOwnPropertyDescriptor(each, name)?.value
      if (value !== undefined && typeof value !== 'function' && !Object.hasOwn(object, name))
        return `its prototype holds '${name}'`
    }
  return undefined
}

function lost(what: string, cure: string): Loss {
  return { what, cure, path: [] }
}

function within(key: string | number, loss: Loss): Loss {
  loss.path.unshift(key)
  return loss
}
