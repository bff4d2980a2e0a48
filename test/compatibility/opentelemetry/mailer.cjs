// CommonJS, whose SDK starts after actorlog has connected. kafkajs passes each expired cart on, and actorlog reads it.
const { once } = require('node:events')
const { Cluster } = require('actorlog')

const stopped = once(process, 'message')

async function main() {
  const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
  void cluster.consumer({ topics: 'mails', group: 'post' }).run(() => {})

  const sdk = require('./sdk.cjs')
  const { Kafka, logLevel } = require('kafkajs')
  const kafka = new Kafka({
    brokers: [process.env.KAFKA_BROKERS],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 60_000,
  })
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: 'mailer', maxWaitTimeInMs: 100 })
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'expired', fromBeginning: true })
  await consumer.run({
    eachMessage: ({ message }) =>
      producer.send({ topic: 'mails', messages: [{ value: message.key }] }),
  })
  await stopped
  await sdk.shutdown()
  process.exit(0)
}

void main()
