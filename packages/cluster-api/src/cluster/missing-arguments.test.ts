// Every public method, with each argument and each field left out in turn, succeeds or gives an error of the client.
// biome-ignore-all lint/suspicious/noExplicitAny: these calls are wrong on purpose.
import { inspect } from 'node:util'
import { Client } from '@actorlog/client'
import t from 'tap'
import { Cluster } from './cluster.ts'

const place = { topic: 't', partition: 0 }
const position = { ...place, offset: 0n }
const resource = { type: 'topic', name: 't' }
const record = { key: 'k', value: 'v' }

/** Whole arguments, by method. Any other method is called without arguments. */
const ARGUMENTS: Record<string, unknown[]> = {
  createTopics: [[{ name: 'new' }]],
  deleteTopics: [['new']],
  createPartitions: ['t', 2],
  describeTopics: [['t']],
  countRecords: [['t']],
  countRanges: [[{ ...place, from: 0n, to: 1n }]],
  countFinished: ['s', [{ ...place, from: 0n, to: 1n }]],
  transactionStates: [position],
  describeConfigs: [resource],
  alterConfigs: [resource, [{ name: 'retention.ms', operation: 'set', value: '9999999' }]],
  describeGroups: [['g']],
  alterGroupOffsets: ['g', [position]],
  alterShareGroupOffsets: ['s', [position]],
  deleteShareGroupOffsets: ['s', ['t']],
  deleteGroupOffsets: ['g', [place]],
  deleteGroups: [['g']],
  upgradeFeatures: [{ 'share.version': 1 }],
  listOffsets: [[place], { last: 1 }],
  deleteRecords: [[{ ...place, before: 0n }]],
  reassignPartitions: [[{ ...place, replicas: [1] }]],
  moveReplicas: [1, [{ ...place, path: '/none' }]],
  electLeaders: ['preferred', [place]],
  describeTransactions: [['x']],
  describeProducers: [[place]],
  abortTransaction: [{ ...place, startOffset: 0n }],
  commitTransaction: [{ ...place, startOffset: 0n }],
  createAcls: [
    [{ principal: 'User:a', operation: 'read', resourceType: 'topic', resourceName: 't' }],
  ],
  describeTopicAccess: [['t']],
  setUserPassword: [{ user: 'a', password: 'b', mechanism: 'SCRAM-SHA-256' }],
  deleteUserPassword: ['a', 'SCRAM-SHA-256'],
  alterQuotas: [{ user: 'a' }, { producer_byte_rate: 1e9 }],
  consumer: [{ topics: ['t'] }],
  shareConsumer: [{ topics: ['t'], group: 's' }],
  send: ['t', record],
  sendBatch: ['t', [record]],
  sendAll: ['t', [record]],
  sendOffsets: [{ group: 'g', offsets: [position] }],
  seek: [place, 0n],
  position: [place],
  reach: [[position]],
  leader: ['t', 0],
  isr: ['t', 0, 1],
}

/** They need no argument, and would end or change what the other calls use. */
const LEFT_OUT = ['constructor', 'close', 'closeConsumers', 'reset', 'addBroker', 'abort', 'commit']
/** Marked as internal, or in no public interface. */
const INTERNAL = ['abandon', 'request', 'committedOffsets', 'limitFetches', 'doneThrough']

function methodsOf(object: object): string[] {
  const names = new Set<string>()
  for (let it = object; it !== Object.prototype; it = Object.getPrototypeOf(it))
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(it)))
      if (typeof value === 'function') names.add(name)
  return [...names].filter((name) => !LEFT_OUT.includes(name) && !INTERNAL.includes(name))
}

/** The value with one of its parts left out, for each part at any depth. */
function lacking(value: any): any[] {
  if (typeof value !== 'object') return []
  return Object.keys(value).flatMap((key) =>
    [undefined, ...lacking(value[key])].map((part) =>
      Object.assign(structuredClone(value), { [key]: part }),
    ),
  )
}

function isClear(error: any): boolean {
  if (error.name !== 'ActorlogError' || error.code === 'TIMED_OUT') return false
  return !(error.cause instanceof TypeError) && !/Assert/.test(error.cause?.name ?? '')
}

t.test('no method answers a missing argument with an assertion or a TypeError', async (t) => {
  await using cluster = await Cluster.start({ port: 'auto' })
  await cluster.admin.createTopics({ name: 't', partitions: 1 })
  await using client = await Client.connect(cluster.bootstrapServers)
  const producer = client.producer()
  await producer.send('t', record)
  const consumer = client.consumer({ topics: 't', from: 'earliest' })
  await consumer[Symbol.asyncIterator]().next()
  const share = client.shareConsumer({ topics: 't', group: 'shared' })
  const transaction = await client.producer({ transactionalId: 'tx' }).transaction()
  const { admin, until } = cluster
  const objects = { consumer, producer, share, transaction, admin, until, client, cluster }
  for (const [name, object] of Object.entries<any>(objects)) {
    for (const method of methodsOf(object)) {
      for (const args of [[], ...lacking(ARGUMENTS[method])]) {
        let unclear = ''
        try {
          await object[method](...args)
        } catch (error) {
          if (!isClear(error)) unclear = `${error}`
        }
        const shown = inspect(args, {
          depth: 4,
          breakLength: Number.POSITIVE_INFINITY,
          compact: true,
        })
        t.equal(unclear, '', `${name}.${method} ${shown} ${unclear}`, { diagnostic: false })
      }
    }
  }
})

t.test('a change of a setting without an operation sets it', async (t) => {
  await using cluster = await Cluster.start()
  await cluster.admin.createTopics({ name: 't' })
  await cluster.admin.alterConfigs(resource as any, [
    { name: 'retention.ms', value: '77777' } as any,
  ])
  const settings = await cluster.admin.describeConfigs(resource as any)
  t.equal(settings.find(({ name }) => name === 'retention.ms')?.value, '77777')
})
