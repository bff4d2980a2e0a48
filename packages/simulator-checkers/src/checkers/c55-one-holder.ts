// C55: while a member of a share group holds the lock on a record, no fetch acquires that record.
import type { AcquireOperation } from '../history/share-operations.ts'
import type { Checker, Evidence } from './checker.ts'
import { isDuringFault, mayBeOfPast } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'
import { type Deliveries, deliveriesOf } from './share-deliveries.ts'

const US_PER_MS = 1_000
/** The time in which a leader learns of its election. */
const LEARNS_WITHIN_US = 3_000_000
/** Clocks of brokers may run this much faster than the history's, without a fault. */
const LOCK_SHARE = 0.9

/** A lock also ends with its session and with its leader, so it counts only where both are known to have lasted. */
export const oneHolder: Checker = {
  id: 'C55',
  name: 'one-holder',
  promise: 'a record of a share group is locked for one member at a time',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    const aliveUntilUs = new Map<string, number>()
    for (const one of evidence.operations) {
      if (one.f === 'acquire' && one.outcome === 'ok') aliveUntilUs.set(one.session, one.calledAtUs)
    }
    for (const deliveries of deliveriesOf(evidence).values()) {
      const { group, record, acquisitions } = deliveries
      for (const [at, second] of acquisitions.entries()) {
        const first = acquisitions[at - 1]
        if (first === undefined) continue
        const endUs = Math.max(first.endedAtUs ?? 0, second.endedAtUs ?? 0)
        // Of two fetches in flight together, either may have been the first.
        const holders = (first.endedAtUs ?? 0) <= second.calledAtUs ? [first] : [first, second]
        const isHeld = holders.every(
          (one) => (aliveUntilUs.get(one.session) ?? 0) > endUs && isLocked(deliveries, one, endUs),
        )
        if (!isHeld || isExcused(evidence, deliveries, first.calledAtUs, endUs)) continue
        const { topic, partition, offset, value } = record
        findings.push({
          checker: 'C55',
          sentence: `group ${group} gave ${value} at ${nameOf(record)} offset ${offset} to client ${second.client}, while client ${first.client} held its lock`,
          atUs: endUs,
          ...{ topic, partition, offset },
          operations: [first.index, second.index],
        })
      }
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}

/** The lock cannot have run out by then, and its holder has not released the record. */
function isLocked(
  { acknowledgements }: Deliveries,
  holder: AcquireOperation,
  atUs: number,
): boolean {
  const isReleased = acknowledgements.some(
    ({ type, operation }) =>
      type === 'release' && operation.client === holder.client && operation.calledAtUs <= atUs,
  )
  return !isReleased && atUs < holder.calledAtUs + holder.lockMs * US_PER_MS * LOCK_SHARE
}

function isExcused(
  evidence: Evidence,
  { record }: Deliveries,
  calledAtUs: number,
  endedAtUs: number,
): boolean {
  const span = { calledAtUs, endedAtUs }
  const hasMoved = evidence.elections.some(
    ({ topic, partition, atUs }) =>
      topic === record.topic &&
      partition === record.partition &&
      atUs > calledAtUs - LEARNS_WITHIN_US &&
      atUs <= endedAtUs,
  )
  return hasMoved || mayBeOfPast(evidence, span) || isDuringFault(evidence, span, 'KT')
}
