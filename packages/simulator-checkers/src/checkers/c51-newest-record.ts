// C51: ListOffsets for the largest timestamp (KIP-734) returns a record at least as new as any acknowledged before the
// request. It may lie below the log start, as long as its segment exists.
import type { ListOffsetsOperation, SendOperation } from '../history/operation.ts'
import { isTimeOfBrokers, sendOf } from './c40-offset-for-time.ts'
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
import { ledgersOf, nameOf, type PartitionLedger } from './ledger.ts'
import { byKey } from './timeline.ts'

const NEWEST = -3
/** A request that timed out at the client may stay in the leader's queue for this long. */
const LATE_US = 3_000_000
/** Network faults that deliver a request again, much later. */
const REPEATING = ['N07', 'N22']

/** An answer without a record is right only while a newer one may be unreplicated. */
export const newestRecord: Checker = {
  id: 'C51',
  name: 'newest-record',
  promise: 'the record with the largest timestamp is at least as new as any acknowledged before',
  check(evidence: Evidence): readonly Finding[] {
    const asked = evidence.operations.filter(
      (one): one is ListOffsetsOperation =>
        one.f === 'listOffsets' &&
        one.timestamp === NEWEST &&
        one.outcome === 'ok' &&
        !isDuringFault(evidence, one, 'K'),
    )
    if (asked.length === 0 || isTimeOfBrokers(evidence) || mayBeMisplaced(evidence)) return []
    const byPartition = byKey(asked, nameOf)
    return ledgersOf(evidence)
      .filter(({ topic }) => !isCompacted(evidence, topic) && !isForgetful(evidence, topic))
      .filter((ledger) => ledger.conflicts.length === 0 && !isDamaged(evidence, ledger))
      .flatMap((ledger) =>
        (byPartition.get(nameOf(ledger)) ?? []).flatMap((one) => tooOld(evidence, ledger, one)),
      )
      .slice(0, FINDINGS_MAX)
  },
}

function tooOld(
  evidence: Evidence,
  ledger: PartitionLedger,
  asked: ListOffsetsOperation,
): Finding[] {
  const { topic, partition } = ledger
  const { offset, endedAtUs = 0, index } = asked
  const acked = ackedBefore(evidence, ledger, asked)
  const newest = acked.reduce<SendOperation | undefined>(
    (most, send) => (most === undefined || send.timestamp > most.timestamp ? send : most),
    undefined,
  )
  if (newest === undefined) return []
  const named = sendOf(ledger, ledger.at.get(offset))
  const isRight =
    offset < 0
      ? evidence.faultSpans.some(({ kind }) => REPEATING.includes(kind)) ||
        mayBeUnreplicated(ledger, acked, newest.timestamp, endedAtUs)
      : named === undefined || named.timestamp >= newest.timestamp
  if (isRight) return []
  const told = offset < 0 ? 'none' : `offset ${offset} with timestamp ${named?.timestamp}`
  const sentence =
    `ListOffsets for the largest timestamp of ${nameOf(ledger)} returned ${told}, ` +
    `although ${newest.values[0]} has timestamp ${newest.timestamp}`
  const operations = [newest.index, index]
  return [{ checker: 'C51', sentence, atUs: endedAtUs, topic, partition, offset, operations }]
}

function ackedBefore(
  evidence: Evidence,
  ledger: PartitionLedger,
  { calledAtUs, leaderEpoch }: ListOffsetsOperation,
): readonly SendOperation[] {
  const start = Math.max(ledger.final?.logStartOffset ?? 0, deletedTo(evidence, ledger))
  return ledger.batches
    .map(({ send }) => send)
    .filter(
      (send) =>
        send.acks === -1 &&
        send.outcome === 'ok' &&
        send.timestamp >= 0 &&
        send.baseOffset >= start &&
        (send.endedAtUs as number) < calledAtUs &&
        send.leaderEpoch <= leaderEpoch,
    )
}

/**
 * Brokers return no record while the newest one is above the high watermark. That cannot be the reason once a record
 * sent after the newest one's request ended is acknowledged: the high watermark has then passed it.
 */
function mayBeUnreplicated(
  { batches }: PartitionLedger,
  acked: readonly SendOperation[],
  timestamp: number,
  untilUs: number,
): boolean {
  const lastAckedUs = Math.max(...acked.map(({ calledAtUs }) => calledAtUs))
  return batches.some(
    ({ send }) =>
      !acked.includes(send) &&
      send.timestamp >= timestamp &&
      send.calledAtUs < untilUs &&
      (send.endedAtUs ?? Number.POSITIVE_INFINITY) + LATE_US >= lastAckedUs,
  )
}
