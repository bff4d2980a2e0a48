// What is said of a cluster that takes longer than somebody waits, and of one that is gone.
import { once } from 'node:events'
import http from 'node:http'
import { type AddressInfo, connect, createServer } from 'node:net'
import t from 'tap'
import { askChaos } from './control-client.ts'
import type { RunFile } from './run-file.ts'

t.test('late is not silent', async (t) => {
  const server = createServer(() => {}).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const file = { name: 'one', pid: 1, control: { port, token: '' } } as Partial<RunFile> as RunFile
  const restart = () => askChaos(file, 'restart', [2], 50)
  await t.rejects(restart(), {
    message: 'cluster "one" (pid 1) did not finish within 50 ms',
    exitCode: 3,
  })
  server.close()
  await t.rejects(restart(), { message: 'cluster "one" (pid 1) does not respond', exitCode: 3 })
})

t.test('the token does not pass the global agent, which may lead to a proxy', async (t) => {
  const seen: string[] = []
  const serve = async (name: string) => {
    const server = http.createServer((request, response) => {
      seen.push(`${name}: ${request.headers.authorization}`)
      response.end('{}')
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    t.teardown(() => server.close())
    return (server.address() as AddressInfo).port
  }
  const [port, proxyPort] = [await serve('cluster'), await serve('proxy')]
  const proxied = Object.assign(new http.Agent(), {
    createConnection: () => connect(proxyPort, '127.0.0.1'),
  })
  const { globalAgent } = http
  http.globalAgent = proxied
  t.teardown(() => Object.assign(http, { globalAgent }))
  await askChaos({ control: { port, token: 'secret' } } as RunFile, 'heal', [], 3_600_000_000)
  t.same(seen, ['cluster: Bearer secret'])
})
