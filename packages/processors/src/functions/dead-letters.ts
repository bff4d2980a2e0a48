// Writes to `<name>-dead-letters`: for a step that is given up, and for a record that is late.

import type { FetchedRecord, RawRecord as RawOutput } from '@actorlog/client'
import type { Destinations } from '@actorlog/stateful-engine/handlers'
import { REASON } from '@actorlog/stateful-engine/handlers'
import type { Task } from '@actorlog/stateful-engine/program'
import { isTimeHeader } from '../records/original-timestamp.ts'
import type { TimeWindow } from '../records/windows.ts'
import type { ProcessorSettings } from '../settings.ts'
import { deadLettersOf, prepareDeadLetters } from '../store/internal-topics.ts'

/** Undefined if the topic is ready. It is created only for the first dead letter. */
export function prepareForDeadLetter(
  settings: ProcessorSettings,
  { client }: Task,
  destinations: Destinations,
): Promise<void> | undefined {
  const topic = deadLettersOf(settings)
  if (destinations.isPrepared(topic)) return undefined
  return prepareDeadLetters(client, settings).then(() => destinations.prepareTopic(topic))
}

/** A copy of an input's record, with its place and these headers. */
export function letterOf(raw: FetchedRecord, headers: readonly [string, string][]): RawOutput {
  const { topic, partition, offset, timestampMs, key, value } = raw
  const own = [...raw.headers].filter(([it]) => !isTimeHeader(it) && !it.startsWith('dead-letter.'))
  const place: [string, string][] = [
    ['dead-letter.topic', topic],
    ['dead-letter.partition', `${partition}`],
    ['dead-letter.offset', `${offset}`],
    ['dead-letter.timestamp', `${timestampMs}`],
  ]
  return { key, value, headers: [...own, ...headers, ...place] }
}

/** `missed` are its windows that have closed. In a join, that is its own time, or that of its partner. */
export function lateHeaders(
  isJoin: boolean,
  time: number,
  missed: readonly TimeWindow[],
): [string, string][] {
  const [start, end] = [missed[0]?.start, missed.at(-1)?.end]
  const windows = missed.length === 1 ? 'the window' : `the ${missed.length} windows from`
  let cause = `${windows} ${start} to ${end} had closed`
  if (isJoin)
    cause =
      start === time ? 'its window had closed' : `its partner of ${start} had gone to 'unmatched'`
  return [
    ['dead-letter.message', isJoin ? 'join' : 'process'],
    ['dead-letter.attempts', '0'],
    ['dead-letter.error', `The record is late: its event time is ${time}, and ${cause}.`],
    [REASON, 'late'],
  ]
}
