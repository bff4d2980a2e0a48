// One of the two clusters of the matrix: its connections, and the topics, groups, transaction, token and ACLs that the
// administrator gives it.

import { inspect } from 'node:util'
import { eventually } from '@actorlog/assert/eventually'
import { apis } from '@actorlog/protocol/apis'
import { streamsJoin } from '../../../actors/src/api/fixtures/requests.ts'
import { Broker } from '../differences/broker.mjs'

/** The address that the client connects from, which its ACLs name. */
export const CLIENT_HOST = '127.0.0.2'
/** What `prepare` creates, and listings may show. */
export const SUBJECTS = ['orders', 'others', 'readers', 'streamers', 'writer', 'admin']

export const api = (name) => [...apis.values()].find((it) => it.name === name)
export const handshake = (broker) => broker.ask(api('SaslHandshake'), 1, { mechanism: 'PLAIN' })

const login = (user) => async (broker) => {
  await handshake(broker)
  const authBytes = Buffer.from(`\0${user}\0secret`)
  const { errorCode } = await broker.ask(api('SaslAuthenticate'), 2, { authBytes })
  if (errorCode !== 0) throw new Error(`${user} cannot log in: error ${errorCode}`)
}

export class Side {
  /** The id of that topic. */
  orders

  constructor(address) {
    this.address = address
    this.admin = new Broker(address, { opened: login('admin') })
    this.client = new Broker(address, { localAddress: CLIENT_HOST, opened: login('app') })
  }

  /** Repeats a request of the administrator until its response is as wanted. */
  async until(name, version, request, isWanted = () => true) {
    let response
    const ask = async () => {
      response = await this.admin.ask(api(name), version, request).catch((error) => error)
      return !(response instanceof Error) && isWanted(response) && response
    }
    const seen = () => inspect(response, { depth: 5 })
    return await eventually(ask, { what: `${name} is answered as expected`, intervalMs: 20, seen })
  }

  async prepare() {
    await this.createTopics()
    for (const keyType of [0, 1]) {
      await this.until('FindCoordinator', 3, { key: 'a', keyType }, (it) => it.errorCode === 0)
    }
    const share = { coordinatorKeys: [`readers:${this.orders}:0`], keyType: 2 }
    await this.until('FindCoordinator', 6, share, (it) => it.coordinators[0].errorCode === 0)
    const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }]
    const topics = ['orders', 'others'].map((name) => ({ name, partitions }))
    await this.until('OffsetCommit', 8, { groupId: 'readers', topics }, (it) =>
      it.topics.every((topic) => topic.partitions[0].errorCode === 0),
    )
    await this.until(
      'StreamsGroupHeartbeat',
      0,
      streamsJoin('streamers', 'orders'),
      (it) => it.errorCode === 0,
    )
    const { producerId, producerEpoch } = await this.until(
      'InitProducerId',
      4,
      { transactionalId: 'writer', transactionTimeoutMs: 600_000 },
      (it) => it.errorCode === 0,
    )
    const added = {
      v3AndBelowTransactionalId: 'writer',
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: topics.map(({ name }) => ({ name, partitions: [1] })),
    }
    await this.until(
      'AddPartitionsToTxn',
      3,
      added,
      (it) => it.resultsByTopicV3AndBelow[0].resultsByPartition[0].partitionErrorCode === 0,
    )
    await this.until('CreateDelegationToken', 2, { renewers: [], maxLifetimeMs: -1 })
  }

  /** Creates those that are missing, and waits until they are served. */
  async createTopics() {
    const names = ['orders', 'others']
    const layout = { numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] }
    const request = { topics: names.map((name) => ({ name, ...layout })), timeoutMs: 30_000 }
    const created = await this.until('CreateTopics', 7, request)
    const orders = created.topics.find(({ name }) => name === 'orders')
    if (orders.errorCode === 0) this.orders = orders.topicId
    await this.until(
      'Metadata',
      12,
      { topics: [{ name: 'orders' }], allowAutoTopicCreation: false },
      (it) => it.topics[0].topicId === this.orders,
    )
    const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, timestamp: -1 }))
    const ends = { replicaId: -1, topics: names.map((name) => ({ name, partitions })) }
    await this.until('ListOffsets', 5, ends, ({ topics }) =>
      topics.flatMap((it) => it.partitions).every((it) => it.errorCode === 0),
    )
  }

  /** Replaces all ACLs. */
  async setAcls(creations) {
    const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 }
    const filter = { ...any, resourceNameFilter: null, principalFilter: null, hostFilter: null }
    const has = (count) => (it) => it.resources.flatMap(({ acls }) => acls).length === count
    await this.until('DeleteAcls', 3, { filters: [filter] })
    await this.until('DescribeAcls', 3, filter, has(0))
    await this.until('CreateAcls', 3, { creations })
    await this.until('DescribeAcls', 3, filter, has(creations.length))
  }
}
