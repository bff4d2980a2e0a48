// Output that is in another order than its input.

import { deliveriesOf } from '../facts/compare.ts'
import { sendSteps, storyOf } from '../facts/story.ts'
import { partitionName } from '../tap/events.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { type Check, type Found, hasSent, isReported, named } from './finding.ts'
import { type KeyOrder, keyOrdersOf } from './ledger/key-order.ts'
import { ledgerOf } from './ledger/ledger.ts'
import { type Delivered, keyOf, producerSwaps, type Swap, swapsOf } from './ledger/order.ts'
import { orderRemedy } from './remedies.ts'

const KEEP_KEY = 'send each output with the key of its input'

export const outputReordered: Check = {
  name: 'output-reordered',
  promise: 'output is in the order of input',
  breach: 'output is not in the order of input',
  applies: (evidence) =>
    deliveriesOf(evidence).some(({ from, ordered }) => from !== undefined && ordered)
      ? hasSent(evidence)
      : undefined,
  find: (evidence, known) => [
    ...keyOrdersOf(evidence).flatMap(explainScattered),
    ...ledgerOf(evidence).records.flatMap((each) => {
      const { targets, expectation } = each.comparison
      const isKnown = (check: string): boolean =>
        isReported(known, check, [...targets, expectation.from])
      if (isKnown('reordered-by-retry') || isKnown('concurrent-batches')) return []
      return explainSwaps(
        expectation.ordered ? swapsOf(evidence, each) : producerSwaps(evidence, each),
      )
    }),
  ],
  doubts: (evidence) =>
    keyOrdersOf(evidence)
      .filter(({ isLeftToChance }) => isLeftToChance)
      .map(({ from, to }) => ({
        reason: `the records of ${to} have no key, so those of one key of ${from} may go to different partitions; ${KEEP_KEY}, or give ${to} one partition; if the application chooses the partition, give the feed keys`,
      })),
}

function explainScattered({ from, to, scattered }: KeyOrder): Found[] {
  const [pair] = scattered
  if (pair === undefined) return []
  const [first, second] = pair.map(({ output }) => keyOf(output))
  const steps = pair.map(({ input, output, attempts }) => ({
    atMs: attempts[0]?.send.atMs ?? 0,
    text: `the output for offset ${input.record.offset} of ${partitionName(input)} was sent to ${partitionName(output)}, with ${keyOf(output) === undefined ? 'no key' : output.record.label}`,
  }))
  return [
    {
      severity: 'violation',
      blame: 'application',
      summary: (some) =>
        `${some('record')} of ${from} reached another partition of ${to} than the record before with the same key`,
      count: scattered.length,
      record: named(pair[1].input),
      story: storyOf(steps, 'Kafka keeps no order between partitions'),
      remedy:
        first !== undefined && first === second ? 'let the key decide the partition' : KEEP_KEY,
    },
  ]
}

/** One violation for all of them. */
export function explainSwaps(swaps: readonly Swap[]): Found[] {
  const [first] = swaps
  if (first === undefined) return []
  const { earlier, later, overlap, via } = first
  const steps = [later, earlier].flatMap(({ input, output, attempts }: Delivered) => {
    const name = `${named(input).label}, offset ${input.record.offset} of ${partitionName(input)},`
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
          at === 0 ? `${name} was sent` : `${named(input).label} was sent again`,
        ),
      )
  })
  const ending = `it is at offset ${later.output.record.offset} of ${partitionName(later.output)}, ahead of the earlier ${named(earlier.input).label} at ${earlier.output.record.offset}`
  return [
    {
      severity: 'violation',
      blame: 'application',
      summary: (some) =>
        `${some('record')} of ${later.input.topic} reached ${later.output.topic} before earlier ones`,
      count: swaps.length,
      record: named(later.input),
      story: storyOf(steps, ending),
      remedy: via
        ? `the earlier record went through ${via}, and later ones passed it; retry it in place, or send the records that must follow it through ${via} too`
        : orderRemedy(overlap, later.attempts[0]?.send.isIdempotent === true),
    },
  ]
}
