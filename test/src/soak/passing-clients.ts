// What comes and goes in each round, through the shipped client and always under new names: a topic, producers, groups
// of each kind, a user with a token, an ACL and a quota.
import { eventually } from '@actorlog/assert/eventually'
import { ActorlogError, type Admin, Client } from '@actorlog/client'
import type { SoakCluster } from './soak-cluster.ts'

const SPREADS_MS_MAX = 60_000

/** `beforeDeletion` runs when the topic has records. Its first partition is led by broker 1. */
export async function passingTopic(
  admin: Admin,
  bootstrapServers: string,
  name: string,
  beforeDeletion: () => Promise<void>,
): Promise<void> {
  await admin.createTopics({ name, assignment: [[1, 2, 3]] })
  try {
    await using client = await Client.connect(bootstrapServers, { clientId: name })
    await write(client, name)
    await Promise.all([readInGroups(client, name), readInShareGroup(client, name)])
    await beforeDeletion()
    await administer(admin, name)
  } finally {
    await admin.deleteTopics([name])
  }
}

/** Over TLS, with SCRAM. */
export async function passingUser(admin: Admin, soak: SoakCluster, user: string): Promise<void> {
  const [mechanism, password] = ['SCRAM-SHA-256', 'secret'] as const
  const principal = `User:${user}`
  await admin.setUserPassword({ user, password, mechanism })
  await admin.createAcls([
    { principal, operation: 'read', resourceType: 'topic', resourceName: user },
  ])
  await admin.alterQuotas({ user }, { producer_byte_rate: 1e6, request_percentage: 100 })
  await Promise.all([admin.listUsers(), admin.listAcls(), admin.listQuotas()])
  await untilKnown(/AUTHENTICATION/, async () => {
    await using client = await soak.connectSecured({ mechanism, username: user, password })
    const { hmac } = await client.admin.createDelegationToken({ maxLifetime: 60_000 })
    await client.admin.listDelegationTokens()
    await client.admin.renewDelegationToken(hmac)
    await client.admin.expireDelegationToken(hmac)
  })
  await admin.alterQuotas({ user }, { producer_byte_rate: null, request_percentage: null })
  await admin.deleteAcls({ principal })
  await admin.deleteUserPassword(user, mechanism)
}

/** The questions that need nothing of their own. */
export async function inspectCluster(admin: Admin): Promise<void> {
  await admin.describeQuorum()
  await admin.listGroups()
  await admin.listTopics()
  await admin.listTransactions()
  await admin.listReassignments()
  const features = await admin.describeFeatures()
  const levels = features.filter(({ name }) => name === 'group.version')
  await admin.upgradeFeatures(Object.fromEntries(levels.map(({ name, level }) => [name, level])))
}

async function write(client: Client, topic: string): Promise<void> {
  await using producer = client.producer()
  await producer.sendBatch(topic, [{ value: 'a'.repeat(100_000) }, { value: 'b' }])
  await using transactional = client.producer({ transactionalId: topic })
  await using transaction = await transactional.transaction()
  await transaction.send(topic, { value: 'c' })
  await client.admin.describeTransactions([topic])
  await client.admin.describeProducers([{ topic, partition: 0 }])
  await transaction.commit()
}

/** The classic group is deleted; the other is left to expire. */
async function readInGroups(client: Client, topic: string): Promise<void> {
  for (const groupProtocol of ['classic', 'consumer'] as const) {
    const group = `${topic}-${groupProtocol}`
    const options = { topics: topic, group, groupProtocol, maxWait: 10 }
    await using consumer = client.consumer({ ...options, from: 'earliest' })
    const records = consumer[Symbol.asyncIterator]()
    await records.next()
    await records.next()
    await consumer.commit()
    await client.admin.describeGroups([group])
  }
  await client.admin.deleteGroupOffsets(`${topic}-classic`, [{ topic, partition: 0 }])
  // Without offsets it may have expired already.
  await client.admin.deleteGroups([`${topic}-classic`]).catch((error: unknown) => {
    if (!hasCode(error, /GROUP_ID_NOT_FOUND/)) throw error
  })
}

async function readInShareGroup(client: Client, topic: string): Promise<void> {
  const { admin } = client
  const group = `${topic}-share`
  await admin.alterShareGroupOffsets(group, [{ topic, partition: 0, offset: 0n }])
  const options = { topics: topic, group, maxWait: 10 }
  const consumer = client.shareConsumer({ ...options, acknowledgement: 'explicit' })
  const { value: record } = await consumer[Symbol.asyncIterator]().next()
  consumer.accept(record)
  await consumer.commit()
  await admin.describeGroups([group])
  await consumer.close()
  await admin.deleteShareGroupOffsets(group, [topic])
  await admin.deleteGroups([group])
}

async function administer(admin: Admin, topic: string): Promise<void> {
  const first = { topic, partition: 0 }
  const resource = { type: 'topic', name: topic } as const
  await admin.alterConfigs(resource, [{ name: 'retention.ms', operation: 'set', value: '600000' }])
  await admin.describeConfigs(resource)
  await admin.listOffsets([first], new Date(0))
  await admin.deleteRecords([{ ...first, before: 1n }])
  const [directory] = await admin.describeDirectories(1)
  await admin.moveReplicas(1, [{ ...first, path: directory?.path ?? '' }])
  await admin.reassignPartitions([{ ...first, replicas: [2, 1] }])
  await admin.electLeaders('preferred', [first])
  await admin.createPartitions(topic, 2)
}

/** A broker may hear of a change a little later than the one that made it. */
async function untilKnown(code: RegExp, work: () => Promise<void>): Promise<void> {
  const isDone = (): Promise<boolean> =>
    work().then(
      () => true,
      (error: unknown) => (hasCode(error, code) ? false : Promise.reject(error)),
    )
  await eventually(isDone, { what: `no ${code.source} error`, timeoutMs: SPREADS_MS_MAX })
}

function hasCode(error: unknown, code: RegExp): boolean {
  return error instanceof ActorlogError && code.test(error.code)
}
