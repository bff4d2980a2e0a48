// Publishes events. Bug: acks=1, so a leader acknowledges what no follower has.
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'

const isFixed = process.argv[2] === 'fixed'
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer({ idempotent: isFixed, retry: { retries: 30, maxRetryTime: 1000 } })
await producer.connect()
for (let n = 1; ; n++) {
  const messages = [{ key: `event-${n}`, value: `number ${n}` }]
  await producer.send({ topic: 'events', acks: isFixed ? -1 : 1, messages })
  await sleep(50)
}
