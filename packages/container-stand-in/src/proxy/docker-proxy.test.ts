// What the proxy passes on, and what it replaces.
import { createHash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { packTar } from 'modern-tar'
import t from 'tap'
import { findEngine } from './find-engine.ts'
import { folderOf, proxied } from './fixtures/proxied.ts'

t.test('a request for another image arrives byte for byte', async (t) => {
  const { client, seen } = await proxied(t)
  const bodies = ['{ "Image": "postgres", "Memory": 9223372036854775807 }', '{ "Image": ', '']
  for (const body of bodies)
    await text(
      await client.send('POST', '/containers/create?name=a%2Db', { body: Buffer.from(body) }),
    )
  t.same(
    seen,
    bodies.map((body) => ({ route: 'POST /containers/create?name=a%2Db', body })),
  )
})

t.test('a Kafka image becomes ours, and is not pulled', async (t) => {
  const { client, seen, create } = await proxied(t)
  await client.read('POST', '/images/create?fromImage=docker.io%2Fapache%2Fkafka&tag=3.9.0')
  t.same(await client.image('apache/kafka:3.9.0'), {
    Id: 'sha256:own',
    RepoTags: ['apache/kafka:3.9.0'],
  })
  t.same(
    seen.filter(({ route }) => route.startsWith('POST')),
    [],
  )
  const HostConfig = { Binds: ['data:/data'] }
  t.match(await create({ Image: 'confluentinc/cp-kafka:7.6.0', Env: ['A=b=c'], HostConfig }), {
    Image: 'own:1',
    Cmd: ['/etc/confluent/docker/run'],
    Env: [
      'A=b=c',
      /VERSION=3.9$/,
      /RELEASE=3.6$/,
      'ACTORLOG_TIMING=fast',
      /REPORT_FOLDER=/,
      /=confluentinc/,
    ],
    HostConfig,
  })
})

t.test('a container that we cannot stand in for keeps its request, with the reason', async (t) => {
  const { warnings, create } = await proxied(t, ['kafka', 'bitnami/kafka'], {
    '/images/apache/kafka/json': {},
  })
  for (const [fields, why] of [
    [{ Env: ['KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:1,2@b:1'] }, 'one node of several'],
    [{ Labels: { 'com.docker.compose.service': 'kafka' } }, '--docker-keep'],
    [{ Image: 'docker.io/bitnami/kafka:3' }, '--docker-keep'],
  ] as const) {
    const body = { Image: 'apache/kafka', ...fields }
    t.same(await create(body), body)
    t.match(warnings.pop(), new RegExp(why))
  }
  t.equal((await create({ Image: 'apache/kafka' }, '?name=other')).Image, 'own:1')
})

t.test('an upgrade that the engine declines hides no request', async (t) => {
  const { client, create } = await proxied(t)
  const headers = { Connection: 'Upgrade', Upgrade: 'TLS/1.2' }
  const response = await client.send('GET', '/images/apache%2Fkafka/json', { headers })
  t.equal(JSON.parse(await text(response)).Id, 'sha256:own')
  t.equal(await text(await client.send('GET', '/info', { headers })), '{"Id":"1"}')
  t.equal((await create({ Image: 'apache/kafka' })).Image, 'own:1')
})

t.test('a container of an earlier exec is counted from its new start', async (t) => {
  const Env = ['ACTORLOG_REPLACED_IMAGE=apache/kafka', 'ACTORLOG_REPORT_FOLDER=/r']
  const State = { ExitCode: 127, FinishedAt: new Date('2002') }
  const files = ['2001', '2003'].map((body) => ({
    header: { name: `r/${body}.notes`, size: 4, mtime: new Date(body) },
    body,
  }))
  const { client, warnings, runs } = await proxied(t, [], {
    '/containers/1/json': JSON.stringify({ Id: '1', Name: '/old', Config: { Env }, State }),
    '/containers/1/archive?path=/r': await packTar(files),
  })
  await client.read('POST', '/containers/1/start')
  await client.read('DELETE', '/containers/1')
  t.same(runs, ['2003'])
  t.match(warnings, [/^old is from an earlier exec/, /code 127; .* --docker-keep apache\/kafka$/])
})

t.test('the engine is found by DOCKER_HOST, and else by the context', async (t) => {
  const DOCKER_CONFIG = folderOf(t)
  const meta = join(DOCKER_CONFIG, 'contexts/meta', createHash('sha256').update('vm').digest('hex'))
  mkdirSync(meta, { recursive: true })
  writeFileSync(join(meta, 'meta.json'), '{"Endpoints":{"docker":{"Host":"unix:///vm.sock"}}}')
  writeFileSync(join(DOCKER_CONFIG, 'config.json'), '\ufeff{"currentContext":"vm"}\r\n')
  const targetOf = (env: object) => findEngine({ DOCKER_CONFIG, ...env }).target
  t.same(targetOf({}), { path: '/vm.sock' })
  t.same(targetOf({ DOCKER_HOST: 'tcp://[::1]:80' }), { host: '::1', port: 80 })
  t.same(targetOf({ DOCKER_HOST: 'tcp://vm', DOCKER_TLS_VERIFY: '1' }), { host: 'vm', port: 2376 })
  t.throws(() => targetOf({ DOCKER_CONTEXT: 'gone' }), /context "gone" is not in/)
  t.throws(() => targetOf({ DOCKER_HOST: 'ssh://vm' }), /not supported/)
})
