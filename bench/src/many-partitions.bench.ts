// What ten thousand partitions cost: made, left by a third of their leaders, kept in memory. And how soon a cluster
// serves after a clean stop with a thousand of them, and after a crash with a gigabyte of logs.
//
//   node bench/dist/many-partitions.bench.js --partitions 10000
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { startThreads } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { bench, type Gate, type Reading } from './bench.ts'
import { StartedCluster } from './started-cluster.ts'

const SOME = 1_000
const LOG_BYTES = 2 ** 30
const RECORD_BYTES = 10_240
/** Brokers tell all their replicas each time: more often would be what is measured. */
const LOOK_MS = 100

const { values } = parseArgs({
  options: { partitions: { type: 'string', default: '10000' }, gate: { type: 'boolean' } },
})
const MANY = Number(values.partitions)
const root = mkdtempSync(join(tmpdir(), 'actorlog-many-'))

type Cluster = Awaited<ReturnType<typeof startThreads>>

async function started(folder: string): Promise<{ cluster: Cluster; client: Client; ms: number }> {
  const begun = performance.now()
  const clusterOptions = { brokers: 3, host: 'localhost', ports: [0, 0, 0], properties: {} }
  const cluster = await startThreads({ ...clusterOptions, folder: join(root, folder) })
  const ms = performance.now() - begun
  return { cluster, client: await Client.connect(cluster.bootstrapServers), ms }
}

/** Milliseconds until it is so. */
async function until(isSo: () => Promise<boolean>): Promise<number> {
  const begun = performance.now()
  while (!(await isSo())) await pause(LOOK_MS)
  return performance.now() - begun
}

/** Partitions without a leader, and those that `broker` leads, as living brokers know it. */
async function leadersOf(cluster: Cluster, broker: number): Promise<[none: number, its: number]> {
  const statuses = await cluster.statuses()
  const counts = statuses.map(({ offline, leads }) => [offline, leads[String(broker)] ?? 0])
  return [
    Math.max(...counts.map(([none = 0]) => none)),
    Math.max(...counts.map(([, its = 0]) => its)),
  ]
}

async function many(): Promise<
  Readonly<Record<'create' | 'failOver' | 'controller' | 'memory', number>>
> {
  const { cluster, client } = await started('many')
  const before = process.memoryUsage().rss
  const begun = performance.now()
  await client.admin.createTopics(
    { name: 'many', partitions: MANY, replicas: 3 },
    { timeout: 120_000 },
  )
  await until(async () => {
    const statuses = await cluster.statuses()
    return statuses.every(({ partitions, offline, replicas }) => {
      return partitions === MANY && offline === 0 && replicas.length === MANY
    })
  })
  const create = performance.now() - begun
  const memory = (process.memoryUsage().rss - before) / (MANY * 3) / 1024
  const { leaderId } = await client.admin.describeQuorum()
  const victim = cluster.brokers.find(({ id }) => id !== leaderId)?.id ?? 1
  await cluster.kill(victim)
  const failOver = await until(async () =>
    (await leadersOf(cluster, victim)).every((it) => it === 0),
  )
  await cluster.restart(victim)
  await until(async () => (await cluster.statuses()).every((each) => each.underReplicated === 0))
  await cluster.kill(leaderId)
  const controller = await until(async () => {
    const quorum = await client.admin.describeQuorum().catch(() => undefined)
    return quorum !== undefined && quorum.leaderId >= 0 && quorum.leaderId !== leaderId
  })
  await client.close()
  await cluster.close({ now: true })
  return { create, failOver, controller, memory }
}

/** As people start it, from the command to the word that it is ready. */
async function cleanRestart(): Promise<number> {
  const home = join(root, 'clean')
  const first = await StartedCluster.start(home, [])
  const client = await Client.connect(first.bootstrapServers)
  await client.admin.createTopics({ name: 'some', partitions: SOME, replicas: 3 })
  await until(async () => {
    const directories = await Promise.all(
      [1, 2, 3].map((broker) => client.admin.describeDirectories(broker)),
    )
    return (
      directories.flat().reduce((count, { replicas }) => count + replicas.length, 0) === SOME * 3
    )
  })
  await client.close()
  await first.stop()
  const again = await StartedCluster.start(home, [])
  await again.stop()
  return again.waitMs
}

async function uncleanRestart(): Promise<number> {
  const first = await started('unclean')
  await first.client.admin.createTopics({ name: 'big', partitions: 6, replicas: 3 })
  const producer = first.client.producer()
  const value = new Uint8Array(RECORD_BYTES).fill(7)
  for (let sent = 0; sent < LOG_BYTES / 3; sent += 1000 * RECORD_BYTES) {
    await Promise.all(Array.from({ length: 1000 }, () => producer.send('big', { value })))
  }
  await producer.close()
  await first.client.close()
  await first.cluster.close({ now: true })
  const again = await started('unclean')
  await again.client.close()
  await again.cluster.close()
  return again.ms
}

let figures: Awaited<ReturnType<typeof many>> | undefined
const of = (name: keyof NonNullable<typeof figures>) =>
  (figures as NonNullable<typeof figures>)[name]

function within(readings: Readonly<Record<string, Reading>>, name: string, most: number): Gate {
  const { unit, median } = readings[name] as Reading
  return { name: `${name} within ${most} ${unit}`, value: most / median, atLeast: 1 }
}

try {
  await bench({
    name: 'many-partitions',
    figures: {
      create: {
        unit: 'ms',
        round: async () => {
          figures = await many()
          return figures.create
        },
      },
      failOver: { unit: 'ms', round: () => of('failOver') },
      controller: { unit: 'ms', round: () => of('controller') },
      memory: { unit: 'KiB/replica', round: () => of('memory') },
      cleanRestart: { unit: 'ms', round: cleanRestart },
      uncleanRestart: { unit: 'ms', round: uncleanRestart },
    },
    warmUpRounds: 0,
    rounds: 1,
    gates: (readings) => [
      within(readings, 'create', 10_000),
      within(readings, 'failOver', 2_000),
      within(readings, 'controller', 1_000),
      within(readings, 'cleanRestart', 2_000),
      within(readings, 'uncleanRestart', 3_000),
    ],
  })
} finally {
  // The last brokers were killed: what they had begun at the disk may still come to its end.
  rmSync(root, { recursive: true, maxRetries: 10 })
}
