// The voters change while the cluster works (KIP-853): the leader goes, another leads, and it comes back.
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { connect } from 'node:net'
import { eventually } from '@actorlog/assert/eventually'
import { startLocal } from '@actorlog/broker'
import { Reader } from '@actorlog/bytes'
import { Client } from '@actorlog/client'
import { type Api, encodeRequest, errorCodes, readResponseHeader } from '@actorlog/protocol'
import { addRaftVoterApi, describeQuorumApi, removeRaftVoterApi } from '@actorlog/protocol/client'
import { METADATA_TOPIC } from '@actorlog/raft'
import t from 'tap'
import { temporaryFolder } from './temporary-folder.ts'

const NOBODY = 'AAAAAAAAAAAAAAAAAAAAAA'

async function started(properties: Readonly<Record<string, string>>, folder?: string) {
  const ports = [0, 0, 0]
  const options = { brokers: 3, host: '127.0.0.1', ports, folder, properties }
  const { cluster } = await startLocal({ ...options, isInternal: false })
  const { port } = cluster.brokers[0] as { port: number }
  const ask = async <Q, QI, R, RI>(api: Api<Q, QI, R, RI>, request: QI): Promise<R> => {
    const socket = connect(port, '127.0.0.1')
    const apiVersion = api.latestStable
    socket.write(
      Buffer.concat(encodeRequest(api, { apiVersion, correlationId: 1, clientId: 't' }, request)),
    )
    const [chunk] = (await once(socket, 'data')) as [Buffer]
    socket.destroy()
    const reader = new Reader(chunk.subarray(4))
    readResponseHeader(reader, api.responseHeaderVersion(apiVersion))
    return api.response.decode(reader, apiVersion)
  }
  const quorum = async () => {
    const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }]
    const answer = await ask(describeQuorumApi, { topics })
    const partition = answer.topics[0]?.partitions[0]
    const places = answer.nodes.map(({ listeners: [at] }) => `${at?.host}:${at?.port}`)
    const { leaderId = -1, currentVoters: voters = [] } = partition ?? {}
    return { leaderId, voters, places }
  }
  return { cluster, ask, quorum }
}

t.test('the leader is removed, another one leads, and it is added again', async (t) => {
  const { cluster, ask, quorum } = await started({
    'controller.quorum.bootstrap.servers': 'localhost:9093',
  })
  await eventually(
    async () => {
      const { voters } = await quorum()
      return voters.length === 3 && voters.every((voter) => voter.replicaDirectoryId !== NOBODY)
    },
    { what: 'the log says who votes' },
  )
  const { leaderId, voters } = await quorum()
  const leader = voters.find(({ replicaId }) => replicaId === leaderId)
  const key = { voterId: leaderId, voterDirectoryId: leader?.replicaDirectoryId ?? NOBODY }
  const removal = { clusterId: cluster.clusterId, ...key }
  t.match(await ask(removeRaftVoterApi, removal), { errorCode: errorCodes.NONE })
  await eventually(
    async () => {
      const now = await quorum()
      return now.leaderId >= 0 && now.leaderId !== leaderId && now.voters.length === 2
    },
    { what: 'another one leads two voters' },
  )
  const client = await Client.connect(cluster.bootstrapServers)
  await client.admin.createTopics({ name: 'orders', partitions: 3 })
  await client.close()
  const listeners = [{ name: 'CONTROLLER', host: 'localhost', port: 9093 }]
  const addition = { ...removal, timeoutMs: 2000, listeners, ackWhenCommitted: true }
  await eventually(
    async () => {
      const { errorCode } = await ask(addRaftVoterApi, addition)
      return errorCode === errorCodes.NONE || errorCode === errorCodes.DUPLICATE_VOTER
    },
    { what: 'it has caught up and votes again' },
  )
  t.match(await ask(addRaftVoterApi, addition), { errorCode: errorCodes.DUPLICATE_VOTER })
  t.match(await ask(removeRaftVoterApi, { ...removal, voterId: 9 }), {
    errorCode: errorCodes.VOTER_NOT_FOUND,
  })
  t.equal((await quorum()).voters.length, 3)
  await cluster.close()
})

t.test('a voter that lost its disk votes with the new one', async (t) => {
  const folder = temporaryFolder(t)
  const places = ['localhost:1', 'localhost:2', 'localhost:3']
  const properties = {
    'controller.quorum.bootstrap.servers': places.join(),
    'controller.quorum.auto.join.enable': 'true',
  }
  const { cluster, quorum } = await started(properties, folder)
  const directories = async () => {
    const { voters } = await quorum()
    return voters.map((voter) => voter.replicaDirectoryId)
  }
  const areListed = (ids: readonly string[]) => ids.length === 3 && !ids.includes(NOBODY)
  await eventually(async () => areListed(await directories()), { what: 'the log says who votes' })
  const before = await directories()
  await cluster.kill(2)
  rmSync(`${folder}/broker-2`, { recursive: true })
  await cluster.restart(2)
  await eventually(
    async () => {
      const now = await directories()
      return areListed(now) && now[1] !== before[1] && now[0] === before[0]
    },
    { what: 'all three vote, one with another disk' },
  )
  t.same((await quorum()).places, places)
  await cluster.close()
})

t.test('configured voters stay', async (t) => {
  const { cluster, ask } = await started({})
  const removal = { clusterId: null, voterId: 1, voterDirectoryId: 'AAAAAAAAAAAAAAAAAAAABw' }
  t.match(await ask(removeRaftVoterApi, removal), { errorCode: errorCodes.UNSUPPORTED_VERSION })
  await cluster.close()
})
