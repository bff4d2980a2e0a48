// Explains a loss behind a retry topic. The first consumer has handed the record on, so its commit is not the cause.

import type { Match, Pairing } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { endAfter } from '../facts/exposure.ts'
import { commitStep, storyOf } from '../facts/story.ts'
import { roleOfTopic } from '../roles/roles.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { type Explanation, explanation, stepsOf, traceOf } from './explain-output.ts'
import type { Cause } from './finding.ts'

/** The causes that rest only on the faults around the commit in the input topic. */
const OF_FIRST_COMMIT: readonly Cause[] = [
  'store-error',
  'commit-first',
  'not-flushed',
  'dropped-in-fault',
  'unknown',
]
/** A process that ends so soon after the commit may still have had the record in a timer. */
const TIMER_MS = 5_000

/** Undefined unless the last trace of a record is its commit in a retry topic. */
export function explainRetried(
  evidence: ApplicationEvidence,
  comparison: Pairing,
  match: Match,
  cause: Cause,
): Explanation | undefined {
  const [input, last] = [match.inputs.at(-1), match.attempts.at(-1)]
  if (!input || !last || !isAcknowledged(last.send)) return undefined
  const { topic, partition, result, atMs } = last.send
  if (!OF_FIRST_COMMIT.includes(cause) || roleOfTopic(evidence, topic) !== 'retry') return undefined
  const offset = (result?.baseOffset ?? 0) + last.index
  const copy = { topic, partition, record: { ...input.record, offset } }
  const { fetches, commit, steps } = traceOf(evidence, copy, [])
  if (!fetches[0] || !commit) return undefined
  // A process that has lost such a send before its commit has left the record to the next process.
  const isSentOn = evidence.history.dropped.some(
    (it) =>
      it.atMs > atMs &&
      (it.instance ?? commit.instance) === commit.instance &&
      comparison.matchesOf(it.record).includes(match),
  )
  if (isSentOn) return undefined
  const end = endAfter(evidence, commit.instance, commit.atMs)
  const story = [
    ...traceOf(evidence, input, []).steps,
    { atMs, text: `it was sent to ${topic}` },
    ...steps,
    commitStep(copy, commit),
    ...stepsOf(end && end.fromMs - commit.atMs <= TIMER_MS ? [end] : []),
  ]
  // The failed write may have left a mark, by which the retry has taken the record as done.
  const mark =
    cause === 'store-error'
      ? '; if processed ids are marked, the mark must fail with the write'
      : ''
  return explanation(
    input,
    'lost-in-retry',
    storyOf(story, `no output for it reached ${comparison.targets.join(' or ')}`),
    `the consumer of ${topic} committed the record without a result; commit there only after the work is done, or after the record is sent on to a retry or dead-letter topic${mark}`,
  )
}
