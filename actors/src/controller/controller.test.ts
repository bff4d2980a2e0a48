// A single controller: handling of requests while the quorum has no leader.
import { ONE_UUID, ZERO_UUID } from '@actorlog/bytes'
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { MemoryFiles } from '@actorlog/io-interfaces'
import {
  type ControllerRequest,
  EMPTY_IMAGE,
  encodeBatch,
  type MetadataImage,
  SUPPORTED_FEATURES,
} from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { BrokerRegistrationResponse } from '@actorlog/protocol/client'
import { METADATA_TOPIC } from '@actorlog/raft'
import { RecordBatch } from '@actorlog/records'
import { ActorKit, type AskedEffect } from '@actorlog/runtime/testing'
import t from 'tap'
import { topicOrder } from '../node/topic-orders.ts'
import type { ControllerProtocol } from '../protocols/controller-protocol.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import { ControllerActor, type ControllerProps } from './controller.ts'
import { MetadataLog } from './metadata-log.ts'

const request = topicOrder([{ name: 'orders', partitions: 1, replicas: 1 }])

const NODE = 1004 as ControllerProps['reportTo']
const settings = new BrokerSettings(NO_LAYERS)

/** Voter 1 of three by default. */
function voter(
  files = new MemoryFiles(),
  voters: readonly number[] = [1, 2, 3],
  imageChanged: (image: MetadataImage) => void = () => {},
): ActorKit<ControllerProtocol> {
  files.makeFolder('/data')
  const actor = new ControllerActor({
    nodeId: 1,
    clusterId: 'c',
    voters,
    isController: true,
    dataFolder: '/data',
    directoryId: 'AAAAAAAAAAAAAAAAAAAABw',
    properties: [],
    timing: 'default',
    reportTo: NODE,
  })
  const kit = new ActorKit<ControllerProtocol>(actor as never, { files })
  kit.onTold(NODE, (report) => {
    if (report.type === 'imageChanged') imageChanged(report['image'] as MetadataImage)
  })
  return kit
}

/** Makes the quorum follow this leader; returns the leader's gate. */
function leads(kit: ActorKit<ControllerProtocol>, leaderId: number, leaderEpoch: number) {
  const gate = kit.probe<GateProtocol>()
  kit.tell({ type: 'peerChanged', brokerId: leaderId, gate })
  const partition = { partitionIndex: 0, leaderId, leaderEpoch, voterDirectoryId: ZERO_UUID }
  const topics = [{ topicName: METADATA_TOPIC, partitions: [partition] }]
  const body = { clusterId: 'c', voterId: 1, topics, leaderEndpoints: [] }
  kit.ask({ type: 'quorum', from: leaderId, request: { api: 'beginQuorumEpoch', body } })
  kit.takeEffects()
  return gate
}

function registration(brokerId: number): ControllerRequest {
  const broker = { brokerId, clusterId: 'c', incarnationId: ONE_UUID, listeners: [], rack: null }
  const features = SUPPORTED_FEATURES.map(({ name, minVersion, maxVersion }) => {
    return { name, minSupportedVersion: minVersion, maxSupportedVersion: maxVersion }
  })
  const logDirs = ['bQg6Xk1ISsiUSXLWmeHnDg']
  const more = { features, logDirs, isMigratingZkBroker: false, previousBrokerEpoch: -1 }
  return { api: 'brokerRegistration', body: { ...broker, ...more } }
}

function heartbeat(brokerId: number, brokerEpoch: number): ControllerRequest {
  const wishes = { wantFence: false, wantShutDown: false, offlineLogDirs: [] }
  const body = { brokerId, brokerEpoch, currentMetadataOffset: 99, cordonedLogDirs: null }
  return { api: 'brokerHeartbeat', body: { ...body, ...wishes } }
}

/** The forwarded CreateTopics request, if any. */
function createAsked(kit: ActorKit<ControllerProtocol>): AskedEffect | undefined {
  return kit.asked.find(({ message }) => message['apiKey'] === 19)
}

t.test('a request waits for the election of a new leader', async (t) => {
  const kit = voter()
  const { replies } = kit.ask({ type: 'decide', request })
  t.same(replies, [])
  const gate = leads(kit, 2, 1)
  kit.endTurn()
  t.equal(createAsked(kit)?.to, gate, 'the new leader is asked')
})

t.test('a request rejected by a former leader is sent to the next one', async (t) => {
  const kit = voter()
  leads(kit, 2, 1)
  const { replies } = kit.ask({ type: 'decide', request })
  const asked = createAsked(kit) as AskedEffect
  kit.answer(asked, { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, parts: [] })
  const gate = leads(kit, 3, 2)
  kit.endTurn()
  t.equal(createAsked(kit)?.to, gate)
  t.same(replies, [])
  const forwarded = kit.ask({ type: 'decide', request, isForwarded: true })
  const isElsewhere = { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, response: undefined }
  t.same(forwarded.replies, [isElsewhere], 'a follower rejects forwarded requests')
})

t.test('a new leader may be known before the old one rejects the request', async (t) => {
  const kit = voter()
  leads(kit, 2, 1)
  kit.ask({ type: 'decide', request })
  const asked = createAsked(kit) as AskedEffect
  const gate = leads(kit, 3, 2)
  kit.answer(asked, { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, parts: [] })
  kit.advance(100)
  t.equal(createAsked(kit)?.to, gate)
})

t.test('a request that may have been decided is not retried', async (t) => {
  const kit = voter()
  leads(kit, 2, 1)
  const { replies } = kit.ask({ type: 'decide', request })
  kit.answer(createAsked(kit) as AskedEffect, { errorCode: errorCodes.NOT_CONTROLLER, parts: [] })
  t.same(replies, [{ errorCode: errorCodes.NOT_CONTROLLER, response: undefined }])
})

t.test("a client's request fails after a timeout, a broker's immediately", async (t) => {
  const kit = voter()
  const { replies } = kit.ask({ type: 'decide', request })
  kit.advance(4_000)
  t.same(replies, [])
  kit.advance(1_000)
  const refused = [{ errorCode: errorCodes.NOT_CONTROLLER, response: undefined }]
  t.same(replies, refused)
  const body = { brokerId: 1, brokerEpoch: 1, directories: [] }
  const ofBroker = { api: 'assignReplicasToDirs' as const, body }
  t.same(kit.ask({ type: 'decide', request: ofBroker }).replies, refused)
})

t.test('a controller starts with any number of decisions since its last snapshot', async (t) => {
  const files = new MemoryFiles()
  files.makeFolder('/data')
  const synced = () => {}
  const log = new MetadataLog({ files, dataFolder: '/data', timestamp: 1, settings, synced })
  const batch = encodeBatch([{ type: 'noOp', body: {} }], 25, 1)
  const count = 100_001
  const bytes = new Uint8Array(count * batch.length)
  for (let at = 0; at < count; at++) {
    RecordBatch.setBaseOffset(batch, 0, at)
    RecordBatch.setPartitionLeaderEpoch(batch, 0, 1)
    bytes.set(batch, at * batch.length)
  }
  log.appendAsFollower(bytes, 1, 1)
  log.close()
  const kit = voter(files, [1])
  kit.endTurn()
  const asked = kit.ask({ type: 'decide', request })
  kit.endTurn()
  t.match(asked.replies, [{ errorCode: errorCodes.NONE }])
})

/** The only voter, once it is active, and the image that it last published. */
function singleVoter() {
  const published = { image: EMPTY_IMAGE }
  const kit = voter(undefined, [1], (next) => {
    published.image = next
  })
  const decide = (request: ControllerRequest) => {
    const { replies } = kit.ask({ type: 'decide', request })
    for (let turn = 0; turn < 3; turn++) kit.endTurn()
    return replies
  }
  /** Registers a broker; the result sends its heartbeat. */
  const register = (brokerId: number) => {
    const registered = decide(registration(brokerId))[0]?.response
      ?.body as BrokerRegistrationResponse
    return () => decide(heartbeat(brokerId, registered.brokerEpoch))[0]?.response?.body
  }
  kit.endTurn()
  return { kit, published, decide, register }
}

t.test('a controller that was paused does not fence brokers for it', async (t) => {
  const { kit, published, register } = singleVoter()
  const beat = register(1)
  t.match(beat(), { isFenced: false })
  const { endOffset } = published.image
  const sessionMs = settings.number('broker.session.timeout.ms')
  kit.advance(sessionMs)
  kit.tell({ type: 'peerChanged', brokerId: 2, gate: undefined })
  beat()
  kit.advance(sessionMs - 1)
  t.equal(published.image.endOffset, endOffset, 'the heartbeat was read after the timer')
  kit.advance(200)
  for (let turn = 0; turn < 3; turn++) kit.endTurn()
  t.equal(published.image.brokers.get(1)?.fenced, true, 'a silent broker is fenced')
})

/** A single voter, with broker 2 registered, unfenced and connected. */
function withOtherBroker() {
  const { kit, published, decide, register } = singleVoter()
  kit.tell({ type: 'peerChanged', brokerId: 2, gate: kit.probe<GateProtocol>() })
  const beat = register(2)
  beat()
  /** Broker 2 has the whole log, and takes all but `behind` records for committed. */
  const fetch = (behind: number) => {
    const { image } = published
    const partition = { partition: 0, currentLeaderEpoch: 1, lastFetchedEpoch: 1 }
    const offsets = { fetchOffset: image.endOffset, highWatermark: image.endOffset - behind }
    const partitions = [{ ...partition, ...offsets, replicaDirectoryId: ZERO_UUID }]
    const topics = [{ topic: METADATA_TOPIC, partitions }]
    const body = { clusterId: 'c', replicaId: 2, replicaState: { replicaId: 2 }, maxWaitMs: 500 }
    kit.ask({
      type: 'quorum',
      from: 2,
      request: { api: 'fetch', body: { ...body, topics } } as never,
    })
  }
  return { kit, fetch, replies: decide(request) }
}

const CREATED = [{ errorCode: errorCodes.NONE, response: { body: { topics: [{ errorCode: 0 }] } } }]

t.test("a client's change is answered when the other brokers know it", async (t) => {
  const { fetch, replies } = withOtherBroker()
  fetch(1)
  t.same(replies, [])
  fetch(0)
  t.match(replies, CREATED)
})

t.test('a broker that hangs delays that answer only briefly', async (t) => {
  const { kit, replies } = withOtherBroker()
  kit.advance(249)
  t.same(replies, [])
  kit.advance(1)
  t.match(replies, CREATED)
})

t.test('a committed change is not refused when its controller resigns', async (t) => {
  const { kit, replies } = withOtherBroker()
  kit.ask({ type: 'resign' })
  t.match(replies, CREATED)
})
