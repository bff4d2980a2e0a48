// Work that repeats leaves no objects behind, in the brokers or in the client. All of them live on this thread.
import process from 'node:process'
import { queryObjects } from 'node:v8'
import { LONG } from '@actorlog/assert/long-tests'
import { Cluster } from 'actorlog'
import t from 'tap'

t.setTimeout(240_000)

const ROUNDS = 300
/** Counting stops the thread. A timeout would then renew fetch sessions and leaders, and free what they have leaked. */
const STILL_MS_MAX = 120_000

// The first error with a frame in some file would parse that file's source map, into thousands of objects.
const { sourceMapsEnabled } = process
process.setSourceMapsEnabled(false)
t.teardown(() => process.setSourceMapsEnabled(sourceMapsEnabled))

const cluster = await Cluster.start({
  brokers: 3,
  config: {
    'broker.session.timeout.ms': STILL_MS_MAX,
    'controller.quorum.fetch.timeout.ms': STILL_MS_MAX,
    'replica.socket.timeout.ms': STILL_MS_MAX,
    'group.initial.rebalance.delay.ms': 0,
    'group.consumer.assignment.interval.ms': 0,
    'group.share.assignment.interval.ms': 0,
    'group.share.min.heartbeat.interval.ms': 50,
    'group.share.heartbeat.interval.ms': 50,
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 1,
  },
})
t.teardown(() => cluster.close())
const { admin } = cluster
const producer = cluster.producer()

/** Live objects gained by each round, after as many rounds that fill caches. A leak is at least one. */
async function growthOf(round: () => Promise<unknown>): Promise<number> {
  const counts: number[] = []
  for (let phase = 0; phase < 2; phase++) {
    for (let at = 0; at < ROUNDS; at++) await round()
    counts.push(queryObjects(Object, { format: 'count' }))
  }
  return ((counts[1] ?? 0) - (counts[0] ?? 0)) / ROUNDS
}

async function replicated(name: string): Promise<string> {
  await admin.createTopics({ name, partitions: 1, replicas: 3 })
  return name
}

const WORKLOADS: Record<string, () => Promise<number>> = {
  async 'a replicated record'() {
    const name = await replicated('plain')
    return growthOf(() => producer.send(name, { value: 'a' }))
  },
  async 'a record that a group reads and commits'() {
    const name = await replicated('grouped')
    await using consumer = cluster.consumer({ topics: name, group: name, from: 'earliest' })
    const records = consumer[Symbol.asyncIterator]()
    return await growthOf(async () => {
      await producer.send(name, { value: 'a' })
      await records.next()
      await consumer.commit()
    })
  },
  async 'a transaction with offsets'() {
    const topic = await replicated('transactional')
    await using writer = cluster.producer({ transactionalId: topic })
    let offset = 0n
    return await growthOf(async () => {
      await using tx = await writer.transaction()
      await tx.send(topic, { value: 'a' })
      await tx.sendOffsets({ group: topic, offsets: [{ topic, partition: 0, offset: offset++ }] })
      await tx.commit()
    })
  },
  async 'a record that a share group accepts'() {
    const name = await replicated('shared')
    const change = { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' } as const
    await admin.alterConfigs({ type: 'group', name }, [change])
    await using consumer = cluster.shareConsumer({ topics: name, group: name })
    const records = consumer[Symbol.asyncIterator]()
    return await growthOf(async () => {
      await producer.send(name, { value: 'a' })
      await records.next()
    })
  },
  async 'a member that joins and leaves, by either protocol'() {
    const name = await replicated('visited')
    await producer.send(name, { value: 'a' })
    return growthOf(async () => {
      for (const groupProtocol of ['classic', 'consumer'] as const) {
        const options = { topics: name, group: groupProtocol, groupProtocol, maxWait: 1 }
        await using consumer = cluster.consumer({ ...options, from: 'earliest', commit: 'manual' })
        for await (const _ of consumer) break
      }
    })
  },
}

for (const [at, [name, workload]] of Object.entries(WORKLOADS).entries()) {
  t.test(name, at === 0 ? {} : LONG, async (t) => {
    const growth = await workload()
    t.ok(growth < 1, `${growth} objects a round`)
  })
}
