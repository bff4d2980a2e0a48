// Keeps the asynchronous context (AsyncLocalStorage) of one caller from another. Messages are handled in batches, so
// a handler would otherwise run in the context of whoever sent the first message of its batch.
import { AsyncResource } from 'node:async_hooks'

class HandlerResource extends AsyncResource {
  /** Jest lists each resource as an open handle, unless it says that it keeps no process alive. */
  hasRef(): boolean {
    return false
  }
}

/** An asynchronous context of its own. It is empty if its maker's is. */
export function newContext(): AsyncResource {
  return new HandlerResource('actorlog.actor')
}

const empty = newContext()

/** Calls `work` in a new, empty context: a shared one would keep what `enterWith` puts into it. */
export function inEmptyContext<Result>(work: () => Result): Result {
  return empty.runInAsyncScope(newContext).runInAsyncScope(work)
}
