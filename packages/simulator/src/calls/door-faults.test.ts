// Each network and request fault acts on real traffic, reports where, and leaves a working network behind.

import { type AnyFaultKind, type BegunFault, faultKind, faultKinds } from '@actorlog/chaos/faults'
import type { CallTarget, Target } from '@actorlog/chaos/plan'
import type { World } from '@actorlog/chaos/world'
import { askedIn } from '@actorlog/fault-effects'
import type { Socket, SocketEvents } from '@actorlog/io-interfaces'
import { encodeRequest, encodeResponse } from '@actorlog/protocol'
import { apis } from '@actorlog/protocol/apis'
import t from 'tap'
import { openNetwork } from '../network/index.ts'
import { TestKernel } from '../testing/test-kernel.ts'
import { openCalls } from './index.ts'

const PLAN = { delayMsMin: 1, delayMsMax: 2, slowRate: 0, segmentBytesMax: 0 }
const LINKS = [
  { from: 'client-1', to: 'broker-1' },
  { from: 'broker-1', to: 'client-1' },
  { from: 'broker-1', to: 'broker-2' },
  { from: 'broker-2', to: 'broker-1' },
]
/** Parameters at which a fault must act soon; others use their maximum. */
const STRONG: Readonly<Record<string, number>> = {
  ageMs: 1000,
  apiKey: 3,
  bytes: 10,
  bytesPerSecond: 1000,
  connectionsMax: 0,
  gapMs: 5,
  ms: 50,
  periodMs: 100,
  queueMs: 100,
  rate: 0.9,
  sizeBytes: 1,
  withinMs: 200,
}

const records = new Uint8Array(100)
const partition = { partitionIndex: 0, errorCode: 0, leaderId: 1, leaderEpoch: 3 }
const replicas = { replicaNodes: [1, 2], isrNodes: [1, 2] }
/** A request and its response, by API key. */
const talk: Readonly<Record<number, readonly [request: object, response: object]>> = {
  1: [
    { maxWaitMs: 1, minBytes: 1, topics: [], forgottenTopicsData: [] },
    {
      responses: [
        {
          topic: 'a',
          partitions: [{ ...partition, highWatermark: 9, logStartOffset: 0, records }],
        },
      ],
    },
  ],
  3: [
    { topics: null, allowAutoTopicCreation: false },
    {
      brokers: [1, 2].map((nodeId) => ({ nodeId, host: `broker-${nodeId}`, port: 9092 })),
      topics: [{ name: 'a', errorCode: 0, partitions: [{ ...partition, ...replicas }] }],
    },
  ],
  10: [
    { keyType: 0, coordinatorKeys: ['g'] },
    { coordinators: [{ key: 'g', nodeId: 1, host: 'broker-1', port: 9092, errorCode: 0 }] },
  ],
  12: [{ groupId: 'g', generationId: 1, memberId: 'm' }, { errorCode: 0 }],
  18: [
    { clientSoftwareName: 'a', clientSoftwareVersion: '1' },
    { errorCode: 0, apiKeys: [{ apiKey: 3, minVersion: 0, maxVersion: 12 }] },
  ],
}
const VERSIONS: Readonly<Record<number, number>> = { 1: 12, 3: 12, 10: 4, 12: 4, 18: 4 }

class Ear implements SocketEvents {
  bytes = 0
  readonly #memory = new Uint8Array(65_536)
  readonly #heard: (bytes: Uint8Array) => void
  constructor(heard: (bytes: Uint8Array) => void = () => {}) {
    this.#heard = heard
  }
  buffer(): Uint8Array {
    return this.#memory
  }
  received(length: number): void {
    this.bytes += length
    this.#heard(this.#memory.subarray(0, length))
  }
  drained(): void {}
  closed(): void {}
}

function openWorld() {
  const kernel = new TestKernel(3)
  const network = openNetwork(kernel, PLAN)
  const calls = openCalls(kernel)
  for (const broker of [1, 2]) {
    const door = calls.door(broker, network.door(`broker-${broker}`))
    const at = { host: `broker-${broker}`, port: 9092 }
    door.listen(at, { listening: () => {}, accepted: answerOn, failed: () => {} })
  }
  const world = {
    get nowMs() {
      return kernel.nowUs / 1000
    },
    later: (ms: number, due: () => void) => kernel.plan(Math.round(ms * 1000), due),
    cluster: { brokers: [1, 2], clients: [1] },
    network,
    calls,
  } as unknown as World
  return { kernel, network, world }
}

/** The broker's side; its buffer is large enough to receive complete frames. */
function answerOn(socket: Socket): void {
  const ear = new Ear((bytes) => {
    for (let at = 0; at + 4 <= bytes.length;) {
      const end = at + 4 + new DataView(bytes.buffer, bytes.byteOffset).getInt32(at)
      if (end < at || end > bytes.length) return
      const asked = askedIn(bytes.subarray(at, end))
      at = end
      const api = asked && apis.get(asked.apiKey)
      const response = talk[asked?.apiKey ?? -1]?.[1]
      if (asked === undefined || api === undefined || response === undefined) continue
      const [oldest, newest] = api.versions
      if (asked.apiVersion < oldest || asked.apiVersion > newest) continue
      socket.write(encodeResponse(api, asked, response as never))
    }
  })
  socket.start(ear, ear)
}

/** Opens a connection and sends every request once; returns the receiver of the responses. */
function ask({ kernel, network }: ReturnType<typeof openWorld>): Ear {
  const ear = new Ear()
  network.door('client-1').connect(
    { host: 'broker-1', port: 9092 },
    {
      failed: () => {},
      connected: (socket) => {
        socket.start(ear, ear)
        kernel.plan(60_000, () => socket.end())
        for (const [key, [request]] of Object.entries(talk)) {
          const options = {
            apiVersion: VERSIONS[Number(key)] ?? 0,
            correlationId: 1,
            clientId: 'a',
          }
          const api = apis.get(Number(key))
          if (api !== undefined) socket.write(encodeRequest(api, options, request as never))
        }
      },
    },
  )
  for (const { from, to } of LINKS.slice(2)) {
    const link = { from, to, plane: 'peer' } as const
    network.judge({ link, apiKey: 1, direction: 'request', sizeBytes: 200 })
  }
  return ear
}

/** All combinations of choices and flags, with strong values for numbers. */
function paramsOf(kind: AnyFaultKind): Record<string, unknown>[] {
  let all: Record<string, unknown>[] = [{}]
  for (const [name, range] of Object.entries(kind.params)) {
    const values =
      range.type === 'choice'
        ? range.of
        : range.type === 'flag'
          ? [true, false]
          : [STRONG[name] ?? range.max]
    all = all.flatMap((params) => values.map((value) => ({ ...params, [name]: value })))
  }
  return all
}

function targetOf({ aims }: AnyFaultKind): Target {
  if (aims === 'calls') return { calls: { api: 'any' } }
  if (aims === 'links') return { links: { from: { clients: 'all' }, to: { broker: 1 } } }
  return { broker: 1 }
}

const kinds = faultKinds.filter(({ family }) => family === 'network' || family === 'protocol')

t.equal(kinds.length, 44)

for (const kind of kinds) {
  for (const params of paramsOf(kind)) {
    t.test(`${kind.id} ${kind.name} ${JSON.stringify(params)}`, async (t) => {
      const world = openWorld()
      const { kernel } = world
      const healthy = ask(world)
      kernel.run(50)
      const fired: string[] = []
      const fault: BegunFault<unknown> = {
        id: 'F1',
        params,
        target: targetOf(kind),
        random: kernel.random('fault/F1'),
        fired: (where) => void fired.push(where),
        brokers: () => [1],
        links: () => LINKS,
      }
      const heal = kind.begin(world.world, fault)
      for (let turn = 0; turn < 40; turn++) {
        ask(world)
        kernel.run(50)
      }
      const late = fired.length
      t.ok(late > 0, 'it acted')
      t.match(fired[0], /^(client|broker)-\d > (broker|client)-\d/)
      heal?.()
      kernel.run(70_000)
      const before = fired.length
      const after = ask(world)
      kernel.run(1_000)
      t.equal(fired.length, before, 'it has stopped acting')
      t.equal(after.bytes, healthy.bytes, 'the network has recovered')
    })
  }
}

t.test('healing fewer-versions resets the connections that know the fewer versions', async (t) => {
  const leftAfter = (client: number) => {
    const world = openWorld()
    const heal = faultKind('fewer-versions')?.begin(world.world, {
      ...{ id: 'F1', params: { how: 'oldest', apiKey: 3 }, random: world.kernel.random('F1') },
      target: { calls: { api: 'ApiVersions', client } },
      fired: () => {},
      brokers: () => [1],
      links: () => [],
    })
    ask(world)
    world.kernel.run(20)
    heal?.()
    world.kernel.run(20)
    return world.network.connections().length
  }
  t.equal(leftAfter(1), 0)
  t.equal(leftAfter(2), 1, 'the fault was aimed at another client')
})

t.test('a call target selects an API, a client, and every n-th match', async (t) => {
  const hits = (calls: CallTarget, kind = 'K07') => {
    const world = openWorld()
    const fired: string[] = []
    faultKind(kind)?.begin(world.world, {
      ...{ id: 'F1', params: { ms: 10 }, target: { calls }, random: world.kernel.random('F1') },
      fired: (where) => void fired.push(where),
      brokers: () => [1],
      links: () => [],
    })
    for (let turn = 0; turn < 6; turn++) {
      ask(world)
      world.kernel.run(100)
    }
    return fired
  }
  t.same(new Set(hits({ api: 'Heartbeat' })), new Set(['client-1 > broker-1, Heartbeat']))
  t.equal(hits({ api: 'Heartbeat', eachNth: 3 }).length, 2)
  t.equal(hits({ api: 'Heartbeat', nth: 4 }).length, 1)
  t.equal(hits({ api: 'any', client: 2 }).length, 0)
  t.match(hits({ api: 'Produce' }, 'K13')[0], /Metadata/, "the fault's own API takes precedence")
  t.throws(() => hits({ api: 'Nothing' }), /no API is called Nothing/)
})
