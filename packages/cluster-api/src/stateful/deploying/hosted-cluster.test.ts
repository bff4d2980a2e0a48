// Entities, processors and journals with the ACLs of deploying.md and no more, and the replicas of their topics.

import { EventEmitter, once } from 'node:events'
import type { Acl } from '@actorlog/client'
import { isAboutSpeed } from '@actorlog/runtime/actors'
import { actor, entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'

const mechanism = 'SCRAM-SHA-512'
const cluster = await Cluster.start({
  brokers: 3,
  port: 'auto',
  acl: true,
  sasl: { username: 'root', password: 'secret' },
  config: {
    'default.replication.factor': 2,
    'min.insync.replicas': 1,
    'auto.create.topics.enable': false,
  },
})
const problems: unknown[] = []
const warned = ({ message }: Error) => problems.push(message)
process.on('warning', warned)
t.teardown(async () => {
  process.off('warning', warned)
  await cluster.close()
})

type Grant = [Acl['resourceType'], name: string, ...Acl['operation'][]]

/** A name that ends with `*` is a prefix. */
async function grant(user: string, grants: Grant[]) {
  await cluster.admin.createAcls(
    grants.flatMap(([resourceType, name, ...operations]) =>
      operations.map((operation) => ({
        principal: `User:${user}`,
        operation,
        resourceType,
        resourceName: name.replace('*', ''),
        pattern: name.endsWith('*') ? 'prefixed' : 'literal',
      })),
    ),
  )
}

async function connect(user: string, grants: Grant[]) {
  await cluster.admin.setUserPassword({ user, password: 'secret', mechanism })
  await grant(user, grants)
  const sasl = { mechanism, username: user, password: 'secret' } as const
  const connection = await Cluster.connect(cluster.bootstrapServers, { sasl })
  const system = await System.start({ workers: 0, cluster: connection })
  system.watch((event) => isAboutSpeed(event) || problems.push(event))
  const close = async () => {
    await system.close()
    await connection.close()
  }
  return { system, [Symbol.asyncDispose]: close }
}

t.test('the listed ACLs are enough, and replicas follow the brokers', async (t) => {
  const account = entity('account', {
    partitions: 1,
    retry: { attempts: 1 },
    on: {
      publish(_, topic: string) {
        this.send(topic, { key: this.id, value: '1' })
      },
    },
  })
  const totals = processor('totals', {
    input: 'transfers',
    keyBy: () => 'all',
    process() {
      this.send('sums', { value: '1' })
    },
  })
  const ledger = actor('ledger', {
    journal: 'ledgers',
    topics: { replicas: 3 },
    state: () => ({ n: 0 }),
    on: { add: (s) => ++s.n },
  })
  await cluster.admin.createTopics(['transfers', 'sums', 'closed'].map((name) => ({ name })))
  const own = ['create', 'read', 'write', 'describe-configs'] as const
  await using worker = await connect('worker', [
    ['topic', 'entity.account.*', ...own],
    ['topic', 'entity.account.inbox', 'delete'],
    ['group', 'entity.account', 'read'],
    ['transactional-id', 'entity.account/*', 'write'],
    ['topic', 'transfers', 'read', 'write', 'describe-configs'],
    ['topic', 'totals-*', ...own],
    ['topic', 'totals-repartition', 'delete'],
    ['group', 'totals', 'read'],
    ['transactional-id', 'totals/*', 'write'],
    ['topic', 'sums', 'write'],
    ['topic', 'closed', 'read'],
    ['topic', 'ledgers*', ...own],
    ['transactional-id', 'ledgers/*', 'write'],
  ])
  await using caller = await connect('caller', [
    ['topic', 'entity.account.*', 'describe'],
    ['topic', 'entity.account.inbox', 'write'],
    ['topic', 'entity.account.replies', 'read'],
  ])
  await Promise.all([worker.system.run(account), worker.system.run(totals)])
  t.equal(await (await worker.system.spawn(ledger, 'a')).ask.add(), 1)
  const ada = caller.system.entity(account, 'ada')
  await t.rejects(ada.ask.publish('closed'), /closed: writing to the topic is not allowed/)
  await ada.ask.publish('transfers')
  await using sums = cluster.consumer({
    topics: 'sums',
    from: 'earliest',
    isolation: 'read_committed',
  })
  await sums[Symbol.asyncIterator]().next()
  t.same(problems, [])
  for (const { name, replicas } of await cluster.admin.listTopics())
    t.equal(replicas, name.startsWith('ledgers') ? 3 : 2, name)
  const inSync = async (name: string) =>
    (await cluster.admin.describeConfigs({ type: 'topic', name })).find(
      (it) => it.name === 'min.insync.replicas',
    )?.value
  t.strictSame([await inSync('ledgers'), await inSync('entity.account.inbox')], ['2', '1'])
})

t.test('a declared input waits and warns while it may not describe its writer', async (t) => {
  problems.length = 0
  const own = ['create', 'read', 'write', 'describe-configs'] as const
  const grantsOf = (name: string, input: string): Grant[] => [
    ['topic', input, 'read', 'describe-configs'],
    ['topic', `${name}-*`, ...own],
    ['group', name, 'read'],
    ['transactional-id', `${name}/*`, 'write'],
  ]
  const copy = processor('copy', {
    input: 'views',
    process(_, { key, value }) {
      this.send('copies', { key, value })
    },
  })
  const windows = new EventEmitter()
  const count = processor('count', {
    input: { topic: 'copies', filledBy: 'copy' },
    idleTimeout: 200,
    window: { size: '1m' },
    state: () => ({ count: 0 }),
    process: (state) => state.count++,
    closed: (state) => windows.emit('closed', state.count),
  })
  await cluster.admin.createTopics(['views', 'copies'].map((name) => ({ name, partitions: 1 })))
  const view = (ageMs: number) => ({ key: 'k', value: '1', timestamp: Date.now() - ageMs })
  await cluster.producer().sendAll('copies', [view(0)])
  await cluster.producer().sendAll('views', [view(600_000), view(0)])
  await using reader = await connect('reader', grantsOf('count', 'copies'))
  await using writer = await connect('writer', [
    ...grantsOf('copy', 'views'),
    ['topic', 'copies', 'write'],
  ])
  const refusal = () => once(process, 'warning').then(([{ message }]) => message)
  const [group] = await Promise.all([refusal(), reader.system.run(count)])
  t.match(group, /^The processor 'count' waits for the processor 'copy', and may not see .* group/)
  await writer.system.run(copy)
  const [input] = await Promise.all([refusal(), grant('reader', [['group', 'copy', 'describe']])])
  t.match(input, /^The processor 'count' waits for the processor 'copy', and may not see .*views/)
  const [closed] = await Promise.all([
    once(windows, 'closed'),
    grant('reader', [['topic', 'views', 'describe']]),
  ])
  t.same(closed, [1])
  t.same(problems, [group, input])
})

t.test('without DescribeConfigs, a record that is refused fails only its handler', async (t) => {
  const flawed = {
    large: { key: 'k', value: 'x'.repeat(5000) },
    keyless: { value: '1' },
    early: { key: 'k', value: '1', timestamp: Date.now() + 86_400_000 },
  }
  const sender = entity('sender', {
    partitions: 1,
    on: {
      publish(_, flaw?: keyof typeof flawed) {
        this.send('strict', flaw === undefined ? { key: 'k', value: '1' } : flawed[flaw])
        return 'sent'
      },
    },
  })
  const config = { 'max.message.bytes': 1000, 'cleanup.policy': 'compact' }
  await cluster.admin.createTopics([{ name: 'strict', config }])
  await using worker = await connect('sender', [
    ['topic', 'entity.sender.*', 'create', 'read', 'write', 'delete', 'describe-configs'],
    ['group', 'entity.sender', 'read'],
    ['transactional-id', 'entity.sender/*', 'write'],
    ['topic', 'strict', 'write'],
  ])
  await worker.system.run(sender)
  const { ask } = worker.system.entity(sender, 'a').with({ timeout: '1m' })
  await t.rejects(ask.publish('large'), /'strict' would refuse .* of 5001 bytes/)
  await t.rejects(ask.publish('keyless'), /without a key/)
  await t.rejects(ask.publish('early'), /timestamp/)
  t.equal(await ask.publish(), 'sent')
})
