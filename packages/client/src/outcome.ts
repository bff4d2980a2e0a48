// Marks errors with what became of the records of their call.

import { isInstance } from '@actorlog/io-node/errors'
import { ActorlogError, type Outcome } from './errors.ts'

/** The error with this outcome. Errors of the application, such as the reason of its signal, stay as they are. */
export function withOutcome(error: ActorlogError, outcome: Outcome): ActorlogError
export function withOutcome(error: unknown, outcome: Outcome): unknown
export function withOutcome(error: unknown, outcome: Outcome): unknown {
  const isSettled = !isInstance(error, ActorlogError) || error.outcome === outcome
  return isSettled ? error : error.with({ outcome })
}

/** For a call that cannot be repeated although an attempt may have succeeded; the code of `cause` would deny that. */
export function outcomeUnknown(what: string, cause: ActorlogError): ActorlogError {
  const { topic, partition } = cause
  return new ActorlogError('OUTCOME_UNKNOWN', `${what}: ${cause.message}`, {
    outcome: 'unknown',
    cause,
    ...(topic === undefined ? {} : { topic }),
    ...(partition === undefined ? {} : { partition }),
  })
}
