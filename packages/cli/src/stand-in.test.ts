// Standing in for a Kafka that a project has written into its tests: ports, variables, node ids, and a reset.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, Server } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { PassThrough } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { isFree } from './start/ports.ts'
import { CommandHome, WITH_SIGNALS } from './testing/command-line.ts'
import { main } from './testing/without-containers.ts'

const cli = fileURLToPath(new URL('./testing/program-main.ts', import.meta.url))
const node = process.execPath
const home = new CommandHome()
t.teardown(() => home.end())

const printing = (...names: string[]) => [
  '--',
  node,
  '-p',
  `${JSON.stringify(names)}.map((it) => process.env[it]).join(' ')`,
]
const idsOf = async (cluster: { admin: Cluster['admin'] }) =>
  (await cluster.admin.describeCluster()).brokers.map(({ id, rack }) => `${id}${rack ?? ''}`).sort()

async function listening() {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return { server, port: (server.address() as AddressInfo).port }
}

t.test(
  'exec serves on the port of a flag, the file or a listener, and names the address',
  async (t) => {
    const { server, port } = await listening()
    const taken = await home.run('exec', '-n', '1', '--port', `${port}`, ...printing())
    t.match(taken.stderr, /is in use[\s\S]*exec --port auto/)
    await once(server.close(), 'close')
    const file = join(home.folder, 'port.yaml')
    writeFileSync(file, `port: ${port}\n`)
    for (const flags of [
      ['--port', `${port}`],
      ['--config', file],
      ['--set', `listeners=PLAINTEXT://:${port}`],
    ]) {
      const done = await home.run(
        'exec',
        '-n',
        '1',
        '--env',
        'OWN',
        ...flags,
        ...printing('KAFKA_BROKERS', 'OWN'),
      )
      t.equal(done.stdout.trim(), `localhost:${port} localhost:${port}`, flags.join(' '))
    }
    t.match(await home.run('exec', '--env', 'A=b', ...printing()), {
      code: 2,
      stderr: /name of a variable/,
    })
  },
)

t.test('the check for a free port does not listen on it', async (t) => {
  const { server, port } = await listening()
  for (const host of ['127.0.0.1', 'localhost']) t.equal(await isFree(host, port), false, host)
  await once(server.close(), 'close')
  const calls = t.capture(Server.prototype, 'listen', Server.prototype.listen)
  t.equal(await isFree('127.0.0.1', port), true)
  t.match(calls(), { length: 1, 0: { args: [{ port: 0 }] } })
})

async function fixtureInProcess(...flags: string[]) {
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()]
  const env = { ACTORLOG_HOME: home.folder }
  const io = { stdin, stdout, stderr, env, interrupted: new AbortController().signal }
  const ended = main(['exec', '--fixture', '-n', '1', ...flags], io)
  const [line] = await once(createInterface(stdout), 'line')
  return {
    variables: JSON.parse(line),
    async lineWith(text: string) {
      const signal = AbortSignal.timeout(60_000)
      for await (const said of createInterface({ input: stderr, signal }))
        if (said.includes(text)) return said
      return undefined
    },
    async [Symbol.asyncDispose]() {
      stdin.end()
      await ended
    },
  }
}

t.test("exec shows the brokers' warnings", async (t) => {
  await using exec = await fixtureInProcess()
  const [host, port] = exec.variables.KAFKA_BROKERS.split(':')
  const offsetFetchV0 = '00000014000900000000000100036f6c6400016700000000'
  connect(port, host)
    .on('error', () => {})
    .resume()
    .write(Buffer.from(offsetFetchV0, 'hex'))
  t.match(await exec.lineWith('supported'), /version 0 is not supported/)
})

t.test("exec -v shows the cluster's events", async (t) => {
  await using exec = await fixtureInProcess('-v')
  await fetch(`${exec.variables.ACTORLOG_URL}/v1/chaos`, {
    method: 'POST',
    headers: { authorization: `Bearer ${exec.variables.ACTORLOG_TOKEN}` },
    body: JSON.stringify({ verb: 'kill', brokers: [1] }),
  })
  t.match(await exec.lineWith('killed'), /broker 1 killed/)
})

async function startFixture(...flags: string[]) {
  const words = [cli, 'exec', '--fixture', '-n', '1', ...flags]
  const child = spawn(node, words, { stdio: ['pipe', 'pipe', 'ignore'] })
  t.teardown(() => void child.kill())
  const [line] = await once(createInterface(child.stdout), 'line')
  return { child, variables: JSON.parse(line) }
}

t.test('exec --fixture prints its variables, and serves until stdin closes', async (t) => {
  const { child, variables } = await startFixture('--topic', 'orders', '--env', 'OWN')
  t.equal(variables.OWN, variables.KAFKA_BROKERS)
  child.stdin.write('input is ignored\n')
  const headers = { authorization: `Bearer ${variables.ACTORLOG_TOKEN}` }
  const response = await fetch(`${variables.ACTORLOG_URL}/v1/reset`, { method: 'POST', headers })
  t.same(await response.json(), { reset: true })
  t.match(await home.run('topic', 'list', '-b', variables.KAFKA_BROKERS), { stdout: /orders/ })
  child.stdin.end()
  t.same(await once(child, 'exit'), [0, null])
  t.match(await home.run('exec', '--fixture', ...printing()), { code: 2, stderr: /not both/ })
})

t.test('exec --fixture stops at a signal, with stdin still open', WITH_SIGNALS, async (t) => {
  const { child } = await startFixture()
  child.kill('SIGTERM')
  t.same(await once(child, 'exit'), [0, null])
})

t.test('exec keeps the data in a directory that a flag names', async (t) => {
  const exec = ['exec', '-n', '1', '--controllers', '1', '--dir', join(home.folder, 'kept')]
  t.match(await home.run(...exec, '--topic', 'orders', ...printing()), { code: 0 })
  t.match(await home.run(...exec, '--', node, cli, 'topic', 'list'), { code: 0, stdout: /orders/ })
})

t.test('brokers have the ids from node.id on, unless their data has others', async (t) => {
  const dir = join(home.folder, 'ids')
  {
    await using cluster = await Cluster.start({
      brokers: 3,
      racks: ['a', 'b', 'c'],
      storage: 'durable',
      dir,
      config: { 'node.id': 0 },
    })
    t.same(await idsOf(cluster), ['0a', '1b', '2c'])
    await cluster.admin.createTopics({ name: 'orders', partitions: 3 })
    await cluster.chaos.inject({ kind: 'kill', target: 'broker-0' })
    await cluster.producer().sendAll(
      'orders',
      [0, 1, 2].map((partition) => ({ partition, value: 'a' })),
    )
    await cluster.chaos.healAll()
  }
  const warned = once(process, 'warning')
  await using cluster = await Cluster.start({
    brokers: 3,
    storage: 'durable',
    dir,
    config: { 'broker.id': 7 },
  })
  t.same(await idsOf(cluster), ['0', '1', '2'])
  t.match((await warned)[0].message, /node id 7 has no effect here.*0, 1, 2/)
})

t.test(
  'a start creates its topics behind any advertised address, and again after a reset',
  async (t) => {
    const own = new CommandHome({
      KAFKA_BROKER_ID: '0',
      KAFKA_CREATE_TOPICS: 'orders:5:1',
      KAFKA_ADVERTISED_HOST_NAME: '127.0.0.2',
    })
    t.teardown(() => own.end())
    const started = own.start(
      'start',
      '--json',
      '--memory',
      '--port',
      'auto',
      '--topic',
      'flagged:2',
    )
    await started.shows('"ready"')
    const json = async (...words: string[]) =>
      JSON.parse((await own.run(...words, '--json')).stdout)
    t.match((await json('status')).brokers, [{ id: 0 }])
    await own.run('topic', 'create', 'left')
    t.match(await own.run('reset'), { code: 2, stderr: /needs --yes/ })
    const under = await own.run('exec', '--', node, cli, 'reset', '--yes')
    t.match(under, { code: 0, stderr: /reset "http:/ })
    t.match((await own.run('topic', 'list')).stdout, /left/, 'exec has reset its own cluster')
    await json('reset', '--yes', '--keep-topics')
    t.match((await own.run('topic', 'list')).stdout, /left/)
    t.match(await json('reset', '--yes'), { name: 'default', reset: true })
    const { stdout } = await own.run('topic', 'list')
    t.match(stdout, /flagged +2[\s\S]*orders +5/)
    t.notMatch(stdout, /left/)
    await own.run('stop')
  },
)

t.test('commands mean the cluster of their variables, not another that runs', async (t) => {
  const variables: NodeJS.ProcessEnv = {}
  const own = new CommandHome(variables)
  t.teardown(() => own.end())
  await own.start('start', '--json', '--memory', '-n', '1', '--port', 'auto').shows('"ready"')
  const json = async (...words: string[]) => JSON.parse((await own.run(...words, '--json')).stdout)
  await own.run('topic', 'create', 'kept')
  variables['ACTORLOG_NAME'] = 'default'
  const exec = ['exec', '-n', '2', '--topic', 'inner', '--', node, cli]
  t.match(await own.run(...exec, 'topic', 'delete', '-ry', '.*'), { code: 0, stdout: /inner/ })
  delete variables['ACTORLOG_NAME']
  t.match(await own.run(...exec, 'chaos', 'kill', '2'), { code: 0, stderr: /kill 2: done/ })
  {
    await using cluster = await Cluster.start({ brokers: 3, port: 'auto', http: true })
    Object.assign(variables, cluster.env)
    await own.run('chaos', 'delay', '1', '3', '5ms')
    t.match(cluster.chaos.list(), [{ kind: 'delay' }])
    t.match(await json('status'), { name: cluster.http.url, brokers: { length: 3 } })
    t.match(await json('chaos', 'env'), { ACTORLOG_TOKEN: cluster.http.token })
    t.same(await json('chaos', 'list', '--name', 'default'), [])
    t.match(await own.run('stop'), { code: 2, stderr: /choose one with --name/ })
  }
  t.match(await json('status'), { name: 'default', topics: 1 }, 'its cluster has ended')
  Object.assign(variables, await json('chaos', 'env'))
  t.match(await json('stop'), { name: 'default', stopped: true })
})

t.test('doctor under exec checks that cluster, and not the folder of another', async (t) => {
  const own = new CommandHome()
  t.teardown(() => own.end())
  const doctor = () => own.run('exec', '-n', '2', '--', node, cli, 'doctor')
  t.match((await doctor()).stdout, /cluster +\S+, 2 brokers/)
  await own.start('start', '--json', '-n', '1', '--port', 'auto').shows('"ready"')
  t.match((await own.run('doctor')).stdout, /data folder +.*default can be written/)
  t.match((await doctor()).stdout, /data folder +.*data can be written.*, 2 brokers/s)
  await own.run('stop')
})

t.test('POST /v1/reset heals and empties a cluster, whose memory has a size', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3, http: true })
  await cluster.producer().send('orders', { value: 'a' })
  await cluster.chaos.kill(2)
  const { url, token } = cluster.http
  t.equal((await fetch(`${url}/v1/reset`, { method: 'POST' })).status, 401)
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
  await fetch(`${url}/v1/reset`, { method: 'POST', headers, body: '{"keepTopics":true}' })
  t.match(await cluster.admin.countRecords(['orders']), [{ records: 0n }])
  await cluster.chaos.kill(2)
  const response = await fetch(`${url}/v1/reset`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
  })
  t.same(await response.json(), { reset: true })
  t.same([await cluster.admin.listTopics(), cluster.chaos.list()], [[], []])
  const [directory] = await cluster.admin.describeDirectories(1)
  t.ok(
    directory !== undefined &&
      directory.freeBytes > 0 &&
      directory.freeBytes < directory.totalBytes,
  )
})
