// The HTTP API of a cluster: who may use it, what it says to bad requests, and its OpenAPI document.

import { request } from 'node:http'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'

const cluster = await Cluster.start({ brokers: 3, http: true })
t.teardown(() => cluster.close())
const { url, token } = cluster.http
const authorization = `Bearer ${token}`

function call(method: string, path: string, body?: string, headers: object = { authorization }) {
  return new Promise<{ status?: number | undefined; body: Record<string, unknown> }>(
    (resolve, reject) => {
      request(`${url}${path}`, { method, headers: { ...headers } }, async (response) => {
        const text = Buffer.concat(await response.toArray()).toString()
        resolve({ status: response.statusCode, body: JSON.parse(text) })
      })
        .on('error', reject)
        .end(body)
    },
  )
}

t.test('other programs learn the address from the environment', async (t) => {
  t.match(cluster.env, { ACTORLOG_URL: url, ACTORLOG_TOKEN: token })
  t.match(await call('GET', '/v1/status'), { status: 200, body: { brokers: { length: 3 } } })
})

t.test('a request needs the token, a loopback host, and no foreign origin', async (t) => {
  const statusWith = async (headers: object) =>
    (await call('GET', '/v1/status', undefined, headers)).status
  t.equal(await statusWith({}), 401)
  t.equal(await statusWith({ authorization: 'Bearer wrong' }), 401)
  t.equal(await statusWith({ authorization, host: 'example.test:80' }), 401)
  t.equal(await statusWith({ authorization, origin: 'http://example.test' }), 401)
  t.equal(await statusWith({ authorization, origin: url }), 200)
})

t.test('a bad request is told what is wrong', async (t) => {
  const post = (body: string) => call('POST', '/v1/chaos', body)
  t.match(await post('{'), { status: 400, body: { error: /not a JSON object/ } })
  t.match(await post(' '.repeat(20_000)), { status: 400, body: { code: 'TOO_LARGE' } })
  t.match(await post('{"verb":"kill"}'), { status: 400, body: { error: 'brokers: required' } })
  t.match(await post('{"verb":"kill","brokers":[9]}'), { status: 404 })
  t.match(await call('GET', '/v1/nothing'), { status: 404, body: { code: 'UNKNOWN_ROUTE' } })
})

t.test('the OpenAPI document has the schemas of the routes', async (t) => {
  const { body } = await call('GET', '/v1/openapi.json')
  const content = { 'application/json': { schema: { required: ['verb', 'brokers'] } } }
  t.match(body, {
    openapi: '3.1.0',
    paths: { '/v1/chaos': { post: { requestBody: { content } } } },
  })
})

t.test('events are streamed, one per line', async (t) => {
  const response = await fetch(`${url}/v1/events`, { headers: { authorization } })
  await call('POST', '/v1/chaos', '{"verb":"pause","brokers":[2]}')
  let text = ''
  for await (const chunk of response.body ?? []) {
    text += Buffer.from(chunk).toString()
    if (text.includes('paused')) break
  }
  t.match(text, /"text":"broker 2 paused"/)
})
