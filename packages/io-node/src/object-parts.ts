// Finds objects within a user's value, by the ways that a copy of it would follow. Nothing here throws.
import { types } from 'node:util'
import { entriesOf, isError } from './errors.ts'
import { isRecordHeaders } from './record-headers.ts'

const FIELD = { enumerable: true, writable: true, configurable: true }

/** The objects within a value, itself included, each once. The search does not enter those for which `isLeaf` holds. */
export function objectsIn(value: unknown, isLeaf: (object: object) => boolean): Set<object> {
  const all = new Set<object>(isObject(value) ? [value] : [])
  for (const object of all) {
    if (isLeaf(object)) continue
    for (const part of partsOf(object)) if (isObject(part)) all.add(part)
  }
  return all
}

/** A copy in which `replace` has taken the place of each error. A value without an error is returned as it is. */
export function replaceErrors(value: unknown, replace: (error: object) => unknown): unknown {
  const objects = [...objectsIn(value, isError)]
  if (!objects.some(isError)) return value
  const copies = new Map<unknown, unknown>(
    objects.map((object) => [object, isError(object) ? replace(object) : emptyCopyOf(object)]),
  )
  const copyOf = (part: unknown): unknown => copies.get(part) ?? part
  for (const object of objects) {
    const copy = copies.get(object)
    if (isError(object) || copy === object) continue
    if (types.isMap(object) && copy instanceof Map)
      Map.prototype.forEach.call(object, (item, key) => copy.set(copyOf(key), copyOf(item)))
    else if (copy instanceof Set) for (const item of partsOf(object)) copy.add(copyOf(item))
    else
      for (const [key, item] of entriesOf(object))
        Object.defineProperty(copy, key, { ...FIELD, value: copyOf(item) })
  }
  return copyOf(value)
}

function partsOf(object: object): unknown[] {
  if (ArrayBuffer.isView(object) || isRecordHeaders(object)) return []
  if (types.isMap(object)) return [...Map.prototype.entries.call(object)].flat()
  if (types.isSet(object)) return [...Set.prototype.values.call(object)]
  return entriesOf(object).map(([, item]) => item)
}

/** An object that holds no other object, such as a Date, is not copied. */
function emptyCopyOf(object: object): object {
  if (!partsOf(object).some(isObject)) return object
  if (types.isMap(object)) return new Map()
  if (types.isSet(object)) return new Set()
  return Array.isArray(object) ? new Array(object.length) : {}
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
