// A consumer that never resumes.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, within } from '../facts/exposure.ts'
import { healedMs, type OpenWork } from '../facts/progress.ts'
import { counted, eventSteps, eventText, fetchStep, seconds, storyOf } from '../facts/story.ts'
import { LOOK_MS, REPEATS_MIN, stuckWork } from '../facts/stuck.ts'
import { partitionName } from '../tap/events.ts'
import { type Check, earliestOfEach, type Found } from './finding.ts'
import { answerText } from './remedies.ts'
import { contentOf, hasFetchedAll, SET_ASIDE, stuckFields } from './stuck-consumer.ts'

export const consumerStalled: Check = {
  name: 'consumer-stalled',
  promise: 'consumers resume',
  applies: hasFetchedAll,
  find: (evidence) =>
    earliestOfEach(stuckWork(evidence, 'stalled'), ({ log }) => log.topic).flatMap(([work]) =>
      explainStall(evidence, work),
    ),
}

function explainStall(evidence: ApplicationEvidence, work: OpenWork): Found[] {
  const { history, endMs } = evidence
  const { log, reads, first: record } = work
  if (record === undefined) return []
  const fetches = reads.fetches.filter(
    ({ from, to }) => from <= record.offset && record.offset < to,
  )
  const last = fetches.at(-1)
  // The record is not what holds up a process that has never got it.
  const end = disturbancesOf(history).find(
    ({ event }) =>
      event.type !== 'paused' && 'instance' in event && event.instance === last?.instance,
  )
  const fetched = end === undefined ? last : undefined
  const atMs = fetched?.atMs ?? reads.lastRequestAtMs
  const acting = within(disturbancesOf(history), atMs, atMs + LOOK_MS).slice(-1)
  const answer = history.protocol.answers.get(partitionName(log))
  // With a fetch session, later requests need not name the partition.
  const error =
    answer?.errorCode && answer.atMs >= (reads.fetches.at(-1)?.atMs ?? 0) ? answer : undefined
  const steps = [
    ...(error ? [{ atMs: error.atMs, text: answerText(error) }] : []),
    ...[...new Set([...acting, end ?? []].flat().map(({ event }) => event))].map((event) => ({
      atMs: event.atMs,
      text: eventText(event),
    })),
    fetched
      ? fetchStep(
          log,
          record.offset,
          fetched,
          fetches.length > 1 ? `fetched, the last of ${fetches.length} times,` : 'fetched',
        )
      : { atMs, text: `the last fetch from ${partitionName(log)}, at offset ${reads.position}` },
    ...eventSteps(history, ['healed'], 0, endMs),
  ]
  const fields = stuckFields(evidence, work, record)
  const state = fetched
    ? `finished it; ${contentOf(evidence, work, record)}`
    : `fetched offset ${record.offset}${last === undefined ? '' : ' again'}`
  const ending = `${seconds(endMs - healedMs(evidence))} later the process still runs, and has not ${state}`
  return [
    {
      ...fields,
      summary: `the consumer of ${log.topic} never resumed, with ${counted(fields.count, 'record')} waiting`,
      story: storyOf(steps, ending, endMs),
      remedy:
        fetched && (work.atMs < 0 || fetches.length >= REPEATS_MIN)
          ? SET_ASIDE
          : error
            ? `the consumer stopped after ${answerText(error)}; keep polling, upgrade the client, or exit so that it is restarted`
            : 'if the consumer stops at an error, keep polling, or exit so that it is restarted; if it needs longer, raise heal.within',
    },
  ]
}
