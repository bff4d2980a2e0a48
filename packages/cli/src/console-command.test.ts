// `actorlog console -b`: the console as a client of a cluster, with the user's credentials.

import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runCommand } from './testing/command-in-process.ts'
import { main } from './testing/without-containers.ts'

const cluster = await Cluster.start({
  brokers: 1,
  port: 'auto',
  sasl: { username: 'admin', password: 'hidden' },
})
t.teardown(() => cluster.close())
const flags = ['-b', cluster.bootstrapServers, '--user', 'admin', '--password']

t.test('wrong credentials end the command', async (t) => {
  t.match(await runCommand('console', ...flags, 'wrong'), { code: 5, stdout: /^$/ })
})

t.test('it serves the routes that a client can, and ends at Ctrl-C', async (t) => {
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()]
  const stop = new AbortController()
  t.teardown(() => stop.abort())
  const io = {
    env: { ACTORLOG_HOME: t.testdir() },
    stdin,
    stdout,
    stderr,
    interrupted: stop.signal,
  }
  const ended = main(['console', ...flags, 'hidden', '--console-port', 'auto', '--json'], io)
  const [url, token] = JSON.parse(String(await once(stdout, 'data'))).consoleUrl.split('/#token=')
  const call = async (method: string, path: string, body?: object) => {
    const headers = { authorization: `Bearer ${token}` }
    const response = await fetch(`${url}/v1/${path}`, {
      method,
      headers,
      body: body ? JSON.stringify(body) : null,
    })
    return [response.status, await response.json()]
  }
  const post = (path: string, body: object) => call('POST', `console/${path}`, body)
  const topic = 'orders'
  t.equal((await fetch(`${url}/v1/console/topics`)).status, 401)
  await post('topics', { name: topic, partitions: 1, replicas: 1 })
  t.match(await call('GET', 'console/overview'), [
    200,
    { topics: 1, externalFlags: [...flags, 'SECRET'] },
  ])
  for (const path of ['console/timeline', 'faults', 'actors'])
    t.match(await call('GET', path), [404, Object])
  t.match(await call('POST', 'stop', {}), [404, { code: 'UNKNOWN_ROUTE' }])

  const record = { key: 'k', value: '{\r\n}', headers: [{ key: 'a', value: '1' }] }
  await post('records', { ...record, topic, headers: [['a', '1']] })
  const original = { topic, partition: 0, offset: '0' }
  const files = [{ name: 'm.proto', text: 'syntax = "proto3"; message M { int32 n = 1; }' }]
  const proto = { files, value: { file: 'm.proto', message: 'M' } }
  t.same(await post('proto-messages', { files }), [200, [proto.value]])
  await post('records/resend', { original, topic })
  await post('records/resend', { original, topic, proto, value: { json: '{"n":7}' } })
  t.match(await post('records/resend', { original, topic, value: { base64: '?' } }), [
    400,
    { error: /not valid base64/ },
  ])
  t.match(await post('records/read', { topic, from: 'oldest', proto }), [
    200,
    {
      records: [
        record,
        record,
        { ...record, value: '\b\u0007', decodedValue: { json: '{"n":7}' } },
      ],
    },
  ])
  t.match(await post('topics/count', { topics: [topic] }), [200, [{ records: 3 }]])

  await cluster.admin.alterGroupOffsets('billing', [{ topic, partition: 0, offset: 1n }])
  t.match(await call('GET', 'console/topic-groups?topic=orders'), [
    200,
    { groups: { items: [{ group: 'billing', lag: 2 }] } },
  ])
  await call('DELETE', 'console/group?group=billing')
  t.same(await cluster.admin.listGroups(), [])
  await post('records', { ...record, topic, headers: [['dead-letter.reason', 'late']] })
  t.match(await post('records/resend', { original: { ...original, offset: '3' }, topic }), [
    400,
    { error: /was late in a processor/ },
  ])
  await post('topics/empty', { topic })
  t.match(await post('topics/count', { topics: [topic] }), [200, [{ records: 0 }]])
  stop.abort()
  t.equal(await ended, 0)
})
