// The `jobTimeout` of a pool, for its members and for `system/job-watchdog.ts`.
import type { Millis } from '@actorlog/io-interfaces'
import { ActorError } from '../../../errors.ts'
import { type Address, labelOf } from '../../api/address.ts'

/** How long a job has after its limit to see `callerSignal` and end. Then its member restarts, or its thread. */
export const GRACE_MS = 1000

/** The error of a job that has run for too long. */
export function jobTimeoutError(
  actor: Pick<Address, 'name' | 'id'>,
  message: string,
  limitMs: Millis,
): ActorError {
  const text = `${labelOf(actor)} did not finish '${message}' within its 'jobTimeout' of ${limitMs} ms.`
  return new ActorError('ACTOR_HANDLER_TIMEOUT', text, { outcome: 'unknown' })
}
