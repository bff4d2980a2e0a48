// Fetches over TCP whose records are regions of files: they count like any others, and fail like any other read.
import { connect } from 'node:net'
import { eventually } from '@actorlog/assert/eventually'
import { startLocal } from '@actorlog/broker'
import { Reader } from '@actorlog/bytes'
import { Client } from '@actorlog/client'
import { type File, FileError, type Files, faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import { encodeRequest } from '@actorlog/protocol'
import { fetchApi } from '@actorlog/protocol/client'
import t from 'tap'

const VALUE = Uint8Array.from({ length: 100_000 }, (_, at) => at % 251)

/** A broker whose files offer regions; `chosen` is called for each. */
async function started(chosen: (file: File) => void) {
  const memory = faultyFiles(new MemoryFiles(), () => undefined)
  const open: Files['open'] = (path, mode) => {
    const file = memory.open(path, mode)
    file.prefetch = () => {
      chosen(file)
      return true
    }
    return file
  }
  const { cluster } = await startLocal({
    brokers: 1,
    host: '127.0.0.1',
    ports: [0],
    folder: '/data',
    properties: {},
    isInternal: false,
    openDisk: () => ({ ...memory, open }),
  })
  const events: string[] = []
  cluster.onEvent((event) => events.push(JSON.stringify(event)))
  const client = await Client.connect(cluster.bootstrapServers)
  await client.admin.createTopics([{ name: 'large', partitions: 1, replicas: 1 }])
  await client.producer().send('large', { value: VALUE })
  const close = async () => {
    await client.close()
    await cluster.close()
  }
  return { cluster, client, events, close }
}

t.test('a region arrives whole, and counts as bytes out', async (t) => {
  let regions = 0
  const { cluster, client, close } = await started(() => regions++)
  t.teardown(close)
  for await (const { value } of client.consumer({ topics: 'large', from: 'earliest' })) {
    t.equal(Buffer.compare(value ?? new Uint8Array(0), VALUE), 0)
    break
  }
  const [broker] = await cluster.measures.brokers('traffic')
  const traffic = broker?.traffic.topics.find(({ topic }) => topic === 'large')
  t.equal(regions, 1)
  t.equal(traffic?.bytesOut, traffic?.bytesIn)
})

t.test("a region counts against the consumer's quota", async (t) => {
  let regions = 0
  const { cluster, client, close } = await started(() => regions++)
  t.teardown(close)
  await client.admin.alterQuotas({ clientId: 'limited' }, { consumer_byte_rate: 10_000 })
  const [host, port] = cluster.bootstrapServers.split(':')
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }]
  const request = { maxWaitMs: 0, minBytes: 1, topics: [{ topic: 'large', partitions }] }
  const header = { apiVersion: 11, correlationId: 0, clientId: 'limited' }
  const socket = connect(Number(port), host)
  socket.end(Buffer.concat(encodeRequest(fetchApi, header, request)))
  const body = Buffer.concat(await socket.toArray()).subarray(8)
  const { throttleTimeMs, responses } = fetchApi.response.decode(new Reader(body), 11)
  t.equal(regions, 1)
  t.ok((responses[0]?.partitions[0]?.records?.length ?? 0) > VALUE.length)
  t.ok(throttleTimeMs >= 9_000, `ten seconds of the quota were read: ${throttleTimeMs} ms`)
})

t.test('a read error within a region is reported as one of the disk', async (t) => {
  const { client, events, close } = await started((file) => {
    const { read } = file
    file.read = (target, position) => {
      // Choosing the region reads only its beginning.
      if (position > 0) throw new FileError('EIO', 'read', file.path)
      return read(target, position)
    }
  })
  t.teardown(close)
  const consumer = client.consumer({ topics: 'large', from: 'earliest' })
  const reading = consumer[Symbol.asyncIterator]().next()
  await eventually(() => events.some((event) => event.includes('EIO')), {
    what: 'the broker reports EIO',
  })
  await consumer.close()
  t.match(await reading, { done: true })
  t.notOk(events.some((event) => event.includes('connection lost')))
})
