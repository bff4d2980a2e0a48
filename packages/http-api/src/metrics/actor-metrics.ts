// The metrics of actors, their threads, and the faults that act on them.

import type { Fault } from '@actorlog/fault-injector'
import type { FailoverClock } from './failover-clock.ts'
import type { Reading } from './reading.ts'
import { type Samples, sumsBy } from './samples.ts'

const actorCounters = [
  ['actors.received', 'actorlog_actor_messages_total', 'Messages that actors have handled.'],
  ['actors.restarts', 'actorlog_actor_restarts_total', 'Actors restarted after a failure.'],
  ['actors.dead_letters', 'actorlog_dead_letters_total', 'Messages to actors that were gone.'],
  ['memory.heap_used_bytes', 'actorlog_heap_used_bytes', "The broker's JavaScript heap."],
] as const

const kindGauges = [
  ['actors', 'actorlog_actors', 'Living actors.'],
  ['mailbox', 'actorlog_mailbox_depth', 'Messages waiting in mailboxes.'],
] as const

export function addActorMetrics(samples: Samples, { status, threads }: Reading): void {
  for (const { id: broker, counters } of status.brokers) {
    for (const [counter, name, help] of actorCounters)
      samples.add(name, help, { broker }, counters[counter])
  }
  const rings = threads.flatMap((it) => it.rings)
  for (const { broker, thread, loop } of threads) {
    const labels = { broker, thread }
    const fills = rings
      .filter(({ to }) => to === thread)
      .map((it) => it.usedBytes / it.capacityBytes)
    samples.add(
      'actorlog_ring_fill_ratio',
      "The fill of the thread's fullest ring.",
      labels,
      Math.max(0, ...fills),
    )
    samples.add(
      'actorlog_event_loop_idle_ratio',
      "The thread's idle share of the last minute.",
      labels,
      loop?.idleRatio,
    )
    const delays = loop?.delaysMs.toSorted((a, b) => a - b) ?? []
    for (const quantile of delays.length === 0 ? [] : [0.5, 0.99, 1]) {
      const ms = delays[Math.ceil(quantile * delays.length) - 1] ?? 0
      const help = "How late the thread's timer was in the last minute."
      samples.add(
        'actorlog_event_loop_delay_seconds',
        help,
        { ...labels, quantile },
        Math.round(ms * 1000) / 1e6,
      )
    }
  }
  for (const broker of new Set(threads.map((it) => it.broker))) {
    const own = threads.filter((it) => it.broker === broker)
    const kinds = own.flatMap((it) => it.kinds)
    for (const [field, name, help] of kindGauges) {
      for (const [kind, sum] of sumsBy(
        kinds,
        (it) => it.kind,
        (it) => it[field],
      ))
        samples.add(name, help, { broker, kind }, sum)
    }
    // Despite their names, both are ratios in Kafka too.
    const idle = own.flatMap(({ loop }) => (loop === undefined ? [] : [loop.idleRatio]))
    if (idle.length === 0) continue
    samples.add(
      'kafka_network_socketserver_networkprocessoravgidle_percent',
      'From 0 to 1: the idle share of the thread that has the connections.',
      { broker },
      idle[0],
    )
    samples.add(
      'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent',
      "From 0 to 1: the mean idle share of the broker's threads.",
      { broker },
      idle.reduce((sum, ratio) => sum + ratio, 0) / idle.length,
    )
  }
}

export function addFaultMetrics(
  samples: Samples,
  faults: readonly Fault[],
  failovers: FailoverClock,
): void {
  samples.add('actorlog_faults', 'Injected faults that are active.', {}, faults.length)
  for (const kind of new Set(faults.map((it) => it.kind))) {
    const same = faults.filter((it) => it.kind === kind)
    for (const [target, count] of sumsBy(
      same,
      (it) => it.target,
      () => 1,
    ))
      samples.add(
        'actorlog_fault_active',
        'Active faults of this kind and target.',
        { kind, target },
        count,
      )
  }
  samples.addHistogram(
    'actorlog_failover_seconds',
    "For each partition, from its leader's death or pause until another broker leads it.",
    {},
    failovers.milliseconds.read(),
    { from: 3, to: 16, per: 1000 },
  )
}
