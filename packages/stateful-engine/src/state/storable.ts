// Finds what a stored state would lose. V8's serializer refuses functions, but silently turns an instance of a class
// into a plain object and a getter into its value, so the loss would show only after a restart. Pure.

import { types } from 'node:util'
import { isOwnClass, isPlainObject, kindOf, type ValueKind } from '@actorlog/io-node/value-kinds'
import { ActorError } from '@actorlog/runtime/actors'

export { isPlainObject }

/** An object, and how it is reached. */
interface Visit {
  readonly value: unknown
  readonly parent: Visit | undefined
  readonly key: unknown
}

/** Why an object cannot be stored, whatever its parts are. */
interface Flaw {
  readonly what: string
  /** The field that has the flaw, unless the object itself has it. */
  readonly key?: PropertyKey
}

/** An encoder calls it for each object, before it reads that object. */
export type ObjectCheck = (object: object) => void

/**
 * Runs an encoder, and throws as `checkStorable` does, without a walk of its own unless there is a place to name. The
 * encoder must throw for a function and for a symbol.
 */
export function encodeStorable<Encoded>(
  state: unknown,
  owner: string,
  encode: (state: unknown, check: ObjectCheck) => Encoded,
): Encoded {
  let isChecked = false
  try {
    return encode(state, (object) => {
      if (isChecked || flawOf(object) === undefined) return
      // It passes if the flaw is in a part that only the encoder judges, such as the cause of an error.
      checkStorable(state, owner)
      isChecked = true
    })
  } catch (error) {
    checkStorable(state, owner)
    throw error
  }
}

/** Throws ACTOR_NOT_ENCODABLE, naming the place, unless a state can be stored as it is; returns its count of values. */
export function checkStorable(state: unknown, owner: string): number {
  // A Map visits what is added while it is iterated, so depth costs no stack.
  const visits = new Map<object, Visit>()
  let count = 0
  const refuse = (visit: Visit, what: string): never => {
    const text = `The state of ${owner} cannot be stored: ${pathOf(visit)} ${what}. Keep only plain objects, arrays, primitives and built-in types such as Map, Set and Date in it.`
    throw new ActorError('ACTOR_NOT_ENCODABLE', text)
  }
  const add = (value: unknown, parent: Visit | undefined, key: unknown): void => {
    count++
    if (typeof value === 'function' || typeof value === 'symbol')
      refuse({ value, parent, key }, `is a ${typeof value}`)
    if (typeof value === 'object' && value !== null && !visits.has(value))
      visits.set(value, { value, parent, key })
  }
  add(state, undefined, undefined)
  for (const [object, visit] of visits) {
    const flaw = flawOf(object)
    if (flaw?.key !== undefined)
      refuse({ value: undefined, parent: visit, key: flaw.key }, flaw.what)
    if (flaw !== undefined) refuse(visit, flaw.what)
    if (Array.isArray(object)) object.forEach((item, index) => void add(item, visit, index))
    else if (types.isSet(object)) for (const item of object) add(item, visit, undefined)
    else if (types.isMap(object)) {
      for (const [key, item] of object) {
        add(key, visit, undefined)
        add(item, visit, key)
      }
    } else if (isPlainObject(object))
      for (const key of Object.keys(object)) add(object[key], visit, key)
  }
  return count
}

/** Where an object or a function is in a value, as in `value.links[0]`. */
export function placeOf(part: unknown, root: unknown): string {
  for (const { object, path } of partsOf(root)) if (object === part) return path('value')
  // No field leads to the cause of an error.
  return 'a part of the value'
}

/** An object within a value. */
export interface Part {
  readonly object: object
  /** Whether it has no fields or entries. */
  readonly isEmpty: boolean
  /** Where it is, as in `root.links[0]`. */
  path(root: string): string
}

/** Each object in a value once, the nearest first, without those that `skips` chooses and all within them. */
export function* partsOf(root: unknown, skips?: (part: object) => boolean): Generator<Part> {
  const visits = new Map<object, Visit>()
  const add = (value: unknown, parent: Visit | undefined, key: unknown): void => {
    const isObject = typeof value === 'function' || (typeof value === 'object' && value !== null)
    if (isObject && !visits.has(value) && !skips?.(value)) visits.set(value, { value, parent, key })
  }
  add(root, undefined, undefined)
  for (const [object, visit] of visits) {
    const path = (name: string): string => pathOf(visit, name)
    if (ArrayBuffer.isView(object)) {
      yield { object, path, isEmpty: false }
      continue
    }
    const isCollection = types.isMap(object) || types.isSet(object)
    const fields = isCollection ? [...object.entries()] : Object.entries(object)
    for (const [key, item] of fields) {
      add(key, visit, undefined)
      add(item, visit, Array.isArray(object) && /^\d+$/.test(`${key}`) ? Number(key) : key)
    }
    yield { object, path, isEmpty: fields.length === 0 }
  }
}

function flawOf(object: object): Flaw | undefined {
  if (types.isProxy(object)) return { what: 'is a Proxy' }
  const kind = kindOf(object)
  if (kind === 'object') return flawOfFields(object)
  const what = flawOfClass(object, kind)
  return what === undefined ? undefined : { what }
}

/** Names and symbols are listed apart, since `Reflect.ownKeys` takes three times as long. */
function flawOfFields(object: object): Flaw | undefined {
  for (const key of Object.getOwnPropertyNames(object)) {
    const field = Object.getOwnPropertyDescriptor(object, key) ?? {}
    if (!('value' in field)) return { key, what: 'is a getter or setter' }
    if (!field.enumerable) return { key, what: 'is a hidden property' }
  }
  const key = Object.getOwnPropertySymbols(object)[0]
  return key === undefined ? undefined : { key, what: 'is a hidden property' }
}

/** A state holds only the classes that come back as they are. */
function flawOfClass(object: object, kind: ValueKind): string | undefined {
  const prototype: object | null = Object.getPrototypeOf(object)
  if (prototype === Array.prototype) return undefined
  if (!isOwnClass(prototype, kind)) {
    const cure = types.isPromise(object) ? '. Await it first' : ''
    return `is an instance of ${prototype?.constructor?.name || 'a class'}${cure}`
  }
  if (types.isSharedArrayBuffer(object)) return 'is an instance of SharedArrayBuffer'
  if (ArrayBuffer.isView(object) && types.isSharedArrayBuffer(object.buffer))
    return 'is a view of a SharedArrayBuffer'
  return undefined
}

function pathOf(last: Visit, root = 'state'): string {
  let path = ''
  for (let visit = last; visit.parent !== undefined; visit = visit.parent) {
    const { key } = visit
    const isNamed = typeof key !== 'object' && key !== undefined
    path = (typeof key === 'string' ? `.${key}` : `[${isNamed ? String(key) : '…'}]`) + path
  }
  return root + path
}
