// Faults of a live cluster as users ask for them: their limits, their targets, and connections that are already in use.

import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'
import { Lab } from './fixtures/lab.ts'

const lab = await Lab.start({ http: true })
const { chaos } = lab.cluster
t.teardown(() => lab.close())
t.afterEach(() => chaos.healAll())

t.test('respond refuses so many requests of a topic and a client, and then ends', async (t) => {
  await lab.topic('other', [1])
  const error = 'INVALID_RECORD'
  const fault = await chaos.respond('Produce', {
    error,
    times: 2,
    topic: 'orders',
    clientId: 'lab',
  })
  const codes = [
    await lab.produce('other'),
    await lab.wire(1, 'stranger').produce(lab.batch),
    await lab.produce(),
    await lab.produce(),
    await lab.produce(),
  ].map(({ errorCode }) => errorCode)
  t.same(codes, [0, 0, 87, 87, 0])
  t.match(fault, { kind: 'refusal', target: 'Produce for orders from lab', fired: 2 })
  t.same(fault.places, ['clients > broker-1, Produce'])
  t.ok(await lab.seen(/^refusal-\d+ (injected|fired|healed)/, 3))
  t.same(chaos.list(), [])
})

t.test('a topic is also recognized by its id', async (t) => {
  const fault = await chaos.respond('Produce', { error: 'INVALID_RECORD', topic: 'orders' })
  const [{ id: topicId = '' } = {}] = await lab.cluster.admin.describeTopics(['orders'])
  const topicData = [{ topicId, partitionData: [{ index: 0, records: lab.batch }] }]
  const request = { transactionalId: null, acks: 1, timeoutMs: 1000, topicData }
  const { responses } = await lab.wire().call(0, 13, request)
  t.same([responses[0].partitionResponses[0].errorCode, fault.fired], [87, 1])
})

t.test('a refusal does not overtake the response to a request from before the fault', async (t) => {
  const wire = await lab.usedWire()
  const fetching = wire.fetch(await lab.end(), 60_000)
  await lab.usedWire()
  const fault = await chaos.respond('Metadata', { error: 'UNKNOWN_SERVER_ERROR', clientId: 'lab' })
  const refused = wire.metadata()
  await eventually(() => fault.fired > 0)
  await lab.produce()
  t.ok((await fetching).responses[0].partitions[0].records.length > 0)
  t.equal((await refused).topics[0].errorCode, -1)
  t.same(wire.ids, [1, 2, 3])
})

t.test('a fault may begin and end at any byte of a request', async (t) => {
  const wire = await lab.usedWire()
  for (const at of [1, 3, 4, 5, 13]) {
    let rest: Buffer = Buffer.alloc(0)
    const straddling = wire.call(18, 0, {}, (frame) => {
      rest = frame.subarray(at)
      wire.socket.write(frame.subarray(0, at))
    })
    await lab.usedWire()
    const fault = await chaos.respond('Metadata', {
      error: 'UNKNOWN_SERVER_ERROR',
      clientId: 'lab',
    })
    wire.socket.write(rest)
    t.equal((await straddling).errorCode, 0)
    t.equal((await wire.metadata()).topics[0].errorCode, -1)
    await fault.heal()
    for (let round = 0; round < 3; round++) t.equal((await wire.metadata()).topics[0].errorCode, 0)
  }
})

t.test(
  'a fault with a duration heals by itself, and leaves other faults of its link',
  async (t) => {
    const long = await chaos.link('clients', 2).cut()
    const short = await chaos.link('clients', 2).cut({ for: '20ms' })
    t.ok(await eventually(() => !short.isActive))
    const request = lab.wire(2).versions()
    t.ok(await eventually(() => long.fired > 0))
    t.same(chaos.list(), [long])
    await long.heal()
    t.equal((await request).errorCode, 0)
  },
)

t.test("a fault gives a topic's own setting back", async (t) => {
  await lab.cluster.admin.deleteTopics(['other'])
  const change = { name: 'segment.ms', operation: 'set', value: '123456' } as const
  await lab.cluster.admin.alterConfigs({ type: 'topic', name: 'orders' }, [change])
  const fault = await chaos.inject({ kind: 'roll-storm', params: { segmentMs: 50 } })
  t.ok(await eventually(async () => (await lab.setting('segment.ms')) === '50'))
  await fault.heal()
  t.ok(await eventually(async () => (await lab.setting('segment.ms')) === '123456'))
})

t.test('what cannot be injected is refused with the reason', async (t) => {
  const refusals = [
    [{ kind: 'bit-rot' }, 'SIMULATION_ONLY', /damages stored data/],
    [{ kind: 'kil' }, 'INVALID_ARGUMENT', /kill/],
    [{ kind: 'kill', target: 'broker-9' }, 'UNKNOWN_BROKER', /has 1, 2, 3/],
    [{ kind: 'kill', target: 'leader of nothing-0' }, 'UNKNOWN_TARGET', /nothing/],
    [{ kind: 'kill', times: 2 }, 'INVALID_ARGUMENT', /times/],
    [{ kind: 'drop', params: { rate: 10 } }, 'INVALID_ARGUMENT', /params.rate/],
    [{ kind: 'delay', params: { ms: -1 } }, 'INVALID_ARGUMENT', /params.ms/],
    [{ kind: 'delay', params: { speed: 1 } }, 'INVALID_ARGUMENT', /speed/],
    [
      { kind: 'reset', target: { links: { from: 'broker-1', to: 'all' } } },
      'INVALID_ARGUMENT',
      /bytes/,
    ],
    [{ kind: 'late-answers', target: 'client-3' }, 'INVALID_ARGUMENT', /number its clients/],
  ] as const
  for (const [spec, code, message] of refusals)
    await t.rejects(chaos.inject(spec), { code, message })
  t.same(chaos.list(), [])
})

t.test('HTTP and the library share one list', async (t) => {
  const { url, token } = lab.cluster.http
  const call = async (method: string, path: string, body?: object) => {
    const headers = { authorization: `Bearer ${token}` }
    const response = await fetch(`${url}/v1${path}`, {
      method,
      headers,
      body: JSON.stringify(body),
    })
    return { status: response.status, ...((await response.json()) as { id?: string }) }
  }
  const { id } = await call('POST', '/faults', { kind: 'skew', target: 'broker-2' })
  const paused = await chaos.pause(3)
  t.match(await call('GET', '/faults'), { faults: [{ id }, { id: paused.id, target: 'broker-3' }] })
  t.match(await call('DELETE', `/faults/${id}`), { status: 200, isActive: false })
  t.match(await call('GET', `/faults/${id}`), { status: 200, isActive: false })
  t.match(await call('DELETE', '/faults/none'), { status: 404, code: 'UNKNOWN_FAULT' })
  t.match(await call('POST', '/faults', { kind: 'wipe' }), { status: 400, code: 'SIMULATION_ONLY' })
  t.match(await call('POST', '/faults', { kind: 'kill', at: 1 }), { error: 'at: unknown field' })
  await call('DELETE', '/faults')
  t.notOk(paused.isActive)
})

t.test('a seed repeats targets and parameters; closing ends all faults', async (t) => {
  const drawn = async (seed: number) => {
    await using cluster = await Cluster.start({ brokers: 3, seed })
    const faults = []
    for (const kind of ['skew', 'drift', 'stutter', 'flapping'])
      faults.push(await cluster.chaos.inject({ kind, for: '1h' }))
    return faults.map(({ target, params }) => ({ target, params }))
  }
  const first = await drawn(7)
  t.same(await drawn(7), first)
  t.notSame(await drawn(8), first)
})

t.test('all brokers come back after they were killed by separate faults', async (t) => {
  for (const id of [1, 2, 3]) await chaos.inject({ kind: 'kill', target: `broker-${id}` })
  await chaos.healAll()
  await lab.cluster.until.healthy()
  t.ok((await lab.end()) > 0)
})

t.test('faults of requests act above TLS, and find leaders in a secured cluster', async (t) => {
  await using cluster = await Cluster.start({ tls: true })
  await cluster.admin.createTopics({ name: 'orders', partitions: 1 })
  const target = { calls: { api: 'Produce', broker: 'leader of orders-0' } }
  const params = { error: 'NOT_LEADER_OR_FOLLOWER' }
  const fault = await cluster.chaos.inject({ kind: 'refusal', target, params, times: 2 })
  const { offset } = await cluster.producer().send('orders', { value: 'paid' })
  t.same([offset, fault.fired], [0n, 2])
})
