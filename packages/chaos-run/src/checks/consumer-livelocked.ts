// A consumer that fetches the same records again and again.

import { plural } from '@actorlog/io-interfaces/wording'
import { errorOf } from '@actorlog/protocol'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, failsCalls } from '../facts/exposure.ts'
import { extrasOf } from '../facts/feed.ts'
import { healedMs } from '../facts/progress.ts'
import { eventSteps, fetchStep, storyOf } from '../facts/story.ts'
import type { Step } from '../tap/events.ts'
import { type Check, earliestOfEach, type Found } from './finding.ts'
import { stuckWork } from './ledger/stuck.ts'
import type { OpenWork } from './ledger/work.ts'
import { contentOf, hasFetchedAll, SET_ASIDE, stuckFields, waitingText } from './stuck-consumer.ts'

const RECONNECT =
  'calls to a service had failed before; check that the application connects again, and that each failure gives its connection back to the pool; if the record was stored in part, its repeat must succeed'

export const consumerLivelocked: Check = {
  name: 'consumer-livelocked',
  promise: 'consumers get past every record',
  breach: 'a consumer does not get past a record',
  applies: hasFetchedAll,
  find: (evidence) =>
    earliestOfEach(stuckWork(evidence, 'looping'), ({ log }) => log.topic).flatMap(([work]) =>
      explainLoop(evidence, work),
    ),
}

function explainLoop(evidence: ApplicationEvidence, work: OpenWork): Found[] {
  const { history, endMs } = evidence
  const { log, reads, records, first } = work
  const record = first ?? records[0]
  if (record === undefined) return []
  const { offset } = record
  const fetches = reads.fetches.filter(({ from, to }) => from <= offset && offset < to)
  const shown = fetches.filter((_, at) => at < 2 || at === fetches.length - 1)
  const refused = reads.commits.find(
    (each) => each.isRefused && each.offset > offset && each.atMs > healedMs(evidence),
  )
  const steps: Step[] = [
    ...shown.map((each, at) =>
      fetchStep(log, offset, each, at === 0 ? 'fetched' : 'fetched again'),
    ),
    ...(refused
      ? [
          {
            atMs: refused.atMs,
            text: `the commit of offset ${refused.offset} was refused${refused.errorCode ? ` with ${errorOf(refused.errorCode).name}` : ''}`,
          },
        ]
      : []),
    ...eventSteps(history, ['healed'], 0, endMs),
  ]
  // The output of a duplicate is that of its original.
  const isDuplicate = extrasOf(evidence.plan, log).get(record) === 'duplicate'
  // A record whose output is there, or whose commit was tried, has been processed.
  const isProcessed = (first === undefined && !isDuplicate) || refused !== undefined
  // Records like it were finished before, so the record itself is hardly the cause.
  const isAfterFailedCall =
    !extrasOf(evidence.plan, log).has(record) &&
    disturbancesOf(history).some((it) => failsCalls(it) && it.fromMs <= (fetches[1]?.atMs ?? 0))
  const cure = isAfterFailedCall ? RECONNECT : SET_ASIDE
  const fields = stuckFields(evidence, work, record)
  const ending = `it was fetched ${plural(fetches.length, 'time')}, and never committed`
  return [
    {
      ...fields,
      summary: (some) =>
        isProcessed
          ? `the consumer of ${log.topic} repeats the same ${plural(fields.count, 'record')}, and never commits them`
          : `the consumer of ${log.topic} never gets past one record, with ${some('record')} ${waitingText(evidence, work)}`,
      story: storyOf(
        steps,
        isProcessed ? ending : `${ending}; ${contentOf(evidence, work, record)}`,
        endMs,
      ),
      remedy: isProcessed
        ? 'the work is done, but no commit succeeds; if a batch outlasts max.poll.interval.ms or the session, take fewer records at a time'
        : `${cure}; if its batch outlasts max.poll.interval.ms, take fewer records at a time`,
    },
  ]
}
