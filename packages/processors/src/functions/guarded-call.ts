// Ends a call whose result nobody reads under the guard of states, at no cost for the usual call.
import { type Contents, isThenable, type StateGuard } from '@actorlog/runtime/actors'

/** Returns a promise if `result` is one. The function may return `given`, its input, by accident. */
export function guarded(
  guard: StateGuard,
  handler: string,
  holder: unknown,
  state: unknown,
  before: Contents | undefined,
  result: unknown,
  given?: { readonly value: unknown },
): unknown {
  if (state === undefined || (before === undefined && typeof result !== 'object')) return result
  if (isThenable(result))
    return Promise.resolve(result).then(later(guard, handler, holder, state, before, given))
  const resultIs = result === given?.value ? 'tolerated' : 'unused'
  return guard.after({ handler, holder, state, before, result, resultIs })
}

/** A closure within `guarded` would make each call allocate. */
function later(
  guard: StateGuard,
  handler: string,
  holder: unknown,
  state: unknown,
  before: Contents | undefined,
  given: { readonly value: unknown } | undefined,
): (result: unknown) => unknown {
  return (result) => guarded(guard, handler, holder, state, before, result, given)
}
