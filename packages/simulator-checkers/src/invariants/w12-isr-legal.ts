// W12: the in-sync sets that the controller writes are consistent.
import type { Invariant } from './invariant.ts'
import type { ImageView, PartitionTruth } from './views.ts'

/** Members are replicas and alive; the leader is one of them; none is also listed as an eligible leader. */
export const isrLegal: Invariant = {
  id: 'W12',
  name: 'isr-legal',
  promise:
    'the ISR has the leader and only replicas on active brokers, and none that is also in the ELR',
  watch(_scene, found) {
    /** The latest state that each broker's image had, by broker and partition. */
    const known = new Map<string, PartitionTruth>()
    return {
      image(view) {
        for (const { topic, topicId, partition, truth } of view.partitions()) {
          const key = `${view.broker}/${topicId}-${partition}`
          const before = known.get(key)
          known.set(key, truth)
          const fault = faultOf(truth, view) ?? (before && newcomerOf(truth, before))
          if (fault === undefined) continue
          const sentence =
            `at metadata offset ${view.endOffset}, the ISR of ` +
            `${topic}-${partition} is [${truth.isr.join(', ')}], but ${fault}`
          found({ sentence, broker: view.broker, topic, partition })
        }
      },
    }
  },
}

/** A reassignment ends once all added replicas are in sync. Images may skip changes: only single ones are checked. */
function newcomerOf(truth: PartitionTruth, before: PartitionTruth): string | undefined {
  const { addingReplicas, removingReplicas, isr, partitionEpoch, recovering, replicas } = truth
  const isMoving = addingReplicas.length + removingReplicas.length > 0
  if (isMoving || recovering || partitionEpoch !== before.partitionEpoch + 1) return undefined
  const early = awaitedOf(before, replicas).find((id) => replicas.includes(id) && !isr.includes(id))
  return early === undefined
    ? undefined
    : `a reassignment was completed before broker ${early} was in sync`
}

/** If a reassignment shrinks the replica set, the remaining replicas must be in sync too, not just the added ones. */
function awaitedOf(
  { addingReplicas, removingReplicas }: PartitionTruth,
  replicas: readonly number[],
): readonly number[] {
  const isCancelled = replicas.some((id) => removingReplicas.includes(id))
  return addingReplicas.length < removingReplicas.length && !isCancelled ? replicas : addingReplicas
}

function faultOf(truth: PartitionTruth, image: ImageView): string | undefined {
  const { isr, replicas, eligibleLeaderReplicas: eligible, leader } = truth
  const stranger = [...isr, ...eligible].find((broker) => !replicas.includes(broker))
  if (stranger !== undefined) return `broker ${stranger} has no replica of it`
  const both = isr.find((broker) => eligible.includes(broker))
  if (both !== undefined) return `broker ${both} is also in the ELR`
  if (leader >= 0 && !isr.includes(leader)) return `the leader, broker ${leader}, is not in it`
  // The last in-sync replica keeps its place when its broker goes down: no other may lead.
  if (leader < 0 && isr.length === 1) return undefined
  const leaving = isr.find((broker) => {
    const registration = image.registration(broker)
    return registration === undefined || registration.fenced || registration.inControlledShutdown
  })
  return leaving === undefined ? undefined : `broker ${leaving} is fenced or shutting down`
}
