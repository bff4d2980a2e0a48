// ACLs, users, tokens and quotas of a running cluster, through our client.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { Cluster } from './index.ts'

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
      for (;;) {
        await cluster.producer().send('orders', { value: 'b' })
        await records.next()
      }
    }
    await t.rejects(readOn(), DENIED, 'an open fetch session loses its topic')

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
  await producer.send('orders', { value: crypto.getRandomValues(new Uint8Array(11_000)) })
  t.match(await producer.send('orders', { value: 'after the throttle time' }), { offset: 1 })
})

t.test('an authorizer that cannot be loaded is refused', async (t) => {
  const config = { 'authorizer.class.name': 'com.example.Authorizer' }
  await t.rejects(Cluster.start({ config }), { code: 'INVALID_CONFIG' })
})
