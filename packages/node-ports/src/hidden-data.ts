// Tells whether a copy of an instance's fields lacks some of its data, as that of a URL or of an instance with private
// fields does. Beside other fields, a private one that no getter or conversion shows cannot be found.
import { types } from 'node:util'

/** The methods by which any object may show its data. */
const CONVERSIONS: readonly PropertyKey[] = ['toJSON', 'toString', 'valueOf']

/** By prototype, whether a member shows data that a copy lacks. */
const hidingClasses = new WeakMap<object, boolean>()

/** Whether it is the prototype of an object literal, in this realm or in that of a test runner. */
export function isPlainPrototype(prototype: object | null): boolean {
  if (prototype === Object.prototype || prototype === null) return true
  return Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, 'isPrototypeOf')
}

/** For an object that is not plain. The caller deals with the built-in classes that its format knows. */
export function hidesData(object: object): boolean {
  // No other method can be called to find out, and nothing at all would be stored.
  if (Object.keys(object).length === 0) return hasMembers(object)
  const prototype: object = Object.getPrototypeOf(object)
  const known = hidingClasses.get(prototype)
  if (known !== undefined) return known
  const suspects = failingMembersOf(object, prototype)
  const hides = suspects.some((read) => givesValue(read, object))
  // Another instance may have a value where this one has none.
  if (hides || suspects.length === 0) hidingClasses.set(prototype, hides)
  return hides
}

function hasMembers(object: object): boolean {
  for (let each = object; !isPlainPrototype(each); each = Object.getPrototypeOf(each))
    if (Reflect.ownKeys(each).some((key) => key !== 'constructor')) return true
  return false
}

/** The getters and conversions that give no value for a copy of the object's fields. */
function failingMembersOf(object: object, prototype: object): unknown[] {
  const copy: object = Object.setPrototypeOf(Object.fromEntries(Object.entries(object)), prototype)
  const failing: unknown[] = []
  for (let each = prototype; !isPlainPrototype(each); each = Object.getPrototypeOf(each))
    for (const [name, { get, value }] of Object.entries(Object.getOwnPropertyDescriptors(each))) {
      const read: unknown = get ?? (CONVERSIONS.includes(name) ? value : undefined)
      if (read !== undefined && !givesValue(read, copy)) failing.push(read)
    }
  return failing
}

function givesValue(read: unknown, object: object): boolean {
  try {
    const value: unknown = typeof read === 'function' ? read.call(object) : undefined
    if (types.isPromise(value)) value.catch(() => {})
    return value !== undefined
  } catch {
    return false
  }
}
