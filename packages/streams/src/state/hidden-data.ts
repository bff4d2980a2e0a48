// Finds a part of a value that would be stored without its data. Pure.
import { types } from 'node:util'
import { ActorError } from '@actorlog/runtime/actors'
import { isPlainObject, partsOf } from './storable.ts'

/** Throws ACTOR_NOT_ENCODABLE, naming the place, if a part of a value would come back as `{}`, as a `URL` would. */
export function checkNotEmptied(root: unknown): void {
  for (const { object, isEmpty, path } of partsOf(root)) {
    if (!isEmpty || !hasHiddenData(object)) continue
    const name: string = Object.getPrototypeOf(object).constructor?.name || 'a class'
    const text = `${path('value')} is an instance of ${name}, which would come back as {}. Pass on plain data instead, such as response.json() or url.href.`
    throw new ActorError('ACTOR_NOT_ENCODABLE', text)
  }
}

/** For an object without fields. */
function hasHiddenData(object: object): boolean {
  if (isPlainObject(object) || Array.isArray(object)) return false
  const builtIns = [types.isDate, types.isMap, types.isSet, types.isRegExp, types.isNativeError]
  if ([...builtIns, types.isArrayBuffer, types.isBoxedPrimitive].some((is) => is(object)))
    return false
  // An instance of a class without any members loses nothing.
  for (let part = object; Object.getPrototypeOf(part) !== null; part = Object.getPrototypeOf(part))
    if (Reflect.ownKeys(part).some((key) => key !== 'constructor')) return true
  return false
}
