// Which connections a broker accepts: none while it starts, and then up to its configured limits.
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { MemorySockets, type Socket } from '@actorlog/io-interfaces'
import { replay } from '@actorlog/metadata'
import { ActorKit } from '@actorlog/runtime/testing'
import t from 'tap'
import { IMAGE, viewOf } from '../api/fixtures/small-cluster.ts'
import { AcceptorActor, type AcceptorProtocol, type AcceptorReport } from './acceptor.ts'
import type { ConnectionProps } from './connection.ts'

const ADDRESS = { host: 'localhost', port: 9092 }

const STAYS = { isSentAway: false }
const GOES = { isSentAway: true }

function propsOf(spawned: { readonly props: unknown } | undefined): ConnectionProps {
  return spawned?.props as ConnectionProps
}

function settingsOf(given: Readonly<Record<string, string>>): BrokerSettings {
  return new BrokerSettings({ ...NO_LAYERS, fixed: new Map(Object.entries(given)) })
}

/** An acceptor, and clients that know whether they were disconnected. */
function broker(given: Readonly<Record<string, string>> = {}, image = IMAGE) {
  const sockets = new MemorySockets((run) => run())
  const view = { ...viewOf({ image }), settings: settingsOf(given) }
  const logged: string[] = []
  const actor = new AcceptorActor({
    listeners: [
      { name: 'PLAINTEXT', protocol: 'PLAINTEXT', advertisedHost: 'localhost', ...ADDRESS },
    ],
    view,
    opened: () => {},
    log: ({ message }) => logged.push(message),
  })
  const kit = new ActorKit<AcceptorProtocol>(actor as never, { sockets })
  const connect = (): { isSentAway: boolean } => {
    const client = { isSentAway: false }
    sockets.connect(ADDRESS, {
      connected: (socket: Socket) =>
        socket.start(
          { buffer: () => new Uint8Array(100), received: () => {} },
          {
            closed: () => {
              client.isSentAway = true
            },
            drained: () => {},
          },
        ),
      failed: () => {},
    })
    return client
  }
  const report = (): AcceptorReport => actor.inspect()
  const change = (next: Readonly<Record<string, string>>): void => {
    view.settings = settingsOf(next)
    kit.tell({ type: 'settingsChanged' })
  }
  /** Ends the connection of a client. */
  const leaves = (at: number): void => propsOf(kit.spawned[at]).ended()
  return { kit, connect, report, change, leaves, logged }
}

t.test('connections made during startup are served once the broker is ready', async (t) => {
  const { kit, connect, report } = broker()
  const early = connect()
  kit.advance(1_000)
  t.equal(kit.spawned.length, 0)
  kit.tell({ type: 'serve' })
  t.equal(kit.spawned.length, 1)
  connect()
  t.equal(kit.spawned.length, 2)
  kit.advance(10_000)
  t.notOk(early.isSentAway)
  t.equal(report().connections, 2)
})

t.test('a broker that does not become ready disconnects its clients', async (t) => {
  const { kit, connect, report } = broker()
  const clients = [connect(), connect()]
  kit.advance(2_000)
  t.ok(clients.every(({ isSentAway }) => isSentAway))
  t.equal(report().connections, 0)
  const next = connect()
  kit.advance(1_900)
  t.notOk(next.isSentAway)
  kit.signal({ type: 'stopping' })
  t.ok(next.isSentAway)
})

t.test(
  'max.connections: further clients wait until a connection closes or the limit is raised',
  async (t) => {
    const { kit, connect, report, change, leaves } = broker({ 'max.connections': '2' })
    kit.tell({ type: 'serve' })
    const clients = [connect(), connect(), connect(), connect()]
    t.equal(kit.spawned.length, 2)
    leaves(0)
    t.equal(kit.spawned.length, 3)
    change({ 'max.connections': '3' })
    t.equal(kit.spawned.length, 4)
    t.ok(clients.every(({ isSentAway }) => !isSentAway))
    t.equal(report().connections, 3)
    const backlog = Array.from({ length: 51 }, connect)
    t.same(backlog.map(({ isSentAway }) => isSentAway).lastIndexOf(false), 49, 'up to a limit')
  },
)

t.test('lowering max.connections closes the connections idle for longest', async (t) => {
  const { kit, connect, change } = broker()
  kit.tell({ type: 'serve' })
  for (const activeAt of [5, 3, 9, 4]) {
    connect()
    propsOf(kit.spawned.at(-1)).idleness.activeAt = activeAt
  }
  const refs = kit.spawned.map(({ ref }) => ref)
  change({ 'max.connections': '2' })
  const stopped = kit.takeEffects().flatMap((it) => (it.type === 'stopped' ? [it.ref] : []))
  t.same(stopped, [refs[1], refs[3]])
})

t.test('max.connections.per.ip: further clients of an address are disconnected', async (t) => {
  const { kit, connect, logged } = broker({ 'max.connections.per.ip': '2' })
  kit.tell({ type: 'serve' })
  t.same([connect(), connect(), connect()], [STAYS, STAYS, GOES])
  t.match(logged, [/max.connections.per.ip allows 2 from this address, which has 2 open/])
  const own = { 'max.connections.per.ip': '0', 'max.connections.per.ip.overrides': 'localhost:1' }
  const other = broker(own)
  other.kit.tell({ type: 'serve' })
  t.same([other.connect(), other.connect()], [STAYS, GOES])
  t.match(other.logged, [/max.connections.per.ip.overrides allows 1 /])
})

t.test(
  'max.connection.creation.rate: one second of connections at once, then an even rate',
  async (t) => {
    const { kit, connect } = broker({ 'max.connection.creation.rate': '4' })
    kit.tell({ type: 'serve' })
    kit.advance(10_000)
    for (let count = 0; count < 8; count++) connect()
    const served = [kit.spawned.length]
    for (let at = 0; at < 3; at++) {
      kit.advance(250)
      served.push(kit.spawned.length)
    }
    t.same(served, [5, 6, 7, 8])
  },
)

t.test('the quota connection_creation_rate holds in virtual time', async (t) => {
  const entity = [{ entityType: 'ip', entityName: null }]
  const body = { entity, key: 'connection_creation_rate', value: 5, remove: false }
  const image = replay(IMAGE, { ...IMAGE, records: [{ type: 'clientQuota', body }] })
  const { kit, connect } = broker({}, image)
  kit.tell({ type: 'serve' })
  const clients = Array.from({ length: 1000 }, () => {
    kit.advance(20)
    return connect()
  })
  const served = clients.filter((it) => !it.isSentAway).length
  t.ok(Math.abs(served / 100 - 1) <= 0.15, `${served} of 1000 clients in 20 s`)
})
