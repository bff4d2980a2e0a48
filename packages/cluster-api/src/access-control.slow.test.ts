// ACLs, users, tokens and quotas of a running cluster, through our client.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import {
  alterClientQuotasApi,
  consumerGroupHeartbeatApi,
  describeClientQuotasApi,
  findCoordinatorApi,
  metadataApi,
} from '@actorlog/protocol/client'
import t, { seededBytes, type Test } from 'tap'
import { Cluster } from './cluster/cluster.ts'
import { ask } from './raw-request.test.kit.ts'

const mechanism = 'SCRAM-SHA-512'
const principal = 'User:ann'
const READ = {
  principal,
  operation: 'read',
  resourceType: 'topic',
  resourceName: 'orders',
} as const
const DENIED = { code: 'TOPIC_AUTHORIZATION_FAILED' }

t.test('a user gets what ACLs allow, also after a restart', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'actorlog-acl-'))
  const start = () =>
    Cluster.start({
      brokers: 3,
      port: 'auto',
      storage: 'durable',
      dir,
      acl: true,
      sasl: { username: 'root', password: 'secret' },
      config: { 'delegation.token.secret.key': 'key', 'group.consumer.assignment.interval.ms': 0 },
    })
  let cluster = await start()
  t.teardown(async () => {
    await cluster.close()
    rmSync(dir, { recursive: true })
  })
  await cluster.admin.setUserPassword({ user: 'ann', password: 'hers', mechanism })
  await cluster.admin.createAcls([
    READ,
    { ...READ, operation: 'write' },
    { ...READ, resourceType: 'group', resourceName: 'ann', pattern: 'prefixed' },
  ])
  await cluster.admin.createTopics([{ name: 'orders' }, { name: 'others' }])
  await cluster.producer().send('others', { value: 'hidden' })
  await cluster.close()
  cluster = await start()

  const ann = await Cluster.connect(cluster.bootstrapServers, {
    sasl: { mechanism, username: 'ann', password: 'hers' },
  })
  try {
    t.match(await ann.admin.listTopics(), { length: 1 })
    await t.rejects(ann.producer().send('others', { value: 'x' }), DENIED)
    await t.rejects(ann.admin.listAcls(), { code: 'CLUSTER_AUTHORIZATION_FAILED' })
    await ann.producer().send('orders', { value: 'a' })
    const consumer = ann.consumer({ topics: 'orders', group: 'ann-1', from: 'earliest' })
    const records = consumer[Symbol.asyncIterator]()
    t.equal((await records.next()).value.topic, 'orders')

    await cluster.admin.deleteAcls(READ)
    // Until every broker knows of the change, a record may still arrive.
    const readOn = async () => {
      await cluster.producer().send('orders', { value: 'b' })
      await records.next()
    }
    await t.rejects(eventually(readOn), DENIED, 'an open fetch session loses its topic')

    const token = await ann.admin.createDelegationToken()
    t.equal(token.owner, principal)
    await t.rejects(cluster.admin.renewDelegationToken(token.hmac), {
      code: 'DELEGATION_TOKEN_OWNER_MISMATCH',
    })
    t.ok((await ann.admin.renewDelegationToken(token.hmac)) > new Date())
    await ann.admin.expireDelegationToken(token.hmac)
    await t.rejects(ann.admin.renewDelegationToken(token.hmac), {
      code: 'DELEGATION_TOKEN_NOT_FOUND',
    })
  } finally {
    await ann.close()
  }
})

t.test('without SASL, only the own client is a super user', async (t) => {
  const cluster = await Cluster.start({ acl: true, port: 'auto' })
  const anonymous = await Cluster.connect(cluster.bootstrapServers)
  t.teardown(async () => {
    await anonymous.close()
    await cluster.close()
  })
  await cluster.admin.createTopics({ name: 'orders' })
  await t.rejects(anonymous.admin.createTopics({ name: 'more' }), DENIED)
  await cluster.admin.createAcls([{ ...READ, principal: 'User:ANONYMOUS', operation: 'write' }])
  await cluster.admin.alterQuotas({ user: 'ANONYMOUS' }, { producer_byte_rate: 10_000 })
  const producer = anonymous.producer()
  await producer.send('orders', { value: seededBytes(11_000) })
  t.match(await producer.send('orders', { value: 'after the throttle time' }), { offset: 1 })
})

t.test('an authorizer that cannot be loaded is refused', async (t) => {
  const config = { 'authorizer.class.name': 'com.example.Authorizer' }
  await t.rejects(Cluster.start({ config }), { code: 'INVALID_CONFIG' })
})

/** Two topics, and a client that may read `orders` in any group. */
async function readerOfOrders(t: Test) {
  const config = { 'group.consumer.assignment.interval.ms': 0 }
  const cluster = await Cluster.start({ acl: true, port: 'auto', config })
  const client = await Cluster.connect(cluster.bootstrapServers)
  t.teardown(async () => {
    await client.close()
    await cluster.close()
  })
  await cluster.admin.createTopics([{ name: 'orders' }, { name: 'others' }])
  const reads = { ...READ, principal: 'User:ANONYMOUS' }
  await cluster.admin.createAcls([reads, { ...reads, resourceType: 'group', resourceName: '*' }])
  return { cluster, client, reads }
}

t.test('a regular expression (KIP-848) follows what its subscriber may describe', async (t) => {
  const { cluster, reads } = await readerOfOrders(t)
  let memberEpoch = 0
  let topicPartitions: { topicId: string; partitions: readonly number[] }[] = []
  /** Sends heartbeats until the member has that many topics. */
  const assigned = async (count: number) => {
    while (topicPartitions.length !== count) {
      const member = { groupId: 'g', memberId: 'a', memberEpoch, rebalanceTimeoutMs: 60_000 }
      const request = { ...member, subscribedTopicRegex: 'o.*', topicPartitions }
      const response = await ask(cluster, consumerGroupHeartbeatApi, 1, request)
      if (response.errorCode === 0) memberEpoch = response.memberEpoch
      topicPartitions = [...(response.assignment?.topicPartitions ?? topicPartitions)]
    }
    return topicPartitions.map(({ topicId }) => topicId)
  }
  await ask(cluster, findCoordinatorApi, 3, { key: 'g' })
  const [orders, others] = await cluster.admin.describeTopics(['orders', 'others'])
  t.same(await assigned(1), [orders?.id])
  await cluster.admin.createAcls([{ ...reads, resourceName: 'others' }])
  await assigned(2)
  await cluster.admin.deleteAcls(reads)
  t.same(await assigned(1), [others?.id])
})

t.test("a regular expression follows the ACLs of its subscriber's earlier name", async (t) => {
  const fixture = (name: string) =>
    fileURLToPath(new URL(`../../io-node/src/fixtures/${name}`, import.meta.url))
  const config = {
    listeners: 'SSL://:0',
    'ssl.keystore.location': fixture('rsa.p12'),
    'ssl.keystore.password': 'changeit',
    'ssl.client.auth': 'required',
    'ssl.truststore.location': fixture('issuing.pem'),
    // It gives `annann`, and gave `ann`.
    'ssl.principal.mapping.rules': 'RULE:.*/ann/',
    'group.consumer.assignment.interval.ms': 0,
  }
  await using cluster = await Cluster.start({ acl: true, port: 'auto', config })
  const [cert, key] = ['ec.pem', 'ec.key'].map((name) => readFileSync(fixture(name)))
  const tls = { cert, key, rejectUnauthorized: false }
  await cluster.admin.createTopics([{ name: 'orders' }, { name: 'others' }])
  const all = { ...READ, principal: 'User:*', resourceName: '*' }
  const denial = {
    ...all,
    principal,
    resourceName: 'others',
    operation: 'all',
    permission: 'deny',
  } as const
  await cluster.admin.createAcls([all, { ...all, resourceType: 'group' }, denial])
  await ask(cluster, findCoordinatorApi, 3, { key: 'g' }, tls)
  const join = { groupId: 'g', memberId: 'a', memberEpoch: 0, rebalanceTimeoutMs: 60_000 }
  const request = { ...join, subscribedTopicRegex: 'o.*', topicPartitions: [] }
  let assigned: string[] = []
  while (assigned.length === 0) {
    const { assignment } = await ask(cluster, consumerGroupHeartbeatApi, 1, request, tls)
    assigned = assignment?.topicPartitions.map(({ topicId }) => topicId) ?? []
  }
  t.same(assigned, [(await cluster.admin.describeTopics(['orders']))[0]?.id])
})

t.test('an open share session loses a topic with its ACL', async (t) => {
  const { cluster, client, reads } = await readerOfOrders(t)
  const earliest = [
    { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' },
  ] as const
  await cluster.admin.alterConfigs({ type: 'group', name: 'g' }, earliest)
  const producer = cluster.producer()
  await producer.send('orders', { value: 'allowed' })
  const records = client.shareConsumer({ topics: 'orders', group: 'g' })[Symbol.asyncIterator]()
  t.equal((await records.next()).value.topic, 'orders')
  // Describing stays allowed, so the member keeps its assignment.
  await cluster.admin.createAcls([{ ...reads, permission: 'deny' }])
  await producer.send('orders', { value: 'denied' })
  await t.rejects(records.next(), DENIED)
})

t.test('request_percentage counts the time that requests take', async (t) => {
  await using cluster = await Cluster.start({ port: 'auto' })
  // The quota has room for ten requests of the least time.
  await cluster.admin.alterQuotas({ clientId: 'raw' }, { request_percentage: 0.1 })
  const topics = Array.from({ length: 5000 }, (_, at) => ({ name: `no such topic ${at}` }))
  t.ok((await ask(cluster, metadataApi, 4, { topics })).throttleTimeMs > 0)
})

t.test('a quota lists its client id before its user, as in Kafka', async (t) => {
  await using cluster = await Cluster.start({ port: 'auto' })
  const entity = ['user', 'client-id'].map((entityType) => ({ entityType, entityName: 'a' }))
  const ops = [{ key: 'producer_byte_rate', value: 1000, remove: false }]
  const request = { entries: [{ entity, ops }], validateOnly: false }
  const altered = await ask(cluster, alterClientQuotasApi, 1, request)
  const described = await ask(cluster, describeClientQuotasApi, 1, {
    components: [],
    strict: false,
  })
  for (const { entries } of [altered, described]) t.same(entries?.[0]?.entity, entity.toReversed())
})
