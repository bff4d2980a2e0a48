// Frames, API versions, connections and cluster metadata, with misbehaving brokers.

import { ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import * as fc from 'fast-check'
import t from 'tap'
import { Client } from './index.ts'
import { clientWorld } from './testing/client-world.ts'
import { answerers } from './testing/memory-answers.ts'
import { MemoryCluster } from './testing/memory-cluster.ts'
import { fill, take } from './testing/reading.ts'
import { VirtualWorld } from './testing/virtual-world.ts'
import { ClusterView } from './wire/cluster-view.ts'
import { FrameReader, frameBytesMax } from './wire/frame-reader.ts'
import { ApiVersions } from './wire/versions.ts'

t.test('frames are reassembled, however the stream is split', async (t) => {
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 0, max: 200_000 }), { maxLength: 8 }),
      fc.array(fc.integer({ min: 1, max: 70_000 }), { minLength: 1, maxLength: 20 }),
      (sizes, cuts) => {
        const frames: Uint8Array[] = []
        const reader = new FrameReader(
          (frame) => frames.push(frame),
          () => t.fail('refused'),
        )
        const stream = new Uint8Array(sizes.reduce((sum, size) => sum + 4 + size, 0))
        let at = 0
        for (const [index, size] of sizes.entries()) {
          new DataView(stream.buffer).setInt32(at, size)
          stream.fill(index + 1, at + 4, at + 4 + size)
          at += 4 + size
        }
        for (let from = 0, turn = 0; from < stream.length; turn += 1) {
          const memory = reader.buffer()
          const length = Math.min(
            memory.length,
            cuts[turn % cuts.length] as number,
            stream.length - from,
          )
          memory.set(stream.subarray(from, from + length))
          reader.received(length)
          from += length
        }
        t.same(
          frames.map((frame) => frame.length),
          sizes,
        )
        for (const [index, frame] of frames.entries()) {
          if (frame.some((byte) => byte !== index + 1)) t.fail('a frame was overwritten')
        }
      },
    ),
    { numRuns: 100 },
  )
  const refused: number[] = []
  const reader = new FrameReader(
    () => {},
    (size) => void refused.push(size),
  )
  for (const size of [-1, frameBytesMax + 1]) {
    const memory = reader.buffer()
    new DataView(memory.buffer, memory.byteOffset).setInt32(0, size)
    reader.received(4)
    break
  }
  t.same(refused, [-1])
})

t.test('the newest common API version is used, or the error names both ranges', (t) => {
  const versions = new ApiVersions([[3, 1, 9]])
  const api = { key: 3, name: 'Metadata', versions: [0, 13], latestStable: 13 } as const
  t.equal(versions.choose(api), 9)
  t.equal(versions.choose(api, 4), 4)
  t.throws(() => versions.choose(api, 0), {
    code: 'UNSUPPORTED_VERSION',
    message: 'Metadata: the broker supports versions 1 to 9, this client 0 to 0',
  })
  t.throws(() => versions.choose({ ...api, key: 4 }), { code: 'UNSUPPORTED_VERSION' })
  t.end()
})

t.test(
  'ApiVersions is retried in a version that the broker supports, after an error in version 0',
  async (t) => {
    const world = new VirtualWorld()
    const cluster = new MemoryCluster(world)
    cluster.intercept = ({ api, version }) =>
      api === 'ApiVersions' && version > 1 ? { answer: 'refuse' } : undefined
    const client = await world.until(Client.connect(cluster.bootstrap, { doors: world.doors }))
    t.same(
      cluster.requests('ApiVersions').map((each) => each.version),
      [4, 1],
    )
    t.ok((await world.until(client.admin.apiVersions())).some((each) => each.name === 'Fetch'))
    await world.until(client.close())
  },
)

t.test('a request that the version of an old broker cannot hold is unsupported', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  const apiKeys = [{ apiKey: 3, minVersion: 0, maxVersion: 0 }]
  cluster.intercept = ({ api }) =>
    api === 'ApiVersions' ? { answer: { errorCode: 0, apiKeys } } : undefined
  cluster.cutAll()
  await t.rejects(until(client.admin.describeTopics(['orders'])), {
    name: 'ActorlogError',
    code: 'UNSUPPORTED_VERSION',
    message: /too old for this request: MetadataRequest.allowAutoTopicCreation/,
  })
  await end()
})

t.test('connecting to a server that never answers times out', async (t) => {
  const world = new VirtualWorld()
  const cluster = new MemoryCluster(world)
  cluster.intercept = () => 'silence'
  const connecting = Client.connect(cluster.bootstrap, { doors: world.doors, timeout: '1s' })
  await t.rejects(world.until(connecting), { code: 'TIMED_OUT' })
  await world.pass(1)
  t.equal(world.pending, 0, 'no connection or timer is left')
})

t.test('connections to a broker that rejects ApiVersions are closed', async (t) => {
  const { cluster, client, world, end } = await clientWorld()
  cluster.cutAll()
  cluster.intercept = ({ api }) =>
    api === 'ApiVersions' ? { answer: { errorCode: 42, apiKeys: [] } } : undefined
  for (let attempt = 0; attempt < 3; attempt += 1) {
    const refused = t.rejects(client.admin.describeCluster(), { code: 'INVALID_REQUEST' })
    await world.pass(1000)
    await refused
  }
  t.equal(cluster.openConnections, 0)
  t.equal(await end(), 0)
})

t.test('describing a topic does not create it', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.autoCreates = true
  cluster.createTopic('orders')
  await t.rejects(until(client.admin.describeTopics(['ordres'])))
  await until(client.producer().send('made', { value: 'x' }))
  const topics = await until(client.admin.listTopics())
  t.same(topics.map(({ name }) => name).sort(), ['made', 'orders'])
  await end()
})

t.test('the bootstrap address is a string or a list of strings', async (t) => {
  const world = new VirtualWorld()
  const { bootstrap } = new MemoryCluster(world)
  for (const given of [bootstrap, [bootstrap]]) {
    const client = await world.until(Client.connect(given, { doors: world.doors }))
    await t.resolves(world.until(client.close()))
  }
})

t.test('if no server listens, the error names the address', async (t) => {
  const world = new VirtualWorld()
  const connecting = Client.connect('127.0.0.1:1,127.0.0.1:2', {
    doors: world.doors,
    timeout: '2s',
  })
  await t.rejects(world.until(connecting), {
    code: 'BROKER_UNREACHABLE',
    retriable: true,
    message: /cannot reach 127.0.0.1:[12]: connection refused/,
  })
  t.ok(world.now <= 2100)
  await world.pass(20_000)
  t.equal(world.pending, 0)
  await t.rejects(Client.connect(':x', { doors: world.doors }), { code: 'INVALID_ARGUMENT' })
  await t.rejects(Client.connect('', { doors: world.doors }), { code: 'INVALID_ARGUMENT' })
})

t.test(
  'a broker that does not answer is abandoned after the timeout, and another one is used',
  async (t) => {
    const { cluster, client, until, world, end } = await clientWorld(3, { requestTimeout: '5s' })
    cluster.createTopic('orders')
    cluster.intercept = ({ broker, api }) =>
      broker === 1 && api !== 'ApiVersions' ? 'silence' : undefined
    const begun = world.now
    const topics = await until(client.admin.listTopics())
    t.same(
      topics.map((each) => each.name),
      ['orders'],
    )
    t.ok(world.now - begun < 12_000)
    await end()
  },
)

t.test(
  'a malformed or unexpected response closes the connection, and the call is retried',
  async (t) => {
    const { cluster, client, until, end } = await clientWorld()
    cluster.createTopic('orders')
    let bad = 2
    cluster.intercept = ({ api }) =>
      api === 'Metadata' && bad-- > 0 ? { answer: 'garbage' } : undefined
    t.equal((await until(client.admin.listTopics())).length, 1)
    await end()
  },
)

t.test('leader epochs never go back, except for a recreated topic', (t) => {
  const view = new ClusterView()
  const answer = (topicId: string, leaderId: number, leaderEpoch: number) =>
    view.apply({
      brokers: [1, 2].map((nodeId) => ({ nodeId, host: 'h', port: nodeId, rack: null })),
      clusterId: 'c',
      controllerId: 1,
      topics: [
        {
          errorCode: 0,
          name: 'orders',
          topicId,
          isInternal: false,
          partitions: [
            {
              errorCode: 0,
              partitionIndex: 0,
              leaderId,
              leaderEpoch,
              replicaNodes: [1, 2],
              isrNodes: [1, 2],
              offlineReplicas: [],
            },
          ],
        },
      ],
    } as never)
  const leader = () => view.topic('orders')?.partitions[0]?.leader
  answer('a', 1, 5)
  answer('a', 2, 4)
  t.equal(leader(), 1, 'a stale response changes nothing')
  t.notOk(view.applyHint('orders', 0, { leaderId: 2, leaderEpoch: 5 }))
  t.ok(view.applyHint('orders', 0, { leaderId: 2, leaderEpoch: 6 }))
  t.equal(leader(), 2)
  answer('a', 1, 5)
  t.equal(leader(), 2)
  answer('b', 1, 0)
  t.equal(leader(), 1)
  t.equal(view.nameOf('a'), undefined)
  t.equal(view.nameOf('b'), 'orders')
  t.end()
})

t.test('a stale answer takes no partition away, but a recreated topic may have fewer', (t) => {
  const view = new ClusterView()
  const countAfter = (topicId: string, length: number) => {
    const partitions = Array.from({ length }, (_, partitionIndex) => ({ partitionIndex }))
    const topics = [{ errorCode: 0, name: 'orders', topicId, partitions }]
    view.apply({ brokers: [], topics } as never)
    return view.topic('orders')?.count
  }
  t.same([countAfter('a', 3), countAfter('a', 1), countAfter('b', 2)], [3, 3, 2])
  t.same(
    [countAfter(ZERO_UUID, 3), countAfter(ZERO_UUID, 1)],
    [3, 1],
    'without ids it may be a new one',
  )
  t.end()
})

t.test('an admin request is retried until it reaches the controller', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  const { NOT_CONTROLLER } = errorCodes
  const codes = [NOT_CONTROLLER, NOT_CONTROLLER, 0]
  cluster.intercept = ({ api }) => {
    if (api !== 'CreateTopics') return undefined
    const errorCode = codes.shift() ?? 0
    return { answer: { topics: [{ name: 'orders', errorCode, configs: [] }] } }
  }
  t.match(await until(client.admin.createTopics({ name: 'orders' })), [{ name: 'orders' }])
  t.same(codes, [])
  t.equal(await end(), 0)
})

t.test('DescribeQuorum is retried until the quorum has a leader', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  const codes = [errorCodes.NOT_LEADER_OR_FOLLOWER, 0]
  cluster.intercept = ({ api }) => {
    if (api !== 'DescribeQuorum') return undefined
    const errorCode = codes.shift() ?? 0
    const nothing = { leaderEpoch: 3, highWatermark: 0, currentVoters: [], observers: [] }
    const partition = { partitionIndex: 0, errorCode, leaderId: 2, ...nothing }
    const topic = { topicName: '__cluster_metadata', partitions: [partition] }
    return { answer: { errorCode: 0, topics: [topic] } }
  }
  t.match(await until(client.admin.describeQuorum()), { leaderId: 2 })
  t.same(codes, [])
  t.equal(await end(), 0)
})

t.test(
  'listing groups waits for coordinators that are loading, and skips those that are down',
  async (t) => {
    const { cluster, client, until, end } = await clientWorld(2)
    let asked = 0
    cluster.intercept = ({ api, broker }) => {
      if (api !== 'ListGroups') return undefined
      asked += 1
      if (asked === 3) cluster.kill(2)
      const errorCode = asked < 3 ? errorCodes.COORDINATOR_LOAD_IN_PROGRESS : 0
      const group = { groupId: `of ${broker}`, protocolType: '', groupState: '', groupType: '' }
      return { answer: { errorCode, groups: errorCode === 0 ? [group] : [] } }
    }
    t.match(await until(client.admin.listGroups()), [{ group: 'of 1' }])
    t.equal(await end(), 0)
  },
)

t.test('closing the client rejects pending calls, and closes all connections', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  cluster.intercept = ({ api }) => (api === 'CreateTopics' ? 'silence' : undefined)
  const waiting = client.admin.createTopics({ name: 'new' })
  const refused = t.rejects(waiting, { code: 'CLOSED' })
  await until(new Promise<void>((resolve) => void setImmediate(resolve)))
  t.equal(await end(), 0)
  await refused
  t.throws(() => client.producer(), { code: 'CLOSED' })
  t.throws(() => client.consumer({ topics: 'orders' }), { code: 'CLOSED' })
  await until(client.close())
})

t.test('admin calls wait for a cluster that is starting', async (t) => {
  const { world, cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  const { admin } = client
  const questions: (() => Promise<unknown>)[] = [
    () => admin.describeTopics(['orders']),
    () => admin.describeCluster(),
  ]
  for (const ask of questions) {
    cluster.kill(1)
    world.after(5_000, () => cluster.start(1))
    await t.resolves(until(ask()))
  }
  cluster.kill(1)
  const brief = admin.describeTopics(['orders'], { timeout: '2s' })
  await t.rejects(until(brief), { code: 'TIMED_OUT' })
  cluster.start(1)
  t.equal(await end(), 0)
})

t.test('leader epochs are trusted from Kafka 2.4 on', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  fill(cluster.log('orders'), ['a'])
  for (const [maxVersion, epoch] of [
    [8, -1],
    [9, 0],
  ] as const) {
    cluster.intercept = ({ api, broker, body, version }) => {
      if (api !== 'ApiVersions') return undefined
      const answer = answerers[api]?.(cluster, broker, body, version) as { apiKeys: object[] }
      const apiKeys = answer.apiKeys.map((each) => {
        return (each as { apiKey: number }).apiKey === 3 ? { ...each, maxVersion } : each
      })
      return { answer: { ...answer, apiKeys } }
    }
    cluster.cutAll()
    await until(take(client.consumer({ topics: 'orders', from: 'earliest' }), 1))
    const fetch = cluster.requests('Fetch').at(-1)
    t.equal(fetch?.body.topics[0].partitions[0].currentLeaderEpoch, epoch)
  }
  await end()
})

t.test('lookups in a row do not pause, and those of one moment share a request', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  cluster.createTopic('orders')
  const describe = () => client.admin.describeTopics(['orders'], { offsets: false })
  await until(describe())
  let requests = 0
  cluster.intercept = ({ api }) => void (api === 'Metadata' && requests++)
  const begun = world.now
  for (let count = 0; count < 40; count++) await until(describe())
  t.equal(requests, 40)
  t.ok(world.now - begun < 400, `${world.now - begun} ms of virtual time`)
  await until(Promise.all(Array.from({ length: 40 }, describe)))
  t.equal(requests, 41)
  await end()
})
