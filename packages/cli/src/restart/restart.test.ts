// `restart`, `logs` and `env`, with clusters in the background, in the foreground, stopped and dead.
import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { containing, type Test } from 'tap'
import { type Claim, readClaim } from '../life/claim.ts'
import { CommandHome, WITH_SIGNALS } from '../testing/command-line.ts'

const SMALL = ['--brokers', '1', '--port', 'auto']

/** A home, and a project in it in which the commands run. */
function project(t: Test, env: NodeJS.ProcessEnv = {}) {
  const home = new CommandHome(env)
  const folder = join(home.folder, 'project')
  mkdirSync(join(folder, '.git'), { recursive: true })
  const start = (...words: string[]) => home.startIn(folder, ...words)
  const run = (...words: string[]) => start(...words).finished
  t.teardown(async () => {
    await run('stop', '--if-running', '--now')
    home.end()
  })
  const json = async (...words: string[]) => {
    const { code, stdout, stderr } = await run(...words, '--json')
    if (code !== 0) throw new Error(`${words.join(' ')}: ${stderr}`)
    return JSON.parse(stdout)
  }
  const claim = () => readClaim({ ACTORLOG_HOME: home.folder }, 'default') as Claim
  return { home, folder, start, run, json, claim }
}

t.test('a running cluster keeps its ports, data and flags, and its log goes on', async (t) => {
  const { home, folder, start, run, json } = project(t)
  const config = join(folder, 'actorlog.config.yaml')
  writeFileSync(config, 'topics: [{ name: orders }]\n')
  const flags = [...SMALL, '--schema-registry', '--dir', 'data', '--set', 'num.partitions=7']
  const first = await json('start', '-d', ...flags)
  await run('topic', 'create', 'kept')
  const followed = start('logs', '-f')
  await followed.shows('"ready"')
  appendFileSync(config, 'brokers: 1\n')
  const restarted = await run('restart', '--json')
  t.match(restarted.stderr, /actorlog.config.yaml has changed since/)
  const second = JSON.parse(restarted.stdout)
  const { bootstrapServers, url, schemaRegistryUrl, clusterId, dir } = first
  t.has(second, { event: 'ready', bootstrapServers, url, schemaRegistryUrl, clusterId, dir })
  t.not(second.pid, first.pid)
  t.match((await run('topic', 'list')).stdout, /kept.*orders/s)
  await followed.shows('"ready"', 2)
  await run('stop')
  const { code, stdout } = await followed.finished
  t.equal(code, 0, 'following ends with the cluster')
  t.same(stdout.match(/"(ready|stopped)"/g), ['"ready"', '"stopped"', '"ready"', '"stopped"'])
  t.match((await run('logs', '-f', '-n', '1')).stdout, /^\{"event":"stopped".*\n$/)

  const other = join(home.folder, 'other')
  mkdirSync(join(other, '.git'), { recursive: true })
  t.match(await home.startIn(other, 'restart').finished, { code: 2, stderr: /the project / })
  const third = await home.startIn(other, 'restart', '--name', 'default', '--json').finished
  t.has(JSON.parse(third.stdout), { clusterId, dir }, 'a stopped one starts in its own folder')
  t.match((await run('config', 'get', 'num.partitions')).stdout, /\b7\b/)
  await run('stop')
  await run('purge', '--yes')
  t.match(await run('restart'), { code: 9, stderr: /no start is recorded/ })
})

t.test('a cluster in the foreground stays there, and memory is lost only on request', async (t) => {
  const { start, run, claim } = project(t)
  t.match(await run('logs'), { code: 9, stderr: /no cluster is running/ })
  const running = start('start', '--memory', ...SMALL)
  await running.shows('ready in')
  await run('topic', 'create', 'orders')
  t.match(await run('restart'), { code: 2, stderr: /is in memory.*actorlog restart --yes/s })
  t.match((await run('topic', 'list')).stdout, /orders/)
  t.match(await run('restart', '--yes', '--now'), { code: 0, stdout: /ready in/ })
  await running.shows('ready in', 2)
  t.equal(claim().owner.pid, running.child.pid)
  t.notMatch((await run('topic', 'list')).stdout, /orders/)
  await run('stop')
  const { code, stdout } = await running.finished
  t.equal(code, 0)
  t.equal((await run('logs')).stdout, stdout)
  const lines = (await run('logs', '--json')).stdout.trim().split('\n')
  t.match(JSON.parse(lines[0] ?? ''), { event: 'output', text: /ready in/ })
  t.equal(lines.map((it) => JSON.parse(it)).length, stdout.match(/\S.*/g)?.length)
})

t.test(
  'passwords survive a restart, are stored nowhere new, and reach a shell whole',
  async (t) => {
    const { home, run, json } = project(t)
    const password = `it's $(exit 3) "x" \\ ;`
    const secrets = ['--sasl', `ann:${password}`, '--set', 'ssl.key.password=swordfish']
    const { bootstrapServers, caFile, url } = await json(
      'start',
      '-d',
      ...SMALL,
      '--tls',
      ...secrets,
    )
    await json('restart')
    const variables = await json('env', '--env', 'BROKERS')
    t.has(variables, {
      KAFKA_BROKERS: bootstrapServers,
      BROKERS: bootstrapServers,
      KAFKA_SECURITY_PROTOCOL: 'SASL_SSL',
      KAFKA_SSL_CA_LOCATION: caFile,
      KAFKA_SASL_PASSWORD: password,
      ACTORLOG_URL: url,
    })
    const ofExec = await json(
      'exec',
      '--fixture',
      '--env',
      'BROKERS',
      '-n',
      '1',
      '--tls',
      ...secrets,
    )
    t.same(Object.keys(variables).sort(), Object.keys(ofExec).sort(), 'the variables of exec')
    t.match(await run('env', '--env', 'a;b'), { code: 2, stdout: '' })
    if (process.platform !== 'win32') {
      const script = `${(await run('env')).stdout}printf %s "$KAFKA_SASL_PASSWORD"`
      t.equal(execFileSync('sh', ['-c', script], { encoding: 'utf8' }), password)
    }
    await run('stop')
    t.match(await run('env'), { code: 9, stdout: '' })
    const entries = readdirSync(join(home.folder, 'run'), { recursive: true, withFileTypes: true })
    for (const { parentPath, name } of entries.filter((it) => it.isFile()))
      t.notMatch(readFileSync(join(parentPath, name), 'utf8'), /exit 3|swordfish/, name)
    t.match(await run('restart'), { code: 9, stderr: /with a secret.*--tls --sasl ann:SECRET/s })
  },
)

t.test('a dead cluster starts again, but not without its variables', WITH_SIGNALS, async (t) => {
  const env: NodeJS.ProcessEnv = { KAFKA_NUM_PARTITIONS: '5' }
  const { run, json, claim } = project(t, env)
  const { clusterId } = await json('start', '-d', ...SMALL)
  const { owner, brokers } = claim()
  for (const { pid } of [owner, brokers ?? owner]) process.kill(pid, 'SIGKILL')
  t.match(await run('logs', '-f'), { code: 0, stdout: containing(clusterId) })
  delete env['KAFKA_NUM_PARTITIONS']
  t.match(await run('restart'), { code: 9, stderr: /not set now: KAFKA_NUM_PARTITIONS/ })
  env['KAFKA_NUM_PARTITIONS'] = '5'
  t.has(await json('restart'), { clusterId, variables: ['KAFKA_NUM_PARTITIONS'] })
  process.kill(claim().owner.pid, 'SIGSTOP')
  t.has(await json('restart', '--now'), { clusterId }, 'a paused supervisor is no obstacle')
  await run('stop')
  delete env['KAFKA_NUM_PARTITIONS']
  t.match((await run('restart')).stderr, /try: +actorlog start -d --brokers 1/)
})

t.test('a cluster of exec, or of an earlier release, is left running', async (t) => {
  const { home, start, run, json, claim } = project(t)
  const { pid } = await json('start', '-d', ...SMALL)
  const { isRestartable: _, ...earlier } = claim()
  const folder = join(home.folder, 'run')
  writeFileSync(join(folder, 'default.claim', `${earlier.id}.json`), JSON.stringify(earlier))
  for (const word of ['restart', 'logs'])
    t.match(await run(word), { code: 2, stderr: /runs actorlog .*actorlog stop --name default/s })
  t.equal(claim().brokers?.pid, pid)

  const wait = "console.log('up'); setInterval(() => {}, 1000)"
  const exec = start('exec', '-n', '1', '--name', 'tests', '--', process.execPath, '-e', wait)
  await exec.shows('up')
  for (const word of ['restart', 'logs'])
    t.match(await run(word, '--name', 'tests'), { code: 2, stderr: /belongs to exec/ })
  t.not((await json('env', '--name', 'tests')).KAFKA_BROKERS, (await json('env')).KAFKA_BROKERS)
  await run('stop', '--name', 'tests')
  await exec.finished
})

t.test('a restart keeps the Kafka version', async (t) => {
  const { run, json } = project(t)
  await json('start', '-d', ...SMALL, '--kafka-version', '3.9')
  await json('restart')
  t.match((await run('api-versions')).stdout, /CreateTopics +0\b/)
})
