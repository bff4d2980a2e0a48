// Clients that send rubbish, or nothing, or too much: they are cut off or told, and nobody else notices. What they
// did is counted, and told in one line each.
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { startLocal } from '@actorlog/broker'
import { LONG_MAX, Reader } from '@actorlog/bytes'
import { Client } from '@actorlog/client'
import { type Api, encodeRequest, errorCodes, readResponseHeader } from '@actorlog/protocol'
import { deleteRecordsApi, fetchApi, listOffsetsApi, produceApi } from '@actorlog/protocol/client'
import { BatchBuilder } from '@actorlog/records'
import t from 'tap'

const IDLE = 1_000
const LAST_VERSION_WITH_NAMES = 12

const { cluster } = await startLocal({
  brokers: 1,
  host: '127.0.0.1',
  ports: [0],
  folder: undefined,
  properties: {},
  isInternal: false,
})
const { host, port } = cluster.brokers[0] as { host: string; port: number }
const client = await Client.connect(cluster.bootstrapServers)
await client.admin.createTopics({ name: 'orders', partitions: 1 })
const producer = client.producer()
let sent = 0
const told: string[] = []
cluster.onEvent(({ event, line }) => {
  if (event === 'log') told.push((line as { event: string }).event)
})

/** How often clients have done wrong in this way. */
async function counted(kind: string): Promise<number> {
  return (await cluster.counters()).get(1)?.[`bad_input.${kind}`] ?? 0
}

/** A client that behaves is served as ever. */
async function servesOthers(t: {
  equal(found: unknown, wanted: unknown, message: string): unknown
}): Promise<void> {
  const { offset } = await producer.send('orders', { value: `order ${sent}` })
  t.equal(Number(offset), sent++, 'others are served')
}

async function opened(): Promise<Socket> {
  const socket = connect(port, host)
  socket.on('error', () => {})
  await once(socket, 'connect')
  return socket
}

/** Sends one request over a connection of its own. */
async function answered<Q, QI, R, RI>(
  api: Api<Q, QI, R, RI>,
  apiVersion: number,
  request: QI,
): Promise<R> {
  const socket = await opened()
  const header = { apiVersion, correlationId: 7, clientId: 'bad' }
  socket.write(Buffer.concat(encodeRequest(api, header, request)))
  const [chunk] = (await once(socket, 'data')) as [Buffer]
  socket.destroy()
  const reader = new Reader(chunk.subarray(4))
  readResponseHeader(reader, api.responseHeaderVersion(apiVersion))
  return api.response.decode(reader, apiVersion)
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

function framed(bytes: Buffer): Buffer {
  return Buffer.concat([int32(bytes.length), bytes])
}

const CUT_OFF: Readonly<Record<string, readonly [kind: string, bytes: Buffer]>> = {
  'a frame of rubbish': ['malformed_request', framed(Buffer.alloc(100, 0xa5))],
  'a frame of two gigabytes': ['malformed_frame', int32(0x7fff_ffff)],
  'a frame of negative size': ['malformed_frame', int32(-5)],
  'a frame without a header': ['malformed_request', framed(Buffer.alloc(2))],
  'an API that nobody knows': ['unknown_api', framed(Buffer.from('03e70000000000010000', 'hex'))],
  'another protocol': ['malformed_frame', Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')],
}

for (const [what, [kind, bytes]] of Object.entries(CUT_OFF)) {
  t.test(`${what} is cut off`, async (t) => {
    const before = await counted(kind)
    const lines = told.length
    const socket = await opened()
    socket.resume()
    const closed = once(socket, 'close')
    socket.write(bytes)
    await closed
    await servesOthers(t)
    t.equal(await counted(kind), before + 1)
    t.same(told.slice(lines), [kind])
  })
}

t.test('a batch that was damaged on its way is refused, and nothing of it is kept', async (t) => {
  const builder = new BatchBuilder()
  builder.append(Date.now(), null, Buffer.from('damaged'))
  const records = builder.build()
  records[records.length - 3] = (records[records.length - 3] as number) ^ 0xff
  const request = {
    transactionalId: null,
    acks: -1,
    timeoutMs: 1_000,
    topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
  }
  const answer = await answered(produceApi, LAST_VERSION_WITH_NAMES, request)
  const partition = answer.responses[0]?.partitionResponses[0]
  t.equal(partition?.errorCode, errorCodes.CORRUPT_MESSAGE)
  t.equal(await counted('corrupt_message'), 1)
  t.equal(told.at(-1), 'corrupt_message')
  await servesOthers(t)
})

t.test('Long.MAX_VALUE is beyond all records, as Java clients have it', async (t) => {
  const name = 'orders'
  const reader = { replicaId: -1, isolationLevel: 0 }
  const dated = { partitionIndex: 0, timestamp: LONG_MAX }
  const found = await answered(listOffsetsApi, 4, {
    ...reader,
    topics: [{ name, partitions: [dated] }],
  })
  t.match(found.topics[0]?.partitions, [{ errorCode: 0, offset: -1 }])

  const place = { partition: 0, fetchOffset: LONG_MAX, partitionMaxBytes: 1_000 }
  const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 1_000 }
  const fetched = await answered(fetchApi, 4, {
    ...reader,
    ...limits,
    topics: [{ topic: name, partitions: [place] }],
    forgottenTopicsData: [],
  })
  t.match(fetched.responses[0]?.partitions, [{ errorCode: errorCodes.OFFSET_OUT_OF_RANGE }])

  const deletion = { partitionIndex: 0, offset: LONG_MAX }
  const topics = [{ name, partitions: [deletion] }]
  const deleted = await answered(deleteRecordsApi, 1, { timeoutMs: 1_000, topics })
  t.match(deleted.topics[0]?.partitions, [{ errorCode: errorCodes.OFFSET_OUT_OF_RANGE }])
})

t.test('half a frame is waited for, and nobody else waits', async (t) => {
  const socket = await opened()
  socket.write(Buffer.concat([int32(500), Buffer.alloc(200)]))
  await servesOthers(t)
  socket.destroy()
  await servesOthers(t)
})

t.test(`${IDLE} connections that say nothing`, async (t) => {
  const idle = await Promise.all(Array.from({ length: IDLE }, opened))
  await servesOthers(t)
  t.ok(
    idle.every(({ destroyed }) => !destroyed),
    'they may stay',
  )
  for (const socket of idle) socket.destroy()
  await servesOthers(t)
})

t.teardown(async () => {
  await client.close()
  await cluster.close()
})
