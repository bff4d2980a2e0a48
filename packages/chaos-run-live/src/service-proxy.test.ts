// The proxy in front of a service, with an echo server on this machine.
import { once, setMaxListeners } from 'node:events'
import { connect, createServer } from 'node:net'
import { compileScenario, serviceAddress } from '@actorlog/chaos/scenario'
import { ApplicationHistory, policyOf } from '@actorlog/chaos-run'
import { ApplicationRunner, RoundTrips } from '@actorlog/chaos-run/runner'
import { RandomKey } from '@actorlog/runtime'
import t from 'tap'
import { ownerOfPort } from './connection-owner.ts'
import { startFixedProxies, startProxies } from './service-proxy.ts'

const over = new AbortController()
const { signal } = over
setMaxListeners(0, signal)
t.teardown(() => over.abort())
const timers: (() => void)[] = []
const unused = () => {
  throw new Error('a proxy has no use for it')
}
const runner = new ApplicationRunner(
  {
    nowMs: 0,
    later: (_, due) => {
      timers.push(due)
      return () => {}
    },
    random: (key) => RandomKey.ofSeed(key).stream(),
    openClient: unused,
    launch: unused,
  },
  {
    ...{
      signal,
      slots: 1,
      policy: policyOf(compileScenario({}), 'simulation'),
      restarts: () => false,
    },
    history: new ApplicationHistory({ now: () => 0 }),
  },
)
const executed: string[] = []
const echo = createServer((socket) => {
  socket.on('error', () => socket.destroy())
  socket.on('data', (call) => executed.push(String(call)) && socket.write(call))
}).listen({ host: '127.0.0.1', port: 0, signal })
await once(echo, 'listening')
const { port } = echo.address() as { port: number }
const { ECHO } = await startProxies(
  runner,
  [{ name: 'echo', address: `${port}`, env: 'ECHO' }],
  signal,
)

async function call(text: string) {
  const socket = connect({ host: '127.0.0.1', port: Number(ECHO) })
  socket.write(text)
  try {
    return String(await once(socket, 'data'))
  } catch (error) {
    return (error as { code: string }).code
  } finally {
    socket.destroy()
  }
}

t.test('a call can be answered with an HTTP status, and is then not executed', async (t) => {
  const answer = { type: 'answer', status: 503 } as const
  const remove = runner.services.rules.add(({ type }) => (type === 'call' ? answer : undefined))
  const response = await fetch(`http://127.0.0.1:${ECHO}`, { method: 'POST', body: 'a' })
  remove()
  t.same([response.status, executed, [...runner.services.called]], [503, [], ['echo']])
})

t.test('a call passes, or is executed without a response, or is late', async (t) => {
  t.equal(await call('plain'), 'plain')
  const { rules } = runner.services
  const losing = rules.add(({ type }) => (type === 'response' ? { type: 'reset' } : undefined))
  t.equal(await call('lost'), 'ECONNRESET')
  losing()
  const delaying = rules.add(({ type }) => {
    if (type !== 'response') return undefined
    setImmediate(() => timers.shift()?.())
    return { type: 'delay', ms: 60_000 }
  })
  t.equal(await call('late'), 'late')
  delaying()
  t.same(executed.splice(0), ['plain', 'lost', 'late'])
})

t.test('a held call reaches the service only if it is released', async (t) => {
  for (const how of ['drop', 'release'] as const) {
    const end = runner.services.gate.hold(() => Boolean(setImmediate(() => end(how))))
    t.equal(await call(how), how === 'drop' ? 'ECONNRESET' : how)
  }
  t.same(executed, ['release'])
})

t.test('a refused connection is reset at its first bytes, or after a time', async (t) => {
  let accepted = () => {}
  const remove = runner.services.rules.add(() => {
    setImmediate(accepted)
    return { type: 'reset' }
  })
  for (const trigger of ['bytes', 'time']) {
    timers.length = 0
    const socket = connect({ host: '127.0.0.1', port: Number(ECHO) })
    const failed = once(socket, 'error')
    await new Promise<void>((resolve) => (accepted = resolve))
    t.equal(timers.length, 1, 'the reset waits')
    if (trigger === 'bytes') socket.write('call')
    else timers.shift()?.()
    t.match(await failed, [{ code: 'ECONNRESET' }])
  }
  remove()
})

t.test('a fixed port is refused if another program has it at the IPv6 address', async (t) => {
  const other = createServer().listen({ host: '::1', port: 0, signal })
  const hasIpv6 = await once(other, 'listening').then(Boolean, () => false)
  const listen = hasIpv6 ? (other.address() as { port: number }).port : port
  await t.rejects(
    startFixedProxies([runner], [{ name: 'echo', address: `${port}`, listen }], signal, {}),
    { message: /cannot listen at port \d+ .*EADDRINUSE/ },
  )
})

t.test('only the host and port of an address are replaced', async (t) => {
  const via = (text: string) => serviceAddress(text)?.via(1)
  t.equal(via('localhost:5432'), 'localhost:1')
  t.equal(via('postgres://me:1234@db:5432/shop?a=b:7'), 'postgres://me:1234@127.0.0.1:1/shop?a=b:7')
  t.equal(via('jdbc:postgresql://[::1]:5432/shop'), 'jdbc:postgresql://127.0.0.1:1/shop')
  t.equal(via('http://localhost/pay'), 'http://localhost:1/pay')
  t.equal(via('localhost:70000'), undefined)
})

t.test(
  'a connection is traced to its process',
  { skip: process.platform !== 'linux' && 'only on Linux' },
  async (t) => {
    const socket = connect({ host: '127.0.0.1', port })
    await once(socket, 'connect')
    t.equal(ownerOfPort(Number(socket.localPort), process.pid), process.pid)
    socket.destroy()
  },
)

t.test('the round trips of a connection are counted after the login of PostgreSQL', async (t) => {
  const counts = (...chunks: string[]) => {
    const trips = new RoundTrips()
    return chunks
      .map((it) =>
        Number(trips.counts(it[0] === '>' ? 'call' : 'response', Buffer.from(it.slice(1), 'hex'))),
      )
      .join('')
  }
  t.equal(
    counts('>0000000804d2162f', '<4e', '>0000000900030000', '<5a0000000549', '>51', '<43'),
    '000011',
  )
  t.equal(counts('<01', '>02', '>03', '<04', '<05', '>06'), '010101')
})
