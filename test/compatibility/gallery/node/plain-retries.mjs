// Sends 100 payments, compressed, and exits. Bug: it retries without idempotence.
import { setTimeout as sleep } from 'node:timers/promises'
import kafkajs from 'kafkajs'

const isFixed = process.argv[2] === 'fixed'
const kafka = new kafkajs.Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer({ idempotent: isFixed, retry: { retries: 30, maxRetryTime: 1000 } })
await producer.connect()
for (let n = 1; n <= 100; n++) {
  const messages = [{ key: `payment-${n}`, value: '10 EUR' }]
  await producer.send({ topic: 'payments', compression: kafkajs.CompressionTypes.GZIP, messages })
  await sleep(50)
}
await producer.disconnect()
