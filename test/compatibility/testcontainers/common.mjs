// What the programs for Node's library share.
import { KafkaContainer } from '@testcontainers/kafka'
import { Kafka, logLevel } from 'kafkajs'

export const kafka = (tag = '7.6.0') => new KafkaContainer(`confluentinc/cp-kafka:${tag}`)

export async function check(name, run) {
  try {
    await run()
    console.log(`ok ${name}`)
  } catch (error) {
    console.log(`FAILED ${name}\n${error.stack}`)
  }
}

/** Writes a record, and returns its offset. */
export async function send(container, port = 9093, options = {}) {
  const brokers = [`${container.getHost()}:${container.getMappedPort(port)}`]
  const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING, ...options }).producer()
  try {
    await producer.connect()
    const [{ baseOffset }] = await producer.send({ topic: 'orders', messages: [{ value: 'paid' }] })
    return Number(baseOffset)
  } finally {
    await producer.disconnect()
  }
}
