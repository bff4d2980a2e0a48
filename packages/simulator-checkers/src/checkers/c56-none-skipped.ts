// C56: a share group counts a record as finished only if a member accepted or rejected it, or at the delivery limit.
import type { ShareOffsetsOperation } from '../history/share-operations.ts'
import type { Checker, Evidence } from './checker.ts'
import { finalReadOf, isDuringFault } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'
import { deliveriesOf, deliveryKey } from './share-deliveries.ts'

/** The default of `group.share.delivery.count.limit`. */
const DELIVERY_LIMIT = 5

/** Judges the records of the final read from the first that the group delivered up to its last start offset. */
export const noneSkipped: Checker = {
  id: 'C56',
  name: 'none-skipped',
  promise:
    'a share group passes no record that was neither acknowledged nor delivered up to the limit',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    const deliveries = deliveriesOf(evidence)
    const limit = Number(
      evidence.plan.cluster.properties['group.share.delivery.count.limit'] ?? DELIVERY_LIMIT,
    )
    const firstOffsets = new Map<string, number>()
    for (const { group, record } of deliveries.values()) {
      const key = `${group} ${nameOf(record)}`
      firstOffsets.set(key, Math.min(record.offset, firstOffsets.get(key) ?? record.offset))
    }
    for (const described of lastDescriptions(evidence)) {
      const { group } = described
      const lostAtUs = lostFetches(evidence, group)
      const sentAtUs = sendTimes(evidence)
      for (const { topic, partition, startOffset } of described.offsets) {
        const from =
          firstOffsets.get(`${group} ${nameOf({ topic, partition })}`) ?? Number.POSITIVE_INFINITY
        const { offsets = [], values = [] } = finalReadOf(evidence, { topic, partition }) ?? {}
        for (const [at, offset] of offsets.entries()) {
          if (offset < from || offset >= startOffset) continue
          const value = values[at] ?? ''
          const { acquisitions = [], acknowledgements = [] } =
            deliveries.get(deliveryKey(group, { topic, partition, offset, value })) ?? {}
          if (acknowledgements.some(({ type }) => type === 'accept' || type === 'reject')) continue
          const unseen = lostAtUs.filter((atUs) => atUs >= (sentAtUs.get(value) ?? 0)).length
          if (acquisitions.length + unseen >= limit) continue
          findings.push({
            checker: 'C56',
            sentence: `group ${group} passed ${value} at ${nameOf({ topic, partition })} offset ${offset} after ${acquisitions.length} deliveries, although nobody accepted or rejected it`,
            atUs: described.endedAtUs ?? 0,
            ...{ topic, partition, offset },
            operations: [...acquisitions.map(({ index }) => index), described.index],
          })
        }
      }
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}

function lastDescriptions({ operations }: Evidence): Iterable<ShareOffsetsOperation> {
  const last = new Map<string, ShareOffsetsOperation>()
  for (const one of operations)
    if (one.f === 'shareOffsets' && one.outcome === 'ok') last.set(one.group, one)
  return last.values()
}

/** The ends of fetches that may have acquired records without telling their member. */
function lostFetches(evidence: Evidence, group: string): number[] {
  return evidence.operations
    .filter((one) => one.f === 'acquire' && one.group === group)
    .filter((one) => one.outcome === 'info' || isDuringFault(evidence, one, 'K'))
    .map(({ endedAtUs }) => endedAtUs ?? Number.POSITIVE_INFINITY)
}

function sendTimes({ operations }: Evidence): Map<string, number> {
  return new Map(
    operations.flatMap((one) =>
      one.f === 'send' ? one.values.map((value) => [value, one.calledAtUs] as const) : [],
    ),
  )
}
