// A command that deletes names its cluster, and no variable leads it away from the project's cluster.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { Cluster } from '@actorlog/cluster-api'
import t, { containing } from 'tap'
import { runAttended } from '../testing/command-in-process.ts'
import { CommandHome } from '../testing/command-line.ts'

t.setTimeout(300_000)

const CLI = fileURLToPath(new URL('../testing/program-main.ts', import.meta.url))
const START = 'start -d -n 1 -p auto --memory --topic orders --schema-registry-port auto'
const DELETING = [
  'snapshot restore seeded -y',
  'topic delete orders -y',
  'topic delete -r ord.* -y',
  'topic trim orders -y',
  'topic config orders retention.ms=1',
  'topic alter orders -c cleanup.policy=compact',
  'config set log.retention.ms=1',
  'group delete billing -y',
  'group offset-delete billing orders -y',
  'group seek billing --topic orders --to end --execute',
  'partition elect orders --unclean -y',
  'entity delete cart c1 -y',
  'entity skip cart c1',
  'processor skip sums k',
  'workflow cancel checkout r1',
  'txn abort t1',
  'acl delete --topic orders -y',
  'user delete app -y',
]

const variables: NodeJS.ProcessEnv = {}
const home = new CommandHome(variables)
const run = (project: string, line: string, ...words: string[]) =>
  home.startIn(join(home.folder, project), ...line.split(' '), ...words).finished
const shared = await Cluster.start({ port: 'auto', schemaRegistry: true })
await shared.producer().send('orders', { value: 'real' })
for (const [project, text] of Object.entries({ shop: 'name: shop', plain: '{}', idle: '{}' })) {
  mkdirSync(join(home.folder, project))
  writeFileSync(join(home.folder, project, 'actorlog.config.yaml'), text)
}
await Promise.all([run('shop', START), run('plain', START)])
await run('shop', 'snapshot save seeded')
mkdirSync(join(home.folder, 'data', 'stopped'), { recursive: true })
const envOf = async (project: string) => JSON.parse((await run(project, 'env --json')).stdout)
const [ofShop, ofPlain] = await Promise.all([envOf('shop'), envOf('plain')])

t.afterEach(() => {
  for (const name of Object.keys(variables)) delete variables[name]
})
t.teardown(async () => {
  await Promise.all([run('shop', 'stop --now'), run('plain', 'stop --now'), shared.close()])
  home.end()
})

const refusal = (variable: string) => ({
  code: 2,
  stderr: new RegExp(`${variable} points to .*, and this project to .*--name`, 's'),
})

t.test('each command that deletes is refused', async (t) => {
  variables['KAFKA_BROKERS'] = shared.bootstrapServers
  for (const line of DELETING) t.match(await run('shop', line), refusal('KAFKA_BROKERS'), line)
  t.match(await run('plain', 'topic trim orders -y'), refusal('KAFKA_BROKERS'), 'without a name')
  t.match(await run('shop', 'consume orders -e -f %v'), { code: 0, stdout: 'real' })
})

t.test('each variable is refused', async (t) => {
  const properties = join(home.folder, 'client.properties')
  writeFileSync(properties, `bootstrap.servers=${shared.bootstrapServers}`)
  const { ACTORLOG_URL, ACTORLOG_TOKEN } = ofPlain
  const rows: readonly (readonly [string, NodeJS.ProcessEnv])[] = [
    ['topic trim orders -y', { RPK_BROKERS: shared.bootstrapServers }],
    [
      'topic trim orders -y',
      { KAFKA_BROKERS: `${shared.bootstrapServers},${ofShop.KAFKA_BROKERS}` },
    ],
    ['topic trim orders -y', { ACTORLOG_COMMAND_CONFIG: properties }],
    ['topic trim orders -y', { ACTORLOG_NAME: 'default' }],
    ['reset -y', { ACTORLOG_NAME: 'default' }],
    ['purge -y', { ACTORLOG_NAME: 'stopped' }],
    ['schema delete orders-value -y', { ACTORLOG_NAME: 'default' }],
    ['schema delete orders-value -y', { SCHEMA_REGISTRY_URL: shared.schemaRegistryUrl }],
    ['reset -y', { ACTORLOG_URL, ACTORLOG_TOKEN }],
  ]
  for (const [line, env] of rows) {
    Object.assign(variables, env)
    const [name = ''] = Object.keys(env)
    const { code, stderr } = await run('shop', line)
    t.match([code, stderr], [2, new RegExp(`${name} points to|belongs to the checkout`)], name)
    for (const each of Object.keys(env)) delete variables[each]
  }
})

t.test("a variable ends no other project's cluster in memory", async (t) => {
  const lines = ['stop', 'stop --if-running', 'restart -y']
  await run('plain', 'start -d -n 1 -p auto --memory --name scratch')
  t.teardown(async () => void (await run('plain', 'stop --now --if-running --name scratch')))
  variables['ACTORLOG_NAME'] = 'scratch'
  for (const line of lines) t.match(await run('shop', line), refusal('ACTORLOG_NAME'), line)
  t.match(await run('plain', 'stop'), { code: 0 }, 'the project that has started it')
})

t.test('a flag chooses, and the command names its cluster', async (t) => {
  const address = shared.bootstrapServers
  const ofShared = { code: 0, stderr: `on the cluster at ${address}\n` }
  const own = { code: 0, stderr: containing(`on cluster "shop" at ${ofShop.KAFKA_BROKERS}`) }
  t.match(await run('shop', 'topic trim orders -y'), own)
  t.match(await run('shop', 'reset -y'), own)
  t.match(await run('shop', 'topic trim orders -y -q'), { code: 0, stderr: '' })
  variables['KAFKA_BROKERS'] = address
  t.match(await run('shop', 'snapshot restore seeded -y --name shop'), own)
  t.match(await run('shop', `topic trim orders -y -b ${address}`), ofShared)
  t.match(await run('idle', 'topic trim orders -y'), {
    code: 0,
    stderr: `on the cluster at ${address}, from KAFKA_BROKERS\n`,
  })
  Object.assign(variables, ofShop)
  for (const line of ['topic trim orders -y', 'reset -y'])
    t.match(await run('shop', line), { code: 0, stderr: /^on cluster "shop" at .*, from / }, line)
})

t.test('a command under exec means the cluster of exec', async (t) => {
  const exec = 'exec -q -n 1 -p auto --topic orders --'
  for (const words of [['topic', 'trim', 'orders'], ['reset']])
    t.match(await run('shop', exec, process.execPath, CLI, ...words, '-y'), { code: 0 })
})

t.test('the cluster is named before the question, also with -q', async (t) => {
  const stdin = Object.assign(new PassThrough(), { isTTY: true }).end('n\n')
  const by = { stdin, interrupted: new AbortController().signal }
  const words = ['topic', 'delete', 'orders', '-q', '-b', shared.bootstrapServers]
  const { stderr } = await runAttended(by, words)
  t.match(stderr, /^on the cluster at \S+\ndelete orders and all records\? /)
})
