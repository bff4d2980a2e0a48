// The workloads of clients.bench.ts with kafkajs: idempotent, acks=all. It verifies no checksums when it consumes.
import { brokers, installed, maxWaitMs, partitions, serve, value } from './serve.mjs'

const { Kafka, Partitioners, logLevel } = installed('kafkajs')
const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING })

async function produce(run, calls, count) {
  const { topic } = run
  const createPartitioner = Partitioners.DefaultPartitioner
  const producer = kafka.producer({ idempotent: true, createPartitioner })
  const send = (messages) => producer.send({ topic, acks: -1, messages })
  await producer.connect()
  await send(partitions.map((partition) => ({ partition, value })))
  await run.produce(calls, count, () => {
    const messages = []
    while (messages.length < count) messages.push({ value })
    return send(messages)
  })
  await producer.disconnect()
}

function consume(run, handlerOf) {
  return run.consume(async (groupId, isLast) => {
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: maxWaitMs })
    await consumer.connect()
    await consumer.subscribe({ topics: [run.topic], fromBeginning: true })
    consumer.on(consumer.events.GROUP_JOIN, () => run.start())
    await new Promise((resolve, reject) => {
      consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error))
      consumer.run(handlerOf((message) => isLast(message) && resolve())).catch(reject)
    })
    await consumer.disconnect()
  })
}

await serve({
  send: (run) => produce(run, 100, 1),
  arrays: (run) => produce(run, 2, 5000),
  records: (run) =>
    consume(run, (handle) => ({
      eachMessage: async ({ message }) => {
        handle(message)
      },
    })),
  batches: (run) =>
    consume(run, (handle) => ({
      eachBatch: async ({ batch }) => {
        for (const message of batch.messages) handle(message)
      },
    })),
})
