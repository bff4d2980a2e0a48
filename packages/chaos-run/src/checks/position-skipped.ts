// A consumer that jumps over records after an error, or at a restart.

import { deliveriesOf } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { isGivenUp } from '../facts/progress.ts'
import { namesOf, storyOf } from '../facts/story.ts'
import { isConstant } from '../facts/totals.ts'
import { partitionName } from '../tap/events.ts'
import { explanation } from './explain-output.ts'
import { type Check, earliestOfEach, type Found, named } from './finding.ts'
import { explainJump, isRetriable, startRemedy } from './remedies.ts'

export const positionSkipped: Check = {
  name: 'position-skipped',
  promise: 'consumers skip no record',
  breach: 'a consumer skips records',
  applies: ({ history }) => history.reads.some(({ position }) => position > 0) || undefined,
  find,
}

/** A jump without an error before it is a seek. If the consumer seeks too, one after an error is only noted. */
function find(evidence: ApplicationEvidence): Found[] {
  const { history, logs } = evidence
  const allowsLoss = (topic: string): boolean =>
    deliveriesOf(evidence).some(
      ({ from, delivery }) => from === topic && delivery === 'at-most-once',
    )
  // Other outputs show what a restart at the end has skipped. A sum that stays the same does not.
  const { totals = [] } = evidence
  const isHidden =
    totals[0] && totals.every((it) => isConstant(it.measure)) && !deliveriesOf(evidence)[0]
  const skipped = history.reads.flatMap((reads) =>
    [
      ...reads.seeks.filter(({ answer }) => answer?.errorCode),
      ...reads.latestStarts.filter(({ from }) => isHidden && from > 0),
    ].flatMap((jump) =>
      (logs.of(reads)?.records ?? [])
        .filter(
          ({ offset }) => jump.from <= offset && offset < jump.offset && !reads.wasFetched(offset),
        )
        .map((record) => ({
          ...{ topic: reads.topic, partition: reads.partition, record },
          atMs: jump.atMs,
          reads,
          jump,
        })),
    ),
  )
  return earliestOfEach(skipped, ({ topic }) => topic).map(([first, count]) => {
    const { topic, reads, jump, record } = first
    const own = skipped.filter((each) => each.topic === topic)
    const isLost =
      history.reads.every(
        (each) => each.topic !== topic || each.seeks.every((it) => isRetriable(it.answer)),
      ) &&
      (isGivenUp(evidence, reads, record.offset) ||
        (history.counts.commits === 0 && reads.wasFetched(jump.offset))) &&
      !allowsLoss(topic)
    const { steps, remedy = 'this is right if the application seeks on purpose' } = explainJump(
      reads,
      jump,
    )
    const text = `the consumer of ${partitionName(reads)} went from offset ${jump.from} to ${jump.offset}`
    const story = storyOf([...steps, { atMs: jump.atMs, text }], 'it was never fetched')
    return {
      severity: isLost ? 'violation' : 'note',
      blame: 'application',
      summary: (some) => `the consumer of ${topic} skipped ${some('record')} (${namesOf(own)})`,
      count,
      ...(reads.latestStarts.includes(jump)
        ? explanation(first, 'latest', story, startRemedy(evidence, topic))
        : { record: named(first), story, remedy }),
    }
  })
}
