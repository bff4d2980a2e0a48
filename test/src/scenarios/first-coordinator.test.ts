// The first client that looks for a coordinator gets one that serves it, and no error to log.
import { once } from 'node:events'
import { connect } from 'node:net'
import { Reader } from '@actorlog/bytes'
import { type Api, encodeRequest, errorCodes, readResponseHeader } from '@actorlog/protocol'
import { findCoordinatorApi, heartbeatApi } from '@actorlog/protocol/client'
import { Cluster } from 'actorlog'
import t from 'tap'

t.setTimeout(120_000)

/** One request without retries, in version 2. */
async function call<Q, QI, R, RI>(port: number, api: Api<Q, QI, R, RI>, request: QI): Promise<R> {
  const socket = connect(port, '127.0.0.1')
  socket.write(
    Buffer.concat(
      encodeRequest(api, { apiVersion: 2, correlationId: 1, clientId: 'first' }, request),
    ),
  )
  const [chunk] = await once(socket, 'data')
  socket.destroy()
  const reader = new Reader(chunk.subarray(4))
  readResponseHeader(reader, api.responseHeaderVersion(2))
  return api.response.decode(reader, 2)
}

const portOf = (cluster: Cluster): number => Number(cluster.bootstrapServers.split(':').at(-1))

for (const options of [{ port: 'auto' }, { brokers: 3, threads: true }] as const) {
  t.test(JSON.stringify(options), async (t) => {
    const config = { 'offsets.topic.num.partitions': 50 }
    await using cluster = await Cluster.start({ ...options, config })
    for (const key of ['a', 'b', 'c']) {
      const found = await call(portOf(cluster), findCoordinatorApi, { key, keyType: 0 })
      t.equal(found.errorCode, errorCodes.NONE)
      const beat = await call(found.port, heartbeatApi, {
        groupId: key,
        generationId: 1,
        memberId: 'm',
      })
      t.equal(beat.errorCode, errorCodes.UNKNOWN_MEMBER_ID, 'it is the coordinator, and has loaded')
    }
    const found = await call(portOf(cluster), findCoordinatorApi, { key: 'shop', keyType: 1 })
    t.equal(found.errorCode, errorCodes.NONE, 'of transactions too')
  })
}

t.test("Kafka's error remains where the topic cannot be created", async (t) => {
  const config = { 'offsets.topic.replication.factor': 3 }
  await using cluster = await Cluster.start({ port: 'auto', config })
  const found = await call(portOf(cluster), findCoordinatorApi, { key: 'a', keyType: 0 })
  t.equal(found.errorCode, errorCodes.COORDINATOR_NOT_AVAILABLE)
})
