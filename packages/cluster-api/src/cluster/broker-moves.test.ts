// Brokers learn of a new one at different times, and each call may reach another of them.
import t from 'tap'
import { addBroker } from './broker-changes.ts'
import { Cluster } from './cluster.ts'

t.test('a new broker gets its share although some answers do not list it yet', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  await cluster.admin.createTopics({ name: 'orders', partitions: 4 })
  let calls = 0
  const describeCluster = async () => {
    const described = await cluster.admin.describeCluster()
    const isStale = calls++ % 2 === 1
    return isStale ? { ...described, brokers: described.brokers.slice(0, 1) } : described
  }
  const admin = new Proxy(cluster.admin, {
    get: (target, key) =>
      key === 'describeCluster' ? describeCluster : Reflect.get(target, key).bind(target),
  })
  const change = {
    admin,
    signal: AbortSignal.timeout(60_000),
    throttle: undefined,
    onProgress() {},
  }
  const owner = { addBroker: () => cluster.addBroker(), removeBroker: async () => {} }
  t.match(await addBroker(change, owner, { port: undefined, rebalance: true }), { id: 2, moved: 2 })
})
