// Batches of one partition that are under way side by side, without the sequence numbers that would keep their order.

import { deliveriesOf } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { sendSteps } from '../facts/story.ts'
import { partitionName } from '../tap/events.ts'
import type { Send } from '../tap/sends.ts'
import { type Check, earliestOfEach, type Found, isReported, riskSeverity } from './finding.ts'
import { ledgerOf } from './ledger/ledger.ts'
import { type Overlap, overlapOf, producerSwaps } from './ledger/order.ts'
import { explainSwaps } from './output-reordered.ts'
import { orderRemedy } from './remedies.ts'

export const concurrentBatches: Check = {
  name: 'concurrent-batches',
  promise: 'batches without sequence numbers are sent one at a time',
  breach: 'batches without sequence numbers are sent at the same time',
  isQuick: true,
  applies: ({ history }) => history.sends.all.some(isUnnumbered) || undefined,
  find: (evidence, known) => {
    const swaps = ledgerOf(evidence)
      .records.filter(
        ({ comparison }) => !isReported(known, 'reordered-by-retry', comparison.targets),
      )
      .flatMap((each) => producerSwaps(evidence, each))
      .filter(({ later }) => later.attempts.every(({ send }) => isUnnumbered(send)))
    return swaps.length > 0 ? explainSwaps(swaps) : overlapping(evidence)
  },
}

/** With acks=0 no response shows when a batch is finished. */
function isUnnumbered({ isIdempotent, acks }: Send): boolean {
  return !isIdempotent && acks !== 0
}

function overlapping(evidence: ApplicationEvidence): Found[] {
  const last = new Map<string, Send>()
  const pairs = evidence.history.sends.all.filter(isUnnumbered).flatMap((second) => {
    const name = `${second.instance} ${partitionName(second)}`
    const first = last.get(name)
    last.set(name, second)
    // Without a response, the client may have given the first up; and its retry is no other batch.
    if (first?.result === undefined || first.result.atMs <= second.atMs) return []
    if (first.records[0]?.digest === second.records[0]?.digest) return []
    const overlap: Overlap = overlapOf(first, second) ?? 'pipelined'
    return [{ atMs: second.atMs, first, second, overlap }]
  })
  return earliestOfEach(pairs, ({ first }) => first.topic).map(([{ first, second, overlap }]) => ({
    severity: deliveriesOf(evidence, first.topic).some(({ ordered }) => ordered === true)
      ? riskSeverity(evidence)
      : 'note',
    blame: 'application',
    summary: `batches for ${partitionName(first)} were in flight side by side without sequence numbers, so they can be stored out of order`,
    count: 0,
    story: [
      ...sendSteps(first, 0, 'a batch was sent'),
      ...sendSteps(second, 0, 'the next was sent'),
    ].sort((a, b) => a.atMs - b.atMs),
    remedy: orderRemedy(overlap, false),
  }))
}
