// What the console and the metrics cost: the time to answer each page at 10,000 partitions and 10 million records, the
// throughput with a page open, and the start. Pages are the requests that the browser sends; it draws nothing here.
//
//   node bench/dist/console.bench.js [pages] [search] [throughput] [polling] [start] [--disk]
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Client } from '@actorlog/client'
import { BatchBuilder } from '@actorlog/records'
import { bench, type Figure } from './bench.ts'
import { LoadedTopic } from './loads.ts'
import { cpuSeconds } from './processes.ts'
import { StartedCluster } from './started-cluster.ts'

const TOPIC = 'orders'
const GROUP = 'billing'
const LOAD_MS = 3_000
const IDLE_MS = 6_000
const long = { timeout: 120_000 }

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    partitions: { type: 'string', default: '10000' },
    records: { type: 'string', default: '10000000' },
    disk: { type: 'boolean' },
    gate: { type: 'boolean' },
  },
})
const root = mkdtempSync(join(tmpdir(), 'actorlog-console-'))
let homes = 0

/** A path, how often the page repeats it, and its body. */
type Poll = readonly [path: string, everyMs: number, body?: object]

const overview: Poll = ['/v1/console/overview', 1000]
const read = (query: object): Poll => ['/v1/console/records/read', 1000, { topic: TOPIC, ...query }]

/** Every page also polls the overview. */
const pages = {
  map: [['/v1/faults', 1000]],
  topics: [['/v1/console/topics', 2000]],
  topic: [
    [`/v1/console/partitions?topic=${TOPIC}`, 1000],
    [`/v1/console/settings?topic=${TOPIC}`, 3000],
  ],
  records: [read({ from: 'newest' })],
  recordsAtTime: [read({ from: { timestamp: 1 } })],
  recordsFiltered: [read({ from: 'oldest', filter: { filterValue: '*missing*' } })],
  groups: [
    ['/v1/console/groups', 2000],
    ['/v1/console/transactions', 2000],
  ],
  group: [[`/v1/console/group?group=${GROUP}`, 2000]],
  actors: [
    ['/v1/actors?limit=0', 2000],
    ['/v1/actors?broker=1&limit=300', 2000],
  ],
  timeline: [['/v1/console/timeline', 1000]],
} satisfies Record<string, readonly Poll[]>

function start(...words: string[]): Promise<StartedCluster> {
  return StartedCluster.start(join(root, `home-${++homes}`), words)
}

async function request({ consoleUrl = '' }: StartedCluster, [path, , body]: Poll): Promise<string> {
  const [url, token] = consoleUrl.split('/#token=')
  const response = await fetch(`${url}${path}`, {
    headers: { authorization: `Bearer ${token}` },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  })
  const text = await response.text()
  // A page that answers in time without its numbers has not answered.
  const isPartial = /No leader responds|reached its limit|^actorlog_scrape_complete 0/m.test(text)
  if (!response.ok || isPartial)
    throw new Error(`${path}: ${response.status} ${text.slice(0, 300)}`)
  return text
}

/** Does `work` while a page is open. */
async function withPage<Result>(
  cluster: StartedCluster,
  polls: readonly Poll[],
  work: () => Promise<Result>,
): Promise<Result> {
  let isOpen = true
  const polling = [overview, ...polls].map(async (poll) => {
    for (let dueAt = 0; isOpen; await pause(20)) {
      if (performance.now() < dueAt) continue
      await request(cluster, poll)
      dueAt = performance.now() + poll[1]
    }
  })
  const working = work().finally(() => {
    isOpen = false
  })
  return (await Promise.all([working, ...polling]))[0]
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const begun = performance.now()
  await work()
  return performance.now() - begun
}

function batchOf(records: number): Uint8Array {
  const builder = new BatchBuilder()
  const value = new TextEncoder().encode('{"total":9.5}')
  for (let count = 0; count < records; count++) builder.append(Date.now(), null, value)
  return builder.build()
}

/** One topic with three replicas, and a group that has offsets in all of its partitions. */
async function createTopic(client: Client, partitions: number): Promise<LoadedTopic> {
  await client.admin.createTopics({ name: TOPIC, partitions, replicas: 3 }, long)
  const topic = await LoadedTopic.find(client, TOPIC)
  const offsets = Array.from({ length: partitions }, (_, partition) => {
    return { topic: TOPIC, partition, offset: 0n }
  })
  await client.admin.alterGroupOffsets(GROUP, offsets, long)
  return topic
}

async function benchPages(): Promise<void> {
  // On disk, creating and filling 30,000 logs takes minutes.
  const cluster = await start(...(values.disk === true ? [] : ['--memory']))
  try {
    await using client = await Client.connect(cluster.bootstrapServers)
    const partitions = Number(values.partitions)
    const topic = await createTopic(client, partitions)
    const batch = batchOf(500)
    const records = await topic.fillWith(batch, (Number(values.records) / 500) * batch.length, 1)
    const figures: Record<string, Figure> = {}
    for (const [name, polls] of Object.entries<readonly Poll[]>(pages)) {
      const load = () => Promise.all([overview, ...polls].map((poll) => request(cluster, poll)))
      figures[name] = { unit: 'ms', round: () => timed(load) }
    }
    figures['scrape'] = { unit: 'ms', round: () => timed(() => request(cluster, ['/metrics', 0])) }
    await bench({
      name: 'console pages',
      figures,
      // The first round loads the routes, as a user's first visit does.
      warmUpRounds: 0,
      rounds: 5,
      details: { partitions, records },
      gates: (readings) =>
        Object.keys(pages).map((name) => {
          return { name: `1 s over ${name}`, value: 1000 / (readings[name]?.max ?? 0), atLeast: 1 }
        }),
    })
  } finally {
    await cluster.stop()
  }
}

/** Searches of a million small records that find nothing, beside a consumer that only reads them. */
async function benchSearch(): Promise<void> {
  const cluster = await start('--memory')
  try {
    await using client = await Client.connect(cluster.bootstrapServers)
    const batch = batchOf(500)
    const records = await (await createTopic(client, 6)).fillWith(batch, 2000 * batch.length, 1)
    const rate = (work: () => Promise<unknown>): Figure => {
      return { unit: 'k records/s', round: async () => records / (await timed(work)) }
    }
    const search = (filter: object): Figure =>
      rate(async () => {
        const body = { topic: TOPIC, from: 'newest', filter }
        const lines = await request(cluster, ['/v1/console/records/search', 0, body])
        if (!lines.includes(`"state":"complete","scanned":${records},`))
          throw new Error(lines.slice(-300))
      })
    await bench({
      name: 'console search',
      figures: {
        consumer: rate(async () => {
          let left = records
          for await (const _ of client.consumer({ topics: TOPIC, from: 'earliest' }))
            if (--left === 0) break
        }),
        value: search({ filterValue: '*missing*' }),
        text: search({ filterText: 'missing' }),
        field: search({ filterField: ['total=1'] }),
        everyRecord: search({ filterValue: '*' }),
      },
      ratios: {
        'value over consumer': ['value', 'consumer'],
        'field over consumer': ['field', 'consumer'],
      },
      warmUpRounds: 1,
      rounds: 5,
      details: { records },
    })
  } finally {
    await cluster.stop()
  }
}

/** Two equal clusters, so that the measurements of the one that was looked at never run in the other. */
async function benchThroughput(): Promise<void> {
  const clusters = [await start(), await start()] as const
  try {
    const [closed, open] = clusters
    await using first = await Client.connect(closed.bootstrapServers)
    await using second = await Client.connect(open.bootstrapServers)
    const topics = [await createTopic(first, 6), await createTopic(second, 6)] as const
    const batch = batchOf(20)
    const load = async (topic: LoadedTopic): Promise<number> => {
      const begun = performance.now()
      let records = 0
      while (performance.now() - begun < LOAD_MS)
        records += await topic.fillWith(batch, 5000 * batch.length, 5)
      return records / (performance.now() - begun)
    }
    const withRecords = <Result>(work: () => Promise<Result>) => withPage(open, pages.records, work)
    await bench({
      name: 'console throughput',
      figures: {
        closed: { unit: 'k records/s', round: () => load(topics[0]) },
        open: { unit: 'k records/s', round: () => withRecords(() => load(topics[1])) },
      },
      ratios: { 'open over closed': ['open', 'closed'] },
      warmUpRounds: 1,
      rounds: 7,
    })
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()))
  }
}

/** The CPU time of an otherwise idle cluster, which other programs on the machine hardly change. */
async function benchPolling(): Promise<void> {
  const cluster = await start('--memory')
  try {
    await using client = await Client.connect(cluster.bootstrapServers)
    const batch = batchOf(20)
    await (await createTopic(client, 6)).fillWith(batch, 600 * batch.length, 1)
    const cpu = async (): Promise<number> => {
      // Loading and compiling the routes is not polling.
      await pause(IDLE_MS / 2)
      const before = cpuSeconds(cluster.pid)
      const ms = await timed(() => pause(IDLE_MS))
      return ((cpuSeconds(cluster.pid) - before) * 100_000) / ms
    }
    const unit = '% of a core'
    await bench({
      name: 'console polling',
      figures: {
        closed: { unit, round: cpu },
        map: { unit, round: () => withPage(cluster, pages.map, cpu) },
        records: { unit, round: () => withPage(cluster, pages.records, cpu) },
      },
      warmUpRounds: 0,
      rounds: 1,
    })
  } finally {
    await cluster.stop()
  }
}

async function benchStart(): Promise<void> {
  const waitMs = async (...words: string[]): Promise<number> => {
    const cluster = await start('--memory', ...words)
    await cluster.stop()
    return cluster.waitMs
  }
  await bench({
    name: 'console start',
    figures: {
      with: { unit: 'ms', round: () => waitMs() },
      without: { unit: 'ms', round: () => waitMs('--no-console') },
    },
    warmUpRounds: 1,
    rounds: 7,
    gates: (it) => [
      { name: 'ms left of 50', value: 50 - (it.with.median - it.without.median), atLeast: 0 },
    ],
  })
}

const parts = {
  pages: benchPages,
  search: benchSearch,
  throughput: benchThroughput,
  polling: benchPolling,
  start: benchStart,
}
try {
  for (const word of positionals) {
    if (!Object.hasOwn(parts, word))
      throw new Error(`${word} is none of ${Object.keys(parts).join(', ')}`)
  }
  for (const [name, part] of Object.entries(parts)) {
    if (positionals.length === 0 || positionals.includes(name)) await part()
  }
} finally {
  rmSync(root, { recursive: true, force: true })
}
