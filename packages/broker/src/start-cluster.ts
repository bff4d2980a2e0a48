// A cluster for the command line: on threads, with its topics created.

import { setTimeout } from 'node:timers/promises'
import { FileError } from '@actorlog/io-interfaces'
import type { WorkerThread } from '@actorlog/runtime/hire'
import type { Cluster } from './cluster.ts'
import { type ClusterOptions, syncProperties } from './cluster-options.ts'
import type { ProgressCounts } from './disk-progress.ts'
import { StartError } from './start-error.ts'
import { startThreads } from './start-threads.ts'

/** A broker that takes longer to show new topics is stuck, which must not hold up the others. */
const SHOWN_MS_MAX = 10_000
const SHOWN_LOOK_MS = 2

/** The command line's options for a cluster. */
export interface StartOptions {
  readonly name: string
  readonly brokers: number
  readonly controllers?: number
  readonly threadsPerBroker?: number | undefined
  readonly host: string
  readonly ports: readonly number[]
  readonly listeners?: ClusterOptions['listeners']
  readonly portStep?: number | undefined
  readonly portsById?: Readonly<Record<number, number>> | undefined
  readonly folder: string | undefined
  readonly moreFolders?: readonly string[]
  readonly racks?: readonly string[]
  readonly progress?: ProgressCounts
  readonly history?: NonNullable<ClusterOptions['history']>
  readonly fsync: 'os' | 'group' | 'always'
  readonly properties: Readonly<Record<string, string>>
  readonly topics: readonly {
    readonly name: string
    readonly partitions: number
    readonly replicas: number
  }[]
}

/** Starts a cluster, using `spares` first; resolves when all brokers serve requests and the topics exist. */
export async function startCluster(
  options: StartOptions,
  spares: readonly WorkerThread[],
): Promise<Cluster> {
  try {
    const threadOptions = { ...options, properties: syncProperties(options) }
    const cluster = await startThreads(threadOptions, spares)
    const faults = await cluster.createTopics(options.topics)
    if (faults.length === 0) await topicsShown(cluster, options.topics)
    if (faults.length === 0) return cluster
    await cluster.close()
    throw new Error(`cannot create a topic: ${faults.join('; ')}`)
  } catch (error) {
    throw explained(error, options)
  }
}

/** Brokers learn of new topics after the controller, and later still with several threads; a client may ask any. */
async function topicsShown(cluster: Cluster, topics: StartOptions['topics']): Promise<void> {
  const deadline = performance.now() + SHOWN_MS_MAX
  while (topics.length > 0 && performance.now() < deadline) {
    const statuses = await cluster.statuses()
    const hosted = statuses.flatMap(({ replicas }) => replicas.map(({ topic }) => topic))
    const { size } = new Set([...hosted, ...topics.map(({ name }) => name)])
    if (statuses.every((status) => status.topics >= size)) return
    await setTimeout(SHOWN_LOOK_MS)
  }
}

/** Restores the system's error code, so that the command line can say what to do. */
function explained(error: unknown, { ports, host }: StartOptions): unknown {
  if (!(error instanceof StartError)) return error
  const taken = /cannot listen on \S+:(\d+): (E[A-Z]+)/.exec(error.reason)
  if (taken !== null) {
    const port = Number(taken[1])
    const fault = new Error(`cannot listen on ${host}:${port}`, { cause: error })
    return Object.assign(fault, { code: taken[2], port: port === 0 ? ports[0] : port })
  }
  const disk = /FileError: (\S+) (.+?): (E[A-Z]+)/.exec(error.reason)
  if (disk === null) return error
  return new FileError(disk[3] as string, disk[1] as string, disk[2] as string, { cause: error })
}
