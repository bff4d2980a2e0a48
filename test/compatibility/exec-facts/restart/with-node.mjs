// The program of restart.mjs for the clients of Node: `with-node.mjs CLIENT SHORTFALL`.
import { createRequire } from 'node:module'

process.env.KAFKAJS_NO_PARTITIONER_WARNING = '1'
const load = createRequire(`${process.env.CLIENT_FOLDER}/`)
const brokers = process.env.KAFKA_BROKERS.split(',')
const shortfall = Number(process.argv[3])
const topic = 'orders'
const messages = ['a', 'b', 'c'].map((it) => ({ topic, value: Buffer.from(it) }))

const rounds = {
  async kafkajs(end) {
    const { Kafka } = load('kafkajs')
    const producer = new Kafka({ clientId: 'checkout', brokers, logLevel: 0 }).producer()
    await producer.connect()
    await producer.send({ topic, messages })
    await producer.disconnect()
    const consumer = new Kafka({ clientId: 'reader', brokers, logLevel: 0 }).consumer({
      groupId: 'billing',
      maxWaitTimeInMs: 100,
    })
    await consumer.connect()
    await consumer.subscribe({ topic, fromBeginning: true })
    await new Promise((resolve) => {
      const eachMessage = async ({ message: { offset } }) => {
        console.log(`got ${offset}`)
        if (Number(offset) === end - 1) resolve()
      }
      consumer.run({ autoCommit: false, eachMessage })
    })
    await consumer.commitOffsets([{ topic, partition: 0, offset: String(end - shortfall) }])
    await consumer.disconnect()
  },

  async platformatic(end) {
    const { Consumer, Producer } = load('@platformatic/kafka')
    const producer = new Producer({ clientId: 'checkout', bootstrapBrokers: brokers })
    await producer.send({ messages, acks: -1 })
    await producer.close()
    const consumer = new Consumer({
      clientId: 'reader',
      bootstrapBrokers: brokers,
      groupId: 'billing',
    })
    const stream = await consumer.consume({
      topics: [topic],
      mode: 'committed',
      fallbackMode: 'earliest',
      autocommit: false,
      maxWaitTime: 100,
    })
    await new Promise((resolve) =>
      stream.on('data', ({ offset }) => {
        console.log(`got ${offset}`)
        if (Number(offset) === end - 1) resolve()
      }),
    )
    await consumer.commit({
      offsets: [{ topic, partition: 0, offset: BigInt(end - shortfall), leaderEpoch: -1 }],
    })
    await consumer.close(true)
  },

  async actorlog(end) {
    const { Cluster } = await import('actorlog')
    const writing = await Cluster.connect(brokers.join(), { clientId: 'checkout' })
    const producer = writing.producer()
    for (const { value } of messages) await producer.send(topic, { value })
    await writing.close()
    const reading = await Cluster.connect(brokers.join(), { clientId: 'reader' })
    const consumer = reading.consumer({ topics: topic, group: 'billing', commit: 'manual' })
    const stop = new AbortController()
    const handle = async ({ offset }) => {
      console.log(`got ${offset}`)
      if (Number(offset) < end - 1) return
      // This record is not done yet.
      if (shortfall > 0) await consumer.commit()
      stop.abort()
    }
    await consumer.run(handle, { signal: stop.signal })
    if (shortfall === 0) await consumer.commit()
    await reading.close()
  },
}

for (const end of [3, 6]) await rounds[process.argv[2]](end)
