// An output gets the present as its timestamp if its topic would soon delete it. A header then has the timestamp that
// it would have had, and later processors go by that. Pure.
import type { RecordHeaders } from '@actorlog/client'
import { ORIGIN } from './origin.ts'

/** A header of its own, since release 0.10.0 would take an origin with a further field for none. */
export const ORIGINAL_TIMESTAMP = 'actorlog.timestamp'

/** Readers get at least this share of a topic's retention for an output. */
const RETENTION_SHARE_MIN = 0.1

/** Whether a topic with this retention would soon delete a record of this age. */
export function expiresSoon(ageMs: number, retentionMs: number): boolean {
  return ageMs > retentionMs * (1 - RETENTION_SHARE_MIN)
}

/** Undefined unless a processor has replaced the record's timestamp. */
export function originalTimestampIn(headers: RecordHeaders): number | undefined {
  // An origin comes with it.
  if (headers.size < 2) return undefined
  const text = headers.get(ORIGINAL_TIMESTAMP) ?? ''
  return /^\d{1,15}$/.test(text) && headers.getAll(ORIGIN).length > 0 ? Number(text) : undefined
}

/** Whether a header belongs to the record that has it, and so is not passed on. */
export function isTimeHeader(name: string): boolean {
  return name === ORIGIN || name === ORIGINAL_TIMESTAMP
}
