// Tells what a stored copy of an object would lack, for the values that may hold instances: messages, events, the
// results of steps and the like. A state may hold none.
import { hiddenDataOf } from './hidden-data.ts'
import { isOwnClass, type ValueKind } from './value-kinds.ts'

/** The kinds that are stored without any field that was added to them. */
const WITHOUT_FIELDS: readonly ValueKind[] = ['map', 'set', 'temporal']

/** By prototype, the member that a copy would lack; '' if there is none. */
const lostMembers = new WeakMap<object, string>()

/** How the object would be stored, and what to do: "without its getter 'total'. Pass on plain data instead…". */
export function storedLossOf(object: object, kind: ValueKind): string | undefined {
  // An error is stored with all that it has.
  if (kind === 'object' || kind === 'error') return undefined
  const field = WITHOUT_FIELDS.includes(kind) ? Object.keys(object)[0] : undefined
  if (field !== undefined) return `without its field '${field}'. Pass on plain data instead`
  const reason = kind === 'instance' ? hiddenDataOf(object) : undefined
  if (reason !== undefined) {
    const isEmpty = Object.keys(object).length === 0
    const how = isEmpty ? 'as {}' : `without its private data, as ${reason}`
    return `${how}. Pass on plain data instead, such as response.json() or url.href`
  }
  const member = lostMemberOf(Object.getPrototypeOf(object), kind)
  if (member === '') return undefined
  const cure =
    'toJSON' in object ? 'the result of its toJSON()' : 'an object with the fields that you need'
  return `without ${member}. Pass on plain data instead, such as ${cure}`
}

/**
 * A class may have only methods. That depends on the class alone, so the first test finds it. It also rules out each
 * class of the platform, whose prototype holds its tag.
 */
function lostMemberOf(prototype: object | null, kind: ValueKind): string {
  if (prototype === null) return ''
  let member = lostMembers.get(prototype)
  if (member !== undefined) return member
  member = isOwnClass(prototype, kind)
    ? ''
    : (ownMemberOf(prototype) ?? lostMemberOf(Object.getPrototypeOf(prototype), kind))
  lostMembers.set(prototype, member)
  return member
}

function ownMemberOf(prototype: object): string | undefined {
  for (const key of Reflect.ownKeys(prototype)) {
    const member = Object.getOwnPropertyDescriptor(prototype, key) ?? {}
    if (member.get !== undefined) return `its getter '${String(key)}'`
    if ('value' in member && typeof member.value !== 'function')
      return `the field '${String(key)}' of its prototype`
  }
  return undefined
}
