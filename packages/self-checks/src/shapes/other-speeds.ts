// The speeds of a shape that must not matter: no speed makes a sound shape wrong, or mends a planted bug.
import type { Shape } from './shape.ts'

/** Just within the default of `heal.within`. */
const LEASE_MS = 55_000
/** Each try repeats the slow work. With more tries the shape would outlast the longest outage, and lose nothing. */
const SLOW_RETRIES = 4

/** The same shape with slow work, a slow start, a backlog, a slow recovery, and requests that overlap. */
export function otherSpeedsOf(shape: Shape): Shape[] {
  const { input, output, layout, bug } = shape
  // Only a service that answers for the record itself has no offsets or rows that would order its inputs.
  const sharesKeys = output === 'topic' && layout === 'alone'
  return [
    { ...shape, slowness: 10 },
    { ...shape, slowness: 100, ...(bug === 'gives-up' && { retries: SLOW_RETRIES }) },
    { ...shape, startMs: 40_000 },
    { ...shape, backlogMs: 80_000 },
    { ...shape, leaseMs: LEASE_MS },
    ...(output === 'outbox' && layout === 'alone' && bug === 'none'
      ? [{ ...shape, leaseMs: LEASE_MS, tables: 'none', hidesOutbox: true } as const]
      : []),
    ...(input === 'http' ? [{ ...shape, overlapMs: 700, sharesKeys }] : []),
  ]
}
