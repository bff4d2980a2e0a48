// `chaos run` around an application that its command only starts, with a stand-in for `docker`.
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t, { type Test } from 'tap'
import { CommandHome } from './testing/command-line.ts'

t.setTimeout(600_000)
t.jobs = 2
const fake = fileURLToPath(new URL('./fixtures/fake-docker.ts', import.meta.url))
const billing = `import { Cluster } from ${JSON.stringify(new URL('../../actorlog/src/index.ts', import.meta.url).href)}
  const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
  const producer = cluster.producer()
  await cluster.consumer({ topics: 'orders', group: 'billing', from: 'earliest' })
    .run(({ key, value }) => producer.send('invoices', { key, value }))`
const scenario = `time: 2s
search: false
workloads: [{ kind: feed, params: { topic: orders } }]
faults:
  - { at: 0s, after: send, kind: pause-client, params: { ms: 200 } }
  - { on: { operation: commit, nth: 3 }, kind: crash-client }
expect: [{ from: orders, to: invoices }]`

function setUp(t: Test) {
  const env: NodeJS.ProcessEnv = {}
  const home = new CommandHome(env)
  const file = (name: string, text: string) => {
    writeFileSync(join(home.folder, name), text, { mode: 0o755 })
    return join(home.folder, name)
  }
  file('docker', `#!/bin/sh\nexec "${process.execPath}" "${fake}" "$@"\n`)
  const state = file('state', '')
  Object.assign(env, { FAKE_DOCKER: state, PATH: home.folder + delimiter + process.env['PATH'] })
  const running = () => readFileSync(state, 'utf8')
  t.teardown(() => {
    if (running() !== '') spawnSync('kill', ['-9', running()])
    home.end()
  })
  const start = (...flags: string[]) =>
    home.start(
      'chaos',
      'run',
      file('s.yaml', scenario),
      ...flags,
      '--',
      'docker',
      'run',
      file('app.mjs', billing),
    )
  const startWith = (time: string, ...command: string[]) =>
    home.start(
      'chaos',
      'run',
      file('s.yaml', scenario.replace('2s', time)),
      '--json',
      '--',
      ...command,
    )
  return { start, startWith, file, running, signals: () => readFileSync(`${state}.log`, 'utf8') }
}

t.test('a name that docker would take for an option is refused', async (t) => {
  t.match(await setUp(t).start('--container=-a').finished, { code: 2, stderr: /its name must be/ })
})

// The stand-in needs a shell and signals.
if (process.platform !== 'win32') {
  t.test('the container gets the signals, and is stopped at the end', async (t) => {
    const { start, running, signals } = setUp(t)
    const { code, stdout, stderr } = await start('--container', 'billing').finished
    t.equal(code, 0, stdout + stderr)
    t.same(signals().trim().split(' ').sort(), ['SIGCONT', 'SIGKILL', 'SIGSTOP', 'SIGTERM'])
    t.equal(running(), '')
  })

  t.test('an interruption stops the container', async (t) => {
    const { start, running } = setUp(t)
    const { child, finished } = start('--container', 'billing')
    child.stderr?.on('data', (text) => `${text}`.includes('without faults ended') && child.kill())
    t.same([(await finished).code, running()], [130, ''])
  })

  t.test('without the option, the first kill ends the run', async (t) => {
    const { code, stdout } = await setUp(t).start('--json').finished
    t.equal(code, 6)
    t.match(JSON.parse(stdout).inconclusive, [/closed none.*--container NAME/])
    t.equal(stdout.split('was started').length, 2)
  })

  t.test('work that goes on after the kill ends the run, whatever has started it', async (t) => {
    const { startWith, file } = setUp(t)
    // The kill ends the run. On a slow machine, a short feed would leave no work to go on with.
    const { stdout } = await startWith(
      '60s',
      process.execPath,
      fake,
      'run',
      file('app.mjs', billing),
    ).finished
    t.match(JSON.parse(stdout).inconclusive, [/closed none.*--container NAME/])
  })

  t.test('a service passes behind a sidecar that it reaches over a Unix socket', async (t) => {
    const { startWith } = setUp(t)
    const service = fileURLToPath(new URL('./fixtures/behind-sidecar.ts', import.meta.url))
    const { stdout } = await startWith('5s', process.execPath, service).finished
    t.equal(JSON.parse(stdout).verdict, 'passed', stdout)
    t.match(stdout, /connections outlived a kill/)
  })

  t.test('a wrong name ends the run, and a running container is left alone', async (t) => {
    const { start } = setUp(t)
    t.match(await start('--container', 'bill').finished, {
      code: 6,
      stdout: /started no container bill;/,
    })
    t.match(await start('--container', 'billing').finished, { code: 2, stderr: /running already/ })
  })
}
