// Numbers, sizes, times and durations as the pages print them. `typed-values.ts` reads each of them back.

import type { Offset, SizeView } from './views.ts'

/** In milliseconds, the largest first. */
export const TIME_UNITS: readonly (readonly [name: string, ms: number])[] = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
  ['second', 1000],
  ['ms', 1],
]

export function count(value: Offset | undefined | null): string {
  if (value === undefined || value === null) return '–'
  if (typeof value === 'string' && !/^-?\d+$/.test(value)) return value
  return (typeof value === 'number' ? Math.round(value) : BigInt(value)).toLocaleString('en-US')
}

/** Bytes, in the largest unit of which they have one. */
export function size({ sizeBytes, isSizeLowerBound }: Partial<SizeView> = {}): string {
  if (sizeBytes === undefined || sizeBytes === null) return '–'
  const power = Math.min(5, Math.floor(Math.log2(Math.max(1, sizeBytes)) / 10))
  const amount =
    power === 0
      ? `${sizeBytes} B`
      : `${(sizeBytes / 1024 ** power).toFixed(1)} ${' KMGTP'[power]}iB`
  return `${isSizeLowerBound ? '≥ ' : ''}${amount}`
}

/** Local time with milliseconds, and the date unless it is today. */
export function time(timestamp: Offset): string {
  const date = new Date(Number(timestamp))
  if (Number.isNaN(date.getTime())) return String(timestamp)
  const clock = `${date.toTimeString().slice(0, 8)}.${String(date.getMilliseconds()).padStart(3, '0')}`
  if (date.toDateString() === new Date().toDateString()) return clock
  return `${date.toLocaleDateString('sv')} ${clock}`
}

/** In the largest unit of which it has two, rounded to a tenth: `7 days`, `2.5 seconds`. A whole unit is `1 hour`. */
export function duration(ms: number): string {
  const [unit, size] = TIME_UNITS.find(([, size]) => ms >= 2 * size || ms === size) ?? ['ms', 1]
  return amountOf(
    size === 1 ? Math.round(Math.max(0, ms)) : Math.round((10 * ms) / size) / 10,
    unit,
  )
}

/** With as many units as it takes: `7 days`, `1 hour 30 minutes`. */
export function exactDuration(ms: number): string {
  const parts: string[] = []
  let left = ms
  for (const [unit, size] of TIME_UNITS) {
    const rest = left % size
    if (left >= size) parts.push(amountOf((left - rest) / size, unit))
    left = rest
  }
  return parts.join(' ') || '0 ms'
}

function amountOf(amount: number, unit: string): string {
  return `${amount.toLocaleString('en-US')} ${unit}${amount === 1 || unit === 'ms' ? '' : 's'}`
}

/**
 * The milliseconds of one unit of a setting such as `retention.ms` or `log.retention.hours`; undefined if it is no
 * duration.
 */
export function timeUnitOf(setting: string): number | undefined {
  const ending = /\.(ms|second|minute|hour)s?$/.exec(setting)?.[1]
  return TIME_UNITS.find(([unit]) => unit === ending)?.[1]
}

/** Undefined if the setting is no duration, if the words would add nothing, or if its value stands for "no limit". */
export function settingDuration(setting: string, value: string | null): string | undefined {
  const ms = /^\d+$/.test(value ?? '') ? Number(value) * (timeUnitOf(setting) ?? 0) : 0
  return ms >= 1000 && Number.isSafeInteger(ms) ? exactDuration(ms) : undefined
}
