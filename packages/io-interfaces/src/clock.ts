// The door to time. Monotonic milliseconds measure durations; wall-clock timestamps are for records and people. Never
// mixed.

/** Monotonic time in milliseconds, with fractions, from an arbitrary origin. */
export type Millis = number

/** Monotonic and wall-clock time. */
export interface Clock {
  /** Monotonic milliseconds: durations, deadlines, sessions. */
  now(): Millis
  /** Wall-clock milliseconds since 1970: record timestamps, files, people. It may jump. */
  timestamp(): number
}
