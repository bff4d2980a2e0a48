// Every kind of actor that holds state is crashed, and brokers are added and removed, while idempotent producers,
// a consumer group, transactions and a share group all work with acks=all. Nothing is lost or doubled.
import { eventually } from '@actorlog/assert/eventually'
import { LONG } from '@actorlog/assert/long-tests'
import { Client, Cluster, type ClusterOptions, codec, topic } from 'actorlog'
import t, { type Test } from 'tap'
import { endsOf, readBack } from '../driver/read-back.ts'
import { Workload } from '../rounds/workload.ts'
import { temporaryFolder } from './temporary-folder.ts'

t.setTimeout(400_000)

const WAIT_MS = 60_000
const PLAIN = { topic: 'plain', partitions: 3, group: 'plain' }
const jobs = topic('jobs', { key: codec.raw, value: codec.string })

const config = {
  'group.share.min.heartbeat.interval.ms': 50,
  'group.share.heartbeat.interval.ms': 200,
  'group.share.assignment.interval.ms': 0,
  'group.share.min.record.lock.duration.ms': 1000,
  'group.share.record.lock.duration.ms': 2000,
  'group.share.delivery.count.limit': 10,
  'offsets.topic.num.partitions': 2,
  'transaction.state.log.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
}

/** Transactions that write each number to both partitions of `jobs`, every third aborted, and their queue. */
function transactionalLoad(cluster: Cluster) {
  const committed: string[] = []
  const taken = new Set<string>()
  const producer = cluster.producer({ transactionalId: 'jobs' })
  const queue = cluster.shareConsumer({ group: 'jobs', topics: jobs, maxWait: 50 })
  let isOver = false
  const writing = (async () => {
    for (let n = 0; !isOver; n++) {
      const transaction = await producer.transaction({ timeout: WAIT_MS })
      const values = [0, 1].map((partition) => ({
        partition,
        key: null,
        value: `${n}/${partition}`,
      }))
      await Promise.all(values.map((record) => transaction.send(jobs, record)))
      if (n % 3 === 2) await transaction.abort({ timeout: WAIT_MS })
      else {
        await transaction.commit({ timeout: WAIT_MS })
        committed.push(...values.map(({ value }) => value))
      }
    }
  })()
  const taking = (async () => {
    for await (const { value } of queue) taken.add(value)
  })()
  const failed = Promise.race([writing, taking])
  failed.catch(() => {})
  return {
    flows: async () => {
      const before = [committed.length, taken.size] as const
      const grew = () => committed.length > before[0] && taken.size > before[1]
      await Promise.race([eventually(grew, { what: 'jobs flow', timeoutMs: WAIT_MS }), failed])
    },
    check: async (t: Test) => {
      isOver = true
      await writing
      await eventually(() => committed.every((it) => taken.has(it)), {
        what: 'all jobs are taken',
        timeoutMs: WAIT_MS,
      })
      await queue.close()
      await taking
      t.equal(taken.size, committed.length, 'the share group got no aborted record')
      // A last transaction marks the end of both partitions.
      const last = await producer.transaction()
      for (const partition of [0, 1]) await last.send(jobs, { partition, key: null, value: 'end' })
      await last.commit()
      const read: string[] = []
      let ends = 0
      const options = { topics: jobs, from: 'earliest', isolation: 'read_committed' } as const
      for await (const { value } of cluster.consumer(options)) {
        if (value !== 'end') read.push(value)
        else if (++ends === 2) break
      }
      t.same(read.sort(), [...committed].sort(), 'each committed record is there once')
    },
  }
}

async function underLoad(
  t: Test,
  placement: ClusterOptions,
  operate: (cluster: Cluster, flows: () => Promise<void>) => Promise<void>,
): Promise<void> {
  const dir = temporaryFolder(t)
  const options = { brokers: 3, storage: 'durable', dir, port: 'auto', config } as const
  await using cluster = await Cluster.start({ ...options, ...placement })
  await cluster.admin.createTopics([
    { name: PLAIN.topic, partitions: PLAIN.partitions },
    { name: 'jobs', partitions: 2 },
  ])
  await cluster.admin.alterConfigs({ type: 'group', name: 'jobs' }, [
    { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' },
    { name: 'share.isolation.level', operation: 'set', value: 'read_committed' },
  ])
  await using client = await Client.connect(cluster.bootstrapServers)
  const workload = new Workload(client, PLAIN)
  const { history } = workload
  const transactional = transactionalLoad(cluster)
  const flows = async (): Promise<void> => {
    await cluster.until.healthy({ timeout: WAIT_MS })
    const since = performance.now()
    await eventually(() => history.lanes.every((it) => it.lastAckAt > since), {
      what: 'records flow',
      timeoutMs: WAIT_MS,
    })
    await transactional.flows()
  }
  try {
    await flows()
    await operate(cluster, flows)
    await workload.hold()
    await transactional.check(t)
    const ends = await endsOf(client, PLAIN.topic, PLAIN.partitions)
    const hasRead = () => ends.every((end, at) => history.deliveredTo(at) >= end)
    await eventually(hasRead, { what: 'the group has read all', timeoutMs: WAIT_MS })
    history.check(await readBack(client, PLAIN.topic, ends))
  } finally {
    await workload.stop()
  }
  t.same(history.faults, [])
  t.equal(history.unknown, 0)
}

t.test('crashing partitions, coordinators and controllers', LONG, (t) =>
  underLoad(t, {}, async (cluster, flows) => {
    const { actors, admin, until } = cluster
    const crash = async (pattern: string, outcome: string): Promise<void> => {
      // A coordinator may be just moving back to its preferred broker.
      const isThere = () => actors.inspect(pattern).then(Boolean, () => false)
      await eventually(isThere, { what: `${pattern} runs`, timeoutMs: WAIT_MS })
      t.match(await actors.crash(pattern), { outcome }, pattern)
      await flows()
    }
    for (const name of ['group-shard-0', 'group-shard-1', 'transaction-shard', 'share-coordinator'])
      await crash(name, 'restarted')
    const internal = ['__consumer_offsets', '__transaction_state', '__share_group_state']
    for (const name of ['plain', 'jobs', ...internal])
      await crash(`broker-${await until.leader(name, 0)}/partition-${name}-0`, 'broker-restarted')
    const follower = ((await until.leader('plain', 1)) % 3) + 1
    await crash(`broker-${follower}/partition-plain-1`, 'broker-restarted')
    await crash(`broker-${(await admin.describeQuorum()).leaderId}/controller`, 'broker-restarted')
  }),
)

t.test('adding a broker, and removing the active controller and then the new one', (t) =>
  underLoad(t, { threadsPerBroker: 2 }, async (cluster, flows) => {
    const { id, moved } = await cluster.addBroker({ rebalance: true })
    t.ok(moved > 0)
    await flows()
    await cluster.removeBroker((await cluster.admin.describeQuorum()).leaderId)
    await flows()
    await cluster.addBroker()
    await cluster.removeBroker(id)
    await flows()
  }),
)
