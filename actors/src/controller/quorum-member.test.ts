// What a member of the quorum reports to its controller.
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { MemoryFiles } from '@actorlog/io-interfaces'
import { encodeParts } from '@actorlog/protocol'
import {
  DEFAULT_TIMEOUTS,
  METADATA_TOPIC,
  METADATA_TOPIC_ID,
  type QuorumVoters,
  type RaftRequest,
} from '@actorlog/raft'
import t from 'tap'
import { gateApiNamed } from '../protocols/gate-apis.ts'
import { MetadataLog } from './metadata-log.ts'
import { QuorumMember, type Sent } from './quorum-member.ts'

const DISK = 'AAAAAAAAAAAAAAAAAAAABw'

function votersOf(...ids: readonly number[]): QuorumVoters {
  const kRaftVersionFeature = { minSupportedVersion: 0, maxSupportedVersion: 1 }
  return ids.map((voterId) => {
    return { voterId, voterDirectoryId: DISK, endpoints: [], kRaftVersionFeature }
  })
}

t.test('a removed voter may lead to commit its removal, but is never active', async (t) => {
  const files = new MemoryFiles()
  files.makeFolder('/data')
  const settings = new BrokerSettings(NO_LAYERS)
  const synced = () => {}
  const log = new MetadataLog({ files, dataFolder: '/data', timestamp: 1, settings, synced })
  log.appendVoters({ baseOffset: 0, epoch: 1, voters: votersOf(1, 2), isFirst: true }, 1)
  log.appendVoters({ baseOffset: 2, epoch: 1, voters: votersOf(2), isFirst: false }, 1)
  const told: string[] = []
  const events = {
    committed: () => {},
    restored: () => {},
    activated: () => told.push('active'),
    roleChanged: ({ role }: { role: string }) => told.push(role),
  }
  const asked: Sent[] = []
  const context = {
    now: 0,
    timestamp: 1,
    random: { next: () => 0 },
    atTurnEnd: () => {},
    startTimer: () => {},
    reply: () => {},
    ask: (_gate: unknown, _message: unknown, _then: string, { carry }: { carry: Sent }) => {
      asked.push(carry)
    },
  }
  const who = { nodeId: 1, clusterId: 'c', voters: [1, 2], directoryId: DISK, endpoints: [] }
  const options = { ...who, listsVoters: false, joins: false, timeouts: DEFAULT_TIMEOUTS }
  const member = new QuorumMember(options, log, events as never, context as never)
  member.start()
  member.peerChanged(2, {} as never)
  context.now = DEFAULT_TIMEOUTS.electionTimeoutMs
  member.due()
  const { api } = gateApiNamed('vote')
  for (const leaderEpoch of [1, 2]) {
    const partition = { partitionIndex: 0, errorCode: 0, leaderId: -1, leaderEpoch }
    const topics = [
      { topicName: METADATA_TOPIC, partitions: [{ ...partition, voteGranted: true }] },
    ]
    const body = { errorCode: 0, topics, nodeEndpoints: [] }
    member.answered(
      asked.at(-1) as Sent,
      encodeParts(api.response, body as never, api.latestStable),
    )
  }
  t.equal(told.at(-1), 'leader')
  const partition = {
    partition: 0,
    currentLeaderEpoch: 2,
    fetchOffset: log.endOffset,
    lastFetchedEpoch: 2,
    replicaDirectoryId: DISK,
    highWatermark: 0,
  }
  const topics = [{ topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partitions: [partition] }]
  const replicaState = { replicaId: 2, replicaEpoch: -1 }
  const body = { clusterId: 'c', replicaId: -1, replicaState, maxWaitMs: 0, topics }
  member.ask({ api: 'fetch', body } as unknown as RaftRequest, {} as never)
  t.equal(told.at(-1), 'resigned')
  t.notOk(told.includes('active'))
})
