// The console's server: when it exists, which port it takes, and that it gets into a secured cluster.
import t from 'tap'
import { Cluster } from '../index.ts'
import { httpOptions } from '../start/console-flags.ts'

function post(cluster: Cluster, path: string, body: object): Promise<Response> {
  const headers = { authorization: `Bearer ${cluster.http.token}` }
  const url = `${cluster.http.url}/v1/console/${path}`
  return fetch(url, { method: 'POST', headers, body: JSON.stringify(body) })
}

t.test('on a secured cluster it reads records, but only with the token', async (t) => {
  const sasl = { username: 'admin', password: 'a secret' }
  const cluster = await Cluster.start({ console: true, sasl })
  t.teardown(() => cluster.close())
  t.equal(cluster.consoleUrl, `${cluster.http.url}/#token=${cluster.http.token}`)
  const page = await fetch(cluster.consoleUrl)
  t.match(page.headers.get('content-security-policy'), "default-src 'none'")
  t.match(await page.text(), '<title>actorlog')
  const record = { topic: 'orders', key: null, value: 'one' }
  t.equal((await post(cluster, 'records', record)).status, 404, 'producing creates no topic')
  await post(cluster, 'topics', { name: 'orders', partitions: 2, replicas: 1 })
  await post(cluster, 'records', record)
  const query = { topic: 'orders', from: 'newest' }
  t.match(await (await post(cluster, 'records/read', query)).json(), { records: [record] })
  const url = `${cluster.http.url}/v1/console/records/read`
  t.equal((await fetch(url, { method: 'POST', body: JSON.stringify(query) })).status, 401)
  t.equal((await post(cluster, 'records/read', { ...query, partition: 2 })).status, 404)
})

t.test('without the option there is no console', async (t) => {
  const cluster = await Cluster.start({ http: true })
  t.teardown(() => cluster.close())
  t.throws(() => cluster.consoleUrl, { code: 'NO_PORT' })
  t.equal((await fetch(cluster.http.url)).status, 404)
  t.equal((await post(cluster, 'records/read', { topic: 'a', from: 'newest' })).status, 404)
})

t.test('only a port that was not named moves', async (t) => {
  t.same(httpOptions({}).ports.slice(0, 2), [9080, 9081])
  t.same(httpOptions({ consolePort: '8000' }), { hasConsole: true, ports: [8000] })
  t.same(httpOptions({ port: 'auto', console: false }), { hasConsole: false, ports: [0] })
  t.throws(() => httpOptions({ consolePort: '70000' }), /--console-port/)
})
