// The workloads of clients.bench.ts with our client, at its default settings: idempotent, acks=all, checksums verified.
import { argv } from 'node:process'
import { brokers, maxWaitMs, partitions, serve, value } from './serve.mjs'

// The URL of the package's main export, which may be that of another checkout.
const { Client } = await import(argv[3])

async function produce(run, calls, count, send) {
  const client = await Client.connect(brokers)
  const producer = client.producer()
  await Promise.all(partitions.map((partition) => producer.send(run.topic, { partition, value })))
  await run.produce(calls, count, () => send(producer))
  await client.close()
}

function consume(run, read) {
  return run.consume(async (group, isLast) => {
    const client = await Client.connect(brokers)
    const onAssigned = () => run.start()
    const consumer = client.consumer({ topics: run.topic, group, maxWait: maxWaitMs, onAssigned })
    await read(consumer, isLast)
    await consumer.close()
    await client.close()
  })
}

function records(count) {
  const all = []
  while (all.length < count) all.push({ value })
  return all
}

// With arrays, 100,000 records are in flight, as in librdkafka's queue.
await serve({
  send: (run) => produce(run, 5000, 1, (producer) => producer.send(run.topic, { value })),
  arrays: (run) =>
    produce(run, 100, 1000, (producer) => producer.sendBatch(run.topic, records(1000))),
  records: (run) =>
    consume(run, async (consumer, isLast) => {
      for await (const record of consumer) if (isLast(record)) return
    }),
  batches: (run) =>
    consume(run, async (consumer, isLast) => {
      for await (const batch of consumer.batches()) {
        for (const record of batch.records) if (isLast(record)) return
      }
    }),
})
