// The pieces of work of a processor's partition. Each belongs to one queue, whose steps keep their order, and which
// waits by itself if one fails. A queue is a key of the state, unless its name begins with NUL. Pure.
import type { FetchedRecord } from '@actorlog/client'
import type { DecodedRecord } from './decoding.ts'
import type { Slot } from './windows.ts'

export type Queue = string | null

/** A record for `keyBy`, or for the state of its key. */
export interface RecordStep {
  readonly kind: 'keyBy' | 'record'
  readonly queue: Queue
  /** A character per byte. After `keyBy`, the new one. */
  readonly key: string | null
  readonly raw: FetchedRecord
  /** Its event time, unless it is invalid. */
  readonly time: number
  readonly lookupTime: number
  /** Which windows were closed when it came. */
  readonly closedUpTo: number
  /** Its place among timers: the latest timestamp of its source so far. */
  readonly at: number
  /** In a join: the places of the records with which it has failed for good. */
  readonly skippedPairs?: readonly string[]
  /** Only until its first attempt, which may change it. */
  decoded: DecodedRecord | undefined
}

/**
 * The step of a record that comes from its input, which is completed when the record is taken. It is a class since V8
 * pretenures only literals: see "Object literals on a record's path" in the architecture.
 */
export class FetchedStep implements RecordStep {
  readonly kind: RecordStep['kind']
  readonly queue: Queue
  readonly key: string | null
  readonly raw: FetchedRecord
  readonly time: number
  lookupTime: number
  closedUpTo: number = Number.NEGATIVE_INFINITY
  at = 0
  decoded: DecodedRecord | undefined

  constructor(
    kind: RecordStep['kind'],
    key: string | null,
    raw: FetchedRecord,
    time: number,
    decoded: DecodedRecord | undefined,
  ) {
    this.kind = kind
    this.queue = kind === 'record' ? key : inputQueue(key)
    this.key = key
    this.raw = raw
    this.time = time
    this.lookupTime = time
    this.decoded = decoded
  }
}

/** A window of a key closes. */
export interface CloseStep {
  readonly kind: 'closed'
  readonly queue: Queue
  readonly key: string | null
  readonly slot: Slot
  /** In a join: the record that this step passes to `unmatched`. Each has a step of its own. */
  readonly unmatched: FetchedRecord | undefined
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

/** The queue of a record before `keyBy`. No new key begins with NUL. */
export function inputQueue(key: string | null): Queue {
  return key === null ? '\0' : `\0:${key}`
}

/** A queue for this record alone. */
export function ownQueue({ topic, offset }: FetchedRecord): Queue {
  return `\0${topic}/${offset}`
}

/** The user's function that a step is for. */
export function handlerOf(step: Step, steps: { readonly join?: unknown }): string {
  if (step.kind === 'timer') return step.timer?.message ?? 'expireAfter'
  if (steps.join !== undefined && step.kind !== 'keyBy')
    return step.kind === 'closed' || step.key === null ? 'unmatched' : 'join'
  return step.kind === 'record' ? 'process' : step.kind
}

/** Tells it from the other steps of its queue, in words. */
export function placeOf(step: Step): string {
  if (step.kind === 'timer') return `the timer '${step.timer?.name ?? 'expireAfter'}' at ${step.at}`
  if (step.kind !== 'closed') return placeOfRecord(step.raw)
  const { unmatched, slot } = step
  return unmatched
    ? placeOfRecord(unmatched)
    : `the window ${slot.window?.start} to ${slot.window?.end}`
}

export function placeOfRecord(
  record: Pick<FetchedRecord, 'topic' | 'partition' | 'offset'>,
): string {
  return `${record.topic}-${record.partition} at offset ${record.offset}`
}
