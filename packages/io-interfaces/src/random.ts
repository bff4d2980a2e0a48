// The door to randomness. Every consumer has its own stream, so that one more draw here changes nothing elsewhere.

/** A stream of random numbers. */
export interface Random {
  /** A number in [0, 1). */
  next(): number
  /** An integer in [0, bound); `bound` is at least 1. */
  below(bound: number): number
  /** `length` new random bytes. */
  bytes(length: number): Uint8Array
}
