// Keeps the asynchronous context (AsyncLocalStorage) of one caller from another. Messages are handled in batches, so
// a handler would otherwise run in the context of whoever sent the first message of its batch.
import { AsyncResource } from 'node:async_hooks'

const TYPE = 'actorlog.actor'

/** Jest lists each resource as an open handle, unless it says that it keeps no process alive. */
class EmptyContext extends AsyncResource {
  hasRef(): boolean {
    return false
  }
}

const create = (): AsyncResource => new EmptyContext(TYPE)
const empty = create()
let latestCallId = 0

/** Calls `work` in a new, empty context: a shared one would keep what `enterWith` puts into it. */
export function inEmptyContext<Result>(work: () => Result): Result {
  return empty.runInAsyncScope(create).runInAsyncScope(work)
}

/** The same at half the price, for a caller whose own context is empty. */
export function callInNewContext(
  handler: (state: unknown, ...args: unknown[]) => unknown,
  self: object,
  state: unknown,
  args: unknown[],
): unknown {
  const context = create()
  latestCallId = context.asyncId()
  return context.runInAsyncScope(handler, self, state, ...args)
}

/**
 * The async id of the latest `callInNewContext`. It is the trigger id of the timers and requests that the handler
 * itself has made, but not of those that follow from them, as in a stream. Following those would slow down every
 * promise.
 */
export function asyncIdOfLatestCall(): number {
  return latestCallId
}
