// The last lines of `exec`, as a process prints them.
import { on } from 'node:events'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { CommandHome } from '../testing/command-line.ts'

const node = process.execPath
const cli = fileURLToPath(new URL('../testing/program-main.ts', import.meta.url))
const clients = fileURLToPath(new URL('./fixtures/clients-main.ts', import.meta.url))
const home = new CommandHome()
t.teardown(() => home.end())

const exec = (...words: string[]) => home.run('exec', '-n', '1', '--topic', 'orders:1', ...words)
const lastLines = ({ stderr }: { stderr: string }) =>
  stderr
    .split('\n')
    .filter(
      (line) =>
        /^(actorlog|warning)/.test(line) &&
        !/KAFKA_BROKERS=|--name exec-|console at|trace at/.test(line),
    )
    .map((line) => line.replace(/- \d\d:\d\d:\d\d\.\d{3} /, '- TIME '))
    .map((line) =>
      line
        .replace(/^actorlog +\d+\.\d\d /, 'actorlog  SECONDS ')
        .replace(/after [\d:.]{12}/, 'after TIME'),
    )
const WARNING =
  'warning: no client has connected to the cluster of exec; tests find its address in KAFKA_BROKERS'
const NOTHING = '0 clients, 0 topics, 0 records, 0 groups'
const UNREAD =
  '2 records that client "actorlog" wrote to topic "orders" reached no consumer: no consumer came for the topic'

t.test('a command that uses another cluster passes with a warning', async (t) => {
  const other = home.start('start', '--memory', '-n', '1', '--port', 'auto', '--json')
  await other.shows('"event":"ready"')
  const { bootstrapServers } = JSON.parse((await home.run('status', '--json')).stdout)
  const done = await exec('--', node, cli, 'topic', 'create', 'paid', '-b', bootstrapServers)
  await home.stop(other)
  t.equal(done.code, 0)
  t.same(lastLines(done), [WARNING, `actorlog  stopped, exit 0: ${NOTHING}`])
})

t.test("actorlog's commands are clients, and a command that passes gets no facts", async (t) => {
  t.same(lastLines(await exec('--', node, cli, 'topic', 'create', 'paid')), [
    'actorlog  stopped, exit 0: 1 client, 1 topic, 0 records, 0 groups',
  ])
})

t.test("the cluster's own clients do not count", async (t) => {
  const done = await exec(
    '--no-history',
    '--schema-registry',
    '--console-port',
    'auto',
    node,
    clients,
    'http',
  )
  t.same(lastLines(done), [`actorlog  stopped, exit 3: ${NOTHING}`])
  t.notMatch(done.stderr, /WARN/)
})

t.test(
  'a failed command gets its facts and its history, also from brokers on threads',
  async (t) => {
    const done = await exec('--threads-per-broker', '2', node, clients, 'write')
    t.equal(done.code, 3)
    t.same(lastLines(done), [
      'actorlog  the command failed, and the brokers saw this:',
      `actorlog  - TIME ${UNREAD}`,
      'actorlog  the history, in seconds after TIME:',
      'actorlog  SECONDS  actorlog-exec  created topic "orders", with 1 partition',
      'actorlog  SECONDS  actorlog       wrote orders-0 offsets 0 to 1',
      'actorlog  stopped, exit 3: 1 client, 1 topic, 2 records, 0 groups',
    ])
  },
)

t.test('-q hides the lines, and --json has them as fields', async (t) => {
  t.same(await exec('-q', node, clients, 'write'), { code: 3, stdout: '', stderr: '' })
  const { stdout, stderr } = await exec('--json', '-q', node, clients, 'write')
  t.equal(stdout, '')
  const fact = {
    kind: 'unread-records',
    client: 'actorlog',
    topic: 'orders',
    records: 2,
    cause: 'no-consumer',
  }
  const { timestamp } = JSON.parse(stderr).facts[0]
  t.type(timestamp, 'number')
  const { trace, ...fields } = JSON.parse(stderr)
  t.match(trace, /\.html$/)
  t.strictSame(fields, {
    event: 'stopped',
    exitCode: 3,
    ...{ clients: 1, topics: 1, records: 2, groups: 0, incomplete: null },
    facts: [{ ...fact, timestamp, message: UNREAD }],
    factsOmitted: 0,
  })
  const lines = (await exec('--json', '-v', '--fixture')).stderr.trim().split('\n')
  t.match(JSON.parse(lines.find((line) => line.includes('"ready"')) ?? '{}'), {
    name: /^exec-\d+$/,
  })
  t.match(lines.map((line) => JSON.parse(line)).slice(-2), [
    { warning: { message: /^no client/ } },
    { event: 'stopped', exitCode: null, clients: 0 },
  ])
})

t.test('--history has the events of a command that passes, also as JSON', async (t) => {
  const { stderr } = await exec(
    '--history',
    '--json',
    '-q',
    '--',
    node,
    cli,
    'topic',
    'create',
    'paid',
  )
  const events = [
    { topic: 'orders' },
    { kind: 'topic-created', topic: 'paid', client: 'actorlog-cli' },
  ]
  t.match(JSON.parse(stderr), { exitCode: 0, history: { events, omitted: 0, dropped: 0 } })
})

t.test(
  'the facts outlast a restart, and claim nothing after an end without a shutdown',
  async (t) => {
    const counts = '1 client, 1 topic, 2 records, 0 groups'
    t.same(lastLines(await exec('--no-history', node, clients, 'restart')).slice(1), [
      `actorlog  - TIME ${UNREAD}`,
      `actorlog  stopped, exit 3: ${counts}`,
    ])
    for (const command of ['kill', 'stop']) {
      t.same(lastLines(await exec('--no-history', node, clients, command)), [
        'actorlog  facts may be missing, because a broker was killed, or did not answer',
        `actorlog  stopped, exit 3: at least ${counts}`,
      ])
    }
  },
)

t.test('--all-facts lists every fact, by its time', async (t) => {
  const topics = async (...flags: string[]) =>
    lastLines(await exec('--no-history', ...flags, node, clients, 'spread'))
      .slice(1, -1)
      .map((line) => /topic "(.)"/.exec(line)?.[1] ?? line)
  t.same(await topics(), ['d', 'c', 'b', 'actorlog  - and 1 more fact; --all-facts shows all'])
  t.same(await topics('--all-facts'), ['a', 'b', 'c', 'd'])
})

t.test("the schema registry's refusal is a fact", async (t) => {
  const done = await exec('--no-history', '--schema-registry', node, clients, 'schemas')
  t.match(lastLines(done).slice(1), [
    /refused POST \S+ for subject "orders-value" with INCOMPATIBLE_SCHEMA: \S/,
    `actorlog  stopped, exit 3: ${NOTHING}`,
  ])
  t.notMatch(done.stderr, /WARN/)
})

t.test('with --kafka-version 3.9, an old message format is a fact', async (t) => {
  const { stderr } = await exec('--kafka-version', '3.9', node, clients, 'oldFormat')
  t.match(
    stderr,
    /Produce of client "old" .* UNSUPPORTED_FOR_MESSAGE_FORMAT: message formats before 2/,
  )
  t.match(stderr, /Fetch of client "old" .* UNSUPPORTED_VERSION: message formats before 2/)
})

t.test('the fallback from ConsumerGroupDescribe is no fact', async (t) => {
  const { stderr } = await exec(
    '--kafka-version',
    '3.9',
    '--',
    node,
    cli,
    'group',
    'describe',
    'none',
  )
  t.match(stderr, /the group does not exist/)
  t.notMatch(stderr, /ConsumerGroupDescribe/)
})

t.test('a repeated warning is printed once, and then counted', async (t) => {
  const { stderr } = await exec(node, clients, 'old')
  t.match(
    stderr.split('\n').filter((line) => line.includes('WARN')),
    [
      /DescribeConfigs version 0 is not supported .*--kafka-version 3\.9(?!.*repeated)/,
      /repeated=2/,
    ],
  )
})

t.test('a missing topic is a fact, or a warning where facts are hidden', async (t) => {
  const [plain, quiet] = await Promise.all([
    exec(node, clients, 'misspelled'),
    exec('-q', '--broker-warnings', node, clients, 'misspelled'),
  ])
  t.match(plain.stderr, /topic "ordres", which does not exist/)
  t.notMatch(plain.stderr, /WARN/)
  t.match(quiet.stderr, /WARN.*UNKNOWN_TOPIC_OR_PARTITION: Metadata of ordres/)
})

t.test('--keep-on-failure keeps the records until the printed command ends it', async (t) => {
  const flags = ['exec', '-n', '1', '--keep-on-failure', '--name', 'kept']
  t.equal((await home.run(...flags, node, '-e', '')).code, 0)
  const running = home.start(...flags, node, clients, 'write')
  let said = ''
  for await (const [chunk] of on(running.child.stderr ?? running.child, 'data', {
    close: ['end'],
  })) {
    said += chunk
    if (said.includes('actorlog stop --name kept')) break
  }
  t.equal((await home.run('consume', 'orders', '-e', '-f', '%v', '--name', 'kept')).stdout, 'ab')
  t.equal((await home.run('stop', '--name', 'kept')).code, 0)
  const { code, stderr } = await running.finished
  t.equal(code, 3)
  t.match(stderr, /no consumer.*is kept.*console at http:.*stop --name kept\n.*stopped, exit 3/s)
  t.match(stderr, /history at http:\S+#token=[\w-]+&page=history\n/)
  t.equal((await home.run('exec', '--fixture', '--keep-on-failure')).code, 2)
})

t.test('a run that has waited gets a hint, unless it has a timing', async (t) => {
  const runs = await Promise.all(
    [[], ['--json'], ['--timing', 'default']].map((flags) =>
      exec(...flags, node, clients, 'waits'),
    ),
  )
  const [plain, json, chosen] = runs.map(({ stderr }) => stderr)
  t.match(plain, /^actorlog {2}clients waited up to \d+ s for timers that --timing fast shortens$/m)
  t.match(json, /"event":"stopped".*"avoidableWaitMs":\d{4,5}\b/)
  t.notMatch(chosen, /waited/)
})
