// Recognizes a time that was plainly not meant as milliseconds since 1970, which is how Kafka counts.

/** As microseconds this is 1973, and as milliseconds the year 5138. */
export const MILLISECONDS_MAX = 1e14
/** As 20260131 or 20260131093000 is. As milliseconds, those are in 1970 and after 2600. */
export const DATE_DIGITS: RegExp = /^20\d\d(0[1-9]|1[0-2])[0-3]\d(\d{6})?$/

/** What the time looks like and what to write instead; undefined if it may well be milliseconds. */
export function wrongTimeUnit(time: string): string | undefined {
  const unit = otherUnit(time)
  if (unit === undefined) return undefined
  return `${time} looks like ${unit}, but a time is milliseconds since 1970, of at most 14 digits`
}

function otherUnit(time: string): string | undefined {
  if (!/^\d+$/.test(time)) return undefined
  if (Number(time) >= MILLISECONDS_MAX) return 'microseconds or nanoseconds'
  if (DATE_DIGITS.test(time)) return 'a date'
  return time.length === 10 ? 'seconds' : undefined
}
