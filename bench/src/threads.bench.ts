// One broker with two threads against one, on compressed batches: the broker unpacks each of them to check its records,
// so the work is in the partitions. It needs two idle cores; the load itself takes little of them.
import { startThreads } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { eventBatch } from './batches.ts'
import { bench, type Figure } from './bench.ts'
import { LoadedTopic } from './loads.ts'

const PARTITIONS = 8
const RECORDS_PER_BATCH = 1_000
const ROUND_BYTES = 32 * 1024 * 1024
const IN_FLIGHT = 4

const batch = eventBatch(RECORDS_PER_BATCH, 'gzip')

async function broker(threadsPerBroker: number): Promise<Figure & AsyncDisposable> {
  const options = { brokers: 1, host: '127.0.0.1', ports: [0], folder: undefined, properties: {} }
  const cluster = await startThreads({ ...options, threadsPerBroker })
  await using client = await Client.connect(cluster.bootstrapServers)
  await client.admin.createTopics({ name: 'events', partitions: PARTITIONS })
  const topic = await LoadedTopic.find(client, 'events')
  return {
    unit: 'records/s',
    round: async () => {
      const begun = performance.now()
      const records = await topic.fillWith(batch, ROUND_BYTES, IN_FLIGHT)
      return (records / (performance.now() - begun)) * 1000
    },
    [Symbol.asyncDispose]: () => cluster.close(),
  }
}

await using oneThread = await broker(1)
await using twoThreads = await broker(2)
await bench({
  name: 'threads',
  figures: { oneThread, twoThreads },
  details: { batchBytes: batch.length },
  gates: (readings) => {
    const value = readings.twoThreads.median / readings.oneThread.median
    return [{ name: 'two threads against one', value, atLeast: 1.4 }]
  },
})
