// An entity, or a key of a processor, is *held* while it waits for other code: a version that has its handler, or can
// use its state or decode its message. That is no failed attempt, so `retry` gives nothing up for it. Pure.
import { invalid, isError, messageOf } from '@actorlog/runtime/actors'
import { isFromNewerCode } from '../state/deserialize-value.ts'

/**
 * This code lacks the handler, cannot use the state's version, cannot decode the message or the state, or does not fit
 * the journal of a workflow's run.
 */
export type HoldReason = 'handler' | 'version' | 'encoding' | 'journal'

const reasons = new WeakMap<object, HoldReason>()
const fingerprints = new WeakMap<object, number>()

/** Marks an error that another version of the code would not have. With a `fingerprint`, a person can accept it. */
export function holdError(reason: HoldReason, cause: unknown, fingerprint?: number): Error {
  const error = isError(cause) ? cause : invalid(messageOf(cause))
  reasons.set(error, reason)
  if (fingerprint !== undefined) fingerprints.set(error, fingerprint)
  return error
}

export function holdFingerprintOf(error: unknown): number | undefined {
  return isError(error) ? fingerprints.get(error) : undefined
}

/** Undefined for an ordinary failure. */
export function holdReasonOf(error: unknown): HoldReason | undefined {
  if (isFromNewerCode(error)) return 'encoding'
  return isError(error) ? reasons.get(error) : undefined
}
