// Connections of misbehaving or idle clients: counted, logged once, and closed in time.
import type { Receiver, Socket, SocketEvents } from '@actorlog/io-interfaces'
import { encodeRequest, errorCodes } from '@actorlog/protocol'
import { metadataApi } from '@actorlog/protocol/client'
import { ActorKit } from '@actorlog/runtime/testing'
import type { LogLine } from '@actorlog/telemetry'
import t from 'tap'
import type { ApiHandler } from '../api/api.ts'
import { viewOf } from '../api/fixtures/small-cluster.ts'
import { handlerOf } from '../api/index.ts'
import { ClientFaults, FaultLog } from './client-faults.ts'
import { ConnectionActor } from './connection.ts'
import { Idleness } from './idleness.ts'
import { SCRATCH_BYTES } from './intake.ts'
import { Nursery } from './nursery.ts'

const IDLE_MS = 600_000

/** The client's end of a socket. */
class Peer implements Socket {
  readonly remote = { host: '10.0.0.7', port: 4711 }
  pendingBytes = 0
  takesAnswers = true
  isClosed = false
  isEnded = false
  isRead = true
  answers = 0
  #receiver: Receiver | undefined
  #events: SocketEvents | undefined

  start(receiver: Receiver, events: SocketEvents): void {
    this.#receiver = receiver
    this.#events = events
  }

  sends(bytes: Uint8Array): void {
    this.#receiver?.buffer().set(bytes)
    this.#receiver?.received(bytes.length)
  }

  saysNoMore(): void {
    this.#events?.ended?.()
  }

  leaves(code?: string): void {
    this.#events?.closed(code)
  }

  takes(bytes: number = this.pendingBytes): void {
    this.pendingBytes -= bytes
    if (this.pendingBytes === 0) this.#events?.drained()
  }

  write(parts: readonly Uint8Array[]): void {
    this.answers++
    if (!this.takesAnswers) for (const part of parts) this.pendingBytes += part.length
  }

  pause(): void {
    this.isRead = false
  }

  resume(): void {
    this.isRead = true
  }

  end(): void {
    this.isEnded = true
  }

  destroy(): void {
    this.isClosed = true
  }
}

/** A broker's log lines and fault counters, and connections to it. */
function broker() {
  const lines: LogLine[] = []
  const counted = new Map<string, number>()
  const count = (name: string, by = 1) => void counted.set(name, (counted.get(name) ?? 0) + by)
  const clock = { now: 0, timestamp: 0, count }
  const faults = new FaultLog(clock as never, (line) => lines.push(line))
  let ended = 0
  const connect = (serving = handlerOf) => {
    const peer = new Peer()
    const arena = { allocate: () => undefined, blockOf: () => undefined }
    const actor = new ConnectionActor({
      socket: peer,
      id: 1,
      view: viewOf(),
      scratch: new Uint8Array(SCRATCH_BYTES),
      nursery: new Nursery(arena),
      handlerOf: serving,
      faults,
      idleness: new Idleness(),
      ended: () => ended++,
    })
    const kit = new ActorKit<object>(actor as never)
    return { peer, kit }
  }
  return { lines, counted, clock, faults, connect, ended: () => ended }
}

function frame(...bytes: number[]): Uint8Array {
  return Uint8Array.of(0, 0, 0, bytes.length, ...bytes)
}

function metadataOf(...topics: string[]): Uint8Array {
  const options = { apiVersion: 9, correlationId: 1, clientId: 'web-1' }
  const request = { topics: topics.map((name) => ({ name })), allowAutoTopicCreation: false }
  return Buffer.concat(encodeRequest(metadataApi, options, request))
}

const CUT: Readonly<Record<string, Uint8Array>> = {
  malformed_frame: Uint8Array.of(0x7f, 0xff, 0xff, 0xff),
  malformed_request: frame(0, 3, 0),
  unknown_api: frame(3, 0xe7, 0, 0, 0, 0, 0, 1, 0, 0),
  unsupported_version: frame(0, 3, 0, 99, 0, 0, 0, 1, 0, 0, 0),
}

for (const [kind, bytes] of Object.entries(CUT)) {
  t.test(`${kind}: counted, logged, and disconnected`, async (t) => {
    const { lines, counted, connect, ended } = broker()
    const { peer, kit } = connect()
    peer.sends(bytes)
    t.ok(peer.isClosed)
    t.equal(counted.get(`bad_input.${kind}`), 1)
    t.equal(kit.counted.get('connections.cut'), 1)
    t.match(lines, [{ level: 'warn', event: kind, fields: { peer: '10.0.0.7:4711' } }])
    kit.signal({ type: 'stopping' })
    t.equal(ended(), 1)
  })
}

t.test('the warning about a TLS client on a plain port names TLS', async (t) => {
  const { lines, connect } = broker()
  connect().peer.sends(Uint8Array.of(0x16, 3, 1, 1))
  t.match(lines, [{ event: 'malformed_frame', message: /a TLS handshake on a port without TLS/ }])
})

t.test('strings are limited to Kafka’s maximum, even in compact encoding', async (t) => {
  const { counted, connect } = broker()
  const { peer } = connect()
  peer.sends(metadataOf('x'.repeat(32_767)))
  t.notOk(peer.isClosed)
  peer.sends(metadataOf('x'.repeat(32_768)))
  t.ok(peer.isClosed)
  t.equal(counted.get('bad_input.malformed_request'), 1)
})

t.test('an error response is counted each time, and logged once', async (t) => {
  const { lines, counted, clock, connect } = broker()
  const { peer } = connect()
  for (clock.now of [0, 5_000, 6_000]) peer.sends(metadataOf('nobodys', 'no body'))
  t.notOk(peer.isClosed)
  t.equal(counted.get('bad_input.unknown_topic_or_partition'), 3)
  t.equal(counted.get('bad_input.invalid_topic_exception'), 3)
  t.match(lines, [
    { message: 'INVALID_TOPIC_EXCEPTION: Metadata of no body' },
    {
      component: 'kafka.request.logger',
      message: 'UNKNOWN_TOPIC_OR_PARTITION: Metadata of nobodys',
      fields: { client: 'web-1' },
    },
  ])
  t.equal(lines.length, 2)
})

t.test('asking once whether a topic exists, as before creating it, is not logged', async (t) => {
  const { lines, connect } = broker()
  const { peer } = connect()
  for (const name of ['first', 'second']) peer.sends(metadataOf(name))
  t.same(lines, [])
})

t.test('an unknown topic that a client gets over is counted, and not logged', async (t) => {
  const { counted, lines, clock, faults } = broker()
  const client = new ClientFaults(faults, 'peer')
  for (clock.now of [0, 4_999])
    client.reportError(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, 'orders-0')
  for (clock.now of [0, 60_000]) client.reportError(errorCodes.UNKNOWN_TOPIC_ID, 'orders-0')
  t.same([[...counted.values()], lines], [[2, 2], []])
})

t.test('an error for a client that has closed its connection is not logged', async (t) => {
  const { counted, lines, faults } = broker()
  const client = new ClientFaults(faults, 'peer')
  client.isGone = true
  client.reportError(errorCodes.INVALID_REQUEST, 'orders-0')
  t.same([counted.size, lines], [1, []])
})

t.test('errors that the client did not cause are neither counted nor logged', async (t) => {
  const { counted, lines, faults } = broker()
  new ClientFaults(faults, 'peer').reportError(errorCodes.NOT_LEADER_OR_FOLLOWER, 'orders-0')
  t.same([counted.size, lines.length], [0, 0])
})

t.test(
  'the same fault on many connections is logged a few times, with the number withheld',
  async (t) => {
    const { lines, counted, clock, connect } = broker()
    const bad = CUT['unknown_api'] as Uint8Array
    for (let n = 0; n < 50; n++) connect().peer.sends(bad)
    t.equal(counted.get('bad_input.unknown_api'), 50)
    t.equal(lines.length, 20)
    clock.now = 60_000
    connect().peer.sends(bad)
    t.match(lines[20]?.fields, { withheld: 30 })
  },
)

t.test('an idle connection is closed without a log line', async (t) => {
  const { lines, connect } = broker()
  const { peer, kit } = connect()
  kit.advance(IDLE_MS / 2)
  peer.sends(metadataOf('orders'))
  kit.endTurn()
  kit.advance(IDLE_MS - 1)
  t.notOk(peer.isClosed, 'counted from the last request')
  kit.advance(1)
  t.ok(peer.isClosed)
  t.equal(kit.counted.get('connections.idle'), 1)
  t.equal(lines.length, 0)
})

t.test('an incomplete frame is reported when the connection times out', async (t) => {
  const { lines, counted, connect } = broker()
  const { peer, kit } = connect()
  peer.sends(metadataOf('orders').subarray(0, 9))
  kit.advance(IDLE_MS)
  t.ok(peer.isClosed)
  t.equal(counted.get('bad_input.unfinished_frame'), 1)
  t.match(lines, [{ event: 'unfinished_frame', message: /incomplete request for 600000 ms/ }])
})

t.test(
  'a client that reads no responses gets backpressure, is reported as slow, and closed',
  async (t) => {
    const { lines, counted, connect } = broker()
    const { peer, kit } = connect()
    peer.takesAnswers = false
    const ask = () => {
      peer.sends(metadataOf(...Array.from({ length: 500 }, (_, n) => `${'t'.repeat(200)}${n}`)))
      kit.endTurn()
    }
    while (peer.isRead) ask()
    kit.advance(9_999)
    t.notOk(counted.has('bad_input.slow_reader'))
    kit.advance(1)
    t.equal(counted.get('bad_input.slow_reader'), 1)
    peer.takes()
    t.ok(peer.isRead, 'reads resume after it has caught up')
    while (peer.isRead) ask()
    kit.advance(2 * IDLE_MS)
    t.ok(peer.isClosed, 'no progress for a long time')
    t.equal(lines.filter(({ event }) => event === 'slow_reader').length, 1)
  },
)

t.test('a slow client retains only the memory of responses it has not read', async (t) => {
  let held = 0
  const block = { bytes: new Uint8Array(1), retain: () => {}, release: () => void held-- }
  const metadata = handlerOf(metadataApi.key) as ApiHandler
  const lending: ApiHandler = {
    ...metadata,
    scatter(request, view, caller) {
      if (caller.hold(block)) held++
      return metadata.scatter(request, view, caller)
    },
  }
  const { peer, kit } = broker().connect(() => lending)
  peer.takesAnswers = false
  const ask = () => {
    peer.sends(metadataOf('orders'))
    kit.endTurn()
  }
  ask()
  const answerBytes = peer.pendingBytes
  for (let n = 0; n < 10; n++) {
    ask()
    t.equal(held, 2, 'one being sent, and the next')
    peer.takes(answerBytes)
  }
  ask()
  peer.takes(answerBytes / 2)
  ask()
  t.equal(held, 3, 'a partly sent one counts, too')
  peer.leaves()
  t.equal(held, 0)
})

t.test('a client that half-closes still gets its response', async (t) => {
  const metadata = handlerOf(metadataApi.key) as ApiHandler
  const asking: ApiHandler = {
    ...metadata,
    scatter: (request, view, caller) => ({
      asks: [{ to: {} as never, message: { type: 'slow' } }],
      gather: () => metadata.scatter(request, view, caller) as never,
    }),
  }
  const { peer, kit } = broker().connect(() => asking)
  peer.sends(metadataOf('orders'))
  peer.saysNoMore()
  t.notOk(peer.isEnded)
  kit.answer(kit.asked[0] as never, {})
  t.notOk(peer.isEnded)
  kit.endTurn()
  t.same([peer.answers, peer.isEnded, peer.isClosed], [1, true, false])
})

t.test('a lost connection is counted, and logged if it timed out', async (t) => {
  const { lines, connect } = broker()
  for (const code of ['ECONNRESET', 'EPIPE', 'ETIMEDOUT', undefined]) {
    const { peer, kit } = connect()
    peer.leaves(code)
    t.equal(kit.counted.get('connections.lost'), code === undefined ? undefined : 1)
  }
  t.match(lines, [{ event: 'half_open', message: 'connection lost: ETIMEDOUT' }])
  t.equal(lines.length, 1)
})

t.test('bytes received with a full mailbox are processed with the next message', async (t) => {
  const { counted, connect } = broker()
  const { peer, kit } = connect()
  kit.isFull = true
  peer.sends(metadataOf('nobodys'))
  t.equal(counted.size, 0)
  kit.isFull = false
  peer.takes()
  t.equal(counted.get('bad_input.unknown_topic_or_partition'), 1)
})

t.test('a disconnect with a full mailbox is processed with the next message', async (t) => {
  const { connect, ended } = broker()
  const { peer, kit } = connect()
  kit.isFull = true
  peer.leaves()
  t.equal(ended(), 0)
  kit.isFull = false
  peer.takes()
  t.equal(ended(), 1)
  t.ok(kit.takeEffects().some(({ type }) => type === 'stopped'))
})

t.test(
  'requests sent at once wait while their answers pile up, and are all answered',
  async (t) => {
    const metadata = handlerOf(metadataApi.key) as ApiHandler
    const topic = { errorCode: 0, name: 't'.repeat(30_000), isInternal: false, partitions: [] }
    let served = 0
    const large: ApiHandler = {
      ...metadata,
      scatter() {
        served++
        return { answer: { throttleTimeMs: 0, brokers: [], topics: new Array(100).fill(topic) } }
      },
    }
    const { peer, kit } = broker().connect(() => large)
    peer.takesAnswers = false
    peer.sends(Buffer.concat(new Array(10).fill(metadataOf('orders'))))
    peer.saysNoMore()
    kit.endTurn()
    kit.advance(1)
    t.same([served, peer.isRead, peer.isEnded], [3, false, false], '3 MB each, up to 8 MiB')
    for (let round = 0; round < 4; round++) {
      peer.takes()
      kit.advance(1)
      kit.endTurn()
    }
    t.same([served, peer.isEnded], [10, true])
  },
)

t.test(
  'a throttled client is answered at once, and its next request after the throttle time',
  async (t) => {
    let served = 0
    const { peer, kit } = broker().connect((apiKey) => {
      const handler = handlerOf(apiKey) as ApiHandler
      return {
        ...handler,
        scatter(request, view, caller) {
          served++
          caller.throttle?.(500)
          return handler.scatter(request, view, caller)
        },
      }
    })
    peer.sends(Buffer.concat([metadataOf('orders'), metadataOf('orders')]))
    kit.advance(499)
    t.same([served, peer.isRead], [1, false])
    kit.advance(1)
    t.equal(served, 2)
    kit.advance(500)
    t.ok(peer.isRead)
  },
)
