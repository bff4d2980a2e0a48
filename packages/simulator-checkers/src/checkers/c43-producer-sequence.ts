// C43: the log itself proves that an idempotent producer's batches were numbered correctly: one after another, epoch by
// epoch.
import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import type { Checker, Evidence, StoredBatch, StoredReplica } from './checker.ts'
import {
  isCompacted,
  isDiskFault,
  isExcused,
  mayBeMisplaced,
  mayForgetProducers,
} from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'

const SEQUENCES = 2 ** 31

/** Leaders refuse batches that do not follow the producer's last one; followers copy their leader (C39). */
export const producerSequence: Checker = {
  id: 'C43',
  name: 'producer-sequence',
  promise: 'the sequence numbers of an idempotent producer have no gaps or repeats in the log',
  check(evidence: Evidence): readonly Finding[] {
    if (mayForgetProducers(evidence) || mayBeMisplaced(evidence)) return []
    // What a coordinator writes for a producer has no sequence numbers.
    return evidence.replicas
      .filter(({ topic }) => topic !== OFFSETS_TOPIC)
      .filter(({ isLeader, broker }) => {
        return isLeader && !evidence.faultSpans.some((one) => isDiskFault(one, broker))
      })
      .flatMap((replica) => outOfSequence(evidence, replica))
      .slice(0, FINDINGS_MAX)
  },
}

function outOfSequence(evidence: Evidence, replica: StoredReplica): Finding[] {
  const findings: Finding[] = []
  const hasGaps = isCompacted(evidence, replica.topic)
  const newest = new Map<number, StoredBatch>()
  for (const batch of replica.batches) {
    const { producerId } = batch
    if (producerId < 0 || batch.isControl) continue
    const before = newest.get(producerId)
    newest.set(producerId, batch)
    if (before === undefined || follows(before, batch, hasGaps)) continue
    // A leader that has lost the producer's earlier batches accepts any number; followers may still have them.
    if (isExcused(evidence, replica, before.lastOffset)) continue
    const { topic, partition, broker } = replica
    findings.push({
      checker: 'C43',
      sentence:
        `${nameOf(replica)} has ${described(batch)} of producer ${producerId} ` +
        `at offset ${batch.baseOffset}, directly after ${described(before)}`,
      atUs: evidence.endedAtUs,
      topic,
      partition,
      offset: batch.baseOffset,
      broker,
      operations: [],
    })
  }
  return findings
}

function follows(before: StoredBatch, batch: StoredBatch, hasGaps: boolean): boolean {
  if (batch.producerEpoch !== before.producerEpoch)
    return batch.producerEpoch > before.producerEpoch && (hasGaps || batch.baseSequence === 0)
  const next = (before.lastSequence + 1) % SEQUENCES
  return hasGaps ? batch.baseSequence >= next : batch.baseSequence === next
}

function described({ producerEpoch, baseSequence, lastSequence }: StoredBatch): string {
  return `sequence numbers ${baseSequence} to ${lastSequence} (epoch ${producerEpoch})`
}
