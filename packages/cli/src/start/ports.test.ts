// Each listener notices a program that answers on its port, also where the bind succeeds, as it does on macOS.
import { once } from 'node:events'
import { type AddressInfo, createServer, Server, Socket } from 'node:net'
import { serveConsole } from '@actorlog/http-api'
import { NodeSockets } from '@actorlog/io-node'
import t from 'tap'
import { checkPorts } from '../doctor/machine-checks.ts'
import { runCommand } from '../testing/command-in-process.ts'
import { portTaken } from './failure.ts'
import { serveOnFirstFree } from './serve-http.ts'

t.test('a program on the port is noticed although every bind succeeds', async (t) => {
  const docker = createServer((socket) => socket.destroy())
  await once(docker.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void docker.close())
  const { port } = docker.address() as AddressInfo
  const { listen } = Server.prototype
  t.capture(Server.prototype, 'listen', function (this: Server, ...words: unknown[]) {
    const listening = words.find((word) => typeof word === 'function')
    return listen.call(this, { host: '127.0.0.1', port: 0 }, listening as () => void)
  } as never)
  const { connect } = Socket.prototype
  t.capture(Socket.prototype, 'connect', function (this: Socket, ...[all]: unknown[]) {
    const [options] = all as [object]
    return connect.call(this, { ...options, localPort: undefined } as never)
  } as never)

  t.match(await checkPorts([port]), { status: 'failed' }, 'doctor')
  t.match(await runCommand('exec', '-n', '1', '--port', `${port}`, '--', 'node', '-v'), {
    stderr: new RegExp(`port ${port} is in use`),
  })
  const serve = (at: number) => serveConsole({} as never, at)
  const refused = await serveOnFirstFree(serve, [port], undefined).catch((error) => error)
  t.match(refused.why[0], new RegExp(`^port ${port} is in use`), 'the console')
  const outcome = await new Promise((resolve) => {
    const events = { listening: resolve, failed: resolve, accepted: resolve }
    const listener = new NodeSockets().listen({ host: 'localhost', port }, events)
    t.teardown(() => listener.close())
  })
  t.equal(outcome, 'EADDRINUSE', 'a broker')
})

t.test('what is suggested for a taken port holds nothing but commands', async (t) => {
  t.match(portTaken(9092, undefined).tries, [/ start --port 19092$/, / start --port auto$/])
})
