// The requests that the shipped client does not send, each on a connection of its own.
import { connect } from 'node:net'
import { Reader, type Uuid } from '@actorlog/bytes'
import type { Address } from '@actorlog/io-interfaces'
import {
  type Api,
  type ErrorName,
  encodeRequest,
  errorOf,
  readResponseHeader,
} from '@actorlog/protocol'
import * as apis from '@actorlog/protocol/client'

const KEY_TYPES = { group: 0, transaction: 1, share: 2 } as const
const TOPIC_RESOURCE = 2
const TIMEOUT_MS = 60_000
const NOTHING = new Uint8Array(0)
const REPEATS = 5

/** A topic that lasts, and the broker that leads its only partition. */
export interface RawTarget {
  readonly leader: Address
  readonly topic: string
  readonly topicId: Uuid
}

/** `name` is new in each round. */
export async function sendRawRequests(target: RawTarget, name: string): Promise<void> {
  await repeat(() => aboutTheCluster(target))
  await classicMember(target, `${name}-classic`)
  await streamsMember(target, `${name}-streams`)
  await oldTransaction(target, name)
  await shareState(target, name)
}

/** For what is cheap and leaves nothing behind: once a round, a small leak in it would stay below what is allowed. */
export async function repeat(work: () => Promise<unknown>): Promise<void> {
  for (let done = 0; done < REPEATS; done++) await work()
}

async function aboutTheCluster({ leader, topic }: RawTarget): Promise<void> {
  await ask(leader, apis.describeTopicPartitionsApi, 0, { topics: [{ name: topic }] })
  await ask(leader, apis.describeClusterApi, 1, { includeClusterAuthorizedOperations: true })
  await ask(leader, apis.listConfigResourcesApi, 1, { resourceTypes: [TOPIC_RESOURCE] })
  const topics = [{ topic, partitions: [{ partition: 0, leaderEpoch: 0 }] }]
  await ask(leader, apis.offsetForLeaderEpochApi, 4, { topics })
  const configs = [{ name: 'retention.ms', value: '60000' }]
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: topic, configs }]
  await ask(leader, apis.alterConfigsApi, 2, { resources, validateOnly: false })
  // Brokers remember 16,384 instances, so new ones would look like a leak for hours.
  const instance = { clientInstanceId: 'c29hay1zb2FrLXNvYWstcw' }
  const { subscriptionId } = await ask(leader, apis.getTelemetrySubscriptionsApi, 0, instance)
  const push = { subscriptionId, terminating: false, compressionType: 0, metrics: NOTHING }
  await ask(leader, apis.pushTelemetryApi, 0, { ...instance, ...push })
  // The cluster keeps its members, so these three are refused.
  await ask(leader, apis.unregisterBrokerApi, 0, { brokerId: 99 }, 'BROKER_ID_NOT_REGISTERED')
  const voter = { clusterId: null, voterId: 99, voterDirectoryId: instance.clientInstanceId }
  const listeners = [{ name: 'CONTROLLER', ...leader }]
  const added = { ...voter, listeners, timeoutMs: TIMEOUT_MS }
  await ask(leader, apis.addRaftVoterApi, 0, added, 'UNSUPPORTED_VERSION')
  await ask(leader, apis.removeRaftVoterApi, 0, voter, 'UNSUPPORTED_VERSION')
}

async function classicMember({ leader }: RawTarget, groupId: string): Promise<void> {
  const broker = await coordinatorOf(leader, 'group', groupId)
  const { memberId, generationId } = await ask(broker, apis.joinGroupApi, 3, {
    groupId,
    memberId: '',
    sessionTimeoutMs: TIMEOUT_MS,
    rebalanceTimeoutMs: TIMEOUT_MS,
    protocolType: 'soak',
    protocols: [{ name: 'any', metadata: NOTHING }],
  })
  const member = { groupId, memberId, generationId }
  await repeat(() => ask(broker, apis.syncGroupApi, 2, { ...member, assignments: [] }))
  await repeat(() => ask(broker, apis.heartbeatApi, 2, member))
  await ask(broker, apis.leaveGroupApi, 2, { groupId, memberId })
}

async function streamsMember({ leader, topic }: RawTarget, groupId: string): Promise<void> {
  const broker = await coordinatorOf(leader, 'group', groupId)
  const member = { groupId, memberId: groupId, endpointInformationEpoch: 0 }
  const subtopology = {
    subtopologyId: '0',
    sourceTopics: [topic],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  }
  await ask(broker, apis.streamsGroupHeartbeatApi, 0, {
    ...member,
    memberEpoch: 0,
    processId: groupId,
    rebalanceTimeoutMs: TIMEOUT_MS,
    topology: { epoch: 1, subtopologies: [subtopology] },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
  })
  const described = { groupIds: [groupId], includeAuthorizedOperations: true }
  await repeat(() => ask(broker, apis.streamsGroupDescribeApi, 0, described))
  await ask(broker, apis.streamsGroupHeartbeatApi, 0, { ...member, memberEpoch: -1 })
}

/** By the protocol before KIP-890, in which the client adds partitions and groups itself. */
async function oldTransaction(
  { leader, topic }: RawTarget,
  transactionalId: string,
): Promise<void> {
  const broker = await coordinatorOf(leader, 'transaction', transactionalId)
  const begin = { transactionalId, transactionTimeoutMs: TIMEOUT_MS }
  const { producerId, producerEpoch } = await ask(broker, apis.initProducerIdApi, 2, begin)
  const producer = { transactionalId, producerId, producerEpoch }
  await ask(broker, apis.addPartitionsToTxnApi, 3, {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: [{ name: topic, partitions: [0] }],
  })
  await repeat(() =>
    ask(broker, apis.addOffsetsToTxnApi, 3, { ...producer, groupId: transactionalId }),
  )
  await ask(broker, apis.endTxnApi, 3, { ...producer, committed: false })
  const topics = [{ name: topic, partitionIndexes: [0] }]
  const marker = {
    producerId,
    producerEpoch,
    transactionResult: false,
    coordinatorEpoch: -1,
    topics,
  }
  const markers = [marker]
  await ask(leader, apis.writeTxnMarkersApi, 1, { markers }, 'TRANSACTION_COORDINATOR_FENCED')
}

async function shareState({ leader, topicId }: RawTarget, groupId: string): Promise<void> {
  const broker = await coordinatorOf(leader, 'share', `${groupId}:${topicId}:0`)
  const stateBatches = [{ firstOffset: 0, lastOffset: 9, deliveryState: 0, deliveryCount: 1 }]
  const partitions = [{ partition: 0, stateEpoch: 1, leaderEpoch: 0, startOffset: 0, stateBatches }]
  const state = { groupId, topics: [{ topicId, partitions }] }
  await ask(broker, apis.initializeShareGroupStateApi, 0, state)
  await repeat(() => ask(broker, apis.readShareGroupStateApi, 0, state))
  await ask(broker, apis.writeShareGroupStateApi, 0, state)
  await repeat(() => ask(broker, apis.readShareGroupStateSummaryApi, 0, state))
  await ask(broker, apis.deleteShareGroupStateApi, 0, state)
}

function coordinatorOf(
  broker: Address,
  type: keyof typeof KEY_TYPES,
  key: string,
): Promise<Address> {
  const request = { keyType: KEY_TYPES[type], coordinatorKeys: [key] }
  return ask(broker, apis.findCoordinatorApi, 6, request).then(({ coordinators: [found] }) => {
    if (found === undefined) throw new Error(`${key} has no coordinator`)
    return found
  })
}

/** Rejects on any error in the response but `allowed`: a refused request would not reach the code behind it. */
async function ask<Q, QI, R, RI>(
  { host, port }: Address,
  api: Api<Q, QI, R, RI>,
  apiVersion: number,
  request: QI,
  allowed?: ErrorName,
): Promise<R> {
  const socket = connect(port, host)
  socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error(`${api.name} was not answered`)))
  const header = { apiVersion, correlationId: 1, clientId: 'soak' }
  socket.write(Buffer.concat(encodeRequest(api, header, request)))
  let bytes = Buffer.alloc(0)
  for await (const chunk of socket) {
    bytes = Buffer.concat([bytes, chunk])
    if (bytes.length < 4 || bytes.length < 4 + bytes.readInt32BE(0)) continue
    const reader = new Reader(bytes.subarray(4))
    readResponseHeader(reader, api.responseHeaderVersion(apiVersion))
    const response = api.response.decode(reader, apiVersion)
    const errors = errorsIn(response).filter((name) => name !== 'NONE' && name !== allowed)
    if (errors.length > 0) throw new Error(`${api.name}: ${errors.join(', ')}`)
    return response
  }
  throw new Error(`${api.name}: the broker closed the connection`)
}

function errorsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, field]) =>
    /errorCode$/i.test(key) ? [errorOf(field).name] : errorsIn(field),
  )
}
