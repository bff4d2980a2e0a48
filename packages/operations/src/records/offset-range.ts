// `-o`: where to start reading, and where to stop.
//
//   start  end  47  +2 (after the start)  -3 (before the end)  @t1  @t1:t2  @t1:end  2:5  :5  :end
//   Kafka's tools: earliest  latest       kcat: beginning  s@ms  e@ms       rpk: oldest  newest
//   a time is milliseconds or seconds since 1970, an ISO date, or a duration before now such as -1h

import { durationMs } from '@actorlog/client/duration'
import type { Warn } from '@actorlog/user-io'
import { usageError } from '@actorlog/user-io'
import { wrongTimeUnit } from './time-unit.ts'

/** Where to start, and the time or offset before which to stop. */
export interface OffsetRange {
  readonly from:
    | { readonly kind: 'start'; readonly plus: number }
    | { readonly kind: 'end'; readonly minus: number }
    | { readonly kind: 'offset'; readonly offset: bigint }
    | { readonly kind: 'time'; readonly timestamp: number }
  readonly untilTimestamp?: number
  /** 'end' is the end of the log when the command starts. */
  readonly untilOffset?: bigint | 'end'
}

const START = { kind: 'start', plus: 0 } as const
/** The range of a Date. */
const TIMESTAMP_MAX = 8.64e15

/** The end of the log that a word names, in any tool's spelling. */
export function logEndOf(word: string): 'earliest' | 'latest' | undefined {
  if (/^(start|beginning|earliest|oldest)$/i.test(word)) return 'earliest'
  return /^(end|latest|newest)$/i.test(word) ? 'latest' : undefined
}

/** Combines repeated options, as in kcat's `-o s@1000 -o e@2000`; of two starts the last counts. */
export function offsetRanges(words: readonly string[], now: number, warn?: Warn): OffsetRange {
  const ranges = words.map((word) => offsetRange(word, now))
  // Not refused, because stored records can have such timestamps.
  for (const fault of words.flatMap(wrongTimesIn)) warn?.(`-o: ${fault}`)
  const from = ranges.findLast((_, at) => !words[at]?.startsWith('e@'))?.from ?? START
  return Object.assign({}, ...ranges, { from })
}

/** Parses the option; `now` is the wall-clock time. */
export function offsetRange(typed: string, now: number): OffsetRange {
  const end = logEndOf(typed)
  if (end !== undefined) return { from: end === 'earliest' ? START : { kind: 'end', minus: 0 } }
  if (/^\+\d{1,19}$/.test(typed)) return { from: { kind: 'start', plus: Number(typed.slice(1)) } }
  if (/^-\d{1,19}$/.test(typed)) return { from: { kind: 'end', minus: Number(typed.slice(1)) } }
  if (/^\d+$/.test(typed)) return { from: { kind: 'offset', offset: BigInt(typed) } }
  if (typed.startsWith('@')) return timeRange(typed, now)
  if (/^[se]@\d{1,15}$/.test(typed)) {
    const timestamp = Number(typed.slice(2))
    if (typed.startsWith('e')) return { from: START, untilTimestamp: timestamp }
    return { from: { kind: 'time', timestamp } }
  }
  const [, first, last] = /^(\d*):(\d+|end)$/.exec(typed) ?? []
  if (first === undefined || last === undefined) throw refused(typed)
  const from = first === '' ? START : ({ kind: 'offset', offset: BigInt(first) } as const)
  return { from, untilOffset: last === 'end' ? last : BigInt(last) }
}

function timeRange(typed: string, now: number): OffsetRange {
  const words = typed.slice(1)
  const whole = timestampOf(words, now)
  if (whole !== undefined) return { from: { kind: 'time', timestamp: whole } }
  // An ISO time contains colons, so every colon is tried as the separator until both sides are valid times.
  for (let at = words.indexOf(':'); at >= 0; at = words.indexOf(':', at + 1)) {
    const timestamp = timestampOf(words.slice(0, at), now)
    if (timestamp === undefined && at > 0) continue
    const from = timestamp === undefined ? START : ({ kind: 'time', timestamp } as const)
    if (words.slice(at + 1) === 'end') return { from, untilOffset: 'end' }
    const until = timestampOf(words.slice(at + 1), now)
    if (until !== undefined) return { from, untilTimestamp: until }
  }
  throw refused(typed)
}

/** Parses a timestamp, date or age such as -2h; undefined if `word` is none of them. */
export function timestampOf(word: string, now: number): number | undefined {
  // `date +%s` prints ten digits; as milliseconds they would be a day in early 1970.
  if (/^\d{10}$/.test(word)) return Number(word) * 1000
  if (/^\d{5,16}$/.test(word)) return Number(word) <= TIMESTAMP_MAX ? Number(word) : undefined
  if (word.startsWith('-')) {
    try {
      return Math.max(0, Math.round(now - durationMs(word.slice(1))))
    } catch {
      return undefined
    }
  }
  const [day] = /^\d{4}-\d\d-\d\d(?!:)/.exec(word) ?? []
  const timestamp = Date.parse(word)
  if (day === undefined || Number.isNaN(timestamp)) return undefined
  // `Date.parse` takes 30 February for a day in March.
  return new Date(day).toJSON()?.startsWith(day) ? Math.max(0, timestamp) : undefined
}

/** Why `timestampOf` would not read `word` as it was meant; undefined if it would. */
export function misreadTime(word: string): string | undefined {
  const fault = word.length === 10 ? undefined : wrongTimeUnit(word)
  return fault && `${fault}, or an ISO time such as 2026-01-31T09:30:00Z`
}

function wrongTimesIn(typed: string): string[] {
  const [, kcat, times = ''] = /^([se])?@(.*)$/.exec(typed) ?? []
  return times.split(':').flatMap((it) => (kcat ? wrongTimeUnit(it) : misreadTime(it)) ?? [])
}

function refused(typed: string): Error {
  const [cause = 'expected start, end, 47, +2, -3, 2:5, @time or @from:to'] = wrongTimesIn(typed)
  return usageError(`invalid offset '${typed}': ${cause}`)
}
