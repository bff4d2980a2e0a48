// @platformatic/kafka against a running cluster: prints `ok NAME` or `FAILED NAME` for each check.
//
//   node checks.mjs HOST:PORT,...
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { argv, env, exit, stdout } from 'node:process'
import { eventually } from '@actorlog/assert/eventually'

const { Admin, Consumer, Producer, stringDeserializers, stringSerializers } = createRequire(
  `${env.CLIENT_FOLDER}/`,
)('@platformatic/kafka')

const READ_COMMITTED = 1
const base = {
  clientId: 'checks',
  bootstrapBrokers: argv[2].split(','),
  retries: 20,
  retryDelay: 200,
}
const admin = new Admin(base)
const producer = new Producer({ ...base, serializers: stringSerializers, idempotent: true })
const open = new Set()
let failures = 0

async function check(name, act) {
  const begin = performance.now()
  try {
    await act()
    stdout.write(`ok      ${name} (${Math.round(performance.now() - begin)} ms)\n`)
  } catch (error) {
    failures++
    stdout.write(`FAILED  ${name}\n${error.stack}\n${error.errors?.join('\n') ?? ''}\n`)
  }
  for (const consumer of open) await leave(consumer)
}

const until = (what, isTrue) => eventually(isTrue, { what, timeoutMs: 20_000, intervalMs: 20 })
const create = (topic) => admin.createTopics({ topics: [topic], partitions: 4, replicas: 3 })
const numbered = (topic, prefix, length) =>
  Array.from({ length }, (_, at) => ({ topic, partition: at % 4, value: `${prefix}${at}` }))

function consumerOf(groupId, options) {
  const consumer = new Consumer({
    ...base,
    groupId,
    deserializers: stringDeserializers,
    maxWaitTime: 100,
    ...options,
  })
  open.add(consumer)
  return consumer
}

async function join(group, topic, options, { autocommit = true } = {}) {
  const consumer = consumerOf(group, options)
  const messages = []
  const stream = await consumer.consume({
    topics: [topic],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit,
  })
  stream.on('data', (message) => messages.push(message))
  const owned = () => (consumer.assignments ?? []).flatMap(({ partitions }) => partitions).length
  return { consumer, messages, owned }
}

async function leave(consumer) {
  open.delete(consumer)
  await consumer.close(true)
}

async function committed(groupId) {
  const [{ topics }] = await admin.listConsumerGroupOffsets({ groups: [groupId] })
  return topics
    .flatMap(({ partitions }) => partitions)
    .reduce((sum, it) => sum + Number(it.committedOffset), 0)
}

for (const options of [
  { groupProtocol: 'classic', heartbeatInterval: 200 },
  { groupProtocol: 'consumer' },
]) {
  const name = options.groupProtocol
  await check(`a ${name} group of two shares a topic and commits; one takes over`, async () => {
    await create(name)
    const first = await join(name, name, options)
    const second = await join(name, name, options)
    await until('each owns two partitions', () => first.owned() === 2 && second.owned() === 2)
    assert.equal((await admin.listGroups({ types: [name] })).has(name), true)
    await producer.send({ messages: numbered(name, 'a', 100), compression: 'gzip' })
    const values = () => new Set([...first.messages, ...second.messages].map(({ value }) => value))
    await until(
      'all is read and committed',
      async () => values().size === 100 && (await committed(name)) === 100,
    )
    await leave(second.consumer)
    await until('one owns all', () => first.owned() === 4)
    await producer.send({ messages: numbered(name, 'b', 100) })
    await until('the rest is read', () => values().size === 200)
  })
}

await check('offsets are deleted while the one member subscribes to nothing', async () => {
  await consumerOf('classic').joinGroup({})
  await admin.deleteConsumerGroupOffsets({
    groupId: 'classic',
    topics: [{ name: 'classic', partitionIndexes: [0, 1, 2, 3] }],
  })
  assert.equal(await committed('classic'), 0)
})

await check("AlterConfigs accepts a key that is not a broker's", async () => {
  const configs = [{ name: 'cleanup.policy', value: 'delete' }]
  await admin.alterConfigs({ resources: [{ resourceType: 4, resourceName: '1', configs }] })
})

await check('only committed transactions are read, and their offsets count', async () => {
  await Promise.all([create('input'), create('output')])
  await producer.send({ messages: numbered('input', 'in', 1) })
  const input = await join('copiers', 'input', {}, { autocommit: false })
  await until('the input is read', () => input.messages.length === 1)
  const options = {
    ...base,
    serializers: stringSerializers,
    idempotent: true,
    transactionalId: 'copier',
  }
  const copier = new Producer(options)
  for (const [end, offsets] of [
    ['abort', 0],
    ['commit', 1],
  ]) {
    const transaction = await copier.beginTransaction()
    await transaction.send({ messages: numbered('output', end, 4) })
    await transaction.addConsumer(input.consumer)
    await transaction.addOffset(input.messages[0])
    await transaction[end]()
    await until(
      `the group's offset is ${offsets}`,
      async () => (await committed('copiers')) === offsets,
    )
  }
  await copier.close()
  const { messages } = await join('auditors', 'output', { isolationLevel: READ_COMMITTED })
  await until('the output is read', () => messages.length >= 4)
  assert.deepEqual(messages.map(({ value }) => value).sort(), [
    'commit0',
    'commit1',
    'commit2',
    'commit3',
  ])
})

exit(failures > 0 ? 1 : 0)
