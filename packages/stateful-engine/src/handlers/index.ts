// What the handlers of entities and processors share: outputs, timers, retries, holds and dead letters.

export { sendAfterCommit } from './actor-messages.ts'
export { deadLetterHeaders, REASON, reportDeadLetter } from './dead-letters.ts'
export { BATCH_HEADER_BYTES, Destinations } from './destinations.ts'
export { DueKeys } from './due-keys.ts'
export { type HoldReason, holdError, holdFingerprintOf, holdReasonOf } from './holds.ts'
export { Outputs } from './outputs.ts'
export {
  checkObject,
  type EntityRetryOptions,
  type FailedAttempt,
  isRetried,
  RETRY,
  type Retry,
  retryOf,
} from './retry.ts'
export { pauseMsOf, RetryPauses } from './retry-pauses.ts'
export {
  type AnyHandlers,
  CLOCK_LOOK_MS,
  type EntityTimer,
  type EntityTimers,
  earliestAfter,
  intervalOf,
  skippedMs,
  TimerContext,
  type TimerHost,
  type TimerRequest,
  type TimerSchedule,
  wakeAt,
} from './timers.ts'
