// The entry point for the command line. The threads load their modules while this one loads its own, which are the
// same; this file therefore imports neither statically.
import { hireWorkers } from '@actorlog/runtime/hire'
import type { Cluster } from './cluster.ts'
import type { StartOptions } from './start-cluster.ts'

export { type DiskProgress, newProgressCounts, readProgress } from './disk-progress.ts'
export type { StartOptions } from './start-cluster.ts'

/** Starts a cluster; resolves when all brokers serve requests and the topics exist. */
export async function startCluster(options: StartOptions): Promise<Cluster> {
  const count = options.brokers * (options.threadsPerBroker ?? 1)
  const spares = hireWorkers(new URL('./thread-module.ts', import.meta.url), count)
  try {
    return await (await import('./start-cluster.ts')).startCluster(options, spares)
  } catch (error) {
    await Promise.all(spares.map((spare) => spare.terminate()))
    throw error
  }
}
