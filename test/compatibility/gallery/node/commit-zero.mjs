// Commits on a timer. Bug: until a new process has finished a record, it commits offset 0.
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'

const isFixed = process.argv[2] === 'fixed'
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 200 })
await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
const invoice = ({ key, value }) => producer.send({ topic: 'invoices', messages: [{ key, value }] })
let done = isFixed ? undefined : '0'
let prices
await consumer.run({
  autoCommit: false,
  eachMessage: async ({ message }) => {
    prices ??= sleep(1000) // The first order loads them.
    await prices
    await invoice(message)
    done = String(Number(message.offset) + 1)
  },
})
for (;;) {
  await sleep(300)
  if (done) await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: done }])
}
