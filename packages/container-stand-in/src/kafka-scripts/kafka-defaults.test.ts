// Where a script follows Kafka, and our own command does otherwise or does not exist.
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { PassThrough } from 'node:stream'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runAttended, runCommand } from '../testing/commands.ts'
import { main } from '../testing/with-containers.ts'

t.test('a broker passes UnregisterController on to the active controller', async (t) => {
  await using cluster = await Cluster.start({ brokers: 2, port: 'auto', kafkaVersion: '4.4' })
  for (const address of cluster.bootstrapServers.split(',')) {
    const words = ['unregister-controller', '--id', '7', '--bootstrap-server', address]
    t.match(await runCommand('kafka-cluster', ...words), {
      code: 1,
      stderr: /Controller ID 7 is not currently registered/,
    })
  }
})

t.test("kafka-console-consumer keeps Kafka's default, and reads aborted records", async (t) => {
  await using cluster = await Cluster.start({ port: 'auto' })
  const tx = await cluster.producer({ transactionalId: 'undone' }).transaction()
  await tx.send('undone', { value: 'aborted' })
  await tx.abort()
  await cluster.producer().send('undone', { value: 'plain' })
  const server = ['--bootstrap-server', cluster.bootstrapServers]
  const flags = [...server, '--topic', 'undone', '--from-beginning', '--max-messages', '1']
  const first = async (...more: string[]): Promise<string> =>
    (await runCommand('kafka-console-consumer', ...flags, ...more)).stdout
  t.equal(await first(), 'aborted\n')
  t.equal(await first('--isolation-level', 'read_committed'), 'plain\n')
})

t.test('a misspelled client property only gets a warning', async (t) => {
  await using cluster = await Cluster.start({ port: 'auto' })
  const file = join(t.testdir({ 'client.properties': 'securty.protocol=ssl' }), 'client.properties')
  const flags = ['--bootstrap-server', cluster.bootstrapServers, '--command-config', file]
  t.match(await runCommand('kafka-topics', '--list', ...flags), {
    code: 0,
    stderr: /has no effect/,
  })
})

t.test("a fixture's variables give Kafka's scripts the release of its version", async (t) => {
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()]
  const interrupted = new AbortController().signal
  const io = { stdin, stdout, stderr, interrupted, env: { ACTORLOG_HOME: t.testdir() } }
  const ended = main(['exec', '--fixture', '-n', '1', '--kafka-version', '4.4'], io)
  const [line] = await once(createInterface(stdout), 'line')
  const by = { stdin: new PassThrough(), interrupted, env: JSON.parse(line) }
  t.match((await runAttended(by, ['kafka-topics', '--version'])).stdout, /^4\.4\.0 /)
  stdin.end()
  t.equal(await ended, 0)
})
