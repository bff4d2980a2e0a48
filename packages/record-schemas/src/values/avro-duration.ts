// Avro's duration: months, days and milliseconds, each unsigned and in four bytes.

import { clockNanosOf, daysOf } from './temporal.ts'
import type { Walk } from './walk.ts'

/** Hours do not become days, since a day of the calendar need not have 24 of them. */
export function durationBytes(duration: Temporal.Duration, walk: Walk): Buffer {
  const millis = Number(clockNanosOf(duration) / 1_000_000n)
  const parts = [12 * duration.years + duration.months, daysOf(duration), millis]
  if (duration.sign < 0 || parts.some((it) => it >= 2 ** 32))
    walk.fail(
      `${duration} is no duration of Avro, whose months, days and milliseconds are each from 0 to ${2 ** 32 - 1}`,
    )
  const bytes = Buffer.alloc(12)
  for (const [at, part] of parts.entries()) bytes.writeUInt32LE(part, 4 * at)
  return bytes
}
