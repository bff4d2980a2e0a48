// Converts between a point in time and its text in ISO 8601, for Avro's logical types and Protobuf's Timestamp.

/** The years 0 to 9999. */
const SECONDS = { min: -62_167_219_200, max: 253_402_300_799 }
const WITH_ZONE = /^(\d{4}-\d\d-(\d\d)T\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/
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
  const [, whole, day, fraction = '', zone] =
    WITH_ZONE.exec(typeof value === 'string' ? value : '') ?? []
  const local = new Date(`${whole}Z`)
  // Date takes the 30th of February for a day in March.
  if (local.getUTCDate() !== Number(day)) return undefined
  const ms = zone === 'Z' ? local.getTime() : Date.parse(`${whole}${zone}`)
  return Number.isNaN(ms)
    ? undefined
    : { seconds: ms / 1000, nanos: Number(fraction.padEnd(9, '0')) }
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
