// Output that is in another order than its input.

import { deliveriesOf } from '../facts/compare.ts'
import { sendSteps, storyOf } from '../facts/story.ts'
import { partitionName } from '../tap/events.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { type Check, type Found, hasSent, isReported, named } from './finding.ts'
import { ledgerOf } from './ledger/ledger.ts'
import { type Delivered, producerSwaps, type Swap, swapsOf } from './ledger/order.ts'
import { orderRemedy } from './remedies.ts'

export const outputReordered: Check = {
  name: 'output-reordered',
  promise: 'output is in the order of input',
  applies: (evidence) =>
    deliveriesOf(evidence).some(({ from, ordered }) => from !== undefined && ordered)
      ? hasSent(evidence)
      : undefined,
  find: (evidence, known) =>
    ledgerOf(evidence).records.flatMap((each) => {
      const { targets, expectation } = each.comparison
      const isKnown = (check: string): boolean =>
        isReported(known, check, [...targets, expectation.from])
      if (isKnown('reordered-by-retry') || isKnown('concurrent-batches')) return []
      return explainSwaps(expectation.ordered ? swapsOf(each) : producerSwaps(evidence, each))
    }),
}

/** One violation for all of them. */
export function explainSwaps(swaps: readonly Swap[]): Found[] {
  const [first] = swaps
  if (first === undefined) return []
  const { earlier, later, overlap } = first
  const steps = [later, earlier].flatMap(({ input, output, attempts }: Delivered) => {
    const name = `${input.record.label}, offset ${input.record.offset} of ${partitionName(input)},`
    const stored = attempts.findIndex(
      ({ send, index }) =>
        (send.result?.baseOffset ?? -1) + index === output.record.offset && isAcknowledged(send),
    )
    return attempts
      .slice(0, stored < 0 ? undefined : stored + 1)
      .flatMap(({ send, index }, at) =>
        sendSteps(
          send,
          index,
          at === 0 ? `${name} was sent` : `${input.record.label} was sent again`,
        ),
      )
  })
  const ending = `it is at offset ${later.output.record.offset} of ${partitionName(later.output)}, ahead of the earlier ${earlier.input.record.label} at ${earlier.output.record.offset}`
  return [
    {
      severity: 'violation',
      blame: 'application',
      summary: (some) =>
        `${some('record')} of ${later.input.topic} reached ${later.output.topic} before earlier ones`,
      count: swaps.length,
      record: named(later.input),
      story: storyOf(steps, ending),
      remedy: orderRemedy(overlap, later.attempts[0]?.send.isIdempotent === true),
    },
  ]
}
