// The fate of tombstones: whether they are kept for the whole run, the highest offset of a key's last one, and whether
// every log has seen each of them.
import { isTombstone, keyOf } from '../history/record-key.ts'
import type { Evidence } from './checker.ts'
import { haveDisksChanged, plannedTopic } from './excuses.ts'
import type { PartitionLedger } from './ledger.ts'

/** The default of `delete.retention.ms`. */
const USUAL_RETENTION_MS = 86_400_000
/** An upper bound for the error of any broker's clock, with all faults combined. */
const CLOCKS_MS_MAX = 864_000_000
/** Partitions move to other brokers or disks: the new log is copied while the old one is being compacted. */
const MOVES: ReadonlySet<string> = new Set(['L13', 'L26'])

/** True when no tombstone of this topic could expire before the end of the run, by any broker's clock. */
export function keepsTombstones(evidence: Evidence, topic: string): boolean {
  const { plan, faultSpans, endedAtUs } = evidence
  const config = plannedTopic(evidence, topic)?.config
  const retentionMs =
    config?.['delete.retention.ms'] ??
    plan.cluster.properties['log.cleaner.delete.retention.ms'] ??
    USUAL_RETENTION_MS
  const astrayMs = faultSpans.some(({ kind }) => kind.startsWith('T')) ? CLOCKS_MS_MAX : 0
  return Number(retentionMs) > endedAtUs / 1000 + astrayMs
}

/**
 * True when there was only one log from beginning to end. A follower that misses a tombstone while it is down keeps the
 * deleted records, in Apache Kafka too.
 */
export function hasOneLog(evidence: Evidence, topic: string): boolean {
  return (
    plannedTopic(evidence, topic)?.replicas === 1 &&
    !evidence.faultSpans.some(({ kind }) => MOVES.has(kind)) &&
    !haveDisksChanged(evidence, evidence.endedAtUs)
  )
}

/** The highest possible offset of each key's last tombstone; infinite when one may be anywhere, or there twice. */
export function lastTombstones({ batches }: PartitionLedger): ReadonlyMap<string, number> {
  const last = new Map<string, number>()
  for (const { send } of batches) {
    const isPlaced = send.baseOffset >= 0 && send.session !== undefined
    for (const [at, value] of send.values.entries()) {
      if (!isTombstone(value)) continue
      const offset = isPlaced ? send.baseOffset + at : Number.POSITIVE_INFINITY
      last.set(keyOf(value), Math.max(offset, last.get(keyOf(value)) ?? -1))
    }
  }
  return last
}
