// The program itself, as processes: started, found, broken, crashed, stopped.

import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import t from 'tap'
import type { RunFile } from './control/run-file.ts'
import { CommandHome, WITH_SIGNALS } from './testing/command-line.ts'

t.setTimeout(120_000)

/** Asks the control channel as some stranger would. */
function ask(
  port: number,
  headers: Record<string, string>,
  path = '/v1/status',
  method = 'GET',
  body?: string,
) {
  return new Promise<number>((resolve, reject) => {
    const asking = request({ host: '127.0.0.1', port, path, method, headers }, (response) => {
      response.resume()
      response.on('end', () => resolve(response.statusCode ?? 0))
    })
    asking.on('error', reject)
    asking.end(body)
  })
}

t.test('started, found, looked at, broken, mended, stopped', async (t) => {
  const home = new CommandHome({ LC_ALL: 'C.UTF-8' })
  t.teardown(() => home.end())
  const started = home.start('start', '-p', 'auto', '--memory', '--name', 'one', '--topic', 'o:1:3')
  t.equal((await home.run('wait', 'ready', '--timeout', '5m')).code, 0)
  const path = join(home.folder, 'run', 'one.json')
  if (process.platform !== 'win32')
    t.equal(statSync(path).mode & 0o777, 0o600, 'the secret is for its owner only')
  const file = JSON.parse(readFileSync(path, 'utf8')) as RunFile
  t.match(file, { name: 'one', bootstrapServers: /^localhost:\d+,localhost:\d+,localhost:\d+$/ })

  const healthy = await home.run('status', '--json')
  const status = JSON.parse(healthy.stdout)
  t.match(status, { name: 'one', health: 'healthy', brokers: { length: 3 } })
  t.match(status.brokers[1], { id: 2, state: 'running', counters: Object })
  t.match(await home.run('chaos', 'kill', '2'), { code: 0, stdout: /^kill-\d+\n$/ })
  await started.shows('under-replicated')
  const broken = await home.run('status')
  t.match(broken.stdout, /one {2}under-replicated/)
  t.match(broken.stdout, /2 +localhost:\d+ +killed +0/)
  t.equal(broken.code, 0, 'fewer replicas than wanted is a warning')
  t.match(await home.run('chaos', 'kill', '9'), {
    code: 9,
    stderr: /unknown broker 9; the cluster has 1, 2, 3/,
  })
  t.match(await home.run('chaos', 'cut', '1', '1'), { code: 2 })
  await home.run('chaos', 'restart', '2')
  const paused = await home.run('chaos', 'pause', 'controller')
  t.match(paused, { code: 0, stdout: /^pause-\d+\n$/ })
  t.match(await home.run('chaos', 'heal', paused.stdout.trim()), { code: 0, stderr: /healed/ })
  t.match(await home.run('start', '--name', 'one', '-p', 'auto'), {
    code: 8,
    stderr: /is already running/,
  })
  const first = file.bootstrapServers.split(',')[0]?.split(':')[1] as string
  t.match(await home.run('start', '--name', 'two', '-p', first, '-n', '1'), {
    code: 8,
    stderr: /port \d+ is in use.*\n(.*\n)?.*try: {2}npx actorlog start .*--port/,
  })

  const { port, token } = file.control
  const allowed = { authorization: `Bearer ${token}` }
  t.equal(await ask(port, allowed), 200)
  t.equal(await ask(port, {}), 401)
  t.equal(await ask(port, { authorization: 'Bearer x' }), 401)
  t.equal(await ask(port, { ...allowed, host: 'evil.example:1' }), 401, 'a name of somebody else')
  t.equal(
    await ask(port, { ...allowed, origin: 'http://evil.example' }),
    401,
    'a page in a browser',
  )
  t.equal(await ask(port, allowed, '/v1/nothing'), 404)
  t.equal(await ask(port, allowed, '/v1/chaos', 'POST', '{"verb":"explode","brokers":[]}'), 400)
  t.equal(await ask(port, allowed, '/v1/chaos', 'POST', 'no json'), 400)
  t.equal(await ask(port, allowed, '/v1/chaos', 'POST', 'x'.repeat(20_000)), 400)

  const noKafka = connect(Number(first), 'localhost').end('GET / HTTP/1.1\r\n\r\n')
  await once(noKafka.resume(), 'close')
  t.equal((await home.run('stop')).code, 0)
  const { code, stdout, stderr } = await started.finished
  t.equal(code, 0)
  const lines = stderr.trim().split('\n')
  t.ok(
    lines.every((line) => typeof JSON.parse(line).msg === 'string'),
    'what is said at level warn, one JSON value a line where nobody reads along',
  )
  t.match(stdout, /➜ {2}Kafka: +localhost/, 'signs are themselves, also out of the bundle')
  t.match(stdout, /broker +broker 2 killed/)
  t.match(stdout, /stopping: .* done in \d+ ms/)
  t.match(await home.run('status'), { code: 9 })
})

t.test('the first signal ends it in good order, the second at once', WITH_SIGNALS, async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const good = home.start('start', '-p', 'auto', '--memory', '-n', '1', '--json')
  await good.shows('"event":"ready"')
  good.child.kill('SIGINT')
  t.match(await good.finished, { code: 0, stdout: /"event":"stopped"/ })
  const hanging = home.start('start', '-p', 'auto', '--memory', '--topic', 'o:1:3')
  await hanging.shows('ready in')
  // Without a quorum, the last broker waits in vain for leave to shut down.
  for (const id of ['2', '3']) await home.run('chaos', 'kill', id)
  hanging.child.kill('SIGTERM')
  await hanging.shows('stopping')
  hanging.child.kill('SIGTERM')
  t.equal((await hanging.finished).code, 143)
})

t.test('a signal to all of its processes ends it in good order, too', WITH_SIGNALS, async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const path = join(home.folder, 'run', 'default.json')
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) {
    const started = home.start('start', '-p', 'auto', '--memory', '-n', '1')
    await started.shows('ready in')
    const { pid } = JSON.parse(readFileSync(path, 'utf8')) as RunFile
    process.kill(pid, signal)
    started.child.kill(signal)
    const { stdout } = await started.finished
    // Nobody is there to be told when the terminal is gone.
    if (signal === 'SIGTERM') t.match(stdout, /done in \d+ ms/)
    t.notOk(existsSync(path), `${signal}: it has put everything away`)
  }
})

t.test('a process that dies is started again, on the same ports', async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const started = home.start('start', '-p', 'auto', '--memory', '-n', '1', '--json')
  await started.shows('"event":"ready"')
  const path = join(home.folder, 'run', 'default.json')
  const { pid } = JSON.parse(readFileSync(path, 'utf8')) as RunFile
  process.kill(pid, 'SIGKILL')
  await started.shows('"event":"ready"', 2)
  const { code, stdout, stderr } = await home.stop(started)
  t.equal(code, 0)
  t.match(stderr, /the cluster process died \((SIGKILL|exit code 1)\); restarting it/)
  const addresses = [...stdout.matchAll(/"bootstrapServers":"([^"]+)"/g)].map((match) => match[1])
  t.equal(addresses[0], addresses[1])
})

t.test('in the background: ready when the command returns, stopped by another', async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const started = await home.run(
    'start',
    '-d',
    '--memory',
    '-n',
    '1',
    '-p',
    'auto',
    '--name',
    'back',
    '--topic',
    'o:6:1',
  )
  t.match(started, { code: 0, stdout: /Kafka: {4}localhost:\d+/ })
  t.match(await home.run('status', '--name', 'back'), { code: 0, stdout: /back {2}healthy/ })
  t.match(await home.run('stop', '--name', 'back', '--json'), { code: 0, stdout: /"stopped":true/ })
  t.match(await home.run('stop', '--name', 'back'), {
    code: 9,
    stderr: /no cluster "back" is running/,
  })
})

t.test('ACTORLOG_NAME names the cluster where nobody else does', async (t) => {
  const home = new CommandHome({ ACTORLOG_NAME: 'other' })
  t.teardown(() => home.end())
  const { shows } = home.start('start', '--memory', '-n', '1', '--port', 'auto', '--json')
  await shows('"name":"other"')
  t.match(await home.run('status'), { code: 0, stdout: /other/ })
  t.match((await home.run('status', '--name', 'third')).stderr, /no cluster "third" is running/)
  t.match(
    await home.run('topic', 'delete', 'orders', '--yes', '--name', 'third'),
    { code: 9, stderr: /no cluster "third" is running/ },
    'nor is another one meant, which happens to be there',
  )
})

t.test('a file of a process that is gone, or half a file, is no running cluster', async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  t.match(await home.run('wait', 'ready', '--timeout', '200ms'), {
    code: 4,
    stderr: /no cluster is running/,
  })
  const started = home.start('start', '-p', 'auto', '--memory', '-n', '1')
  await started.shows('ready in')
  const path = join(home.folder, 'run', 'default.json')
  const file = JSON.parse(readFileSync(path, 'utf8')) as RunFile
  writeFileSync(
    join(home.folder, 'run', 'dead.json'),
    JSON.stringify({ ...file, name: 'dead', pid: 2 ** 22 + 1 }),
  )
  writeFileSync(join(home.folder, 'run', 'half.json'), '{"name":')
  t.match(await home.run('status'), { code: 0, stdout: /default/ })
  await home.stop(started)
})

t.test(
  'a stale file whose pid another process has now blocks neither start nor stop',
  async (t) => {
    const home = new CommandHome()
    t.teardown(() => home.end())
    const stranger = createServer((socket) =>
      socket.on('error', () => {}).end('SSH-2.0\r\n'),
    ).listen(0, '127.0.0.1')
    await once(stranger, 'listening')
    const { port } = stranger.address() as AddressInfo
    mkdirSync(join(home.folder, 'run'))
    const stale = { name: 'default', pid: process.pid, control: { port, token: 'old' } }
    const leave = () => writeFileSync(join(home.folder, 'run/default.json'), JSON.stringify(stale))
    const startAndStop = async (what: string) => {
      leave()
      t.match(await home.run('start', '-d', '--memory', '-n', '1', '-p', 'auto'), { code: 0 }, what)
      t.match(await home.run('stop'), { code: 0 })
    }
    await startAndStop('another program has the port too')
    stranger.close()
    const log = join(home.folder, 'run/default.log')
    writeFileSync(log, 'why it crashed\n')
    await startAndStop('the port is closed')
    t.match(readFileSync(log, 'utf8'), /^why it crashed\n.*Kafka:/s, 'the log of a crash is kept')
    leave()
    t.match(await home.run('stop'), { code: 9, stderr: /no cluster is running/ })
  },
)
