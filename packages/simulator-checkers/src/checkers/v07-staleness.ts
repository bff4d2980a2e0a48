// V07: once the cluster is healthy, a poll finds what was acknowledged long before.
import type { PollOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isCompacted, isExcused, plannedTopic } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger } from './ledger.ts'
import { ackedBy, hasOf } from './passed-over.ts'

/** The longest time from a record's acknowledgement until the high watermark has passed it for all readers. */
const VISIBLE_AFTER_US = 5_000_000

/** No run writes so much between two fetches. */
const AMPLE_FETCH_BYTES = 1_048_576

/** No reader lags forever. */
export const staleness: Checker = {
  id: 'V07',
  name: 'bounded-staleness',
  promise: 'in a healthy cluster, a poll returns records that were acknowledged seconds before',
  check(evidence: Evidence): readonly Finding[] {
    return ledgersOf(evidence)
      .flatMap((ledger) => blind(evidence, ledger))
      .slice(0, FINDINGS_MAX)
  },
}

function blind(evidence: Evidence, ledger: PartitionLedger): Finding[] {
  const fromUs = evidence.wellAtUs
  const empty = ledger.polls.filter(
    ({ calledAtUs, offsets }) => calledAtUs >= fromUs && offsets.length === 0,
  )
  if (empty.length === 0 || isHeldBack(evidence, ledger)) return []
  const acked = ackedBy(ledger)
  // Compaction may leave a batch without records, and a fetch may return only that.
  const { topic, final } = ledger
  const has = final && isCompacted(evidence, topic) ? hasOf(final) : () => true
  return empty.flatMap((poll) => {
    const { partition, fromOffset, calledAtUs, endedAtUs, client, index } = poll
    const [send, value] = acked.get(fromOffset) ?? []
    if (send === undefined || fromOffset < poll.logStartOffset) return []
    const ageUs = calledAtUs - (send.endedAtUs as number)
    if (ageUs < VISIBLE_AFTER_US || ledger.final === undefined) return []
    if (!has(fromOffset) || isResponseFull(evidence, poll)) return []
    // Lost records belong to C03.
    if (ledger.at.get(fromOffset)?.value !== value || isExcused(evidence, ledger, fromOffset))
      return []
    const sentence =
      `client ${client} received nothing from ${nameOf(ledger)} offset ${fromOffset}, ` +
      `although ${value} had been acknowledged there ${Math.round(ageUs / 1_000)} ms before`
    const operations = [send.index, index]
    const place = { topic, partition, offset: fromOffset }
    return [{ checker: 'V07', sentence, atUs: endedAtUs ?? 0, ...place, operations }]
  })
}

/** The brokers' `fetch.max.bytes` is for a whole response, and another partition of it may have used that up. */
function isResponseFull({ plan, operations }: Evidence, poll: PollOperation): boolean {
  if (Number(plan.cluster.properties['fetch.max.bytes'] ?? Infinity) >= AMPLE_FETCH_BYTES)
    return false
  return operations.some(
    (other) =>
      other.f === 'poll' &&
      other.client === poll.client &&
      other.endedAtUs === poll.endedAtUs &&
      other.offsets.length > 0,
  )
}

/** Below `min.insync.replicas` the high watermark cannot move, and a healed majority may be too few. */
function isHeldBack(evidence: Evidence, { topic, partition }: PartitionLedger): boolean {
  const own = evidence.replicas.filter((one) => one.topic === topic && one.partition === partition)
  const config = plannedTopic(evidence, topic)?.config
  const least = Math.min(Number(config?.['min.insync.replicas'] ?? 1), own.length)
  return own.filter(({ isInSync }) => isInSync).length < least
}
