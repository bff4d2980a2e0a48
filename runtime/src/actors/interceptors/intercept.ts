// Runs a handler within its interceptors. The handler's outcome stays that of the call unless an interceptor throws,
// so an interceptor can neither break the type of an answer nor have the changes of a failed handler committed.
import { invalid } from '../api/options.ts'
import type { Intercepted, InterceptedCall, Interceptor } from './interceptor.ts'

/** Those of the system, and then those of a definition. Undefined for none. */
export function interceptorsOf(
  { interceptors: ofSystem }: { readonly interceptors?: readonly Interceptor[] | undefined },
  { interceptors: own }: Intercepted,
): readonly Interceptor[] | undefined {
  if (own === undefined || own.length === 0) return ofSystem
  return ofSystem === undefined ? own : [...ofSystem, ...own]
}

/**
 * Settles only when the handler has ended, also if an interceptor does not await it. `onFailure` is called for each
 * interceptor that fails the call.
 */
export async function intercept(
  [first, ...inner]: readonly Interceptor[],
  call: InterceptedCall,
  handle: () => unknown,
  onFailure?: () => void,
): Promise<unknown> {
  if (first === undefined) return handle()
  let handled: Promise<unknown> | undefined
  let ended: Promise<unknown> | undefined
  let isOver = false
  const next = (): Promise<unknown> => {
    if (handled !== undefined || isOver)
      throw invalid(`The interceptor '${first.name}' may call next() only once, before it returns.`)
    handled = intercept(inner, call, handle, onFailure)
    ended = Promise.allSettled([handled])
    return handled
  }
  try {
    await first.options.around(call, next)
  } catch (error) {
    isOver = true
    await ended
    onFailure?.()
    throw error
  }
  isOver = true
  await ended
  if (handled !== undefined) return handled
  onFailure?.()
  throw invalid(
    `The interceptor '${first.name}' has returned without calling next(). To refuse a message, throw a RefusalError.`,
  )
}
