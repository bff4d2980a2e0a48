// The time that the facts take with 200 and with 2,000 topics and groups, and the heap of a cluster with a history
// under many records and many clients. `small --only writes --beside CHECKOUT` has the cost of a write.
//
//   node bench/dist/history.bench.js
import { memoryUsage } from 'node:process'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { fetchApi, joinGroupApi, produceApi } from '@actorlog/protocol/client'
import { Cluster } from 'actorlog'
import { plainBatch } from './batches.ts'
import { bench, type Figure } from './bench.ts'
import { RawConnection } from './raw-connection.ts'

const SESSION_MS = 1_800_000
const IN_FLIGHT = 100
const records = plainBatch(1)
setFlagsFromString('--expose-gc')
const collectGarbage: () => void = runInNewContext('gc')

async function call({ http }: Cluster, method: string, path: string): Promise<string> {
  const headers = { authorization: `Bearer ${http.token}` }
  const response = await fetch(`${http.url}/v1/${path}`, { method, headers })
  if (!response.ok) throw new Error(`${path} has answered ${response.status}`)
  return await response.text()
}

async function start(topics: readonly string[]): Promise<Cluster> {
  const cluster = await Cluster.start({ brokers: 1, port: 'auto', http: true })
  await cluster.admin.createTopics(topics.map((name) => ({ name, partitions: 1 })))
  // Creates the topic of the coordinators.
  await cluster.admin.alterGroupOffsets('first', [
    { topic: topics[0] ?? '', partition: 0, offset: 0n },
  ])
  await call(cluster, 'POST', 'mark')
  return cluster
}

function connect({ bootstrapServers }: Cluster, clientId?: string): Promise<RawConnection> {
  const [host = '', port] = bootstrapServers.split(':')
  return RawConnection.open({ host, port: Number(port), clientId })
}

async function write(connection: RawConnection, name: string): Promise<number> {
  const topicData = [{ name, partitionData: [{ index: 0, records }] }]
  const { responses } = await connection.call(produceApi, 8, {
    acks: 1,
    timeoutMs: 30_000,
    topicData,
  })
  const result = responses[0]?.partitionResponses[0]
  if (result?.errorCode !== 0) throw new Error(`a write has failed with ${result?.errorCode}`)
  return result.baseOffset
}

/** Each topic has an unread record, and each group a member that waits for another topic. */
async function clusterWithFacts(count: number): Promise<Cluster> {
  const topics = Array.from({ length: count }, (_, at) => `topic-${at}`)
  const cluster = await start(topics)
  const connection = await connect(cluster)
  for (const topic of topics) {
    await write(connection, topic)
    const { errorCode } = await connection.call(joinGroupApi, 2, {
      ...{
        groupId: topic,
        memberId: '',
        protocolType: 'consumer',
        sessionTimeoutMs: SESSION_MS,
        rebalanceTimeoutMs: SESSION_MS,
      },
      protocols: [{ name: 'range', metadata: subscription(`other-${topic}`) }],
    })
    if (errorCode !== 0) throw new Error(`a join has failed with ${errorCode}`)
  }
  connection.close()
  return cluster
}

/** In version 0: one topic, and no user data. */
function subscription(topic: string): Uint8Array {
  return Uint8Array.of(0, 0, 0, 0, 0, 1, 0, topic.length, ...Buffer.from(topic), 0, 0, 0, 0)
}

function factsTime(cluster: Cluster): Figure {
  const round = async (): Promise<number> => {
    const begun = performance.now()
    await call(cluster, 'GET', 'facts')
    return performance.now() - begun
  }
  return { unit: 'ms', round }
}

/** How much the heap has grown after each of the totals. */
async function heapAfter(
  what: string,
  totals: readonly number[],
  load: (cluster: Cluster, done: number) => Promise<unknown>,
): Promise<[string, Figure][]> {
  await using cluster = await start(['orders'])
  const heapMib = async (): Promise<number> => {
    await call(cluster, 'GET', 'history?tail=0')
    collectGarbage()
    return memoryUsage().heapUsed / 2 ** 20
  }
  const before = await heapMib()
  const figures: [string, Figure][] = []
  let done = 0
  for (const total of totals) {
    while (done < total)
      await Promise.all(Array.from({ length: IN_FLIGHT }, () => load(cluster, done++)))
    const grown = (await heapMib()) - before
    figures.push([`heap after ${total} ${what}`, { unit: 'MiB', round: () => grown }])
  }
  return figures
}

const writers: Promise<RawConnection>[] = []
const heaps = [
  // Two writers take turns, so that no run of offsets is long.
  ...(await heapAfter('records', [100_000, 1_000_000], async (cluster, done) => {
    const writer = writers[done % 2] ?? connect(cluster, `writer-${done}`)
    writers[done % 2] = writer
    await write(await writer, 'orders')
  })),
  ...(await heapAfter('clients', [20_000, 40_000, 60_000], async (cluster, done) => {
    const connection = await connect(cluster, `client-${done}`)
    const partitions = [
      { partition: 0, fetchOffset: await write(connection, 'orders'), partitionMaxBytes: 1 },
    ]
    await connection.call(fetchApi, 11, {
      maxWaitMs: 0,
      minBytes: 1,
      topics: [{ topic: 'orders', partitions }],
    })
    connection.close()
  })),
]
await using small = await clusterWithFacts(200)
await using large = await clusterWithFacts(2_000)
await bench({
  name: 'history',
  warmUpRounds: 10,
  rounds: 21,
  figures: {
    ...Object.fromEntries(heaps),
    'facts of 200': factsTime(small),
    'facts of 2000': factsTime(large),
  },
  ratios: { 'facts of 2000 / of 200': ['facts of 2000', 'facts of 200'] },
})
