// Where `group seek` moves offsets to, from our flags or those of `kafka-consumer-groups --reset-offsets`.

import type { Goal } from '@actorlog/operations/groups'
import { logEndOf, misreadTime, timestampOf } from '@actorlog/operations/records'
import type { Warn } from '@actorlog/user-io'
import { usageError } from '../command-error.ts'
import { milliseconds, wholeNumber } from '../globals.ts'
import { readOffsetsFile } from './offsets-file.ts'

/** The flags that name a goal. */
export interface GoalFlags {
  readonly to?: string
  readonly toOffset?: string
  readonly shiftBy?: string
  readonly toEarliest?: true
  readonly toLatest?: true
  readonly toCurrent?: true
  readonly toDatetime?: string
  readonly byDuration?: string
  readonly fromFile?: string
}

/** ISO 8601 as Java's `Duration` reads it: P1DT2H3M4.5S. */
const ISO_DURATION = /^P(?=.)(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/i

/** The one goal among the flags. */
export function goalOf(flags: GoalFlags, group: string, example: string, warn: Warn): Goal {
  const {
    to,
    toOffset,
    shiftBy,
    toEarliest,
    toLatest,
    toCurrent,
    toDatetime,
    byDuration,
    fromFile,
  } = flags
  const given = [
    to,
    toOffset,
    shiftBy,
    toEarliest,
    toLatest,
    toCurrent,
    toDatetime,
    byDuration,
    fromFile,
  ]
  if (given.filter((each) => each !== undefined).length !== 1) {
    throw usageError(
      'group seek needs one of --to, --to-offset and --shift-by, or --from-file',
      example,
    )
  }
  const offset = wholeNumber(toOffset, '--to-offset', { min: 0 })
  if (offset !== undefined) return { kind: 'offset', by: BigInt(offset) }
  const shift = wholeNumber(shiftBy?.replace(/^\+/, ''), '--shift-by', {
    min: Number.MIN_SAFE_INTEGER,
  })
  if (shift !== undefined) return { kind: 'shift', by: BigInt(shift) }
  if (toCurrent) return { kind: 'current' }
  if (fromFile !== undefined)
    return { kind: 'listed', offsets: readOffsetsFile(fromFile, group, warn) }
  if (byDuration !== undefined) {
    return { kind: 'place', at: new Date(Math.max(0, Date.now() - ageMs(byDuration))) }
  }
  // Kafka's tool takes a time without a zone as UTC, and a zone as +01 too.
  const word = to ?? toDatetime?.replace(/T[\d:.]+$/, '$&Z').replace(/T[\d:.]+[+-]\d\d$/, '$&:00')
  if (word === undefined) return { kind: 'place', at: toEarliest ? 'earliest' : 'latest' }
  const end = logEndOf(word)
  if (end !== undefined) return { kind: 'place', at: end }
  const fault = misreadTime(word)
  if (fault !== undefined) throw usageError(`invalid position: ${fault}`, example)
  const timestamp = timestampOf(word, Date.now())
  if (timestamp === undefined) {
    throw usageError(
      `invalid position '${to ?? toDatetime}': expected start, end, a time or -2h`,
      example,
    )
  }
  return { kind: 'place', at: new Date(timestamp) }
}

/** Of `PT1H` or `1h`. */
export function ageMs(typed: string): number {
  const match = ISO_DURATION.exec(typed)
  if (match === null) return milliseconds(typed, '--by-duration') ?? 0
  const [days = 0, hours = 0, minutes = 0, seconds = 0] = match
    .slice(1)
    .map((part) => Number(part ?? 0))
  return (((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000
}
