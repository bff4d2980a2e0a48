// Tells whether a function has returned a new state, as a reducer of Redux does. Only the shape can show that. Pure.
import { areEqualValues } from '@actorlog/io-node/inspect-values'
import { STATE_VALUES_MAX } from './budget.ts'
import { type Contents, dataTypeOf, hasChanged, isObject, readContents } from './state-contents.ts'

/** A 'reply' may look like a state on purpose. Nobody reads the others, but a 'tolerated' one may be an input. */
export type ResultUse = 'reply' | 'unused' | 'tolerated'

/** A quick first test for `isNewState`. */
export function looksLikeState(result: unknown, state: object): result is object {
  return isObject(result) && result !== state && likenessOf(result, state) !== undefined
}

/** `before` has the state's contents before the call, if they were read. */
export function isNewState(
  result: unknown,
  state: object,
  before: Contents | undefined,
  use: ResultUse,
): boolean {
  if (!looksLikeState(result, state) || before?.has(result)) return false
  const isPart = likenessOf(result, state) === 'part'
  if (isPart && use === 'reply') return false
  // An arrow function may return a part of the state, or anything else after it has changed the state.
  if ((isPart || use !== 'unused') && before !== undefined && hasChanged(before)) return false
  // So does `splice`, if it has removed nothing.
  if (Array.isArray(result) && result.length === 0) return false
  const { contents } = readContents(state, before ? undefined : STATE_VALUES_MAX)
  if (!contents.has(state) || contents.has(result) || Object.values(state).includes(result))
    return false
  const next =
    dataTypeOf(state) === 'object'
      ? Object.assign(Object.create(Object.getPrototypeOf(state)), state, result)
      : result
  return !areEqualValues(next, state)
}

/**
 * 'whole': the result has exactly the state's fields, with their types. 'part': one of the two has all fields of the
 * other, or both are collections of one class.
 */
function likenessOf(result: object, state: object): 'whole' | 'part' | undefined {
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
