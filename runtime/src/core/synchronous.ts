// Detects a `receive` or `signal` that returned a promise. The rest of such a method would run outside the actor's
// turn, and its rejection would end the thread with all its other actors.
import { ActorError } from '../errors.ts'

/** Throws ACTOR_FAILED if `result` is a promise, and keeps its rejection from ending the thread. */
export function checkSynchronous(result: unknown, method: 'receive' | 'signal'): void {
  if (!(result instanceof Promise)) return
  // The actor fails now; a later rejection belongs to an instance that is already gone.
  result.catch(() => {})
  throw new ActorError(
    'ACTOR_FAILED',
    `'${method}' returned a promise. Make it synchronous, or define the actor with actor() from 'actorlog/actors', whose handlers may be async.`,
  )
}
