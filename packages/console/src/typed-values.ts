// Reads what a user types into a field, which may be anything that a page has printed. Each function returns the value
// as requests and commands take it, or undefined if the text is no such value.

import { TIME_UNITS, timeUnitOf } from './printed-values.ts'

/** Commas only between groups of three, so that `1,5` is not read as 15. */
const DIGITS = String.raw`(?:\d{1,3}(?:,\d{3})+|\d+)`
const AMOUNT = String.raw`(${DIGITS})(?:\.(\d+))?\s*`
const INTEGER = new RegExp(String.raw`^[≤≥]?\s*([+-]?)(${DIGITS})$`)
const SIZE = new RegExp(String.raw`^≥?\s*${AMOUNT}(?:([KMGTP])i)?B$`, 'i')
const DURATION_PART = new RegExp(String.raw`${AMOUNT}([a-z]+)\s*`, 'giy')
const TIME =
  /^(?:(\d{4,6})-(\d\d)-(\d\d)(?:[T\s]+|$))?(?:(\d\d?):(\d\d)(?::(\d\d)(?:\.(\d{1,3}))?)?\s*(Z|[+-]\d\d:\d\d)?)?$/
const SHORT_UNITS: Readonly<Record<string, string>> = {
  d: 'day',
  h: 'hour',
  m: 'minute',
  min: 'minute',
  s: 'second',
  ms: 'ms',
}

/** `-9,641` is `-9641`. */
export function typedInteger(text: string): string | undefined {
  const [, sign, digits] = INTEGER.exec(text.trim()) ?? []
  return digits && `${sign === '-' ? '-' : ''}${digits.replaceAll(',', '')}`
}

/** As `typedInteger`, but not below 0. */
export function typedCount(text: string): string | undefined {
  const integer = typedInteger(text)
  return integer?.startsWith('-') ? undefined : integer
}

/** In milliseconds: `7 days`, `1 hour 30 minutes`, `2.5 s` or `+200 ms`. Digits alone are milliseconds. */
export function typedDuration(text: string): string | undefined {
  const words = text.trim().replace(/^\+/, '')
  let [ms, length] = [0n, 0]
  for (const [part, digits = '', fraction, word = ''] of words.matchAll(DURATION_PART)) {
    const name = word.toLowerCase()
    const [, size] =
      TIME_UNITS.find(([unit]) =>
        [SHORT_UNITS[name], name, name.replace(/s$/, '')].includes(unit),
      ) ?? []
    if (size === undefined) return undefined
    ms += product(digits, fraction, BigInt(size))
    length += part.length
  }
  return length > 0 && length === words.length ? String(ms) : typedCount(text)
}

function typedSize(text: string): string | undefined {
  const [, digits, fraction, prefix = ' '] = SIZE.exec(text.trim()) ?? []
  const power = BigInt(' KMGTP'.indexOf(prefix.toUpperCase()))
  return digits && String(product(digits, fraction, 1024n ** power))
}

/** Rounded to a whole number. */
function product(digits: string, fraction: string | undefined, unit: bigint): bigint {
  const scale = 10n ** BigInt(fraction?.length ?? 0)
  return (BigInt(digits.replaceAll(',', '') + (fraction ?? '')) * unit + scale / 2n) / scale
}

/**
 * In ISO 8601. A time without a date is today's, and a time without a zone is local. 12 digits or more are
 * milliseconds since 1970.
 */
export function typedTime(text: string, now: Date = new Date()): string | undefined {
  const words = text.trim()
  const digits = typedCount(words)
  if (digits !== undefined)
    return (digits.length >= 12 && new Date(Number(digits)).toJSON()) || undefined
  const match = words === '' ? null : TIME.exec(words)
  if (match === null) return undefined
  const given = (at: number, otherwise = 0): number => Number(match[at] ?? otherwise)
  const parts = [
    given(1, now.getFullYear()),
    given(2, now.getMonth() + 1) - 1,
    given(3, now.getDate()),
    given(4),
    given(5),
    given(6),
    Number((match[7] ?? '').padEnd(3, '0')),
  ] as const
  const utc = new Date(Date.UTC(...parts))
  const isReal = utc.getUTCMonth() === parts[1] && given(4) < 24 && given(5) < 60 && given(6) < 60
  if (!isReal) return undefined
  const zone = match[8]
  const date = zone ? new Date(utc.toJSON().replace('Z', zone)) : new Date(...parts)
  return date.toJSON() ?? undefined
}

/**
 * A setting's value as Kafka takes it. What is no number, duration or size stays as it is, for the cluster to
 * judge.
 */
export function typedSetting(setting: string, text: string): string {
  if (timeUnitOf(setting) === 1) {
    // The table of settings prints `604800000 (7 days)`.
    const [, number, words] = /^\s*(\d+)\s*\((.*)\)\s*$/.exec(text) ?? []
    if (number !== undefined && typedDuration(words ?? '') === number) return number
    return typedDuration(text) ?? typedInteger(text) ?? text
  }
  const size = setting.endsWith('.bytes') ? typedSize(text) : undefined
  return size ?? typedInteger(text) ?? text
}

export const DURATION_ADVICE =
  'Enter milliseconds, or use the units ms, seconds, minutes, hours and days.'
const SIZE_ADVICE = 'Enter bytes, or use the units KiB, MiB, GiB and TiB.'

/** Why a result of `typedSetting` is no duration or size, if its setting takes one. */
export function unitProblem(setting: string, value: string): string | undefined {
  const isDuration = timeUnitOf(setting) === 1
  if (/^-?\d+$/.test(value) || !(isDuration || setting.endsWith('.bytes'))) return undefined
  return `'${value}' is no value of ${setting}. ${isDuration ? DURATION_ADVICE : SIZE_ADVICE}`
}

/** A line of the JSON view loses its indentation, which the record need not have. Other text keeps its spaces. */
export function typedFilter(text: string): string {
  return /^\s{2,}(?:["{}[\]]|(?:-?\d[\d.eE+-]*|true|false|null),?\s*$)/.test(text)
    ? text.trim()
    : text
}
