// Records per second that a share group (KIP-932) acquires and accepts: 100 bytes each, in batches of 16 KiB, on six
// partitions with three replicas, with Kafka's default limits. Every round a new group works off the same records.
// `protocol` has two members per broker that do not decode the records; `client` has three of our share consumers.
// With another cluster of three brokers in the same run, the figures that matter are the ratios:
//
//   node bench/dist/share-group.bench.js --against 127.0.0.1:29092
import { randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Client } from '@actorlog/client'
import { errorOf } from '@actorlog/protocol'
import { type ShareFetchRequestFetchPartitionInput, shareFetchApi } from '@actorlog/protocol/client'
import { bench, type Figure } from './bench.ts'
import { RawConnection } from './raw-connection.ts'
import { StartedCluster } from './started-cluster.ts'

const PARTITIONS = 6
const VALUE = new Uint8Array(100)
const MEMBERS_PER_BROKER = 2
const CONSUMERS = 3
const ROUND_MS_MAX = 120_000

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    records: { type: 'string', default: '1200000' },
    rounds: { type: 'string', default: '5' },
    gate: { type: 'boolean' },
  },
})
const perPartition = Math.ceil(Number(values.records) / PARTITIONS)
const total = perPartition * PARTITIONS
const topic = `share-bench-${randomUUID()}`
const indexes = Array.from({ length: PARTITIONS }, (_, partition) => partition)

async function fill(client: Client): Promise<void> {
  await client.admin.createTopics({ name: topic, partitions: PARTITIONS, replicas: 3 })
  await using producer = client.producer({ batchBytes: 16_384 })
  for (const partition of indexes) {
    await producer.sendAll(
      topic,
      Array.from({ length: perPartition }, () => ({ value: VALUE, partition })),
    )
  }
}

/** Runs `work` with a new group at the start of the topic, until every accept is confirmed. */
async function round(
  name: string,
  { admin }: Client,
  work: (group: string) => Promise<number>,
): Promise<number> {
  const group = randomUUID()
  const starts = indexes.map((partition) => ({ topic, partition, offset: 0n }))
  await admin.alterShareGroupOffsets(group, starts, { timeout: ROUND_MS_MAX })
  const ms = await work(group)
  const [described] = await admin.describeGroups([group])
  if (described?.lag !== 0n) {
    const message = `${name}: all accepts are confirmed, but the group reports lag ${described?.lag}`
    // Another cluster may report its lag late or inexactly, which does not change its figure.
    if (name.startsWith('ours')) throw new Error(message)
    process.stderr.write(`${message}\n`)
  }
  return (1000 * total) / ms
}

/** Each fetch accepts what the one before has acquired. Resolves to the milliseconds until the last is confirmed. */
async function withProtocol({ admin }: Client, groupId: string): Promise<number> {
  const [{ brokers }, [described]] = await Promise.all([
    admin.describeCluster(),
    admin.describeTopics([topic]),
  ])
  if (described === undefined) throw new Error('the topic is gone')
  const members = await Promise.all(
    brokers.flatMap(({ id, host, port }) => {
      const led = described.partitions
        .filter(({ leader }) => leader === id)
        .map(({ partition }) => partition)
      const progress = { left: led.length * perPartition }
      return Array.from({ length: MEMBERS_PER_BROKER }, async () => ({
        led,
        progress,
        connection: await RawConnection.open({ host, port }),
      }))
    }),
  )
  const begun = performance.now()
  let confirmedAt = begun
  const work = async ({ led, progress, connection }: (typeof members)[number]): Promise<void> => {
    const memberId = randomUUID()
    let partitions: ShareFetchRequestFetchPartitionInput[] = led.map((partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches: [],
    }))
    let held = 0
    for (let shareSessionEpoch = 0; progress.left > 0 || held > 0; shareSessionEpoch++) {
      if (performance.now() - begun > ROUND_MS_MAX) throw new Error('the round takes too long')
      const maxRecords = progress.left > 0 ? 500 : 0
      const limits = {
        maxWaitMs: 20,
        minBytes: 1,
        maxBytes: 52_428_800,
        maxRecords,
        batchSize: 500,
      }
      const topics = [{ topicId: described.id, partitions }]
      const response = await connection.call(shareFetchApi, 2, {
        groupId,
        memberId,
        shareSessionEpoch,
        ...limits,
        topics,
        forgottenTopicsData: [],
      })
      const results = response.responses.flatMap((it) => it.partitions)
      const errorCode =
        response.errorCode ||
        results.map((it) => it.errorCode || it.acknowledgeErrorCode).find(Boolean)
      if (errorCode) throw new Error(errorOf(errorCode).name)
      if (held > 0) confirmedAt = performance.now()
      const acquired = results.filter(({ acquiredRecords }) => acquiredRecords.length > 0)
      held = acquired
        .flatMap((it) => it.acquiredRecords)
        .reduce((sum, it) => sum + it.lastOffset - it.firstOffset + 1, 0)
      progress.left -= held
      partitions = acquired.map(({ partitionIndex, acquiredRecords }) => ({
        partitionIndex,
        acknowledgementBatches: acquiredRecords.map((it) => ({ ...it, acknowledgeTypes: [1] })),
      }))
    }
  }
  await Promise.all(members.map(work))
  for (const { connection } of members) connection.close()
  return confirmedAt - begun
}

/** From the first record until the last accept is confirmed; joining the group is not part of it. */
async function withClient(client: Client, group: string): Promise<number> {
  const done = new AbortController()
  const signal = AbortSignal.any([done.signal, AbortSignal.timeout(ROUND_MS_MAX)])
  let [begun, ended, accepted] = [0, 0, 0]
  const consumers = Array.from({ length: CONSUMERS }, () =>
    client.shareConsumer({
      group,
      topics: topic,
      maxWait: 20,
      signal,
      onAcknowledged: ({ firstOffset, lastOffset, error }) => {
        if (error !== undefined) throw error
        accepted += Number(lastOffset - firstOffset) + 1
        ended = performance.now()
        if (accepted >= total) done.abort()
      },
    }),
  )
  await Promise.all(
    consumers.map(async (consumer) => {
      for await (const _ of consumer.batches()) begun ||= performance.now()
      await consumer.close()
    }),
  )
  return ended - begun
}

const home = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
const cluster = await StartedCluster.start(home, ['--dir', join(home, 'data')])
const clients: Client[] = []
try {
  const figures: Record<string, Figure> = {}
  for (const [name, servers] of [
    ['ours', cluster.bootstrapServers],
    ['theirs', values.against],
  ] as const) {
    if (servers === undefined) continue
    const client = await Client.connect(servers)
    clients.push(client)
    await fill(client)
    for (const [kind, work] of [
      ['protocol', withProtocol],
      ['client', withClient],
    ] as const) {
      figures[`${name} ${kind}`] = {
        unit: 'records/s',
        round: () => round(`${name} ${kind}`, client, (group) => work(client, group)),
      }
    }
  }
  await bench({
    name: 'share-group',
    figures,
    ratios: {
      protocol: ['ours protocol', 'theirs protocol'],
      client: ['ours client', 'theirs client'],
    },
    // A JVM needs this long to compile its hot paths.
    warmUpRounds: 4,
    rounds: Number(values.rounds),
    gates: (readings) =>
      ['protocol', 'client'].flatMap((kind) => {
        const [ours, theirs] = [readings[`ours ${kind}`], readings[`theirs ${kind}`]]
        if (ours === undefined || theirs === undefined) return []
        return [
          { name: `${kind}: ours / theirs`, value: ours.median / theirs.median, atLeast: 1.5 },
        ]
      }),
  })
} finally {
  for (const client of clients) {
    await client.admin.deleteTopics([topic])
    await client.close()
  }
  await cluster.stop()
  rmSync(home, { recursive: true })
}
