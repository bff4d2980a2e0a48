// The workloads of clients.bench.ts with @platformatic/kafka: idempotent, which implies acks=all. It verifies no
// checksums when it consumes, and offers no batches: records come from a stream, by iteration or as 'data' events.
import { brokers, installed, maxWaitMs, partitions, serve, value } from './serve.mjs'

const { Consumer, Producer } = installed('@platformatic/kafka')
const base = { clientId: 'bench', bootstrapBrokers: brokers }

async function produce(run, calls, count) {
  const { topic } = run
  const producer = new Producer({ ...base, idempotent: true })
  await producer.send({ messages: partitions.map((partition) => ({ topic, partition, value })) })
  await run.produce(calls, count, () => {
    const messages = []
    while (messages.length < count) messages.push({ topic, value })
    return producer.send({ messages })
  })
  await producer.close()
}

function consume(run, read) {
  return run.consume(async (groupId, isLast) => {
    const consumer = new Consumer({ ...base, groupId, maxWaitTime: maxWaitMs })
    consumer.once('consumer:group:join', () => run.start())
    const stream = await consumer.consume({ topics: [run.topic], mode: 'earliest' })
    await read(stream, isLast)
    await consumer.close(true)
  })
}

await serve({
  send: (run) => produce(run, 100, 1),
  arrays: (run) => produce(run, 2, 5000),
  records: (run) =>
    consume(run, async (stream, isLast) => {
      for await (const message of stream) if (isLast(message)) return
    }),
  events: (run) =>
    consume(
      run,
      (stream, isLast) =>
        new Promise((resolve, reject) => {
          stream.on('data', (message) => isLast(message) && resolve()).on('error', reject)
        }),
    ),
})
