// The simulated network passes the suite for sockets, keeps streams intact under any combination of fates, and breaks
// connections as real networks do.
import type { NetworkPlan } from '@actorlog/chaos/plan'
import type { Segment, SegmentFate } from '@actorlog/chaos/world'
import { type Socket, type SocketEvents, type Sockets, socketsSuite } from '@actorlog/io-interfaces'
import * as fc from 'fast-check'
import t from 'tap'
import { TestKernel } from '../testing/test-kernel.ts'
import type { NetworkPart } from '../world/parts.ts'
import { regionSockets } from './region-sockets.ts'
import { openNetwork } from './simulated-network.ts'

const CALM: NetworkPlan = { delayMsMin: 1, delayMsMax: 2, slowRate: 0, segmentBytesMax: 0 }
const ROUGH: NetworkPlan = { delayMsMin: 0, delayMsMax: 5, slowRate: 0.2, segmentBytesMax: 700 }
const AT = { host: 'broker-1', port: 9092 }

class Inbox implements SocketEvents {
  readonly bytes: number[] = []
  readonly ends: (string | undefined)[] = []
  readonly #memory = new Uint8Array(64)
  buffer(): Uint8Array {
    return this.#memory
  }
  received(length: number): void {
    for (const byte of this.#memory.subarray(0, length)) this.bytes.push(byte)
  }
  drained(): void {}
  closed(code?: string): void {
    this.ends.push(code ?? 'closed')
  }
}

interface Pair {
  readonly kernel: TestKernel
  readonly network: NetworkPart
  readonly client: Socket
  readonly broker: Socket
  readonly atClient: Inbox
  readonly atBroker: Inbox
}

/** A client and a broker with an open connection. */
function pairOf(plan: NetworkPlan = CALM, seed = 1): Pair {
  const kernel = new TestKernel(seed)
  const network = openNetwork(kernel, plan)
  let client: Socket | undefined
  let broker: Socket | undefined
  listen(network.door('broker-1'), (socket) => {
    broker = socket
  })
  connect(network, (socket) => {
    client = socket
  })
  kernel.run(200)
  if (client === undefined || broker === undefined) throw new Error('not connected')
  const [atClient, atBroker] = [new Inbox(), new Inbox()]
  client.start(atClient, atClient)
  broker.start(atBroker, atBroker)
  return { kernel, network, client, broker, atClient, atBroker }
}

function listen(door: Sockets, accepted: (socket: Socket) => void): void {
  door.listen(AT, { listening: () => {}, accepted, failed: () => {} })
}

function connect(
  network: NetworkPart,
  connected: (socket: Socket) => void,
  failed: (code: string) => void = () => {},
): void {
  network.door('client-1').connect(AT, { connected, failed })
}

function counting(length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, at) => at & 255)
}

for (const [name, plan] of Object.entries({ calm: CALM, rough: ROUGH })) {
  for (const promise of socketsSuite) {
    t.test(`${name}: ${promise.name}`, async (t) => {
      const kernel = new TestKernel()
      const outcomes: (string | undefined)[] = []
      const door = openNetwork(kernel, plan).door('broker-1')
      promise.run(door, '127.0.0.1', (problem) => outcomes.push(problem))
      kernel.run(600_000)
      t.same(outcomes, [undefined])
    })
  }
}

for (const promise of socketsSuite) {
  t.test(`with delayed regions: ${promise.name}`, async (t) => {
    const kernel = new TestKernel()
    const outcomes: (string | undefined)[] = []
    const door = regionSockets(openNetwork(kernel, CALM).door('broker-1'), {
      random: kernel.random('regions'),
      later: (us, event) => kernel.plan(us, event),
      sent: () => {},
    })
    promise.run(door, '127.0.0.1', (problem) => outcomes.push(problem))
    kernel.run(600_000)
    t.same(outcomes, [undefined])
  })
}

const fates = fc.oneof(
  { weight: 4, arbitrary: fc.constant(undefined) },
  fc.record({ type: fc.constant('delay' as const), ms: fc.integer({ min: 0, max: 40 }) }),
  fc.record({
    type: fc.constant('slice' as const),
    sizeBytes: fc.integer({ min: 1, max: 9 }),
    gapMs: fc.integer({ min: 0, max: 3 }),
  }),
  fc.constant({ type: 'hold' as const }),
)

t.test('a stream keeps its order and every byte, whatever delays its segments', async (t) => {
  const written = fc.array(fc.integer({ min: 1, max: 3_000 }), { minLength: 1, maxLength: 12 })
  await fc.assert(
    fc.property(fc.array(fates, { maxLength: 40 }), written, fc.nat(), (drawn, sizes, seed) => {
      const { kernel, network, client, atBroker } = pairOf(ROUGH, seed)
      let asked = 0
      const remove = network.segments.add(() => drawn[asked++])
      const sent = counting(sizes.reduce((sum, size) => sum + size, 0))
      let at = 0
      for (const size of sizes) {
        client.write([sent.subarray(at, at + size)])
        at += size
        kernel.run(3)
      }
      client.end()
      kernel.run(1_000)
      remove()
      kernel.run(10_000)
      return (
        Buffer.compare(Buffer.from(atBroker.bytes), sent) === 0 && atBroker.ends.join() === 'closed'
      )
    }),
    { numRuns: 150 },
  )
  t.pass('150 runs')
})

t.test('sliced segments arrive immediately once the rule is removed', async (t) => {
  const { kernel, network, client, atBroker } = pairOf()
  const remove = network.segments.add(() => ({ type: 'slice', sizeBytes: 10, gapMs: 50 }))
  client.write([counting(200)])
  client.write([counting(200)])
  kernel.run(210)
  t.equal(atBroker.bytes.length, 50)
  remove()
  kernel.run(5)
  t.same(atBroker.bytes, [...counting(200), ...counting(200)])
})

t.test('a network partition holds bytes and connection attempts until it heals', async (t) => {
  const { kernel, network, client, atBroker } = pairOf()
  const removals = [
    network.segments.add(() => ({ type: 'hold' })),
    network.attempts.add(() => ({ type: 'stall', ms: 60_000 })),
  ]
  const seen: string[] = []
  const say = (what: string) => (code: unknown) =>
    void seen.push(`${what} ${typeof code === 'string' ? code : ''}`)
  connect(network, say('connected'), say('failed'))
  client.write([counting(100)])
  kernel.run(5_000)
  t.same([atBroker.bytes.length, seen.length, client.pendingBytes], [0, 0, 0])
  for (const remove of removals) remove()
  kernel.run(10)
  t.same([atBroker.bytes.length, seen], [100, ['connected ']])
})

t.test('a one-way partition does not affect the other direction', async (t) => {
  const { kernel, network, client, broker, atClient, atBroker } = pairOf()
  network.segments.add(({ link }) => (link.from === 'client-1' ? { type: 'hold' } : undefined))
  client.write([counting(10)])
  broker.write([counting(20)])
  kernel.run(100)
  t.same([atBroker.bytes.length, atClient.bytes.length], [0, 20])
})

t.test('a connection attempt is refused or times out', async (t) => {
  const { kernel, network } = pairOf()
  const failures: string[] = []
  const failed = (code: string) => void failures.push(code)
  const ignore = () => {}
  const refused = network.attempts.add(() => ({ type: 'refuse', code: 'ENOTFOUND' }))
  connect(network, ignore, failed)
  kernel.run(100)
  refused()
  network.attempts.add(() => ({ type: 'stall', ms: 50 }))
  connect(network, ignore, failed)
  kernel.run(100)
  t.same(failures, ['ENOTFOUND', 'ETIMEDOUT'])
})

for (const from of ['client-1', 'broker-1']) {
  const onlyOnce = (fate: SegmentFate) => {
    let isSpent = false
    return ({ link }: Segment) => {
      if (isSpent || link.from !== from) return undefined
      isSpent = true
      return fate
    }
  }

  t.test(`a reset of data from ${from} reaches both ends, after all earlier data`, async (t) => {
    const { kernel, network, client, broker, atClient, atBroker } = pairOf()
    network.segments.add(onlyOnce({ type: 'reset', afterBytes: 7 }))
    const [writer, reader] = from === 'client-1' ? [client, atBroker] : [broker, atClient]
    writer.write([counting(50)])
    writer.write([counting(50)])
    kernel.run(100)
    t.equal(reader.bytes.length, 7)
    t.same([atClient.ends, atBroker.ends], [['ECONNRESET'], ['ECONNRESET']])
    t.same(network.connections(), [])
  })

  t.test(`data from ${from} is dropped silently`, async (t) => {
    const { kernel, network, client, broker, atClient, atBroker } = pairOf()
    network.segments.add(onlyOnce({ type: 'vanish' }))
    const [writer, reader] = from === 'client-1' ? [client, atBroker] : [broker, atClient]
    const [other, back] = from === 'client-1' ? [broker, atClient] : [client, atBroker]
    writer.write([counting(300_000)])
    other.write([counting(30)])
    kernel.run(60_000)
    t.same([reader.bytes.length, back.bytes.length], [0, 30])
    t.ok(writer.pendingBytes > 0, 'the window is full')
    t.same([...atClient.ends, ...atBroker.ends], [])
    kernel.run(1_000_000)
    t.same([...atClient.ends, ...atBroker.ends], ['ETIMEDOUT'], 'the sender times out')
  })
}

t.test('bytes can be replaced, and an injected reset reaches both ends', async (t) => {
  const { kernel, network, client, atClient, atBroker } = pairOf()
  const remove = network.segments.add(() => ({ type: 'replace', bytes: Uint8Array.of(1, 2, 3) }))
  client.write([counting(2)])
  kernel.run(10)
  remove()
  client.write([counting(1)])
  kernel.run(10)
  t.same(atBroker.bytes, [1, 2, 3, 0])
  const [open] = network.connections()
  t.match(open, { link: { from: 'client-1', to: 'broker-1', plane: 'client' } })
  t.ok(network.reset(open?.connection ?? 0))
  t.notOk(network.reset(open?.connection ?? 0))
  kernel.run(10)
  t.same([atClient.ends, atBroker.ends], [['ECONNRESET'], ['ECONNRESET']])
})

t.test('a party that leaves resets its connections and receives nothing more', async (t) => {
  const { kernel, network, client, atClient, atBroker } = pairOf()
  const door = network.door('broker-1')
  network.leave('broker-1')
  kernel.run(10)
  t.same([atClient.ends, atBroker.ends], [['ECONNRESET'], []])
  client.write([counting(5)])
  const seen: string[] = []
  listen(door, () => seen.push('accepted by the dead'))
  connect(
    network,
    () => seen.push('connected'),
    (code) => seen.push(code),
  )
  kernel.run(10)
  t.same(seen, ['ECONNREFUSED'])
  listen(network.door('broker-1'), () => seen.push('accepted'))
  connect(network, () => seen.push('connected'))
  kernel.run(10)
  t.same(seen.slice(1), ['accepted', 'connected'])
})

t.test('a frozen party receives pending data when it thaws, up to its window size', async (t) => {
  const { kernel, network, client, atClient, atBroker } = pairOf()
  network.freeze('broker-1')
  let connected = 0
  connect(network, () => connected++)
  client.write([counting(300_000)])
  kernel.run(1_000)
  t.equal(connected, 1, 'the system accepts the connection')
  t.same([atBroker.bytes.length, client.pendingBytes], [0, 300_000 - 256 * 1024])
  network.thaw('broker-1')
  kernel.run(1_000)
  t.same([atBroker.bytes.length, client.pendingBytes, atClient.ends], [300_000, 0, []])
})

t.test('a connection attempt is retried while the backlog is full, and times out', async (t) => {
  const { kernel, network } = pairOf()
  network.freeze('broker-1')
  const seen = { connected: 0, ETIMEDOUT: 0 }
  const knock = (times: number) => {
    for (let count = 0; count < times; count++)
      connect(
        network,
        () => seen.connected++,
        (code) => seen[code as 'ETIMEDOUT']++,
      )
  }
  knock(600)
  kernel.run(900)
  t.ok(seen.connected < 600, 'the backlog is full')
  network.thaw('broker-1')
  kernel.run(200)
  t.same(seen, { connected: 600, ETIMEDOUT: 0 })
  network.freeze('broker-1')
  knock(600)
  kernel.run(130_000)
  t.ok(seen.ETIMEDOUT > 0)
  t.equal(seen.connected + seen.ETIMEDOUT, 1_200, 'every attempt has a result')
})

t.test('messages between brokers are delayed, and subject to rules', async (t) => {
  const { network } = pairOf()
  const link = { from: 'broker-1', to: 'broker-2', plane: 'peer' } as const
  const message = { link, apiKey: 1, direction: 'request', sizeBytes: 100 } as const
  const usual = network.judge(message)
  t.ok(usual.copies === 1 && usual.delayMs >= 1 && usual.delayMs <= 2)
  const remove = network.peerMessages.add(() => ({ copies: 2, delayMs: 30, mayOvertake: true }))
  t.match(network.judge(message), { copies: 2, mayOvertake: true })
  t.ok(network.judge(message).delayMs >= 31)
  remove()
  t.equal(network.judge(message).copies, 1)
})

t.test('the same seed gives the same events', async (t) => {
  const run = () => {
    const { kernel, client } = pairOf(ROUGH, 42)
    client.write([counting(5_000)])
    kernel.run(1_000)
    return kernel.notes
  }
  t.same(run(), run())
  t.ok(run().length > 5)
})

t.test('without rules, a delivery takes one kernel event', async (t) => {
  const { kernel, client, atBroker } = pairOf()
  let plans = 0
  const plan = kernel.plan.bind(kernel)
  kernel.plan = (afterUs, run) => {
    plans++
    return plan(afterUs, run)
  }
  for (let i = 0; i < 100; i++) client.write([counting(10)])
  kernel.run(100)
  t.same([atBroker.bytes.length, plans], [1000, 100])
})
