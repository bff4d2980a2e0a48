// The limits of workflows. limits.md says what happens past each.

/** A replay reads a whole journal. */
export const ENTRIES_MAX = 10_000
export const JOURNAL_BYTES_MAX: number = 32 * 1024 * 1024
/** A run whose journal is full may use this share more, to compensate. */
export const RESERVE = 0.1
/** Between two outcomes. The next call throws at once, which ends a loop that awaits nothing. */
export const CALLS_MAX: number = 3 * ENTRIES_MAX
/** Of one run: signals that were not received, callers that wait for its result, and parents. */
export const SIGNALS_MAX = 1000
export const WAITERS_MAX = 1000
/** One handler sends the result to them all. */
export const PARENTS_MAX = 50
/** It is part of the run's state, which each message rewrites. */
export const PROGRESS_BYTES_MAX = 64_000

export const LIMITS: string = `A run may have ${ENTRIES_MAX} steps, sleeps, receives and children, with ${JOURNAL_BYTES_MAX} bytes in all. Divide the work among children, or go on with this.continueAsNew().`
