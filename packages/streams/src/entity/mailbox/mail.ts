// A message between the inbox and its end, and its stored form. Pure.
import type { TraceHeaders } from '../../cluster/tracing.ts'
import type { MadeAsk } from '../../messages/ask-numbers.ts'
import { decodeParked, encodeParked } from '../store/records.ts'

/** A message for an entity, or a timer that is due. */
export interface Mail {
  readonly id: string
  readonly sequence: number
  readonly envelope: string
  readonly trace: TraceHeaders | undefined
  /** Its place in the entity's order, in ms since 1970. Undefined if a release without times has stored it. */
  time: number | undefined
  /** If a handler has sent it: the time of that handler. */
  causedAt?: number | undefined
  /** Those that have failed. */
  attempts: number
  /** Of the last one. */
  error?: string | undefined
  asks?: MadeAsk[] | undefined
  /** An ask for a read-only handler, which runs beside the entity's other messages. */
  isRead?: boolean | undefined
  /** Since when its entity has waited for other code. */
  heldSince?: number | undefined
  /** A person has skipped it during an attempt, which is therefore its last. */
  isSkipped?: boolean | undefined
  /** The following are not stored. */
  storedIn?: 'parked' | 'spilled' | undefined
  /** When this owner made its first attempt at it. */
  begunAt?: number | undefined
  next?: Mail | undefined
}

export function encodeMail(mail: Mail): string {
  const { id, attempts, error, trace = null, asks, time, causedAt, isRead, heldSince } = mail
  return encodeParked(
    {
      id,
      attempts,
      error,
      trace,
      asks,
      time,
      causedAt,
      isRead,
      heldSince,
      isSkipped: mail.isSkipped,
    },
    mail.envelope,
  )
}

export function decodeMail(value: string, sequence: number): Mail {
  const [parked, envelope] = decodeParked(value)
  return { ...parked, sequence, envelope, trace: parked.trace ?? undefined, time: parked.time }
}
