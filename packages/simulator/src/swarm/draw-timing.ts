// The timing of a seed's cluster. It is drawn last and from its own random stream, so a seed with the default timing
// has the plan that it would have without this step.

import type { ClusterPlan } from '@actorlog/chaos/plan'
import { type Timing, timingProperties } from '@actorlog/config'
import { RandomKey } from '@actorlog/runtime'

const FAST_RATE = 0.3
const KAFKA_RATE = 0.15
/** The share of fast clusters that keep the intervals of their timing: a drawn setting would win over them. */
const OWN_INTERVALS_RATE = 0.6
/** A minimum raises the timing's interval, and either of the last two turns the early checks of retention off. */
const OVERRULING = [
  ...Object.keys(timingProperties('fast', {})),
  'log.cleaner.backoff.ms',
  'group.consumer.heartbeat.interval.ms',
  'group.streams.heartbeat.interval.ms',
  'group.consumer.min.heartbeat.interval.ms',
  'group.streams.min.heartbeat.interval.ms',
  'log.initial.task.delay.ms',
  'log.retention.check.interval.ms',
]

/** The cluster with the seed's timing, or with the given one. */
export function drawTiming(seed: string, cluster: ClusterPlan, given?: Timing): ClusterPlan {
  const random = RandomKey.ofSeed(seed).child('timing').stream()
  // Always makes both draws, so that a given timing has the plan that the seed has when it draws that timing.
  const [share, hasOwnIntervals] = [random.next(), random.next() < OWN_INTERVALS_RATE]
  const timing = given ?? timingAt(share)
  if (timing === 'default') return cluster
  if (timing === 'kafka' || !hasOwnIntervals) return { ...cluster, timing }
  const kept = Object.entries(cluster.properties).filter(([name]) => !OVERRULING.includes(name))
  return { ...cluster, timing, properties: Object.fromEntries(kept) }
}

function timingAt(share: number): Timing {
  if (share < FAST_RATE) return 'fast'
  return share < FAST_RATE + KAFKA_RATE ? 'kafka' : 'default'
}
