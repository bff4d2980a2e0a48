// The pieces of work of a processor's partition. Each belongs to one queue, whose steps keep their order, and which
// waits by itself if one fails. A queue is a key of the state, unless its name begins with NUL. Pure.
import type { RawRecord } from '../../cluster/read-up-to.ts'
import { textIn } from '../../state/byte-strings.ts'
import type { DecodedRecord } from './decoding.ts'
import { keyIn } from './repartition-record.ts'
import type { Slot } from './windows.ts'

export type Queue = string | null

/** A record for `keyBy`, or for the state of its key. */
export interface RecordStep {
  readonly kind: 'keyBy' | 'record'
  readonly queue: Queue
  /** A character per byte. After `keyBy`, the new one. */
  readonly key: string | null
  readonly raw: RawRecord
  /** Its event time, unless it is invalid. */
  readonly time: number
  readonly lookupTime: number
  /** Which windows were closed when it came. */
  readonly closedUpTo: number
  /** Its place among timers: the latest timestamp of its source so far. */
  readonly at: number
  /** Only until its first attempt, which may change it. */
  decoded: DecodedRecord | undefined
}

/** A window of a key closes. */
export interface CloseStep {
  readonly kind: 'closed'
  readonly queue: Queue
  readonly key: string | null
  readonly slot: Slot
}

/** The first timer of a key is due, or its state expires. */
export interface TimerStep {
  readonly kind: 'timer'
  readonly queue: Queue
  readonly key: string | null
  readonly at: number
  /** Undefined for the expiry. */
  readonly timer:
    | { readonly name: string; readonly message: string; readonly args: string }
    | undefined
}

export type Step = RecordStep | CloseStep | TimerStep

const SHOWN_LENGTH_MAX = 200

/** The queue of a record before `keyBy`. No new key begins with NUL. */
export function inputQueue(key: string | null): Queue {
  return key === null ? '\0' : `\0:${key}`
}

/** A queue for this record alone. */
export function ownQueue({ topic, offset }: RawRecord): Queue {
  return `\0${topic}/${offset}`
}

/** The user's function that a step is for. */
export function handlerOf(step: Step): string {
  if (step.kind === 'timer') return step.timer?.message ?? 'expireAfter'
  return step.kind === 'record' ? 'process' : step.kind
}

/** Tells it from the other steps of its queue, in words. */
export function placeOf(step: Step): string {
  if (step.kind === 'timer') return `the timer '${step.timer?.name ?? 'expireAfter'}' at ${step.at}`
  if (step.kind === 'closed')
    return `the window ${step.slot.window?.start} to ${step.slot.window?.end}`
  return `${step.raw.topic}-${step.raw.partition} at offset ${step.raw.offset}`
}

/** The key as a person reads it. */
export function keyShown({ kind, key }: Step, hasKeyBy: boolean): string {
  if (key === null) return 'null'
  const text = hasKeyBy && kind !== 'keyBy' ? `${keyIn(key)}` : textIn(key)
  return text.slice(0, SHOWN_LENGTH_MAX)
}
