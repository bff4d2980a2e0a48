// TCP keeps every promise of the Sockets door; `localhost` is heard under all of its addresses.
import { once } from 'node:events'
import {
  connect,
  createServer,
  getDefaultAutoSelectFamily,
  setDefaultAutoSelectFamily,
} from 'node:net'
import { networkInterfaces } from 'node:os'
import { type Address, type Listener, socketsSuite } from '@actorlog/io-interfaces'
import t from 'tap'
import { NodeSockets } from './sockets.ts'

for (const host of ['127.0.0.1', 'localhost']) {
  for (const { name, run } of socketsSuite) {
    t.test(`${host}: ${name}`, async (t) => {
      const problem = await new Promise((resolve) => run(new NodeSockets(), host, resolve))
      t.equal(problem, undefined)
    })
  }
}

const hasIpv6 = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === '::1'),
)

/** Resolves to the address, or to the code of the failure. */
function listen(port: number, accepted: () => void) {
  let listener: Listener | undefined
  const outcome = new Promise<Address | string>((resolve) => {
    listener = new NodeSockets().listen(
      { host: 'localhost', port },
      {
        listening: resolve,
        failed: resolve,
        accepted: (socket) => {
          socket.destroy()
          accepted()
        },
      },
    )
  })
  return { outcome, close: () => listener?.close() }
}

t.test('one port, both addresses of this machine', { skip: !hasIpv6 && 'no IPv6' }, async (t) => {
  let accepted = 0
  const { outcome, close } = listen(0, () => accepted++)
  const { host, port } = (await outcome) as Address
  t.equal(host, 'localhost')
  for (const address of ['127.0.0.1', '::1']) {
    const socket = connect(port, address)
    socket.resume()
    await once(socket, 'close')
  }
  t.equal(accepted, 2)
  close()
})

t.test(
  'somebody else on one of them is a taken port',
  { skip: !hasIpv6 && 'no IPv6' },
  async (t) => {
    const other = createServer().listen(0, '::1')
    await once(other, 'listening')
    const { port } = other.address() as { port: number }
    const { outcome } = listen(port, () => {})
    t.equal(await outcome, 'EADDRINUSE')
    other.close()
  },
)

t.test(
  'localhost is reached at ::1 also if the process tries only one address by default',
  { skip: !hasIpv6 && 'no IPv6' },
  async (t) => {
    const before = getDefaultAutoSelectFamily()
    setDefaultAutoSelectFamily(false)
    const server = createServer((socket) => socket.destroy()).listen(0, '::1')
    t.teardown(() => {
      setDefaultAutoSelectFamily(before)
      server.close()
    })
    await once(server, 'listening')
    const { port } = server.address() as { port: number }
    const outcome = await new Promise((resolve) => {
      const connected = (socket: { destroy(): void }) => {
        socket.destroy()
        resolve('connected')
      }
      new NodeSockets().connect({ host: 'localhost', port }, { connected, failed: resolve })
    })
    t.equal(outcome, 'connected')
  },
)
