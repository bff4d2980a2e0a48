// With the timing 'fast', the cleaner applies retention between its regular checks too, so that a test of retention
// need not wait for minutes.
//
// A short `log.retention.check.interval.ms` would not do. Many tests write records with a timestamp from years ago,
// and read them long before Kafka's next check. So these checks count a record's age from its arrival at the earliest.
import type { ActorRef } from '@actorlog/runtime'
import type { PartitionProtocol } from '../protocols/partition-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'

export const EARLY_CHECK_MS = 250

/** A user who says when retention is checked gets no other checks. */
export function hasEarlyRetention({
  timing,
  settings,
}: Pick<BrokerView, 'timing' | 'settings'>): boolean {
  const names = ['log.retention.check.interval.ms', 'log.initial.task.delay.ms']
  return timing === 'fast' && names.every((name) => settings.given(name) === undefined)
}

/** Leaves out topics that keep records for longer than the broker has run, so that those cost no message. */
export function earlyReplicas(
  view: Pick<BrokerView, 'image' | 'topicConfig' | 'partition'>,
  uptimeMs: number,
): ActorRef<PartitionProtocol>[] {
  return [...view.image.topics.values()].flatMap(({ id, name, partitions }) => {
    const { isDeleted, retentionMs, retentionBytes } = view.topicConfig(name)
    const mayExpire = retentionBytes >= 0 || (retentionMs >= 0 && retentionMs < uptimeMs)
    if (!isDeleted || !mayExpire) return []
    return partitions.flatMap((_, index) => view.partition(id, index) ?? [])
  })
}
