// Finds a function that returns its new state to nobody, and leaves the state as it was. Its change would be lost.
import { isDeepStrictEqual } from 'node:util'
import { STATE_VALUES_MAX } from './budget.ts'
import { type Contents, dataTypeOf, hasChanged, readContents } from './state-contents.ts'

/** A call that has returned an object, without a promise. */
export interface UnreceivedCall {
  readonly result: object
  readonly state: object
  /** The contents of the state before the call, if they were read. */
  readonly before: Contents | undefined
  /** The values that the call was given. An arrow function may return a part of one by accident. */
  readonly given: readonly unknown[]
}

/** One for each sequence of calls. */
export class UnreceivedStates {
  #readsAlways = false

  /** Before a call. `sampled` is what `StateGuard.before` has returned. */
  before(state: unknown, sampled: Contents | undefined): Contents | undefined {
    if (sampled !== undefined || !this.#readsAlways) return sampled
    const { contents, count } = readContents(Object(state), STATE_VALUES_MAX)
    return count > STATE_VALUES_MAX ? undefined : contents
  }

  /** 'repeat': only a repetition of the call can tell, since its state was not read before it. */
  verdictOn({ result, state, before, given }: UnreceivedCall): 'lost' | 'repeat' | 'sound' {
    if (result === state || !hasFieldsOf(result, state) || isDeepStrictEqual(result, state))
      return 'sound'
    if (before?.has(result) || [state, ...given].some((it) => holds(it, result))) return 'sound'
    if (before !== undefined) return hasChanged(before) ? 'sound' : 'lost'
    // The state is too large to be read.
    if (this.#readsAlways) return 'sound'
    this.#readsAlways = true
    return 'repeat'
  }
}

function hasFieldsOf(result: object, state: object): boolean {
  if (dataTypeOf(result) !== 'object' || dataTypeOf(state) !== 'object') return false
  const fields = Object.keys(result)
  return (
    fields.length === Object.keys(state).length && fields.every((it) => Object.hasOwn(state, it))
  )
}

function holds(value: unknown, part: object): boolean {
  if (typeof value !== 'object' || value === null) return false
  return value === part || readContents(value, undefined, () => false).contents.has(part)
}
