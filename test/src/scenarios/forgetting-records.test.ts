// A topic forgets what is too much, and what somebody deletes: on every replica, also after a restart, and whoever
// asks for it is told where the topic begins now.

import { eventually } from '@actorlog/assert/eventually'
import { startThreads } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import t from 'tap'
import { temporaryFolder } from './temporary-folder.ts'

const PROPERTIES = {
  'log.initial.task.delay.ms': '100',
  'log.retention.check.interval.ms': '100',
}
const PLACE = { topic: 'clicks', partition: 0 }
const VALUE = 'x'.repeat(1_000)

async function write(client: Client, count: number): Promise<void> {
  await using producer = client.producer()
  for (let sent = 0; sent < count; sent++) await producer.send('clicks', { value: VALUE })
}

async function begins(client: Client): Promise<bigint> {
  const [found] = await client.admin.listOffsets([PLACE], 'earliest')
  return found?.offset ?? -1n
}

async function firstRead(client: Client): Promise<bigint> {
  await using consumer = client.consumer({ topics: 'clicks', from: 'earliest' })
  for await (const { offset } of consumer) return offset
  return -1n
}

t.test('old segments go, then records that somebody deletes', async (t) => {
  const folder = temporaryFolder(t)
  const options = { brokers: 3, host: '127.0.0.1', ports: [0, 0, 0], properties: PROPERTIES }
  const cluster = await startThreads({ ...options, folder })
  let begin = 0n
  {
    await using client = await Client.connect(cluster.bootstrapServers)
    const config = { 'internal.segment.bytes': 5_000, 'retention.bytes': 10_000 }
    await client.admin.createTopics({ name: 'clicks', partitions: 1, replicas: 3, config })
    await write(client, 40)
    // A segment has four records, and three segments are the fewest with as much as is to be kept.
    await eventually(async () => (await begins(client)) >= 28n, { what: 'old segments are gone' })
    begin = await begins(client)
    t.equal(begin, 28n, 'but no more than that')
    t.equal(await firstRead(client), begin)

    const [start] = await client.admin.deleteRecords([{ ...PLACE, before: 37n }])
    t.same(start, { ...PLACE, logStartOffset: 37n })
    t.equal(await firstRead(client), 37n)
    await t.rejects(client.admin.deleteRecords([{ ...PLACE, before: 41n }]), {
      code: 'OFFSET_OUT_OF_RANGE',
    })
    for (const broker of await cluster.statuses()) {
      t.match(broker, { replicas: [{ topic: 'clicks', logStartOffset: 37, endOffset: 40 }] })
    }
  }
  await cluster.close()
  const again = await startThreads({ ...options, folder })
  {
    await using client = await Client.connect(again.bootstrapServers)
    t.equal(await begins(client), 37n)
    t.equal(await firstRead(client), 37n)
    await write(client, 1)
    t.match(await client.admin.deleteRecords([PLACE]), [{ logStartOffset: 41n }])
  }
  await again.close()
})
