// Clients that are there before the broker: they wait until it can name itself. librdkafka takes a cluster without
// brokers for a fault, and an administrator's request of it then waits until its time is up.
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { eventually } from '@actorlog/assert/eventually'
import { startThreads } from '@actorlog/broker'
import { Reader } from '@actorlog/bytes'
import { encodeRequest, readResponseHeader } from '@actorlog/protocol'
import { metadataApi } from '@actorlog/protocol/client'
import t from 'tap'

const VERSION = 8
const REQUEST = Buffer.concat(
  encodeRequest(
    metadataApi,
    { apiVersion: VERSION, correlationId: 7, clientId: 'early' },
    { topics: [] },
  ),
)

function connectedAtLast(port: number, host: string): Promise<Socket> {
  const connected = () => {
    const socket = connect(port, host)
    return once(socket, 'connect').then(
      () => socket,
      () => undefined,
    )
  }
  return eventually(connected, { intervalMs: 0 })
}

t.test('the first answer of a broker that starts names it', async (t) => {
  const host = '127.0.0.1'
  const cluster = await startThreads({
    brokers: 1,
    host,
    ports: [0],
    folder: undefined,
    properties: {},
  })
  t.teardown(() => cluster.close())
  const { port } = cluster.brokers[0] as { port: number }
  await cluster.stop(1)
  const restarted = cluster.restart(1)
  const socket = await connectedAtLast(port, host)
  socket.write(REQUEST)
  const [chunk] = (await once(socket, 'data')) as [Buffer]
  socket.destroy()
  await restarted
  const reader = new Reader(chunk.subarray(4))
  readResponseHeader(reader, metadataApi.responseHeaderVersion(VERSION))
  const { brokers, controllerId } = metadataApi.response.decode(reader, VERSION)
  t.match(brokers, [{ nodeId: 1, port }])
  t.equal(controllerId, 1)
})
