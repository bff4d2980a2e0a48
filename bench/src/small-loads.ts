// The loads of `small`: each sends one record or call and waits for its answer.
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Client } from '@actorlog/client'
import { VALUE_BYTES } from './batches.ts'
import { CounterProcess } from './counter-process.ts'
import { LoadedTopic } from './loads.ts'
import type { StartedCluster } from './started-cluster.ts'
import type { StoredBatches } from './stored-batches.ts'

const COUNTERS = 1000

/** The brokers of one checkout. */
export interface Side {
  readonly checkout: string
  readonly cluster: StartedCluster
  readonly batches: StoredBatches
}

/** An operation, and who serves it. */
export interface SmallLoad {
  readonly name: string
  /** The brokers, or the floor's process. */
  readonly pid: number
  readonly side?: Side
  /** The process of the entities. */
  readonly applicationPid?: number
  /** V8 optimizes a path after some thousand operations, in each thread on its own. */
  readonly warmUpMs: number
  /** Repeats the operation for about `ms`, and resolves to how often. */
  readonly run: (ms: number) => Promise<number>
}

/** Loads, and the clients and processes that they need. */
export interface SmallLoads extends AsyncDisposable {
  readonly loads: readonly SmallLoad[]
}

/** Three bare threads, which get the same requests from the same client as the brokers. */
export async function floorLoad(folder: string): Promise<SmallLoad & Disposable> {
  const child = fork(new URL('floor-child.js', import.meta.url), [folder])
  const [{ port }] = await once(child, 'message')
  const topic = LoadedTopic.ledBy('floor', { host: '127.0.0.1', port })
  return {
    name: 'floor',
    pid: child.pid ?? Number.NaN,
    warmUpMs: 2000,
    run: (ms) => topic.fillSingly(1, ms),
    [Symbol.dispose]: () => child.disconnect(),
  }
}

/** One record with `acks=all`, and a transaction of one record. */
export async function writeLoads(side: Side): Promise<SmallLoads> {
  const { pid, bootstrapServers } = side.cluster
  const client = await Client.connect(bootstrapServers)
  const write = async (name: string, replicas: number, warmUpMs: number): Promise<SmallLoad> => {
    await client.admin.createTopics({ name: `small-${replicas}`, partitions: 1, replicas })
    const topic = await LoadedTopic.find(client, `small-${replicas}`)
    return { name, pid, side, warmUpMs, run: (ms) => topic.fillSingly(1, ms) }
  }
  const writes = [await write('write', 3, 10_000), await write('write, one replica', 1, 2000)]
  const producer = client.producer({ transactionalId: 'small' })
  await producer.initTransactions()
  const value = new Uint8Array(VALUE_BYTES)
  const commit = async (ms: number): Promise<number> => {
    let commits = 0
    for (const until = performance.now() + ms; performance.now() < until; commits++) {
      const transaction = await producer.transaction()
      await Promise.all([transaction.send('small-3', { value }), transaction.commit()])
    }
    return commits
  }
  return {
    loads: [...writes, { name: 'transaction', pid, side, warmUpMs: 15_000, run: commit }],
    [Symbol.asyncDispose]: () => client.close(),
  }
}

/** No client; the operation is one second. The warm-up lets V8 collect what earlier loads have left. */
export async function idleLoads(side: Side): Promise<SmallLoads> {
  const run = async (ms: number): Promise<number> => {
    const begun = performance.now()
    await pause(ms)
    return (performance.now() - begun) / 1000
  }
  return {
    loads: [{ name: 'idle second', pid: side.cluster.pid, side, warmUpMs: 10_000, run }],
    [Symbol.asyncDispose]: async () => {},
  }
}

/** Counters with the default number of partitions, called from the process that runs them. Each answer is checked. */
export async function entityLoads(side: Side): Promise<SmallLoads> {
  const { pid, bootstrapServers: servers } = side.cluster
  const program = join(side.checkout, 'bench/dist/counter-child.js')
  const counters = await CounterProcess.start({ servers, name: 'small' }, program)
  const counts = new Uint32Array(COUNTERS)
  await counters.load({ counts, concurrency: 50 })
  const calls = (name: string, concurrency: number, warmUpMs: number, by = 1): SmallLoad => ({
    name,
    pid,
    side,
    applicationPid: counters.pid,
    warmUpMs,
    run: async (ms) => (await counters.load({ counts, concurrency, ms, by })).calls,
  })
  return {
    loads: [
      calls('entity call', 1, 20_000),
      calls('entity read', 1, 2000, 0),
      calls('entity call, 50 at a time', 50, 4000),
      calls('entity call, 500 at a time', 500, 4000),
    ],
    [Symbol.asyncDispose]: () => counters[Symbol.asyncDispose](),
  }
}
