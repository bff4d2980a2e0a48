// Durations in readable form, and the options that every call accepts: a signal and a timeout.

import { DURATION_FORMS, type Duration, parseDuration } from '@actorlog/io-interfaces'
import { ActorlogError } from './errors.ts'

export type { Duration }

/** Options of every call. Both end only the wait: the operation itself may still take effect. */
export interface CallOptions {
  /** Aborting it rejects the call with the signal's reason. */
  readonly signal?: AbortSignal
  /** The call fails with TIMED_OUT after this time. Default 30 s unless stated otherwise. */
  readonly timeout?: Duration
}

/** A duration in milliseconds; throws INVALID_ARGUMENT if it is malformed. */
export function durationMs(duration: Duration | string): number {
  const ms = parseDuration(duration)
  if (ms !== undefined) return ms
  // A text may be a word of a command, which has no Temporal.
  const forms =
    typeof duration === 'string'
      ? 'milliseconds, or text such as 500ms, 10s, 2m, 1h'
      : DURATION_FORMS
  throw new ActorlogError('INVALID_ARGUMENT', `'${duration}' is not a duration`, {
    hint: `use ${forms}`,
  })
}
