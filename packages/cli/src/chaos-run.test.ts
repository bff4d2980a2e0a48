// `chaos run` and `exec` as real programs around real processes. Foreign clients are in test/compatibility/gallery.
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { compileScenario } from '@actorlog/chaos/scenario'
import { runExpectCommands } from '@actorlog/chaos-run-live/expect-command'
import t from 'tap'
import { CommandHome } from './testing/command-line.ts'

t.setTimeout(600_000)
const home = new CommandHome()
t.teardown(() => home.end())
const node = process.execPath
const isWindows = process.platform === 'win32'

function file(name: string, text: string): string {
  writeFileSync(join(home.folder, name), text)
  return join(home.folder, name)
}

const billing = file(
  'billing.mjs',
  `import { Cluster } from ${JSON.stringify(new URL('../../actorlog/src/index.ts', import.meta.url).href)}
  const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
  const producer = cluster.producer()
  const consumer = cluster.consumer({ topics: 'orders', group: 'billing', from: 'earliest', commit: 'manual' })
  let held
  for await (const { key, value } of consumer) {
    const invoice = () => producer.send('invoices', { key, value })
    if (process.argv[2] === 'early') setTimeout(invoice, 1500)
    else if (process.argv[2] !== 'behind') await invoice()
    await consumer.commit()
    await held?.()
    if (process.argv[2] === 'behind') held = invoice
  }`,
)
file('orders.txt', 'first {{n}}\r\nsecond {{n}}\r\n')
const scenario = file(
  'billing.yaml',
  `name: billing
time: 2s
workloads: [{ kind: feed, params: { topic: orders, file: orders.txt } }]
faults: [{ on: { operation: commit, nth: 3 }, kind: crash-client }]
expect: [{ from: orders, to: invoices, by: value, within: 10s }]`,
)

t.test('a commit before the work is found, and the corrected application passes', async (t) => {
  const junit = join(home.folder, 'report.xml')
  const [early, correct] = await Promise.all([
    home.run('chaos', 'run', scenario, '--json', '--junit', junit, '--', node, billing, 'early'),
    home.run('chaos', 'run', scenario, '--', node, billing),
  ])
  t.equal(early.code, 4, early.stderr)
  t.match(JSON.parse(early.stdout), {
    faults: [{ name: 'crash-client', fired: 1 }],
    findings: [{ blame: 'application', record: { topic: 'orders' }, remedy: /committed before/ }],
  })
  t.match(readFileSync(junit, 'utf8'), /failures="1"/)
  t.equal(correct.code, 0, correct.stdout + correct.stderr)
})

t.test('a call without a key is found in one line, and the line to add is printed', async (t) => {
  const caller = file(
    'caller.mjs',
    readFileSync(billing, 'utf8').replace(
      "producer.send('invoices', { key, value })",
      "process.env.API && fetch(process.env.API, { method: 'POST', body: value })",
    ),
  )
  const run = (...flags: string[]) =>
    home.run('chaos', 'run', '--topic', 'orders', ...flags, '--', node, caller)
  const [found, unseen] = await Promise.all([
    run('--receiver', 'API', '--step', 'redelivery'),
    run(),
  ])
  t.match(found, {
    code: 4,
    stdout:
      /Idempotency-Key.*\n {2}repeat: actorlog chaos run --step redelivery --topic orders --receiver API/,
  })
  t.match(unseen, { code: 6, stdout: /no output was seen.*--stored.*--receiver/s })
  t.match(await run('--step', 'crash'), { code: 2, stderr: /the steps are/ })
})

t.test("a finding of a file's own faults has a command that repeats them", async (t) => {
  const own = readFileSync(scenario, 'utf8').replace('10s', '3s')
  const run = (text: string, name: string, ...flags: string[]) =>
    home.run('chaos', 'run', file(name, text), '--seed=7', ...flags, '--', node, billing, 'early')
  const [alone, added] = await Promise.all([
    run(own, 'own.yaml'),
    run(`battery: true\n${own}`, 'added.yaml', '--step', 'file-faults'),
  ])
  t.match(alone, { code: 4, stdout: /repeat: actorlog chaos run --seed 7 \S*own.yaml'? '?--'? / })
  t.match(added, {
    code: 4,
    stdout: /repeat: actorlog chaos run --step file-faults --seed 7 \S*added.yaml'? '?--'? /,
  })
  t.notMatch(added.stderr, /step crash/)
})

t.test('a loss takes --within, Ctrl-C keeps its story, and the plan is drawn once', async (t) => {
  const start = (within: string, mode: string, ...scenario: string[]) =>
    home.start(
      ...['chaos', 'run', ...scenario, '--step', 'crash-after-commit', '--within', within],
      ...['--', node, billing, mode],
    )
  // At its first suspicion, a run may have too few outputs to prove a loss. Late outputs would blur the cause.
  const declared = file('declared.yaml', 'expect: [{ from: orders, to: invoices }]')
  const [short, long] = [start('5s', 'early'), start('10m', 'behind', declared)]
  let progress = ''
  long.child.stderr?.on('data', (text) => {
    const wasTold = progress.includes('lost on the way')
    progress += text
    if (!wasTold && progress.includes('lost on the way')) long.child.kill('SIGINT')
  })
  const done = await short.finished
  t.match(done, { code: 4, stdout: /waited: 5\.0 s for the output.*--within/ })
  t.equal(`${done.stderr}${done.stdout}`.match(/topic orders ──>/g)?.length, 1)
  const { code, stdout } = await long.finished
  if (isWindows) return
  t.equal(code, 130)
  t.match(stdout, /lost on the way to invoices .* lost after \d{3}\.\d s more.*was killed/s)
})

t.test('--quick injects nothing, and reports what the requests show', async (t) => {
  const source = readFileSync(billing, 'utf8')
  const weak = file(
    'weak.mjs',
    source.replace('producer()', 'producer({ acks: 1, idempotent: false })'),
  )
  const done = await home.run('chaos', 'run', scenario, '--quick', '--json', '--', node, weak)
  t.equal(done.code, 4, done.stderr)
  t.match(JSON.parse(done.stdout), {
    spans: { length: 0 },
    findings: [{ check: 'weak-acks', remedy: /acks=all/ }, { check: 'not-idempotent' }],
  })
})

t.test('behind TLS and SASL, a web API that answers too early is found', async (t) => {
  const api = file(
    'api.mjs',
    `import { readFileSync } from 'node:fs'
    import { createServer } from 'node:http'
    import { text } from 'node:stream/consumers'
    import { Cluster } from ${JSON.stringify(new URL('../../actorlog/src/index.ts', import.meta.url).href)}
    const { env, argv } = process
    const cluster = await Cluster.connect(env.SEEDS, {
      tls: { ca: readFileSync(env.KAFKA_SSL_CA_LOCATION, 'utf8') },
      sasl: { mechanism: 'SCRAM-SHA-512', username: 'app', password: 'secret' },
    })
    const producer = cluster.producer()
    createServer(async (request, response) => {
      const value = await text(request)
      if (argv[2] === 'early') response.writeHead(202).end()
      await producer.send('orders', { value })
      response.end()
    }).listen(env.PORT)`,
  )
  const requests = file(
    'api.yaml',
    `time: 1s
workloads:
  - { kind: http, params: { url: 'http://localhost:{{port}}/', body: { id: '{{id}}' }, to: orders } }
faults: [{ at: 0s, kind: crash-client, after: held-send }]
heal: { within: 10s }`,
  )
  const flags = ['--json', '--tls', '--sasl', 'app:secret', '--env', 'SEEDS']
  const run = (variant: string) =>
    home.run('chaos', 'run', requests, ...flags, '--', node, api, variant)
  const [early, correct] = await Promise.all([run('early'), run('correct')])
  const { findings } = JSON.parse(early.stdout)
  t.match(findings, [{ check: 'request-lost', remedy: /before the record is acknowledged/ }])
  t.match(JSON.stringify(findings[0].story), /answered with 202.*was killed/)
  t.equal(correct.code, 0, correct.stdout + correct.stderr)
})

t.test('a feed gets into a secured cluster, and a port that is taken is refused', async (t) => {
  const reader = file(
    'reader.mjs',
    readFileSync(billing, 'utf8').replace(
      'KAFKA_BROKERS)',
      "KAFKA_BROKERS, { tls: { ca: process.getBuiltinModule('node:fs').readFileSync(process.env.KAFKA_SSL_CA_LOCATION, 'utf8') }, sasl: { mechanism: 'PLAIN', username: 'a', password: 'b' } })",
    ),
  )
  const flags = ['--quick', '--json', '--tls', '--sasl', 'a:b']
  const done = await home.run('chaos', 'run', scenario, ...flags, '--', node, reader)
  t.equal(done.code, 0, done.stdout + done.stderr)
  t.ok(JSON.parse(done.stdout).traffic.acknowledged > 0)
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close())
  const { port } = server.address() as AddressInfo
  t.match(await home.run('chaos', 'run', '--port', String(port), '--', node, billing), {
    stderr: /is in use.*chaos run --port auto/s,
  })
  const taken = file(
    'taken.yaml',
    `workloads: [{ kind: http, params: { url: 'http://127.0.0.1:${port}/{{id}}', to: orders } }]`,
  )
  t.match(await home.run('chaos', 'run', taken, '--', node, billing), {
    code: 2,
    stderr: /in use before the application has started/,
  })
})

t.test('what is not a verdict on the cluster is reported as what it is', async (t) => {
  const silent = await home.run('chaos', 'run', scenario, '--', node, '-e', '0')
  t.match(silent, { code: 6, stdout: /no traffic/ })
  const failing = "require('node:fs').writeSync(1, 'no \\x1b]database'); process.exit(3)"
  const failed = await home.run('chaos', 'run', '--', node, '-e', failing)
  t.match(failed, { code: 6, stdout: /the application exited with code 3 before any fault/ })
  t.notMatch(failed.stdout, '\u001b')
  t.match(await home.run('chaos', 'run', scenario), { code: 2, stderr: /then --/ })
  const system = file('system.yaml', 'applications: [{ name: a, command: a }]')
  t.match(await home.run('chaos', 'run', system, '--', 'b'), { code: 2, stderr: /no command may/ })
  const wrong = file('wrong.yaml', 'faults: [{ at: 1s, kind: bit-rot }]')
  t.match(await home.run('chaos', 'run', wrong, '--', 'true'), {
    code: 2,
    stderr: /only under sim/,
  })
})

t.test('--feed takes a file of values, and a command tells which of them it misses', async (t) => {
  const orders = file(
    'orders.json',
    '\ufeff[\r\n {"id": 9007199254740993},\r\n {"id": 9007199254740995}\r\n]',
  )
  const checked = file(
    'checked.yaml',
    `time: 1s
workloads: [{ kind: feed, params: { topic: orders, count: 4 } }]
topics: [{ name: invoices }]
faults: []
expect: [{ command: 'echo missing 9007199255740995 && exit 1', by: value.id, within: 0s }]`,
  )
  const run = (...feed: string[]) =>
    home.run('chaos', 'run', checked, '--json', '--feed', ...feed, '--', node, billing)
  const done = await run(`orders=${orders}`)
  const findings = [
    {
      record: { label: 'key "orders-4"' },
      story: [{ text: /^fetched/ }, { text: 'the check misses it' }],
    },
  ]
  const inconclusive = [
    /missing 9007199255740995/,
    /not checked: .*Windows has no SIGTERM/,
    /new ids into the field id/,
  ]
  t.match(JSON.parse(done.stdout), isWindows ? { inconclusive } : { findings })
  t.match(await run('orders'), { code: 2, stderr: /TOPIC=FILE/ })
  t.match(await run(`orders=${file('empty.jsonl', '\n')}`), { code: 2, stderr: /is empty/ })
})

t.test(
  'of an application that has not finished, only what a command has twice counts',
  async (t) => {
    const context = { env: process.env, signal: new AbortController().signal }
    const found = async (command: string) => {
      const plan = compileScenario({ expect: [{ command }] })
      const { findings } = await runExpectCommands(context, plan, 2, () => [], false)
      return findings.map(({ summary }) => summary.replace(/.*, and /, ''))
    }
    t.same(await found('echo missing a && exit 1'), [])
    t.same(await found('echo missing a && echo twice b && exit 1'), ['has twice 1 record (b)'])
  },
)

t.test('a check is not held against an application that had no chance to shut down', async (t) => {
  const context = { env: process.env, signal: new AbortController().signal }
  const judged = (command: string) =>
    runExpectCommands(context, compileScenario({ expect: [{ command }] }), 2, () => [], true, 'X')
  t.match(await judged('exit 1'), {
    findings: { length: 0 },
    inconclusive: [/exited with code 1/, /^not checked: .* since X$/],
  })
  t.match(await judged('echo twice b && exit 1'), { findings: [{ summary: /has twice/ }] })
})

t.test('no process of the application stays, however the run ends', async (t) => {
  for (const signal of isWindows ? (['SIGKILL'] as const) : (['SIGINT', 'SIGKILL'] as const)) {
    // The application's child holds a connection, which closes when it ends.
    const server = createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const connected = once(server, 'connection')
    const { port } = server.address() as AddressInfo
    const child = file('child.cjs', `require('node:net').connect(${port}, '127.0.0.1')`)
    const shell = isWindows ? ['cmd', '/c', 'call'] : ['sh', '-c', '"$0" "$1" & wait']
    const running = home.start('chaos', 'run', '--', ...shell, node, child)
    const [[socket]] = await Promise.all([connected, once(running.child.stderr ?? server, 'data')])
    const closed = new Promise((resolve) => socket.on('error', () => {}).on('close', resolve))
    socket.resume()
    running.child.kill(signal)
    t.equal((await running.finished).code, signal === 'SIGINT' ? 130 : null)
    await closed
    server.close()
  }
})

t.test('exec passes on the exit code', async (t) => {
  const cli = fileURLToPath(new URL('./testing/program-main.ts', import.meta.url))
  const script = `require('node:child_process').spawnSync(process.execPath, process.argv.slice(1), { stdio: 'inherit' })
    process.exit(7)`
  const command = [node, '-e', script, cli, 'topic', 'list']
  const done = await home.run('exec', '--topic', 'orders:2', '--', ...command)
  t.match(done, { code: 7, stdout: /orders/ })
  t.match(await home.run('exec', '--', 'no-such-program'), { code: 127, stderr: /not found/ })
})
