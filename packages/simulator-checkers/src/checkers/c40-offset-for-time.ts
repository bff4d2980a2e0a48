// C40: the offset for a timestamp is that of the first record which is at least as new. Timestamps are those of the
// records, and need not be in log order.
import type { ListOffsetsOperation, SendOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import {
  deletedTo,
  isCompacted,
  isDamaged,
  isDuringFault,
  isForgetful,
  mayBeMisplaced,
} from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger, type Sight } from './ledger.ts'
import { byKey } from './timeline.ts'

/** No record before the returned offset is as new as requested, and the one at that offset is not older. */
export const offsetForTime: Checker = {
  id: 'C40',
  name: 'offset-for-time',
  promise: 'ListOffsets for a timestamp returns the first record that is not older',
  check(evidence: Evidence): readonly Finding[] {
    if (isTimeOfBrokers(evidence)) return []
    const asked = evidence.operations.filter(
      (one): one is ListOffsetsOperation =>
        one.f === 'listOffsets' &&
        one.timestamp >= 0 &&
        one.outcome === 'ok' &&
        !isDuringFault(evidence, one, 'K'),
    )
    if (asked.length === 0) return []
    const byPartition = byKey(asked, nameOf)
    return (
      ledgersOf(evidence)
        // Which of two records at one offset is meant is unknown: that belongs to C01.
        .filter((ledger) => ledger.conflicts.length === 0 && !isDamaged(evidence, ledger))
        .flatMap((ledger) =>
          (byPartition.get(nameOf(ledger)) ?? []).flatMap((one) =>
            answeredWrongly(evidence, ledger, one),
          ),
        )
        .slice(0, FINDINGS_MAX)
    )
  },
}

function answeredWrongly(
  evidence: Evidence,
  ledger: PartitionLedger,
  asked: ListOffsetsOperation,
): Finding[] {
  const { topic, partition } = ledger
  const { offset, timestamp, endedAtUs, index } = asked
  const named = sendOf(ledger, ledger.at.get(offset))
  const isOlder = named !== undefined && named.timestamp < timestamp
  const missed = isOlder || mayLack(evidence, topic) ? undefined : missedBy(evidence, ledger, asked)
  const send = isOlder ? named : sendOf(ledger, missed)
  if (send === undefined) return []
  const told = offset < 0 ? 'no offset' : `offset ${offset}`
  const wrong = isOlder
    ? `whose timestamp is ${send.timestamp}`
    : `although offset ${missed?.offset} is recent enough`
  const sentence = `ListOffsets of ${nameOf(ledger)} for timestamp ${timestamp} returned ${told}, ${wrong}`
  const operations = [send.index, index]
  return [{ checker: 'C40', sentence, atUs: endedAtUs ?? 0, topic, partition, offset, operations }]
}

/**
 * Each replica compacts and applies retention on its own schedule, so a leader may have been ahead of the others. Or
 * its disk has replaced records.
 */
function mayLack(evidence: Evidence, topic: string): boolean {
  return isCompacted(evidence, topic) || isForgetful(evidence, topic) || mayBeMisplaced(evidence)
}

/** A record before the returned one that is new enough, and that every leader had to have by then. */
function missedBy(
  evidence: Evidence,
  ledger: PartitionLedger,
  { offset, timestamp, calledAtUs, leaderEpoch }: ListOffsetsOperation,
): Sight | undefined {
  // Deleted records may have been gone then and be back now: a crashing broker forgets its latest log start.
  const keptFrom = ledger.final?.logStartOffset ?? Number.POSITIVE_INFINITY
  const startOffset = Math.max(keptFrom, deletedTo(evidence, ledger))
  return ledger.sights.find((sight) => {
    if (sight.offset < startOffset || (offset >= 0 && sight.offset >= offset)) return false
    const send = sendOf(ledger, sight)
    if (send === undefined || send.timestamp < timestamp) return false
    const { acks, outcome, endedAtUs } = send
    const isAcked = acks === -1 && outcome === 'ok' && (endedAtUs as number) < calledAtUs
    return isAcked && send.leaderEpoch <= leaderEpoch
  })
}

/** Undefined when the sender or the timestamp is unknown. */
export function sendOf(
  ledger: PartitionLedger,
  sight: Sight | undefined,
): SendOperation | undefined {
  const send = sight?.record?.send
  const isKnown = send !== undefined && send.timestamp >= 0 && nameOf(send) === nameOf(ledger)
  return isKnown ? send : undefined
}

/** True when brokers overwrite the timestamps of records, or may have done so for a while. */
export function isTimeOfBrokers({ plan }: Evidence): boolean {
  const setting = 'message.timestamp.type'
  const { properties } = plan.cluster
  return (
    properties[`log.${setting}`] === 'LogAppendTime' ||
    plan.topics.some(({ config }) => config[setting] === 'LogAppendTime') ||
    plan.faults.some(({ kind }) => kind === 'L16')
  )
}
