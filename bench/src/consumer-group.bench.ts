// How long a consumer group (KIP-848) of 100 members and 1,000 partitions takes from the first join until every member
// owns ten partitions. Members follow the heartbeat interval that the broker gives them, and acknowledge a change at
// once, as Apache Kafka's consumer does. With another cluster in the same run, the figure that matters is the ratio:
//
//   node bench/dist/consumer-group.bench.js --against 127.0.0.1:29092
import { randomUUID } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Client } from '@actorlog/client'
import { errorOf } from '@actorlog/protocol'
import {
  type ConsumerGroupHeartbeatRequestInput,
  consumerGroupHeartbeatApi,
} from '@actorlog/protocol/client/68-consumer-group-heartbeat'
import { bench, type Figure } from './bench.ts'
import { RawConnection } from './raw-connection.ts'
import { StartedCluster } from './started-cluster.ts'

const MEMBERS = 100
const PARTITIONS = 1_000
const ROUND_MS_MAX = 120_000

const { values } = parseArgs({
  options: { against: { type: 'string' }, gate: { type: 'boolean' } },
})

/** Joins all members at once; resolves to the milliseconds until the group is stable. */
async function untilStable({ admin }: Client, topic: string): Promise<number> {
  const groupId = randomUUID()
  // The commit waits until the coordinator has loaded.
  await admin.alterGroupOffsets(groupId, [{ topic, partition: 0, offset: 0n }])
  const [[group], { brokers }] = await Promise.all([
    admin.describeGroups([groupId]),
    admin.describeCluster(),
  ])
  const coordinator = brokers.find(({ id }) => id === group?.coordinator)
  if (coordinator === undefined) throw new Error('the group has no coordinator')
  const connections = await Promise.all(
    Array.from({ length: MEMBERS }, () => RawConnection.open(coordinator)),
  )
  const stable = new AbortController()
  setMaxListeners(MEMBERS, stable.signal)
  const owned = connections.map(() => 0)
  const begun = performance.now()
  let stableMs = Number.NaN
  const members = connections.map(async (connection, at) => {
    const member = { groupId, memberId: randomUUID() }
    const subscription = {
      rebalanceTimeoutMs: 300_000,
      subscribedTopicNames: [topic],
      topicPartitions: [],
    }
    let request: ConsumerGroupHeartbeatRequestInput = { ...member, ...subscription, memberEpoch: 0 }
    while (!stable.signal.aborted) {
      if (performance.now() - begun > ROUND_MS_MAX) throw new Error(`the members own ${owned}`)
      const response = await connection.call(consumerGroupHeartbeatApi, 1, request)
      if (response.errorCode !== 0) throw new Error(errorOf(response.errorCode).name)
      const topicPartitions = response.assignment?.topicPartitions ?? null
      request = { ...member, memberEpoch: response.memberEpoch, topicPartitions }
      if (topicPartitions === null) {
        await pause(response.heartbeatIntervalMs, undefined, { signal: stable.signal }).catch(
          () => {},
        )
        continue
      }
      owned[at] = topicPartitions[0]?.partitions.length ?? 0
      if (owned.some((count) => count !== PARTITIONS / MEMBERS)) continue
      stableMs = performance.now() - begun
      stable.abort()
    }
  })
  await Promise.all(members)
  for (const connection of connections) connection.close()
  return stableMs
}

const home = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
const cluster = await StartedCluster.start(home, ['--dir', join(home, 'data')])
const topic = `group-bench-${randomUUID()}`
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
    await client.admin.createTopics(
      { name: topic, partitions: PARTITIONS, replicas: 1 },
      { timeout: '2m' },
    )
    figures[name] = { unit: 'ms', round: () => untilStable(client, topic) }
  }
  await bench({
    name: 'consumer-group',
    figures,
    ratios: { time: ['ours', 'theirs'] },
    warmUpRounds: 1,
    rounds: 5,
    gates: ({ ours, theirs }) =>
      ours === undefined || theirs === undefined
        ? []
        : [
            {
              name: 'stable no later than the other cluster',
              value: theirs.median / ours.median,
              atLeast: 1,
            },
          ],
  })
} finally {
  for (const client of clients) {
    await client.admin.deleteTopics([topic])
    await client.close()
  }
  await cluster.stop()
  rmSync(home, { recursive: true })
}
