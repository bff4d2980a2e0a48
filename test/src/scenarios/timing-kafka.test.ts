// Each shortcut of the default timing, beside what the timing 'kafka' does instead, in virtual time.
import { errorCodes } from '@actorlog/protocol'
import {
  addPartitionsToTxnApi,
  createTopicsApi,
  endTxnApi,
  findCoordinatorApi,
  initProducerIdApi,
  metadataApi,
} from '@actorlog/protocol/client'
import t from 'tap'
import type { RawConnection } from './fixtures/raw-connection.ts'
import { type TimedCluster, timedCluster } from './fixtures/timed-cluster.ts'

t.setTimeout(240_000)

const { NONE, UNKNOWN_TOPIC_OR_PARTITION, COORDINATOR_NOT_AVAILABLE } = errorCodes

async function topicOf(connection: RawConnection, name: string) {
  const request = { topics: [{ name }], allowAutoTopicCreation: true }
  return (await connection.call(metadataApi, 4, request))?.topics[0]
}

async function create(connection: RawConnection, name: string, timeoutMs = 30_000) {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
  return (await connection.call(createTopicsApi, 4, { topics, timeoutMs }))?.topics[0]?.errorCode
}

/** The controller, and the two other brokers. */
async function rolesOf(it: TimedCluster): Promise<readonly [number, number, number]> {
  const [status] = await it.settled(it.cluster.statuses())
  const controller = status?.controllerId ?? -1
  const [second = -1, third = -1] = [1, 2, 3].filter((id) => id !== controller)
  return [controller, second, third]
}

/** Runs the story under both timings, and returns its two results. */
async function both<T>(story: (it: TimedCluster) => Promise<T>): Promise<readonly [T, T]> {
  await using usual = await timedCluster({ timing: 'default' })
  await using kafka = await timedCluster({ timing: 'kafka' })
  return [await story(usual), await story(kafka)]
}

const seconds = (ms: number): number => Math.round(ms / 1_000)

t.test('the Metadata response that creates a topic does not have it yet', async (t) => {
  const results = await both(async (it) => {
    const connection = await it.connect()
    const first = await it.settled(topicOf(connection, 'new'))
    await it.pass(1_000)
    const topics = await it.settled(it.client.admin.listTopics())
    return [first?.errorCode, first?.partitions.length, topics.length]
  })
  t.strictSame(results, [
    [NONE, 1, 1],
    [UNKNOWN_TOPIC_OR_PARTITION, 0, 1],
  ])
})

t.test('the first FindCoordinator finds none', async (t) => {
  const results = await both(async (it) => {
    const connection = await it.connect()
    const find = async () =>
      (await it.settled(connection.call(findCoordinatorApi, 2, { key: 'a', keyType: 0 })))
        ?.errorCode
    const first = await find()
    await it.pass(1_000)
    return [first, await find()]
  })
  t.strictSame(results, [
    [NONE, NONE],
    [COORDINATOR_NOT_AVAILABLE, NONE],
  ])
})

t.test('a dead broker leads until its session ends, and cannot come back before', async (t) => {
  const [usual, kafka] = await both(async (it) => {
    const [controller, victim, other] = await rolesOf(it)
    await it.settled(
      it.client.admin.createTopics({ name: 'orders', assignment: [[victim, controller, other]] }),
    )
    const connection = await it.connect(controller)
    const leader = async () => (await topicOf(connection, 'orders'))?.partitions[0]?.leaderId
    await it.settled(it.cluster.kill(victim))
    const namesDead = (await it.settled(leader())) === victim
    const failOver = seconds(await it.msUntil(async () => (await leader()) !== victim))
    await it.settled(it.cluster.restart(victim))
    await it.settled(it.cluster.kill(victim))
    return {
      namesDead,
      failOver,
      restart: seconds((await it.timed(it.cluster.restart(victim)))[1]),
    }
  })
  t.strictSame(usual, { namesDead: false, failOver: 0, restart: 0 })
  t.equal(kafka.namesDead, true)
  // The session of 9 s began with the last heartbeat, up to 2 s before the kill.
  t.ok(kafka.failOver >= 7 && kafka.failOver <= 10, `fail-over after ${kafka.failOver} s`)
  t.ok(kafka.restart >= 7 && kafka.restart <= 12, `back after ${kafka.restart} s`)
})

t.test("a dead controller is replaced after Kafka's fetch timeout", async (t) => {
  const [usual, kafka] = await both(async (it) => {
    const [controller, other] = await rolesOf(it)
    const connection = await it.connect(other)
    await it.settled(it.cluster.kill(controller))
    return await it.timed(create(connection, 'orders'))
  })
  t.strictSame([usual[0], kafka[0]], [NONE, NONE])
  t.ok(usual[1] < 500 && kafka[1] >= 1_500 && kafka[1] < 5_000, `${usual[1]} and ${kafka[1]} ms`)
})

t.test('a change is answered at its commit, also while a broker does not know of it', async (t) => {
  const [usual, kafka] = await both(async (it) => {
    const [controller, silent] = await rolesOf(it)
    const connection = await it.connect(controller)
    await it.settled(it.cluster.pause(silent))
    return (await it.timed(create(connection, 'orders')))[1]
  })
  t.ok(usual >= 250 && kafka <= 20, `${usual} and ${kafka} ms`)
})

t.test('without a controller, a request waits for its own timeout', async (t) => {
  const results = await both(async (it) => {
    const [controller, second, third] = await rolesOf(it)
    const connection = await it.connect(third)
    for (const id of [controller, second]) await it.settled(it.cluster.kill(id))
    await it.pass(5_000)
    const [errorCode, ms] = await it.timed(create(connection, 'orders', 20_000))
    for (const id of [controller, second]) void it.cluster.restart(id).catch(() => {})
    await it.pass(15_000)
    return [errorCode, seconds(ms)]
  })
  t.strictSame(results, [
    [errorCodes.NOT_CONTROLLER, 5],
    [errorCodes.REQUEST_TIMED_OUT, 20],
  ])
})

t.test('a request whose controller dies is repeated', async (t) => {
  const results = await both(async (it) => {
    const [controller, second] = await rolesOf(it)
    const connection = await it.connect(second)
    // The controller gets the request, and dies before it can answer.
    await it.settled(it.cluster.pause(controller))
    const created = create(connection, 'orders')
    await it.pass(10)
    await it.settled(it.cluster.kill(controller))
    return await it.settled(created)
  })
  t.strictSame(results, [errorCodes.NOT_CONTROLLER, NONE])
})

t.test("the defaults that are shorter here are Kafka's, unless the user gives one", async (t) => {
  await using it = await timedCluster({
    timing: 'kafka',
    properties: { 'replica.fetch.backoff.ms': '7' },
  })
  const settings = await it.settled(it.client.admin.describeConfigs({ type: 'broker', name: '1' }))
  t.has(Object.fromEntries(settings.map(({ name, value }) => [name, value])), {
    'group.initial.rebalance.delay.ms': '3000',
    'controller.quorum.election.timeout.ms': '1000',
    'controller.quorum.fetch.timeout.ms': '2000',
    'replica.socket.timeout.ms': '1500',
    'replica.fetch.backoff.ms': '7',
  })
})

t.test('a transaction that begins while the last one completes is refused', async (t) => {
  const results = await both(async (it) => {
    await it.settled(it.client.admin.createTopics({ name: 'orders', partitions: 1 }))
    const first = await it.connect()
    const find = () => it.settled(first.call(findCoordinatorApi, 2, { key: 'shop', keyType: 1 }))
    await find()
    await it.pass(2_000)
    const connection = await it.connect((await find())?.nodeId)
    const own = { transactionalId: 'shop' }
    const init = connection.call(initProducerIdApi, 2, { ...own, transactionTimeoutMs: 60_000 })
    const { producerId = -1, producerEpoch = -1 } = (await it.settled(init)) ?? {}
    const add = async () => {
      const response = await connection.call(addPartitionsToTxnApi, 3, {
        v3AndBelowTransactionalId: 'shop',
        v3AndBelowProducerId: producerId,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics: [{ name: 'orders', partitions: [0] }],
      })
      return response?.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]?.partitionErrorCode
    }
    t.equal(await it.settled(add()), NONE)
    void connection.call(endTxnApi, 2, { ...own, producerId, producerEpoch, committed: true })
    return await it.settled(add())
  })
  t.strictSame(results, [NONE, errorCodes.CONCURRENT_TRANSACTIONS])
})
