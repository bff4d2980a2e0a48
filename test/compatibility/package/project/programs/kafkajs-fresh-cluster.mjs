// kafkajs logs nothing when it is the first client of a new cluster, from the library or from the command line.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { Cluster } from 'actorlog'
import { Kafka, logLevel, Partitioners } from 'kafkajs'

async function logsOf(servers) {
  const logs = []
  const logCreator = () => (entry) => logs.push(`${entry.log.message}: ${entry.log.error}`)
  const kafka = new Kafka({ brokers: servers.split(','), logLevel: logLevel.WARN, logCreator })
  const admin = kafka.admin()
  await admin.connect()
  await Promise.all(['a', 'b', 'c'].map((groupId) => admin.fetchOffsets({ groupId })))
  await admin.createTopics({ topics: [{ topic: 'orders' }] })
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  const createPartitioner = Partitioners.DefaultPartitioner
  const producer = kafka.producer({ transactionalId: 'shop', createPartitioner })
  await producer.connect()
  await (await producer.transaction()).abort()
  await Promise.all([admin, consumer, producer].map((each) => each.disconnect()))
  return logs
}

for (const options of [{ port: 'auto' }, { brokers: 3, threads: true }]) {
  const cluster = await Cluster.start(options)
  const logs = await logsOf(cluster.bootstrapServers).finally(() => cluster.close())
  assert.deepEqual(logs, [], JSON.stringify(options))
}

const actorlog = (...words) =>
  execFileSync('node_modules/.bin/actorlog', [...words, '--name', 'fresh', '--json'])
const { bootstrapServers } = JSON.parse(
  actorlog('start', '-d', '--port', 'auto', '--dir', 'fresh-data'),
)
assert.deepEqual(await logsOf(bootstrapServers).finally(() => actorlog('stop')), [])
