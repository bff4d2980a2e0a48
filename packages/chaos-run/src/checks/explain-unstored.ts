// What became of a record that the application made itself, and that no log has.

import type { SentRecord } from '../facts/compare.ts'
import type { Disturbance } from '../facts/exposure.ts'
import { eventText, sendSteps } from '../facts/story.ts'
import type { DroppedRecord } from '../tap/application-history.ts'
import { partitionName, type Step } from '../tap/events.ts'

export const ANSWER_AFTER_ACK =
  'the application reports success before the record is acknowledged; await the send first, or store the record in an outbox'

/** The attempts to send it, and the end of the process that still had it. */
export function unstoredSteps(
  attempts: readonly SentRecord[],
  [dropped]: readonly DroppedRecord[],
  end: Disturbance | undefined,
): Step[] {
  const heldMs = end?.event.type === 'crashed' ? end.event.heldSinceMs : undefined
  return [
    ...attempts.flatMap(({ send, index }) => sendSteps(send, index)),
    ...(heldMs === undefined ? [] : [{ atMs: heldMs, text: 'sends began to be held back' }]),
    ...(end ? [{ atMs: end.event.atMs, text: eventText(end.event) }] : []),
    ...(dropped
      ? [{ atMs: dropped.atMs, text: `its send to ${partitionName(dropped)} reached no broker` }]
      : []),
  ]
}
