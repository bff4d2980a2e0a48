// Metrics of groups, under the names of kafka_exporter, kafka-lag-exporter and Strimzi's JMX rules.

import { partitionName } from '@actorlog/operations'
import type { LagClock } from './lag-clock.ts'
import type { Reading } from './reading.ts'
import { type Samples, sumsBy } from './samples.ts'

const MANAGER = 'kafka_server_groupmetadatamanager'
const CLASSIC_STATES = ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Empty']

export function addGroupMetrics(samples: Samples, reading: Reading, clock: LagClock): void {
  const { at, groups, topics } = reading
  const ends = new Map<string, bigint>()
  for (const log of topics.flatMap(({ logs }) => logs)) {
    if (log !== undefined) ends.set(partitionName(log), BigInt(log.highWatermark))
  }
  clock.record(ends, at)
  for (const { group, members, offsets, isLagPartial } of groups) {
    samples.add(
      'kafka_consumergroup_members',
      'Members of the group.',
      { consumergroup: group },
      members.length,
    )
    for (const { topic, partition, committed, lag } of offsets) {
      const exporter = { consumergroup: group, topic, partition }
      const lagExporter = { group, topic, partition }
      const name = partitionName(exporter)
      // A group without lag may still be before the end, which is then a marker.
      const next = lag === 0n ? ends.get(name) : committed
      const isKnown = next !== undefined && ends.has(name)
      const seconds = isKnown ? clock.secondsBehind(name, next, at) : undefined
      samples.add(
        'kafka_consumergroup_current_offset',
        'The committed offset.',
        exporter,
        committed,
      )
      samples.add(
        'kafka_consumergroup_lag',
        'Records that the group has yet to process.',
        exporter,
        lag,
      )
      samples.add(
        'kafka_consumergroup_group_lag',
        'Records that the group has yet to process.',
        lagExporter,
        lag,
      )
      const help = 'For how long scrapes have seen the next record wait.'
      samples.add('kafka_consumergroup_group_lag_seconds', help, lagExporter, seconds)
    }
    // A sum of some partitions would look like one of all.
    const unknown = offsets.filter(({ lag }) => isLagPartial && lag === undefined)
    const partial = new Set(unknown.map(({ topic }) => topic))
    const known = offsets.filter(({ topic, lag }) => lag !== undefined && !partial.has(topic))
    for (const [topic, sum] of sumsBy(
      known,
      (it) => it.topic,
      (it) => Number(it.lag),
    )) {
      const help = 'The lag in all partitions of a topic.'
      samples.add('kafka_consumergroup_lag_sum', help, { consumergroup: group, topic }, sum)
    }
  }
  // A count of some of the groups would look like one of all.
  if (reading.areAllGroups) addCoordinatorMetrics(samples, reading)
}

function addCoordinatorMetrics(samples: Samples, { brokers, groups }: Reading): void {
  for (const { brokerId: broker } of brokers) {
    const own = groups.filter(({ coordinator }) => coordinator === broker)
    const classic = own.filter(({ type }) => type === 'classic')
    const committed = own
      .filter(({ type }) => type !== 'share')
      .flatMap(({ offsets }) => offsets.filter((it) => it.committed !== undefined))
    samples.add(
      `${MANAGER}_numgroups`,
      'Classic groups that the broker coordinates.',
      { broker },
      classic.length,
    )
    samples.add(
      `${MANAGER}_numoffsets`,
      'Committed offsets that it keeps.',
      { broker },
      committed.length,
    )
    for (const state of CLASSIC_STATES) {
      const count = classic.filter((it) => it.state === state).length
      samples.add(
        `${MANAGER}_numgroups${state.toLowerCase()}`,
        `Classic groups that are ${state}.`,
        { broker },
        count,
      )
    }
    for (const protocol of ['classic', 'consumer', 'share', 'streams']) {
      const count = own.filter(({ type }) => type === protocol).length
      const name = 'kafka_server_group_coordinator_metrics_group_count'
      samples.add(name, 'Groups that the broker coordinates.', { broker, protocol }, count)
    }
  }
}
