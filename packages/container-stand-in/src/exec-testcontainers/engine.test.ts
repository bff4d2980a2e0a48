// What `exec --testcontainers` refuses, warns of, counts and leaves behind. The libraries themselves run in
// test/compatibility/testcontainers.

import { once } from 'node:events'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { eventually } from '@actorlog/assert/eventually'
import { WITH_SIGNALS } from '@actorlog/cli/testing'
import t, { containing } from 'tap'
import { CommandHome } from '../testing/commands.ts'
import { Docker, tarOf } from './fixtures/docker.ts'

const home = new CommandHome()
const started: Docker[] = []
t.teardown(async () => {
  await Promise.all(started.map((it) => it.end()))
  home.end()
})

async function exec(...words: string[]) {
  const docker = await Docker.start(home.folder, ...words)
  started.push(docker)
  return docker
}
const TO = '--bootstrap-server localhost:9092'
const LIST = `kafka-topics ${TO} --list`
const IDLE = { Cmd: ['sleep', 'infinity'] }
const REGISTRY = 'confluentinc/cp-schema-registry'
const STORE = 'SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS'
/** A command that behaves like the fixture, and fails at its end. */
const COMMAND = [
  process.execPath,
  '-e',
  'console.log(JSON.stringify({ ...process.env, pid: process.pid })); process.stdin.resume(); process.exitCode = 1',
]

t.test('each refusal comes at once, and again at the end, even with -q', async (t) => {
  const docker = await exec('--fixture', '-q')
  const kafka = await docker.run({ ExposedPorts: { '9999/tcp': {} } })
  const subjects: string[] = []
  const refuses = (text: string, subject: string) => {
    subjects.push(subject)
    t.match(text, containing(`actorlog does not support ${subject}`))
  }
  const create = 'POST /containers/create'
  const Image = 'apache/kafka'
  const copy = `PUT ${kafka}/archive?path=/`
  for (const [subject, route, body] of [
    [
      'the image postgres:16: run the tests that need it with Docker',
      create,
      { Image: 'postgres:16' },
    ],
    ['the image alpine:3.5: if a check of Testcontainers for Java', 'GET /images/alpine:3.5/json'],
    ['the image redis:7', 'POST /images/create?fromImage=redis&tag=7'],
    ["Docker's route POST /build", 'POST /build'],
    ["Docker's route GET /containers/{id}/stats", `GET ${kafka}/stats`],
    ['the signal STOP', `POST ${kafka}/kill?signal=STOP`],
    ['the filter volume', 'GET /containers/json?filters={"volume":["a"]}'],
    ['the network mode none', create, { Image, HostConfig: { NetworkMode: 'none' } }],
    ['the port 53/udp', create, { Image, HostConfig: { PortBindings: { '53/udp': [] } } }],
    ['the standard input of cat', `POST ${kafka}/exec`, { Cmd: ['cat'], AttachStdin: true }],
    [
      'more than 32 ports',
      create,
      {
        Image,
        HostConfig: {
          PortBindings: Object.fromEntries(Array.from({ length: 33 }, (_, at) => [at + 1, []])),
        },
      },
    ],
    ['a copy of the folder /tmp', `GET ${kafka}/archive?path=/tmp`],
    ["Docker's route POST /networks/bridge/disconnect", 'POST /networks/bridge/disconnect'],
    ['the symlink /link', copy, tarOf('link', '', '2')],
    ['more than 1048576 bytes in the body', create, { Image, Env: ['a'.repeat(2 ** 20)] }],
    ['more than 67108864 bytes in an archive', copy, gzipSync(Buffer.alloc(2 ** 26 + 512))],
  ] as const) {
    const { status, text } = await docker.call(route, body)
    t.equal(status, 400, route)
    refuses(text, subject)
  }
  for (const [subject, script] of [
    ['the command kafka-features', 'kafka-features describe || true'],
    ['kafka-cluster unregister', `kafka-cluster unregister ${TO} --id 1`],
    ['kafka-topics --unheard-of', `${LIST} --unheard-of`],
    [
      `the address ${docker.env['KAFKA_BROKERS']}`,
      `kafka-topics --list --bootstrap-server ${docker.env['KAFKA_BROKERS']}`,
    ],
    [
      'a change of advertised.listeners',
      `kafka-configs ${TO} --alter --entity-type brokers --entity-name 1 --add-config 'advertised.listeners=[PLAINTEXT://localhost:1]'`,
    ],
    [
      'this form of kafka-configs',
      `kafka-configs ${TO} --entity-type brokers --entity-name 1 --add-config 'advertised.listeners=[PLAINTEXT://localhost:9092]'`,
    ],
    [
      'kafka-storage format on a running broker',
      'kafka-storage format --add-scram SCRAM-SHA-256=[name=a,password=b]',
    ],
    ['kafka-storage info', 'kafka-storage info'],
    ['options of kafka-server-start', 'kafka-server-start a --other b=c'],
    ['the command cub', 'cub zk-ready'],
    ['a ZooKeeper with the unknown file /a', 'zookeeper-server-start -daemon /a'],
    ['curl -d', 'curl -d a localhost:8081'],
    ['wget, other than with one http://', 'wget file:///tmp/a'],
    ['rpk topic list', 'rpk topic list'],
    ['rpk -X user', 'rpk topic create a -X user=b'],
    ['the command sed', 'sed s/a/b/'],
    ['more than 32 nested scripts', 'echo /again > /again; chmod +x /again; /again'],
    ['more than 16777216 bytes in the variables', 'a=a; while true; do a=$a$a; done'],
    ['more than 1024 files', `mkdir ${Array.from({ length: 1024 }, (_, at) => at).join(' ')}`],
    ['more than 64 commands at once', 'nc -z localhost 9999; while true; do sleep 1000 & done'],
  ] as const) {
    const result = await docker.sh(kafka, script)
    t.match(result, /^127 /)
    refuses(result, subject)
  }
  for (const [subject, config] of [
    [
      'a cluster of several containers',
      { Env: ['KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093,2@b:9093'] },
    ],
    [
      'a cluster of several containers',
      {
        Cmd: ['sh', '-c', 'echo controller.quorum.voters=1@a:1,2@b:1 > /p; kafka-server-start /p'],
      },
    ],
    ['this form of --add-scram', { Cmd: ['kafka-storage', 'format', '--add-scram', 'a'] }],
    ['a second server', { Cmd: ['sh', '-c', '/etc/kafka/docker/run & /etc/kafka/docker/run'] }],
    [
      'a script on the listener PLAINTEXT',
      {
        Env: [
          'KAFKA_LISTENERS=PLAINTEXT://:9092',
          'KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:1',
        ],
        Cmd: ['sh', '-c', `/etc/kafka/docker/run & ${LIST}`],
      },
    ],
    [
      'other protocols than http',
      { Image: REGISTRY, Env: [`${STORE}=kafka:9092`, 'SCHEMA_REGISTRY_LISTENERS=https://:8081'] },
    ],
    ['the command connect-distributed', { Cmd: ['sh', '-c', 'connect-distributed'] }],
    ['the command seed', { Cmd: ['sh', '-c', '/etc/kafka/docker/run & seed && exit 0; exit 1'] }],
    ['a schema registry without Kafka', { Image: REGISTRY }],
    ['the address kafka:9092', { Image: REGISTRY, Env: [`${STORE}=kafka:9092`] }],
    [
      'SCHEMA_REGISTRY_AUTHENTICATION_METHOD',
      {
        Image: REGISTRY,
        Env: [`${STORE}=kafka:9092`, 'SCHEMA_REGISTRY_AUTHENTICATION_METHOD=BASIC'],
      },
    ],
  ] as const) {
    const container = await docker.run(config)
    t.match((await docker.call(`POST ${container}/wait`)).text, /"StatusCode":(1|127)\}/)
    refuses((await docker.call(`GET ${container}/logs?stderr=1`)).text, subject)
    await docker.call(`DELETE ${container}`)
  }
  const network = (Name: string) => docker.call('POST /networks/create', { Name })
  for (let count = 0; count < 1024; count++) await network(`n${count}`)
  refuses((await network('last')).text, 'more than 1024 networks')
  for (let count = 1; count < 64; count++) await docker.call(create, { Image })
  refuses((await docker.call(create, { Image })).text, 'more than 64 containers at once')
  t.match(await docker.call(create, { Image, Env: 3 }), {
    status: 400,
    text: /Env is missing or has a wrong/,
  })
  t.match(await docker.call(copy, Buffer.from('no archive')), { status: 400, text: /invalid tar/ })
  const said = await docker.end()
  for (const subject of [...subjects, "a service on the container's port 9999"])
    t.match(said, containing(`does not support ${subject}`))
})

t.test('what has no effect gets a warning, and the rest applies', async (t) => {
  const properties = join(home.folder, '.testcontainers.properties')
  writeFileSync(properties, 'tc.host=elsewhere')
  const docker = await exec('--fixture', '--topic', 'orders')
  rmSync(properties)
  const kafka = await docker.run({
    Env: ['KAFKA_HEAP_OPTS=-Xmx1G', 'KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092'],
    Cmd: [
      'sh',
      '-c',
      'apk add jq; echo a=b >> /other.properties; echo num.partitions=5 > /mnt/shared/config/server.properties; /etc/kafka/docker/run',
    ],
    HostConfig: { PublishAllPorts: true, Memory: 1e9, Binds: ['data:/var/lib/kafka'] },
  })
  t.match(
    await docker.sh(kafka, `kafka-topics ${TO} --create --topic a; kafka-topics ${TO} --describe`),
    /PartitionCount: 5/,
  )
  await docker.call(`PUT ${kafka}/archive?path=/opt`, tarOf('plugin.jar', 'code'))
  t.match((await docker.end()).match(/(?<=^warning: (apache\/kafka: )?)(?!apache).*/gm), [
    /has tc.host, which Testcontainers prefers/,
    '--topic applies to the cluster of KAFKA_BROKERS, and not to containers',
    'HostConfig.Memory has no effect here',
    'the volume at /var/lib/kafka has no effect here',
    'a line of the start script has no effect here: it needs the command apk',
    'KAFKA_HEAP_OPTS has no effect here: there is no JVM',
    /^PLAINTEXT advertised its published port, not localhost:9092/,
    '/other.properties had no effect here: nothing has read it',
    '/opt/plugin.jar had no effect here: nothing has read it',
  ])
})

t.test("files stay in the container's folder, and no program of the host runs", async (t) => {
  const docker = await exec('--fixture', '--name', 'ide')
  const mounted = join(home.folder, 'mounted')
  const file = join(mounted, 'file')
  mkdirSync(mounted)
  writeFileSync(file, 'of the host\n')
  const container = await docker.run({ ...IDLE, HostConfig: { Binds: [`${mounted}:/mnt:rw`] } })
  await docker.call(`PUT ${container}/archive?path=/..`, tarOf('../../mounted/copied', 'inside'))
  t.equal(await docker.sh(container, 'cat /mnt/file /mounted/copied'), '0 of the host\ninside')
  for (const script of ['echo more >> /mnt/file', 'touch /mnt/new', 'mkdir /mnt/new'])
    t.match(await docker.sh(container, script), /^127 .*a write to the mounted path/)
  t.match(await docker.sh(container, `cat '${file}'`), /^1 .*No such file/)
  t.match(await docker.sh(container, `'${process.execPath}' --version`), /^127 /)
  t.match(await docker.sh(await docker.run(), `${LIST} --command-config '${file}'`), /^1 .*ENOENT/)
  t.same([readdirSync(mounted), readFileSync(file, 'utf8')], [['file'], 'of the host\n'])
  const folder = join(home.folder, 'testcontainers', 'ide')
  if (process.platform !== 'win32')
    t.same([dirname(docker.socketPath), statSync(folder).mode & 0o777], [folder, 0o700])
  await docker.end()
  t.notOk(existsSync(folder))
})

t.test('counts and facts cover removed containers, and tags choose the version', async (t) => {
  const docker = await exec(
    '--json',
    '--testcontainers-image',
    'acme/bus=apache/kafka:3.7',
    ...COMMAND,
  )
  t.notOk(docker.env['DOCKER_TLS_VERIFY'])
  for (const [Image, oldest] of [
    ['acme/bus:12', 0],
    ['apache/kafka:4.0.0', 2],
  ] as const) {
    const kafka = await docker.run({ Image })
    t.match(
      await docker.sh(kafka, `kafka-broker-api-versions ${TO}`),
      containing(`CreateTopics(19): ${oldest} to`),
    )
    t.equal(await docker.sh(kafka, `echo paid | kafka-console-producer ${TO} --topic orders`), '0 ')
    for (const [script, output] of [
      [`kafka-get-offsets ${TO} --topic orders`, /^0 orders:0:1\n$/],
      [
        `echo client.id=check > /tmp/c; kafka-cluster.sh cluster-id ${TO} -c /tmp/c`,
        /^0 Cluster ID: \S{22}\n$/,
      ],
      [`kafka-cluster list-endpoints ${TO}`, /^0 ID .*\n1 .* unfenced /],
      [`kafka-metadata-quorum ${TO} describe --status`, /^0 ClusterId: .*\nLeaderId: +1\n/],
    ] as const)
      t.match(await docker.sh(kafka, script), output)
    t.match(await docker.sh(kafka, 'kafka-topics --version'), oldest === 0 ? /^0 3\.9/ : /^0 4\.3/)
    if (oldest === 0) await docker.call(`POST ${kafka}/pause`)
    if (oldest === 0) t.equal((await docker.call(`DELETE ${kafka}?force=1`)).status, 204)
  }
  const fact = { kind: 'unread-records', container: /^[0-9a-f]{12}$/ }
  t.match(JSON.parse((await docker.end()).trim().split('\n').at(-1) ?? ''), {
    topics: 2,
    records: 2,
    incomplete: null,
    facts: [fact, fact, { kind: 'auto-created-topic' }, { kind: 'auto-created-topic' }],
    containerFailures: [],
    images: [
      { image: 'acme/bus:12', containers: 1 },
      { image: 'apache/kafka:4.0.0', containers: 1 },
    ],
  })
})

t.test('kafka-acls changes the ACLs of a container', async (t) => {
  const docker = await exec('--fixture')
  const kafka = await docker.run({
    Image: 'apache/kafka:4.0.0',
    Env: [
      'KAFKA_AUTHORIZER_CLASS_NAME=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'KAFKA_SUPER_USERS=User:ANONYMOUS',
    ],
  })
  const acls = (flags: string) => docker.sh(kafka, `/opt/kafka/bin/kafka-acls.sh ${TO} ${flags}`)
  t.match(await acls('--add --allow-principal User:a --topic a'), /^0 Adding ACLs/)
  t.match(await acls('--list'), /^0 Current ACLs .*name=a,.*\n.*User:a, .*operation=ALL/)
  t.same([await acls('--remove --force --topic a'), await acls('--list')], ['0 ', '0 '])
  await docker.end()
})

t.test('nothing says ready before the broker is, and --timing reaches it', async (t) => {
  const docker = await exec('--fixture', '--timing', 'kafka')
  const kafka = await docker.run({
    Cmd: ['sh', '-c', 'until [ -f /go ]; do sleep 1; done; /etc/kafka/docker/run'],
  })
  const isReady = async () => [
    /Server started/.test((await docker.call(`GET ${kafka}/logs?stdout=1`)).text),
    (await docker.sh(kafka, 'nc -z localhost 9092')) === '0 ',
  ]
  t.same(await isReady(), [false, false])
  t.match(
    await docker.sh(
      kafka,
      `touch /go; kafka-configs ${TO} --describe --all --entity-type brokers --entity-name 1`,
    ),
    / group.initial.rebalance.delay.ms=3000 /,
  )
  t.same(await isReady(), [true, true])
  const taken = {
    PortBindings: { '9092/tcp': [{ HostPort: String(await docker.hostPort(kafka)) }] },
  }
  await docker.run({ HostConfig: taken })
  const statuses = []
  for (const action of ['start', 'unpause', 'kill', 'stop', 'pause'])
    statuses.push((await docker.call(`POST ${kafka}/${action}`)).status)
  t.same(statuses, [304, 409, 204, 304, 409])
  t.match(await docker.end(), /cannot publish the port 9092: .*EADDRINUSE/)
})

for (const victim of ['the command', 'exec'])
  t.test(`a kill -9 of ${victim} leaves no port`, WITH_SIGNALS, async (t) => {
    const docker = await exec(...COMMAND)
    const kafka = await docker.run()
    t.equal(await docker.sh(kafka, LIST), '0 \n')
    const port = await docker.hostPort(kafka)
    process.kill(Number(victim === 'exec' ? docker.child.pid : docker.env['pid']), 'SIGKILL')
    await once(docker.child, 'exit')
    await t.rejects(once(connect(port, '127.0.0.1'), 'connect'), { code: 'ECONNREFUSED' })
    await t.rejects(docker.call('GET /_ping'), { code: /ECONNREFUSED|ENOENT/ })
    const next = await exec('--fixture')
    t.notOk(existsSync(dirname(docker.socketPath)), 'the next run leaves no folder of it')
    await exec('--fixture')
    t.ok(existsSync(next.socketPath))
  })

t.test('wrong flags, and a run without a container', async (t) => {
  const run = (...words: string[]) => home.run('exec', '--fixture', ...words)
  t.match(await run('--testcontainers-image', 'a=apache/kafka'), {
    code: 2,
    stderr: /needs --testcontainers/,
  })
  t.match(await run('--testcontainers', '--testcontainers-image', 'a=b'), {
    code: 2,
    stderr: /OWN=KNOWN/,
  })
  t.match(await run('--testcontainers'), { code: 0, stderr: /warning: no container was started/ })
})

t.test('modes, folders, attached streams and traps', async (t) => {
  const docker = await exec('--fixture')
  const kafka = await docker.run({
    Cmd: ['sh', '-ec', '/etc/kafka/docker/run & trap : TERM; wait'],
  })
  await docker.call(`PUT ${kafka}/archive?path=/`, tarOf('empty/', '', '5'))
  await docker.call(`PUT ${kafka}/archive?path=/`, tarOf('own', 'echo out; echo err >&2'))
  t.equal(await docker.sh(kafka, `cd /empty && cd /opt/kafka/bin && ./${LIST}`), '0 \n')
  t.equal((await docker.call(`GET ${kafka}/archive?path=/own`)).text.slice(100, 107), '0000750')
  for (const [flag, text] of [
    ['AttachStdout', 'out\n'],
    ['AttachStderr', 'err\n'],
  ] as const) {
    const { Id } = JSON.parse(
      (await docker.call(`POST ${kafka}/exec`, { Cmd: ['/own'], [flag]: true })).text,
    )
    t.equal((await docker.call(`POST /exec/${Id}/start`, {})).text.slice(8), text)
  }
  t.match(await docker.end(), /the trap for TERM has no effect here/)
})

t.test('brokers cannot share a ZooKeeper', async (t) => {
  const docker = await exec('--fixture')
  for (const [Hostname, host, isRefused] of [
    ['a', 'localhost', false],
    ['b', 'localhost', false],
    ['c', 'a', true],
    ['d', 'zk', false],
    ['e', 'zk', true],
  ] as const) {
    const kafka = await docker.run({ Hostname, Env: [`KAFKA_ZOOKEEPER_CONNECT=${host}:2181`] })
    if (isRefused)
      t.match((await docker.call(`GET ${kafka}/logs?stderr=1&follow=1`)).text, /several containers/)
    else t.equal(await docker.sh(kafka, LIST), '0 \n')
  }
})

t.test('a registry finds a broker on the host network, and pauses', async (t) => {
  const docker = await exec('--fixture')
  const servers = [0, 1].map(() => createServer().listen(0, '127.0.0.1'))
  await Promise.all(servers.map((it) => once(it, 'listening')))
  const [port, httpPort] = servers.map((it) => (it.address() as AddressInfo).port)
  await Promise.all(servers.map((it) => once(it.close(), 'close')))
  const HostConfig = { NetworkMode: 'host' }
  await docker.run({ HostConfig, Env: [`KAFKA_LISTENERS=PLAINTEXT://:${port}`] })
  const registry = await docker.run({
    HostConfig,
    Image: REGISTRY,
    Env: [
      'SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL=none',
      `${STORE}=gone:1,localhost:${port}`,
      `SCHEMA_REGISTRY_LISTENERS=http://:${httpPort}`,
    ],
  })
  const ready = () => docker.sh(registry, `until nc -z localhost ${httpPort}; do sleep 0.1; done`)
  await ready()
  await docker.call(`POST ${registry}/pause`)
  const subjects = fetch(`http://127.0.0.1:${httpPort}/subjects`).then((it) => it.text())
  const created = home.run('topic', 'create', 'orders', '-b', `localhost:${port}`)
  t.match(await Promise.race([subjects, created]), { code: 0 }, 'only the broker answers')
  await docker.call(`POST ${registry}/unpause`)
  t.equal(await subjects, '[]')
  const headers = { 'content-type': 'application/json', connection: 'close' }
  const config = async (init = {}) =>
    (await fetch(`http://127.0.0.1:${httpPort}/config`, { headers, ...init })).text()
  await config({ method: 'PUT', body: '{"compatibility":"FULL"}' })
  await docker.call(`POST ${registry}/restart`)
  await ready()
  t.match(await config(), /FULL/, 'a stored level wins over the variable')
  await config({ method: 'DELETE' })
  t.match(await config(), /NONE/)
})

t.test('a container of Kafka 3 takes the settings of Kafka 3', async (t) => {
  const docker = await exec('--fixture')
  const create = `kafka-topics ${TO} --create --topic a --config segment.bytes=100 --config message.format.version=2.8`
  const old = await docker.run({
    Image: 'apache/kafka:3.9.1',
    Env: ['KAFKA_LOG_SEGMENT_BYTES=2000'],
  })
  t.match(
    await docker.sh(
      old,
      `${create}; kafka-topics ${TO} --create --topic b; kafka-topics ${TO} --describe`,
    ),
    /^0 .*segment.bytes=100\b.*segment.bytes=2000/s,
  )
  t.match(await docker.sh(await docker.run(), create), /^1 /)
})

t.test('health checks, cub, a stop without time, and the filter of a status', async (t) => {
  const docker = await exec('--fixture')
  const Test = ['CMD-SHELL', 'test -e /first && touch /second; touch /first; false']
  const kafka = await docker.run({
    Hostname: 'kafka',
    Healthcheck: { Test, Interval: 1e12, StartPeriod: 1e12, StartInterval: 1e7 },
  })
  t.equal(await docker.sh(kafka, 'until test -e /second; do sleep 0.1; done'), '0 ')
  const advertise = `kafka-configs ${TO} --alter --entity-type brokers --entity-name 1 --add-config advertised.listeners=[PLAINTEXT://localhost:${await docker.hostPort(kafka)}]`
  t.match(await docker.sh(kafka, advertise), /^0 Completed/)
  t.match(await docker.sh(kafka, `${advertise} --delete-config a`), /^127 /)
  const other = await docker.run(IDLE)
  t.equal(await docker.sh(other, 'cub kafka-ready -b KAFKA:9092 1 0'), '0 ')
  await docker.call(`POST ${kafka}/pause`)
  t.equal(await docker.sh(other, 'cub kafka-ready -b kafka:9092 1 0'), '1 ')
  await docker.call(`POST ${kafka}/stop?t=0`)
  t.match((await docker.call(`POST ${kafka}/wait`)).text, /137/)
  t.match(
    JSON.parse((await docker.call('GET /containers/json?filters={"status":["exited"]}')).text),
    [{ State: 'exited' }],
  )
})

t.test('settings come from where the image takes them, or get a warning', async (t) => {
  const docker = await exec('--fixture')
  const local = await docker.run({
    Image: 'confluentinc/confluent-local',
    Env: ['KAFKA_LISTENERS=PLAINTEXT_HOST://:9092', 'KAFKA_INTER_BROKER_LISTENER_NAME=OTHER'],
    Cmd: [
      'sh',
      '-c',
      'echo num.partitions=3 > /etc/kafka/kafka.properties; /etc/confluent/docker/run',
    ],
  })
  t.match(
    await docker.sh(local, `kafka-topics ${TO} --create --topic a; kafka-topics ${TO} --describe`),
    /PartitionCount: 1/,
  )
  await docker.run({
    Hostname: 'kafka',
    Env: ['KAFKA_LISTENERS=SASL_PLAINTEXT://:9092,PLAINTEXT://:9093'],
    Cmd: ['sh', '-c', 'echo sasl.enabled.mechanisms=SCRAM-SHA-256 > /own; kafka-server-start /own'],
  })
  const registry = await docker.run({
    Image: REGISTRY,
    Env: [`${STORE}=kafka:9092`, 'SCHEMA_REGISTRY_KAFKASTORE_SASL_MECHANISM=SCRAM-SHA-256'],
  })
  await docker.sh(registry, 'until nc -z localhost 8081; do sleep 0.1; done')
  t.match(
    await docker.end(),
    /image overwrites it.*OTHER, which is no listener.*variables override .own.*SASL_PLAINTEXT is not tested/s,
  )
  t.notMatch(await docker.stderr, /KAFKASTORE_SASL/)
})

t.test('a container that fails says why at once', async (t) => {
  const docker = await exec('--fixture')
  const HostConfig = { Binds: [`${t.testdir()}:/data`] }
  const kafka = await docker.run({ HostConfig, Env: ['KAFKA_NUM_PARTITIONS=many'] })
  await docker.call(`POST ${kafka}/wait`)
  t.match(JSON.parse((await docker.call(`GET ${kafka}/json`)).text).State.Error, /value many/)
  t.match(await docker.call(`POST ${kafka}/exec`, IDLE), { status: 409, text: /value many/ })
  t.match(await docker.end(), /value many.*records are in memory.*value many/s)
})

t.test("a script finds the image's folders and programs", async (t) => {
  const docker = await exec('--fixture')
  for (const Image of ['apache/kafka', 'confluentinc/cp-kafka']) {
    const container = await docker.run({ ...IDLE, Image })
    t.equal(await docker.sh(container, '[ -d /var/lib/kafka/data ]'), '0 ')
    t.equal(await docker.sh(container, '[ -x /usr/bin/kafka-topics ]'), '0 ')
    t.equal(await docker.sh(container, '[ -e /tmp/kafka-topics ]'), '1 ')
  }
})

t.test('output that nobody reads ends its command', async (t) => {
  const docker = await exec('--fixture')
  const container = await docker.run(IDLE)
  const flood = `a=a; ${'a=$a$a; '.repeat(20)} for it in ${'1 '.repeat(32)}; do echo "$a"; done`
  t.match(
    await docker.sh(container, `{ ${flood}; } | sleep infinity`),
    /^127 .*16777216 bytes in a pipe/,
  )
  t.equal(await docker.sh(container, `{ ${flood}; } | grep -c '^a'`), '0 32\n')

  const created = await docker.call(`POST ${container}/exec`, {
    Cmd: ['sh', '-c', flood],
    AttachStdout: true,
  })
  const path = `/exec/${JSON.parse(created.text).Id}`
  const unread = connect(docker.socketPath).pause()
  unread.write(`POST ${path}/start HTTP/1.1\r\nHost: docker\r\nContent-Length: 2\r\n\r\n{}`)
  let exitCode: unknown
  await eventually(async () => {
    exitCode = JSON.parse((await docker.call(`GET ${path}/json`)).text).ExitCode
    return typeof exitCode === 'number'
  })
  unread.destroy()
  t.equal(exitCode, 127)
  t.match(await docker.end(), /16777216 bytes of unread output/)
})

t.test('chmod and mkdir do not count as the use of a file or a mount', async (t) => {
  const docker = await exec('--fixture')
  const container = await docker.run({ ...IDLE, HostConfig: { Binds: [`${t.testdir()}:/data`] } })
  for (const name of ['keys', 'flag'])
    await docker.call(`PUT ${container}/archive?path=/`, tarOf(name, 'a'))
  t.equal(await docker.sh(container, 'chmod 600 /keys && mkdir -p /data && test -f /flag'), '0 ')
  t.same((await docker.end()).match(/\S+(?= had no effect)/g), ['/data', '/keys'])
})
