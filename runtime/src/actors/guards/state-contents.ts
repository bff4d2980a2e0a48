// Reads and copies the plain data in a state, without running any getter. An instance of a class, a function, a handle
// and deeply frozen data are taken as they are: they are neither entered nor copied. Pure.
import { types } from 'node:util'
import { isPlainPrototype } from '../values/classes.ts'

/** Each object of a state with what it held at one time: its items, or its keys and values in turn. */
export type Contents = Map<object, readonly unknown[]>

/** `count` is the number of values that were met. There are no contents if that is more than `countMax`. */
export function readContents(
  state: object,
  countMax: number,
): { contents?: Contents; count: number } {
  const contents: Contents = new Map()
  // A Set visits what is added while it is iterated, so depth costs no stack.
  const objects = new Set([state])
  let count = 0
  for (const object of objects) {
    const type = dataTypeOf(object)
    count += 1 + sizeOf(object, type)
    if (count > countMax) return { count }
    const values = valuesOf(object, type)
    if (values === undefined) continue
    if (object !== state && Object.isFrozen(object) && isDeeplyFrozen(object)) continue
    contents.set(object, values)
    for (const value of values) if (isObject(value)) objects.add(value)
  }
  return { contents, count }
}

/** Freezing does not protect the entries of a Map or a Set, or the time of a Date. */
function isDeeplyFrozen(root: object): boolean {
  const objects = new Set([root])
  for (const object of objects) {
    const type = dataTypeOf(object)
    if ((type !== 'object' && type !== 'array') || !Object.isFrozen(object)) return false
    for (const value of valuesOf(object, type) ?? []) if (isObject(value)) objects.add(value)
  }
  return true
}

/** Whether any of the objects now holds something else. */
export function hasChanged(contents: Contents): boolean {
  for (const [object, values] of contents)
    if (!areSame(values, valuesOf(object, dataTypeOf(object)) ?? [])) return true
  return false
}

export function areSame(some: readonly unknown[], others: readonly unknown[]): boolean {
  return some.length === others.length && some.every((it, at) => Object.is(it, others[at]))
}

/** A copy of what `state()` or `migrate` has returned, which may be a constant or hold one. */
export function unsharedState(
  state: object,
  contents: Contents | undefined = readContents(state, Number.POSITIVE_INFINITY).contents,
): object {
  const copies = new Map<unknown, object>()
  for (const original of contents?.keys() ?? []) copies.set(original, shallowCopy(original))
  for (const copy of copies.values()) replaceParts(copy, copies)
  return copies.get(state) ?? state
}

/** Whether it is a plain object of which no field holds an object. */
export function isFlat(state: object): boolean {
  if (Object.getPrototypeOf(state) !== Object.prototype) return false
  for (const key in state) if (isObject((state as Record<string, unknown>)[key])) return false
  return true
}

function replaceParts(copy: object, copies: ReadonlyMap<unknown, object>): void {
  const replaced = (value: unknown): unknown => copies.get(value) ?? value
  if (types.isMap(copy)) {
    const entries = [...copy]
    copy.clear()
    for (const [key, value] of entries) copy.set(replaced(key), replaced(value))
  } else if (types.isSet(copy)) {
    const values = [...copy]
    copy.clear()
    for (const value of values) copy.add(replaced(value))
  } else if (!types.isTypedArray(copy)) {
    for (const [key, value] of Object.entries(copy))
      if (copies.has(value)) Reflect.set(copy, key, replaced(value))
  }
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

type DataType = 'object' | 'array' | 'map' | 'set' | 'date' | 'bytes'

/** Undefined for what is no plain data. It also knows the classes of a test runner's realm. */
export function dataTypeOf(object: object): DataType | undefined {
  if (types.isProxy(object)) return undefined
  const prototype: object | null = Object.getPrototypeOf(object)
  if (isPlainPrototype(prototype)) return 'object'
  if (types.isTypedArray(object))
    return types.isSharedArrayBuffer(object.buffer) ? undefined : 'bytes'
  if (!isPlainPrototype(Object.getPrototypeOf(prototype))) return undefined
  if (Array.isArray(object)) return 'array'
  if (types.isMap(object)) return 'map'
  if (types.isSet(object)) return 'set'
  return types.isDate(object) ? 'date' : undefined
}

function sizeOf(object: object, type: DataType | undefined): number {
  if (type === 'object') return Object.keys(object).length
  if (type === 'array') return Reflect.get(object, 'length')
  return type === 'map' || type === 'set' ? Reflect.get(object, 'size') : 0
}

function valuesOf(object: object, type: DataType | undefined): unknown[] | undefined {
  if (type === undefined) return undefined
  if (type === 'object') return fieldsOf(object)
  if (Array.isArray(object) || types.isSet(object)) return [...object]
  if (types.isMap(object)) return [...object].flat()
  // Bytes are copied, but may be too many to compare.
  return types.isDate(object) ? [object.getTime()] : []
}

/** Undefined if a copy would lose a getter or a hidden property. */
function fieldsOf(object: object): unknown[] | undefined {
  const values: unknown[] = []
  for (const key of Reflect.ownKeys(object)) {
    const field = Object.getOwnPropertyDescriptor(object, key)
    if (field?.enumerable !== true || !('value' in field)) return undefined
    values.push(key, field.value)
  }
  return values
}

function shallowCopy(object: object): object {
  if (Array.isArray(object)) return Object.assign(object.slice(), object)
  if (types.isMap(object)) return new Map(object)
  if (types.isSet(object)) return new Set(object)
  if (types.isDate(object)) return new Date(object)
  // The `slice` of a Buffer makes no copy.
  if (types.isTypedArray(object)) return Uint8Array.prototype.slice.call(object)
  return Object.setPrototypeOf({ ...object }, Object.getPrototypeOf(object))
}
