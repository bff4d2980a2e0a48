// A windowed count on three brokers and two workers, of which one is killed in each round.
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { killBroker } from '../driver/brokers.ts'
import { scratchFolder } from '../driver/cleanup.ts'
import { drive } from '../driver/driver.ts'
import { clickCounts } from './click-counts.ts'
import { ClickLoad } from './click-load.ts'

/** Kills workers and brokers alternately, each under load; throws unless the totals are exact. */
export async function countAcrossKills(options: {
  kills: number
  threads: boolean
}): Promise<object> {
  await using cluster = await Cluster.start({
    brokers: 3,
    storage: 'durable',
    dir: scratchFolder('processors'),
    threads: options.threads,
    // Without ports, only the end of its session shows that a broker is dead.
    config: options.threads
      ? {}
      : { 'broker.session.timeout.ms': 2000, 'broker.heartbeat.interval.ms': 200 },
  })
  // On a slow machine, loading the modules can block a worker for longer than the default.
  await using system = await System.start({ workers: 2, cluster, blockedTimeout: '2m' })
  const events: Record<string, number> = {}
  system.watch(({ type }) => {
    events[type] = (events[type] ?? 0) + 1
  })
  await using load = await ClickLoad.start(cluster, 3)
  await system.run(clickCounts)
  await drive({
    faults: {
      'killed worker': (round) => system.killWorker(1 + ((round >> 1) % 2)),
      'killed broker': (round) => killBroker(cluster, '60s', round >> 1, () => load.progress()),
    },
    schedule: options.kills,
    settle: () => load.progress(),
  })
  return { ...(await load.verify()), ...events }
}
