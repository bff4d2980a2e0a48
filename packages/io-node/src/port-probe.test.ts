// A program that answers on a port is noticed, and nothing else is taken for one.
import { once } from 'node:events'
import { type AddressInfo, createServer, Server, Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import t, { type Test } from 'tap'
import { expectNoListener } from './port-probe.ts'
import { NodeSockets } from './sockets.ts'

const hasIpv6 = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === '::1'),
)

async function otherProgram(t: Test, host: string): Promise<number> {
  const server = createServer((socket) => socket.resetAndDestroy())
  await once(server.listen(0, host), 'listening')
  t.teardown(() => void server.close())
  return (server.address() as AddressInfo).port
}

async function freePort(): Promise<number> {
  const server = createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

for (const [address, hosts] of [
  ['127.0.0.1', ['127.0.0.1', 'localhost', '0.0.0.0', '::', '']],
  ['::1', ['::1', 'localhost', '::', '', '0:0:0:0:0:0:0:1']],
] as const) {
  const skip = address === '::1' && !hasIpv6 && 'no IPv6'
  t.test(`a program at ${address} is noticed for each host that has it`, { skip }, async (t) => {
    const port = await otherProgram(t, address)
    for (const host of hosts)
      await t.rejects(expectNoListener(host, port), { code: 'EADDRINUSE', port }, host)
  })
}

t.test('a free port passes, and port 0 is not tried', async (t) => {
  await t.resolves(expectNoListener('localhost', await freePort()))
  const connects = t.capture(Socket.prototype, 'connect')
  await expectNoListener('localhost', 0)
  t.same(connects(), [])
})

t.test('an attempt leaves from the address that it goes to, so it stays here', async (t) => {
  const port = await freePort()
  const connects = t.capture(Socket.prototype, 'connect', Socket.prototype.connect)
  await expectNoListener('0.0.0.0', port)
  t.match(connects(), [{ args: [{ 0: { host: '127.0.0.1', localAddress: '127.0.0.1' } }] }])
})

t.test('a socket that is connected to itself is no program', async (t) => {
  const port = await freePort()
  const { connect } = Socket.prototype
  t.capture(Socket.prototype, 'connect', function (this: Socket, ...[all]: unknown[]) {
    const [options] = all as [object]
    return connect.call(this, { ...options, localPort: port } as never)
  } as never)
  await t.resolves(expectNoListener('127.0.0.1', port))
  const server = createServer()
  await t.resolves(once(server.listen(port, '127.0.0.1'), 'listening'))
  server.close()
})

t.test('silence leaves the decision to the bind', async (t) => {
  t.capture(Socket.prototype, 'connect', function (this: Socket) {
    return this
  })
  await t.resolves(expectNoListener('127.0.0.1', 1))
})

t.test('a listener that is closed during the attempt never opens', async (t) => {
  const port = await freePort()
  const listens = t.capture(Server.prototype, 'listen')
  const never = (): void => void t.fail('an event after the close')
  const events = { listening: never, failed: never, accepted: never }
  new NodeSockets().listen({ host: '127.0.0.1', port }, events).close()
  // The second of these begins when the listener's own attempt has ended.
  for (const _ of [1, 2]) await expectNoListener('127.0.0.1', port)
  t.same(listens(), [])
})
