// What the consumers share: they exit at any error, and rely on being started again.
import { Kafka } from 'kafkajs'

export const isFixed = process.argv.includes('fixed')

/** Calls `handle` with each order, and with a function that commits its offset. */
export async function consume(handle) {
  const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
  const consumer = kafka.consumer({
    groupId: 'billing',
    heartbeatInterval: 1000,
    maxWaitTimeInMs: 200,
    retry: { maxRetryTime: 1000 },
  })
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachMessage: ({ topic, partition, message: { value, offset } }) =>
      handle(JSON.parse(value), () =>
        consumer.commitOffsets([{ topic, partition, offset: String(BigInt(offset) + 1n) }]),
      ),
  })
}
