// The timestamp of a line of `produce --ndjson`. Kafka counts milliseconds; many tools count in other units.

import type { Warn } from '@actorlog/user-io'
import { timestampOf } from './offset-range.ts'
import { DATE_DIGITS, MILLISECONDS_MAX } from './time-unit.ts'

/** As seconds these are the years 1973 to 2286, and as milliseconds the first months of 1970. */
const SECONDS = { min: 1e8, max: 1e10 }
const WITH_ZONE = /^\d{4}-\d\d-\d\d([T ][\d:.]+(Z|[+-]\d\d:?\d\d))?$/
const WRITE_A_TIME = 'write the time with its zone, such as 2026-01-31T09:30:00Z'

/**
 * Null and -1 mean none, as in Kafka. Digits in a string count, since that is how JSON carries large numbers. A line
 * with an offset was printed from a stored record, whose copy gets the same timestamp.
 */
export function lineTimestamp(
  fields: Record<string, unknown>,
  fault: (what: string) => Error,
  warn: Warn | undefined,
): number | undefined {
  const name = 'timestamp' in fields ? 'timestamp' : 'ts'
  const given = fields[name] ?? -1
  const value = typeof given === 'string' ? timeIn(given) : given
  if (value === -1) return undefined
  const isCopy = 'offset' in fields
  const time = typeof value === 'number' ? value : Number.NaN
  const isDigits = !/-/.test(String(given))
  if (isDigits && time >= SECONDS.min && time < SECONDS.max) {
    if (isCopy)
      warn?.(
        `a ${name} that looks like seconds is kept as milliseconds, a time in 1970; retention may delete its record`,
      )
    else if (time >= 10 * SECONDS.min) {
      warn?.(`a ${name} of ten digits is read as seconds; Kafka counts milliseconds`)
      return Math.round(time * 1000)
    } else throw fault(`${name} looks like seconds; ${WRITE_A_TIME}`)
  }
  if (isDigits && DATE_DIGITS.test(`${time}`) && !isCopy)
    throw fault(`${name} looks like a date; ${WRITE_A_TIME}`)
  if (time >= MILLISECONDS_MAX && !isCopy)
    throw fault(
      `${name} looks like microseconds or nanoseconds; it must be milliseconds since 1970, of at most 14 digits`,
    )
  if (Number.isSafeInteger(time) && time >= 0) return time
  throw fault(
    `${name} must be an integer from 0 to ${Number.MAX_SAFE_INTEGER} (milliseconds since 1970), or a time with its zone, such as 2026-01-31T09:30:00Z`,
  )
}

function timeIn(text: string): number | undefined {
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text)
  return WITH_ZONE.test(text) ? timestampOf(text, 0) : undefined
}
