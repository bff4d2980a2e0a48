// One broker in the application's process, for the cells whose cost is work or real waiting.
import { join } from 'node:path'
import { cpuUsage } from 'node:process'
import type { StartCluster } from './cell.ts'
import { loadProduct } from './product.ts'

/** The first also warms the code. */
const ROUNDS = 3

export const startLiveCluster: StartCluster = async ({ checkout, meter, folder }, properties) => {
  const { Cluster } = await loadProduct(checkout)
  // Only syncs would use libuv's threads.
  const cluster = await Cluster.start(
    meter === 'real'
      ? {
          port: 'auto',
          storage: 'durable',
          dir: join(folder, 'data'),
          config: { ...properties, 'log.flush.interval.messages': 1 },
        }
      : { port: 'auto', config: properties },
  )
  const cpuMs = (): number => {
    const { user, system } = cpuUsage()
    return (user + system) / 1000
  }
  return {
    observer: cluster,
    connect: () => Cluster.connect(cluster.bootstrapServers),
    rounds: ROUNDS,
    nowMs: meter === 'real' ? () => performance.now() : cpuMs,
  }
}
