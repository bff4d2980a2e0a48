// Puts a state that was read back into the object that an instance has had, which its callbacks may still use.
import { types } from 'node:util'
import { isPlainObject, partsOf } from '@actorlog/stateful-engine/state'

/** Returns `live` with the fields of `state`. Returns `state` itself if only that object can be the state. */
export function inPlaceOf(live: unknown, state: unknown): unknown {
  if (live === state || !isPlainObject(live) || !isPlainObject(state)) return state
  if (!Object.isExtensible(live) || isPartOfItself(state)) return state
  for (const key of Reflect.ownKeys(live)) if (!Reflect.deleteProperty(live, key)) return state
  return Object.defineProperties(live, Object.getOwnPropertyDescriptors(state))
}

function isPartOfItself(state: object): boolean {
  return partsOf(state).some(({ object }) => valuesOf(object).includes(state))
}

function valuesOf(object: object): unknown[] {
  if (types.isMap(object)) return [...object.keys(), ...object.values()]
  return types.isSet(object) ? [...object] : ArrayBuffer.isView(object) ? [] : Object.values(object)
}
