// A send that was stored, and stored again by its retry.

import { deliveriesOf } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { ownCopies, plainRetries, type Retried } from '../facts/retries.ts'
import { firstOf, storyOf } from '../facts/story.ts'
import { retryStory } from './explain-output.ts'
import { type Check, earliestOfEach, type Found, hasSent } from './finding.ts'
import { retryRemedy } from './remedies.ts'

export const duplicatedByRetry: Check = {
  name: 'duplicated-by-retry',
  promise: 'retries store no record twice',
  breach: 'a retry stores a record twice',
  applies: hasSent,
  find: (evidence) =>
    earliestOfEach(plainRetries(evidence).filter(isDoubled), ({ first }) => first.send.topic).map(
      (each) => explainDoubled(evidence, ...each),
    ),
}

function isDoubled(retried: Retried): boolean {
  const { send, record } = retried.first
  // Equal records within one millisecond cannot be told from a retry by their timestamp.
  const twins = send.records.filter(({ digest }) => digest === record.digest)
  return twins.length === 1 && ownCopies(retried).length > 1
}

function explainDoubled(evidence: ApplicationEvidence, retried: Retried, count: number): Found {
  const { topic } = retried.first.send
  const stated = deliveriesOf(evidence, topic)
  // Whoever writes what it reads, without a transaction, repeats output after every crash: it is at-least-once anyway.
  const isAllowed =
    stated.length > 0
      ? stated.every((each) => each.delivery === 'at-least-once')
      : evidence.history.reads.some((each) => each.topic !== topic && each.fetchedEnd > 0)
  const { story, ...rest } = retryStory(evidence, retried)
  const places = ownCopies(retried).map(
    (each) => `${topic}-${each.partition} offset ${each.offset}`,
  )
  return {
    severity: isAllowed ? 'note' : 'violation',
    summary: (some) => `${some('record')} of ${topic} stored more than once by retries`,
    count,
    ...rest,
    story: storyOf(story, `it is in the log ${places.length} times: ${firstOf(places)}`),
    remedy: retryRemedy(retried.first.send),
  }
}
