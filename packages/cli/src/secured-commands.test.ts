// The commands around a secured cluster, as real programs: `exec`, `broker` and `doctor`.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { clientSettings } from './connection/client-settings.ts'
import { CommandHome } from './testing/command-line.ts'

t.setTimeout(120_000)
const home = new CommandHome({ APP_PASSWORD: 'hunter2' })
t.teardown(() => home.end())
const config = join(home.folder, 'actorlog.config.yaml')
writeFileSync(
  config,
  `brokers: 1
tls: true
topics: [{ name: orders }, { name: salaries }]
users: [{ name: app, mechanism: SCRAM-SHA-512, password: { env: APP_PASSWORD } }]
acls: [{ principal: 'User:app', operation: describe, topic: orders }]
`,
)

t.test("exec gives its command the file's cluster, and the way in", async (t) => {
  const cli = fileURLToPath(new URL('./testing/program-main.ts', import.meta.url))
  const done = await home.run('exec', '--config', config, process.execPath, cli, 'topic', 'list')
  t.match(done, { code: 0, stdout: /orders/ })
  t.notMatch(done.stdout + done.stderr, /salaries|hunter2/)
})

t.test('an added broker is secured, and commands show the addresses for clients', async (t) => {
  const cluster = home.start('start', '--config', config, '--memory', '--port', 'auto')
  await cluster.shows('ready')
  const added = JSON.parse((await home.run('broker', 'add', '--json')).stdout)
  const address = `${added.host}:${added.port}`
  const asApp = ['--user', 'app', '--password', 'hunter2', '--sasl-mechanism', 'SCRAM-SHA-512']
  const ca = ['--tls-ca', join(home.folder, 'tls', 'ca.pem')]
  const [listed, seenByApp, doctor] = await Promise.all([
    home.run('broker', 'list'),
    home.run('broker', 'list', '-b', address, ...asApp, ...ca),
    home.run('doctor'),
  ])
  const addresses = ({ stdout }: { stdout: string }) => stdout.match(/localhost:\d+/g)
  t.match(addresses(seenByApp), { length: 2, 1: address })
  t.same(addresses(listed), addresses(seenByApp))
  t.same(addresses(doctor), addresses(seenByApp))
  t.match(doctor.stdout, /ok +broker 2 +listens at SASL_SSL:/)
  await home.run('stop')
  t.match(await cluster.finished, { code: 0 })
})

t.test("a user in JAAS replaces the cluster's own", async (t) => {
  const own = { 'sasl.mechanism': 'PLAIN', 'sasl.username': 'admin', 'sasl.password': 'his' }
  const properties = ['sasl.jaas.config=ScramLoginModule required username="ann" password="hers";']
  const flags = { file: undefined, properties, tls: false, sasl: false }
  const { client } = await clientSettings(flags, own, t.fail)
  t.match(client.sasl, { mechanism: 'SCRAM-SHA-256', username: 'ann', password: 'hers' })
})

t.test('an unknown client property is refused, and a known one may have no effect', async (t) => {
  const file = join(home.folder, 'client.properties')
  const topics = (...words: string[]) => home.run('topic', '-b', cluster.bootstrapServers, ...words)
  const withFile = (text: string) => {
    writeFileSync(file, text)
    return topics('-F', file)
  }
  await using cluster = await Cluster.start({ port: 'auto' })
  const misspelled = { code: 2, stderr: /securty.protocol.*did you mean security.protocol\?/ }
  t.match(await topics('-X', 'securty.protocol=ssl'), misspelled)
  t.match(await topics('-X', 'colour=red'), { code: 2, stderr: /unknown client property colour/ })
  t.match(await withFile('securty.protocol=ssl'), misspelled)
  const idle = { code: 0, stderr: /has no effect/ }
  t.match(await topics('-X', 'client.dns.lookup=x', '-X', 'topic.partitioner=random'), idle)
  t.match(await withFile('rack=north'), idle, "a file may be an application's too")
  t.match(await withFile('commit.interval.ms=100\nclient.name=shop'), idle, 'of Kafka Streams')
  t.match(await topics('-X', 'log_level=3', '-X', 'config.providers=env'), idle)
})
