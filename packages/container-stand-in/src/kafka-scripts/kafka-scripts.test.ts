// What the transcript in test/compatibility/kafka-scripts cannot show: the path, refusals, and a cluster with faults.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import { Cluster } from '@actorlog/cluster-api'
import t, { containing } from 'tap'
import { CommandHome, runAttended, runCommand } from '../testing/commands.ts'
import { temporaryScripts } from './script-files.ts'

const WITH_SH = { skip: process.platform === 'win32' && 'Windows has no sh' }

function kafkasOwn(folder: string): string {
  mkdirSync(folder)
  writeFileSync(join(folder, 'kafka-topics.sh'), '#!/bin/sh\necho "own $1"\n', { mode: 0o755 })
  return folder
}

t.test('a flag that we lack is refused by name, before anything is sent', async (t) => {
  for (const [line, message] of [
    ['kafka-topics.sh --list --zookeeper zk:2181', 'support --zookeeper: use --bootstrap-server'],
    ['kafka-configs --bootstrap-controller=x', 'use --bootstrap-server'],
    ['kafka-topics --list --json', 'support --json'],
    ['kafka-topics --alter --topic a --config a=b', '--config cannot be used with --alter'],
    ['kafka-topics --describe --if-exists', '--topic is required'],
    ['kafka-topics --describe --topics-with-overrides --unavailable-partitions', 'cannot be used'],
    ['kafka-consumer-groups --reset-offsets --execute=false', '--execute takes no value'],
    ['kafka-consumer-groups --list --state Stable,Idle', '--state takes a list of Stable, '],
    ['kafka-consumer-groups --describe --group a --state Stable', '--state takes no value'],
    ['kafka-console-producer --topic a --property headers.separator=(', '( is an invalid regex'],
    ['kafka-console-producer --topic a --property headers.separator=:', 'must differ'],
    ['kafka-console-producer --topic a --property null.marker=,', 'must differ'],
    ['kafka-console-consumer --topic a --group a --command-property group.protocol=x', 'protocol'],
    ['kafka-topics --delete', '--topic is required'],
    ['kafka-topics --list', '--bootstrap-server is required'],
    ['kafka-topics --create --topic', '--topic needs a value'],
    ['kafka-console-consumer --topic a --formatter x', 'the formatter x is a Java class'],
    [
      'kafka-console-consumer --topic a --property key.deserializer=x',
      'the deserializer x is a Java',
    ],
    ['kafka-console-producer --topic a --line-reader x', 'the reader x is a Java class'],
    [
      'kafka-consumer-groups --delete --group a --dry-run',
      '--dry-run cannot be used with --delete',
    ],
    ['kafka-configs --describe --entity-type broker-loggers', 'broker-loggers is not'],
    ['kafka-broker-api-versions --list', 'support --list'],
    ['kafka-cluster unregister --id 1', 'does not support unregister'],
    ['kafka-cluster -c file cluster-id', '--command-config must come after cluster-id'],
    ['kafka-cluster cluster-id --include-fenced-brokers', 'cannot be used with cluster-id'],
    ['kafka-metadata-quorum --status', 'a subcommand is required: describe'],
    ['kafka-metadata-quorum add-controller', 'does not support add-controller'],
    ['kafka-get-offsets --time max-timestamp', 'does not support --time max-timestamp'],
    ['kafka-get-offsets --topic-partitions a:b', 'takes rules such as'],
    ['kafka-acls --authorizer-properties a=b', 'use --bootstrap-server'],
    ['kafka-acls --remove --topic a --principal User:a', 'cannot be used with --remove'],
    ['kafka-acls --add --topic a --resource-pattern-type match', 'one of literal, prefixed'],
  ] as const) {
    const { code, stdout, stderr } = await runCommand(...line.split(' '))
    t.same([code, stdout, stderr.includes(message)], [1, '', true], `${line}: ${stderr}`)
  }
  t.match(await runCommand('kafka-features.sh'), { code: 2, stderr: /actorlog has kafka-topics, / })
})

t.test("exec has the scripts, behind Kafka's own, and removes them", WITH_SH, async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const own = kafkasOwn(join(home.folder, "kafka's bin"))
  const script = `
    PATH=\${PATH##*:}
    echo "$PATH"
    kafka-topics.sh --bootstrap-server "$KAFKA_BROKERS" --list
    PATH=$1:$PATH kafka-topics.sh before
    PATH=$PATH:$1 kafka-topics.sh 'after it'
    PATH=$PATH:$PATH kafka-topics --bootstrap-server "$KAFKA_BROKERS" --list`
  const words = ['exec', '-n', '1', '--topic', 'orders', '--', 'sh', '-c', script, 'sh', own]
  const [folder = '', ...lines] = (await home.run(...words)).stdout.split('\n')
  t.same(lines, ['orders', 'own before', 'own after it', 'orders', ''])
  t.match(folder, /actorlog-scripts-/)
  t.notOk(existsSync(folder))
})

t.test("the scripts of exec have the release of the cluster's version", WITH_SH, async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const script = `kafka-topics --version
    ACTORLOG_REPLACED_RELEASE= ACTORLOG_KAFKA_VERSION=3.9 kafka-topics --version`
  const said = await home.run('exec', '-n', '1', '--kafka-version', '4.4', '--', 'sh', '-c', script)
  t.match(said.stdout, /^4\.4\.0 .*\n3\.9\.1 /)
})

t.test('generate keeps a script that exists', WITH_SH, async (t) => {
  const own = kafkasOwn(join(t.testdir(), 'bin'))
  const said = await runCommand('generate', 'kafka-scripts', own)
  t.match(said, { code: 0, stderr: /kafka-topics.sh exists, and is kept/ })
  t.match(readFileSync(join(own, 'kafka-topics.sh'), 'utf8'), /echo "own/)
  t.match(String(execFileSync(join(own, 'kafka-configs.sh'), ['--version'])), /^4\.3\.1 /)
})

t.test('without a temporary folder, the path stays as it is', WITH_SH, async (t) => {
  const before = process.env['TMPDIR']
  process.env['TMPDIR'] = join(t.testdir(), 'missing')
  const warnings: string[] = []
  using scripts = temporaryScripts('actorlog', { PATH: '/bin' }, (text) => warnings.push(text))
  if (before === undefined) delete process.env['TMPDIR']
  else process.env['TMPDIR'] = before
  t.same(scripts.env, {})
  t.match(warnings, [/not on the path: ENOENT/])
})

t.test('a topic from the HTTP API is described with the broker that it has lost', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3, port: 'auto', http: true })
  const create = (body: object) =>
    fetch(`${cluster.http.url}/v1/topics`, {
      method: 'POST',
      headers: { authorization: `Bearer ${cluster.http.token}` },
      body: JSON.stringify(body),
    })
  const orders = { name: 'orders', partitions: 1, replicas: 3 }
  t.match(await (await create(orders)).json(), orders)
  const again = await create(orders)
  t.match([again.status, await again.json()], [400, { code: 'TOPIC_ALREADY_EXISTS' }])
  await cluster.admin.createTopics({ name: 'alone', assignment: [[3]] })
  const described = async (flag: string) =>
    (
      await runCommand(
        'kafka-topics',
        `--bootstrap-server=${cluster.bootstrapServers}`,
        '--describe',
        flag,
      )
    ).stdout
  await cluster.admin.createTopics({ name: 'moving', assignment: [[1]] })
  await cluster.until.healthy()
  t.equal(await described('--unavailable-partitions'), '')
  await cluster.chaos.kill(3)
  let text = await eventually(() => described('--unavailable-partitions'))
  t.match(
    text,
    /^\tTopic: alone\tPartition: 0\tLeader: none\tReplicas: 3\tIsr: \tElr: 3\t[^\n]*\n$/,
  )
  await cluster.admin.reassignPartitions([{ topic: 'moving', partition: 0, replicas: [1, 3] }])
  await eventually(async () => {
    text = await described('--topic=moving')
    return text.includes('Replicas: 1,3')
  })
  t.match(text, /ReplicationFactor: 1\t.*\tIsr: 1\tAdding Replicas: 3\tRemoving Replicas: \tElr/s)
  t.notMatch(await described('--under-replicated-partitions'), 'moving')
})

t.test("the console tools read their flags as Kafka's do", async (t) => {
  await using cluster = await Cluster.start({ brokers: 1, port: 'auto' })
  await cluster.admin.createTopics({ name: 'log', partitions: 1 })
  const server = `--bootstrap-server=${cluster.bootstrapServers}`
  const consumed = async (flags: string) =>
    (await runCommand('kafka-console-consumer', server, ...flags.split(' '))).stdout

  const input = { stdin: Readable.from(['a:1,\tone\n']), interrupted: new AbortController().signal }
  const produce = ['kafka-console-producer', server, '--topic=log']
  t.match(await runAttended(input, [...produce, '--property=parse.headers=true']), { code: 0 })
  const first = '--from-beginning --max-messages=1'
  t.equal(
    await consumed(`--include=lo{1,2}g ${first} --formatter-property=print.headers=true`),
    'a:1\tone\n',
    'a separator may end the headers, and a comma in --include belongs to the regex',
  )
  const earliest = '--command-property=auto.offset.reset=earliest'
  t.equal(await consumed(`--topic=log --partition=0 ${earliest} --timeout-ms=1000`), '')

  const manual = `--topic=log ${first} --group=g --command-property=enable.auto.commit=False`
  t.same([await consumed(manual), await consumed(manual)], ['one\n', 'one\n'])

  const stop = new AbortController()
  const member = runAttended({ ...input, interrupted: stop.signal }, [
    'kafka-console-consumer',
    server,
    '--topic=log',
    '--group=live',
  ])
  await cluster.until.stable('live')
  t.match(await cluster.admin.describeGroups(['live']), [
    { members: [{ clientId: 'console-consumer' }] },
  ])
  stop.abort()
  await member

  // --property prints a notice, which nobody reads here.
  const program = fileURLToPath(new URL('../testing/program-main.ts', import.meta.url))
  const unread = spawn(process.execPath, [program, ...produce, '--property=parse.key=false'])
  unread.stdout.destroy()
  unread.stdin.end('two\n')
  t.same(await once(unread, 'exit'), [0, null])
  t.match(await cluster.admin.describeTopics(['log']), [{ partitions: [{ highWatermark: 2n }] }])
})

t.test('a broker that does not respond gets a line among the API versions', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3, port: 'auto' })
  await cluster.until.healthy()
  await cluster.chaos.inject({
    kind: 'partition',
    target: { links: { from: 'broker-2', to: 'clients' } },
  })
  const server = `--bootstrap-server=${cluster.bootstrapServers.split(',')[0]}`
  const { code, stdout } = await runCommand('kafka-broker-api-versions', server)
  t.equal(code, 0)
  t.match(stdout, containing('(id: 2 rack: null isFenced: false) -> ERROR: '))
  t.equal(stdout.match(/ -> \($/gm)?.length, 2)
})

t.test('deserializers, and what the transcript has no member for', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1, port: 'auto' })
  await cluster.admin.createTopics({ name: 'n', partitions: 1 })
  const server = `--bootstrap-server=${cluster.bootstrapServers}`
  const values = ['3ff8000000000000', '00', 'bf1a36e2eb1c432d'].map((it) => Buffer.from(it, 'hex'))
  const key = Buffer.from('3dcccccd', 'hex')
  await cluster.producer().sendAll(
    'n',
    [...values, null].map((value) => ({ key, value })),
  )
  const kafkas = 'org.apache.kafka.common.serialization'
  const read = (...flags: string[]) =>
    runCommand(
      'kafka-console-consumer',
      server,
      '--topic=n',
      '--from-beginning',
      '--max-messages=4',
      `--key-deserializer=${kafkas}.FloatDeserializer`,
      `--value-deserializer=${kafkas}.DoubleDeserializer`,
      '--formatter-property=print.key=true',
      ...flags,
    )
  t.match(await read(), {
    code: 1,
    stdout: /^0.1\t1.5\n$/,
    stderr: /value at offset 1 of n-0 cannot be read/,
  })
  t.match(await read('--skip-message-on-error', '--formatter-property=print.keys=true'), {
    code: 0,
    stdout: /^0.1\t1.5\n0.1\t-1.0E-4\n0.1\tnull\n$/,
    stderr: /print.keys has no effect; did you mean print.key\?/,
  })

  const running = cluster
    .consumer({ topics: 'n', group: 'g', groupProtocol: 'consumer', groupInstanceId: 'one' })
    .run(() => {})
  running.catch(() => {})
  const groups = async (flags: string) =>
    (await runCommand('kafka-consumer-groups', server, ...flags.split(' '))).stdout
  await cluster.until.stable('g')
  const members = await eventually(async () => {
    const text = await groups('--describe --group g --members --verbose')
    return /n:0 .*n:0/.test(text) && text
  })
  t.match(
    members,
    /GROUP-INSTANCE-ID .* TARGET-ASSIGNMENT +\ng +\S+ +one .* 1 +\d+ +n:0 +\d+ +n:0 +\n$/,
  )
  t.match(await groups('--list --type consumer'), /\ng +Consumer +\n$/)
  t.match(
    await groups('--delete-offsets --group g --topic n'),
    /partition-level error.*\nn +0 +Error: .*subscribes/s,
  )

  const [{ id } = { id: '' }] = await cluster.admin.describeTopics(['n'])
  t.match(
    (await runCommand('kafka-topics', server, '--describe', `--topic-id=${id}`)).stdout,
    /^Topic: n\t/,
  )
})

t.test('kafka-acls removes only after a yes, and only what a role needs', async (t) => {
  await using cluster = await Cluster.start({
    brokers: 1,
    port: 'auto',
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  })
  const acl = { principal: 'User:a', operation: 'describe', resourceName: 'a' } as const
  await cluster.admin.createAcls([
    { ...acl, resourceType: 'topic' },
    { ...acl, resourceType: 'group' },
  ])
  const line = `kafka-acls --bootstrap-server ${cluster.bootstrapServers} --remove --producer --topic a --group a`
  for (const [answer, left] of [
    ['n\n', ['group', 'topic']],
    ['y\n', ['group']],
  ] as const) {
    const stdin = Object.assign(Readable.from([answer]), { isTTY: true })
    const { code } = await runAttended(
      { stdin, interrupted: new AbortController().signal },
      line.split(' '),
    )
    const types = (await cluster.admin.listAcls()).map((it) => it.resourceType)
    t.same([code, types.sort()], [0, left])
  }
})

t.test('an address without a host means this machine', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1, port: 'auto' })
  await cluster.admin.createTopics({ name: 'orders' })
  const address = `:${cluster.bootstrapServers.split(':').at(-1)}`
  const { stdout } = await runCommand('kafka-topics', '--bootstrap-server', address, '--list')
  t.equal(stdout, 'orders\n')
})
