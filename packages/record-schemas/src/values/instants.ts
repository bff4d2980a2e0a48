// Converts between a point in time and its text in ISO 8601, for Avro's logical types and Protobuf's Timestamp.

/** The years 0 to 9999. */
const SECONDS = { min: -62_167_219_200, max: 253_402_300_799 }
const WITH_ZONE =
  /^\d{4}-(?:0[1-9]|1[0-2])-\d\dT(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,9})?(?:Z|[+-](?:[01]\d|2[0-3]):[0-5]\d)$/
/** Where the digits of a second begin in such a text. */
const FRACTION_AT = 20
/** The calendar repeats itself after 400 years. */
export const CYCLE = { years: 400, days: 146_097 } as const
const CYCLE_SECONDS = CYCLE.days * 86_400
const TWO_DIGITS = Array.from({ length: 100 }, (_, it) => String(it).padStart(2, '0'))

/** A point in time. */
export interface Instant {
  /** Since 1970. */
  readonly seconds: number
  /** From 0 to 999,999,999, also before 1970. */
  readonly nanos: number
}

/** Without a zone, and with that many digits of a second; undefined outside the years 0 to 9999. */
export function instantText({ seconds, nanos }: Instant, digits: number): string | undefined {
  if (!hasIsoForm(seconds * 1000)) return undefined
  // `toISOString` takes several times as long.
  const date = new Date(seconds * 1000)
  const year = date.getUTCFullYear()
  const month = `${two(Math.floor(year / 100))}${two(year % 100)}-${two(date.getUTCMonth() + 1)}`
  const time = `${two(date.getUTCHours())}:${two(date.getUTCMinutes())}:${two(date.getUTCSeconds())}`
  const whole = `${month}-${two(date.getUTCDate())}T${time}`
  return digits === 0 ? whole : `${whole}.${String(1e9 + nanos).slice(1, 1 + digits)}`
}

/** Takes a Date, or a text with a zone; undefined if it is no time. */
export function instantOf(value: unknown): Instant | undefined {
  if (value instanceof Date) {
    const ms = value.getTime()
    const seconds = Math.floor(ms / 1000)
    return hasIsoForm(ms) ? { seconds, nanos: (ms - seconds * 1000) * 1e6 } : undefined
  }
  return typeof value === 'string' && WITH_ZONE.test(value) ? instantOfText(value) : undefined
}

/** For a text that matches `WITH_ZONE`. Groups and `Date.parse` would take several times as long. */
function instantOfText(text: string): Instant | undefined {
  // `Date.UTC` takes the years 0 to 99 for 1900 and later.
  const year = numberAt(text, 0, 4) + CYCLE.years
  const [month, day] = [numberAt(text, 5, 7) - 1, numberAt(text, 8, 10)]
  const dayMs = Date.UTC(year, month, day)
  // Date takes the 30th of February for a day in March.
  if (day === 0 || (day > 28 && dayMs >= Date.UTC(year, month + 1))) return undefined
  const isUtc = text.endsWith('Z')
  const zoneAt = text.length - (isUtc ? 1 : 6)
  const offset = isUtc ? 0 : clockSecondsAt(text, zoneAt + 1) * (text[zoneAt] === '-' ? -1 : 1)
  const time = clockSecondsAt(text, 11) + numberAt(text, 17, 19)
  return {
    seconds: dayMs / 1000 - CYCLE_SECONDS + time - offset,
    nanos: numberAt(text, FRACTION_AT, zoneAt) * 10 ** (FRACTION_AT + 9 - zoneAt),
  }
}

/** Of `HH:MM`. */
function clockSecondsAt(text: string, at: number): number {
  return 3600 * numberAt(text, at, at + 2) + 60 * numberAt(text, at + 3, at + 5)
}

function numberAt(text: string, from: number, to: number): number {
  let number = 0
  for (let at = from; at < to; at++) number = 10 * number + text.charCodeAt(at) - 0x30
  return number
}

/**
 * As `instantText`, for a year outside 0 to 9999. ISO 8601 gives such a year a sign, and JavaScript at least six
 * digits.
 */
export function expandedText({ seconds, nanos }: Instant, digits: number): string | undefined {
  const cycles = Math.floor(seconds / CYCLE_SECONDS)
  return instantText({ seconds: seconds - cycles * CYCLE_SECONDS, nanos }, digits)?.replace(
    /^\d{4}/,
    (near) => {
      const year = Number(near) + cycles * CYCLE.years
      return (year < 0 ? '-' : '+') + String(Math.abs(year)).padStart(6, '0')
    },
  )
}

/** The reverse, for a text with a zone. */
export function expandedInstantOf(text: string): Instant | undefined {
  const [, year, rest] = /^([+-]\d{6,9})(-.*)$/.exec(text) ?? []
  if (year === undefined) return undefined
  const near = 2000 + (Number(year) % CYCLE.years)
  const instant = instantOf(`${near}${rest}`)
  const cycles = (Number(year) - near) / CYCLE.years
  return instant && { ...instant, seconds: instant.seconds + cycles * CYCLE_SECONDS }
}

/** Whether milliseconds since 1970 are within the years 0 to 9999. */
export function hasIsoForm(ms: number): boolean {
  const seconds = Math.floor(ms / 1000)
  return seconds >= SECONDS.min && seconds <= SECONDS.max
}

function two(value: number): string {
  return TWO_DIGITS[value] ?? ''
}
