// C36: a correct producer is never told that its sequence or its id is wrong.
import type { SendOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isDamaged, isDuring, isDuringFault, isIn, mayBeOfPast } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger } from './ledger.ts'
import { startOf } from './passed-over.ts'

const FATAL = [
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'INVALID_PRODUCER_EPOCH',
  'PRODUCER_FENCED',
  'INVALID_TXN_STATE',
]

/** Faults that forge errors in a broker's name. */
const FORGED = ['K01', 'K02', 'K20', 'K22']
/** Families of faults that can restart brokers. */
const RESTARTING = 'PDR'

/** No fatal error for a session whose earlier sends to the partition were all acknowledged. */
export const unexpectedFatal: Checker = {
  id: 'C36',
  name: 'unexpected-fatal',
  promise: 'a producer whose sends were all acknowledged is never fenced or out of sequence',
  check(evidence: Evidence): readonly Finding[] {
    return ledgersOf(evidence)
      .filter((ledger) => !isDamaged(evidence, ledger))
      .flatMap((ledger) => refused(ledger).filter((send) => !isMisled(evidence, ledger, send)))
      .filter((send) => !isDuring(evidence, send, FORGED))
      .filter((send) => !wasElected(evidence, send) || !isOfAnother(evidence, send))
      .slice(0, FINDINGS_MAX)
      .map((send) => ({
        checker: 'C36',
        sentence:
          `producer ${send.session} got ${send.error} for a send to ${nameOf(send)}, ` +
          `although all its earlier sends there were acknowledged`,
        atUs: send.endedAtUs ?? 0,
        topic: send.topic,
        partition: send.partition,
        operations: [send.index],
      }))
  },
}

/** A replica that has led a partition from the beginning has seen everything that was ever sent to it. */
function wasElected({ elections }: Evidence, send: SendOperation): boolean {
  const { endedAtUs = Number.POSITIVE_INFINITY } = send
  return elections.some((one) => isIn(send, one) && one.atUs <= endedAtUs)
}

/**
 * Another leader may have more than the old one had replicated, or this one has loaded the producer's state at its
 * start. Then it only knows the last batch, since Kafka's snapshots have no more: a retry of an earlier one, which was
 * appended but not acknowledged, is out of order.
 */
function isOfAnother(evidence: Evidence, send: SendOperation): boolean {
  const hasRestarted = send.outcome === 'info' && isDuringFault(evidence, send, RESTARTING)
  return hasRestarted || mayBeOfPast(evidence, send)
}

/**
 * Once its records are deleted, a producer is unknown to replicas that load the log from there. As leaders, they accept
 * any sequence number from it, even the wrong one of a repeated batch, and then reject the right one. As in Apache
 * Kafka.
 */
function isMisled(evidence: Evidence, ledger: PartitionLedger, refused: SendOperation): boolean {
  if (!wasElected(evidence, refused)) return false
  const startOffset = startOf(ledger)
  return ledger.batches.some(({ send }) => {
    const isEarlier = send.client === refused.client && send.index < refused.index
    return isEarlier && send.isRepeated === true && send.baseOffset < startOffset
  })
}

function refused({ batches }: PartitionLedger): SendOperation[] {
  /** Sessions with a failed or unknown send, which may have left a gap in their sequence. */
  const gapped = new Set<string>()
  return batches.flatMap(({ send }) => {
    const { session, outcome, error } = send
    if (session === undefined || outcome === 'ok') return []
    const isFirst = !gapped.has(session)
    gapped.add(session)
    return isFirst && error !== undefined && FATAL.includes(error) ? [send] : []
  })
}
