import { Kafka, Partitioners } from 'kafkajs'

const commitsFirst = process.argv.includes('--commit-first')
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
// After a crash, the group waits this long for the old member.
const consumer = kafka.consumer({
  groupId: 'billing',
  sessionTimeout: 6000,
  heartbeatInterval: 1000,
  // kafkajs repeats a commit at a coordinator that has moved, and looks for the new one only when it has given up.
  retry: { maxRetryTime: 1000 },
})

async function eachMessage({ topic, partition, message: { key, value, offset } }) {
  const next = { topic, partition, offset: String(BigInt(offset) + 1n) }
  if (commitsFirst) await consumer.commitOffsets([next])
  await producer.send({ topic: 'invoices', messages: [{ key, value }] })
  if (!commitsFirst) await consumer.commitOffsets([next])
}

const run = () => consumer.run({ autoCommit: false, eachMessage })
// kafkajs stops a consumer for good after some errors, as when the group has dropped it during a slow send.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || run())

await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await run()
