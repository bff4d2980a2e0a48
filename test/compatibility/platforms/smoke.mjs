// What depends on the operating system or the processor, from the installed package. Runs in a project that has it.
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { createServer } from 'node:net'
import { join, resolve } from 'node:path'
import { Cluster } from 'actorlog'

const isWindows = process.platform === 'win32'
const hasContainers = process.env.SMOKE_CONTAINERS !== undefined
const system = `${process.platform}-${process.arch}`
const cli = resolve('node_modules/actorlog/bin/actorlog.js')
const env = { ...process.env, ACTORLOG_HOME: resolve('home') }
const PATIENT = ['--timeout', '3m']

function actorlog(words, options = {}) {
  const limits = { env, encoding: 'utf8', timeout: 300_000 }
  const done = spawnSync(process.execPath, [cli, ...words], { ...limits, ...options })
  return { ...done, said: done.stdout + done.stderr }
}

function succeed(words, options) {
  const { status, stdout, said } = actorlog([...words, ...PATIENT], options)
  assert.equal(status, 0, said)
  return stdout
}

async function check(name, run) {
  const begun = Date.now()
  try {
    await run()
    console.log(`ok ${system}: ${name} (${Date.now() - begun} ms)`)
  } catch (error) {
    console.log(`FAILED ${system}: ${name}\n${error.stack}`)
    process.exitCode = 1
  }
}

const start = () =>
  JSON.parse(succeed(['start', '-d', '--json', '-p', 'auto', '--dir', 'data', '--topic', 'o:1:3']))
const sent = []

console.log(`Node.js ${process.version} on ${system}`)

await check('three brokers on disk store records in every codec', async () => {
  const cluster = await Cluster.connect(start().bootstrapServers)
  for (const compression of ['gzip', 'snappy', 'lz4', 'zstd']) {
    const producer = cluster.producer({ compression })
    const values = Array.from({ length: 500 }, (_, n) => `${compression} ${n}`)
    await Promise.all(values.map((value) => producer.send('o', { value })))
    sent.push(...values)
  }
  await cluster.close()
})

await check('a second cluster stays out of their directory', () => {
  const { status, said } = actorlog(['start', '-p', 'auto', '--dir', 'data', '--name', 'second'])
  assert.notEqual(status, 0)
  assert.match(said, /in use by another cluster/)
})

await check('all records are there after a kill, among the files that macOS leaves', () => {
  succeed(['stop', '--now'])
  for (const entry of fs.readdirSync('data', { recursive: true, withFileTypes: true }))
    for (const name of [`._${entry.name}`, '.DS_Store'])
      fs.writeFileSync(join(entry.parentPath, name), '\0\x05\x16\x07')
  start()
  assert.deepEqual(succeed(['consume', 'o', '-e', '-f', '%v\\n']).trim().split('\n'), sent)
  succeed(['stop'])
  succeed(['dump-log', 'data'])
})

// Wine has no mapped files that LMDB can open.
if (process.env.UNDER_WINE === undefined) {
  await check('an entity keeps its state on disk', async () => {
    const { entity, System } = await import('actorlog/actors')
    const on = { visit: (state) => ++state.visits }
    const page = entity('page', { partitions: 1, state: () => ({ visits: 0 }), on })
    const cluster = await Cluster.start()
    const actors = await System.start({ cluster, stateDir: 'state', askTimeout: '3m', workers: 0 })
    await actors.run(page)
    assert.equal(await actors.entity(page, 'home').ask.visit(), 1)
    await actors.close()
    await cluster.close()
  })
}

if (hasContainers) {
  await check('a second container on the same volume is refused', async () => {
    const words = [process.execPath, cli, 'start', '--json', '-n1', '-pauto', '--dir', 'volume']
    // Resolves to all that it has said when it is ready, or has ended.
    const container = (home) =>
      new Promise((resolve) => {
        const options = { env: { ...env, ACTORLOG_HOME: home } }
        const child = spawn('unshare', ['--pid', '--fork', '--mount-proc', ...words], options)
        let said = ''
        child.stderr.on('data', (text) => (said += text))
        child.stdout.on('data', (text) => `${text}`.includes('"ready"') && resolve('ready'))
        child.on('close', () => resolve(said))
      })
    assert.equal(await container('one'), 'ready')
    assert.match(await container('two'), /in use by another cluster/)
  })
} else {
  await check('exec runs npm, and passes on its exit code', () => {
    fs.writeFileSync('test.cjs', 'process.exit(process.env.KAFKA_BROKERS ? 7 : 0)')
    fs.writeFileSync('package.json', JSON.stringify({ scripts: { test: 'node test.cjs' } }))
    const { status, said } = actorlog(['exec', '--brokers', '1', '--', 'npm', 'test'])
    assert.equal(status, 7, said)
  })
}

if (isWindows) {
  await check('chaos run crashes and pauses behind a shell, and checks no deployment', () => {
    fs.writeFileSync(
      'app.mjs',
      `import { appendFileSync } from 'node:fs'
      import { Cluster } from 'actorlog'
      const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
      setInterval(() => appendFileSync('ticks-' + process.pid, Date.now() + '\\n'), 50)
      const producer = cluster.producer()
      await cluster.consumer({ topics: 'in', group: 'g' }).run(({ key, value }) => producer.send('out', { key, value }))`,
    )
    const scenario = {
      time: '3s',
      search: false,
      cluster: { brokers: 1, properties: { 'offsets.topic.num.partitions': 1 } },
      topics: [{ name: 'in' }, { name: 'out' }],
      workloads: [{ kind: 'feed', params: { topic: 'in' } }],
      faults: [
        { at: '0s', kind: 'pause-client', after: 'fetch', params: { ms: 1500 } },
        { at: '1s', kind: 'deployment' },
        { at: '2s', kind: 'crash-client' },
      ],
      expect: [{ from: 'in', to: 'out' }],
    }
    fs.writeFileSync('scenario.json', JSON.stringify(scenario))
    const words = ['chaos', 'run', '--json', 'scenario.json', '--', 'cmd', '/c', 'node app.mjs']
    const { status, stdout, said } = actorlog(words)
    assert.equal(status, 6, said)
    const { faults, findings, inconclusive } = JSON.parse(stdout)
    assert.deepEqual([faults.map(({ fired }) => fired), findings], [[1, 0, 1], []], said)
    assert.deepEqual(inconclusive, ['deployment never fired: Windows has no SIGTERM'], said)
    const files = fs.readdirSync('.').filter((name) => name.startsWith('ticks-'))
    for (const name of files) assert.throws(() => process.kill(Number(name.slice(6)), 0))
    const gaps = files.flatMap((name) => {
      const ticks = fs.readFileSync(name, 'utf8').trim().split('\n')
      return ticks.slice(1).map((tick, at) => tick - ticks[at])
    })
    assert.ok(Math.max(...gaps) >= 1400, 'the application stood still')
  })
}

if (process.platform === 'darwin') {
  await check(
    "start and doctor notice a program on all addresses, as Docker's ports are",
    async () => {
      const docker = createServer((socket) => socket.destroy())
      await once(docker.listen(0), 'listening')
      const port = String(docker.address().port)
      try {
        for (const words of [
          ['start', '--memory', '-n', '1', '--port', port],
          ['start', '--memory', '-n', '1', '--port', 'auto', '--console-port', port],
          ['start', '--memory', '-n', '1', '--port', 'auto', '--schema-registry-port', port],
          ['doctor', '--port', port],
        ]) {
          const { status, said } = actorlog(words)
          assert.notEqual(status, 0, said)
          assert.match(said, /in use|is taken/)
        }
        await assert.rejects(Cluster.start({ brokers: 1, port: Number(port) }), /EADDRINUSE/)
      } finally {
        docker.close()
      }
    },
  )

  await check('chaos run crashes an application, and finds the record that it loses', () => {
    fs.writeFileSync(
      'app.mjs',
      `import { Cluster } from 'actorlog'
      const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
      const producer = cluster.producer()
      let count = 0
      const pass = ({ key, value }) => process.argv[2] === 'drop' && ++count === 2 ? undefined : producer.send('out', { key, value })
      await cluster.consumer({ topics: 'in', group: 'g' }).run(pass)`,
    )
    const scenario = {
      time: '3s',
      search: false,
      cluster: { brokers: 1, properties: { 'offsets.topic.num.partitions': 1 } },
      topics: [{ name: 'in' }, { name: 'out' }],
      workloads: [{ kind: 'feed', params: { topic: 'in' } }],
      faults: [{ at: '1s', kind: 'crash-client' }],
      expect: [{ from: 'in', to: 'out' }],
    }
    fs.writeFileSync('scenario.json', JSON.stringify(scenario))
    const words = ['chaos', 'run', '--json', 'scenario.json', '--', 'node', 'app.mjs']
    const sound = actorlog(words)
    assert.equal(sound.status, 0, sound.said)
    assert.equal(JSON.parse(sound.stdout).faults[0].fired, 1, sound.said)
    const dropping = actorlog([...words, 'drop'])
    assert.equal(dropping.status, 4, dropping.said)
  })
}

// The containers end with the namespace in which this program runs.
if (hasContainers) process.exit()
