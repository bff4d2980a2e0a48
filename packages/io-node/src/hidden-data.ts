// Tells whether a copy of an instance's fields lacks some of its data, as that of a URL or of an instance with private
// fields does. Beside other fields, a private one that no getter or conversion shows cannot be found.
import { types } from 'node:util'
import { isPlainPrototype } from './plain-prototype.ts'

/** The methods by which any object may show its data. */
const CONVERSIONS: readonly PropertyKey[] = ['toJSON', 'toString', 'valueOf']

/** How V8's error begins for a private method. It has another text for a private field. */
const NO_PRIVATE_METHOD = 'Receiver must be an instance of class'

interface Member {
  readonly name: string
  readonly read: unknown
}

/** By prototype, the member that shows data which a copy lacks, if there is one. */
const hidingClasses = new WeakMap<object, string | undefined>()

/**
 * For an object that is not plain: why a copy of its fields lacks data, as a clause. The caller deals with the built-in
 * classes that its format knows.
 */
export function hiddenDataOf(object: object): string | undefined {
  // No other method can be called to find out, and nothing at all would be stored.
  if (Object.keys(object).length === 0)
    return hasMembers(object) ? 'it has no public field' : undefined
  const prototype: object = Object.getPrototypeOf(object)
  if (hidingClasses.has(prototype)) return hidingClasses.get(prototype)
  const suspects = failingMembersOf(object, prototype)
  const member = suspects.find(({ read }) => outcomeOf(read, object) === 'value')
  const reason = member && `its ${member.name} uses a private field`
  // Another instance may have a value where this one has none.
  if (reason !== undefined || suspects.length === 0) hidingClasses.set(prototype, reason)
  return reason
}

function hasMembers(object: object): boolean {
  for (let each = object; !isPlainPrototype(each); each = Object.getPrototypeOf(each))
    if (Reflect.ownKeys(each).some((key) => key !== 'constructor')) return true
  return false
}

/** The getters and conversions that give no value for a copy of the object's fields. */
function failingMembersOf(object: object, prototype: object): Member[] {
  const copy: object = Object.setPrototypeOf(Object.fromEntries(Object.entries(object)), prototype)
  const failing: Member[] = []
  for (let each = prototype; !isPlainPrototype(each); each = Object.getPrototypeOf(each))
    for (const [name, { get, value }] of Object.entries(Object.getOwnPropertyDescriptors(each))) {
      const read: unknown = get ?? (CONVERSIONS.includes(name) ? value : undefined)
      if (read !== undefined && outcomeOf(read, copy) === 'none')
        failing.push({ name: `${get ? 'getter' : 'method'} '${name}'`, read })
    }
  return failing
}

/** A copy cannot call a private method, which says nothing about its data. */
function outcomeOf(read: unknown, object: object): 'value' | 'none' | 'unknown' {
  try {
    const value: unknown = typeof read === 'function' ? read.call(object) : undefined
    if (types.isPromise(value)) value.catch(() => {})
    return value === undefined ? 'none' : 'value'
  } catch (error) {
    return types.isNativeError(error) && error.message.startsWith(NO_PRIVATE_METHOD)
      ? 'unknown'
      : 'none'
  }
}
