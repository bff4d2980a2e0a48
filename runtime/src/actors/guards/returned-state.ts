// Tells whether a function has returned a new state, as a reducer of Redux does. Only the shape can show that. Pure.
import { dataTypeOf, isObject } from './state-contents.ts'

/**
 * 'whole': the result has exactly the state's fields, with their types. 'part': one of the two has all fields of the
 * other, or both are collections of one class.
 */
export function likenessOf(result: object, state: object): 'whole' | 'part' | undefined {
  const type = dataTypeOf(result)
  if (type === undefined || type !== dataTypeOf(state)) return undefined
  if (type !== 'object') return 'part'
  const returned = Object.keys(result)
  const common = returned.filter((key) => Object.hasOwn(state, key))
  if (returned.length === 0 || !common.every((key) => haveOneType(result, state, key)))
    return undefined
  const hasAll = common.length === Object.keys(state).length
  const hasNoOthers = common.length === returned.length
  if (hasAll && hasNoOthers) return 'whole'
  return hasAll || hasNoOthers ? 'part' : undefined
}

function haveOneType(result: object, state: object, key: string): boolean {
  const [one, other] = [result, state].map(
    (it) => Object.getOwnPropertyDescriptor(it, key)?.value ?? null,
  )
  if (one === null || other === null) return true
  return isObject(one) && isObject(other)
    ? dataTypeOf(one) === dataTypeOf(other)
    : typeof one === typeof other
}
