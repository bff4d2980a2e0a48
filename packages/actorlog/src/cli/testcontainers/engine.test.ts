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
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import t, { containing } from 'tap'
import { CommandHome, WITH_SIGNALS } from '../testing/command-line.ts'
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
    [
      'the image confluentinc/cp-zookeeper: its brokers need no',
      'GET /images/confluentinc/cp-zookeeper/json',
    ],
    [
      'the image testcontainers/ryuk: let TESTCONTAINERS_RYUK',
      'GET /images/testcontainers/ryuk/json',
    ],
    ["Docker's route POST /build", 'POST /build'],
    ["Docker's route GET /containers/{id}/stats", `GET ${kafka}/stats`],
    ['the signal HUP', `POST ${kafka}/kill?signal=HUP`],
    ['a stop with the signal KILL', `POST ${kafka}/stop?signal=KILL`],
    ['the filter volume', 'GET /containers/json?filters={"volume":["a"]}'],
    ['the network mode none', create, { Image, HostConfig: { NetworkMode: 'none' } }],
    ['the port 53/udp', create, { Image, HostConfig: { PortBindings: { '53/udp': [] } } }],
    ['the standard input of cat', `POST ${kafka}/exec`, { Cmd: ['cat'], AttachStdin: true }],
    ['the symlink /link', copy, tarOf('link', '', '2')],
    ['more than 1048576 bytes in the body', create, { Image, Env: ['a'.repeat(2 ** 20)] }],
    ['more than 67108864 bytes in an archive', copy, gzipSync(Buffer.alloc(2 ** 26 + 512))],
  ] as const) {
    const { status, text } = await docker.call(route, body)
    t.equal(status, 400, route)
    refuses(text, subject)
  }
  for (const [subject, script] of [
    ['the command kafka-acls', 'kafka-acls --list || true'],
    ['kafka-topics --unheard-of', `${LIST} --unheard-of`],
    [
      `the address ${docker.env['KAFKA_BROKERS']}`,
      `kafka-topics --list --bootstrap-server ${docker.env['KAFKA_BROKERS']}`,
    ],
    [
      'a change of advertised.listeners',
      `kafka-configs ${TO} --alter --add-config 'advertised.listeners=[PLAINTEXT://localhost:1]'`,
    ],
    ['more than 32 nested scripts', 'echo /again > /again; /again'],
    ['more than 16777216 bytes in a word', 'a=a; while true; do a=$a$a; done'],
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
  t.equal(
    await docker.sh(container, 'echo more >> /mnt/file; cat /mnt/file /mounted/copied'),
    '0 of the host\nmore\ninside',
  )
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
    if (oldest === 0) await docker.call(`POST ${kafka}/pause`)
    if (oldest === 0) t.equal((await docker.call(`DELETE ${kafka}?force=1`)).status, 204)
  }
  const fact = { kind: 'unread-records', container: /^[0-9a-f]{12}$/ }
  t.match(JSON.parse((await docker.end()).trim().split('\n').at(-1) ?? ''), {
    topics: 2,
    records: 2,
    incomplete: null,
    facts: [fact, fact],
    containerFailures: [],
    images: [
      { image: 'acme/bus:12', containers: 1 },
      { image: 'apache/kafka:4.0.0', containers: 1 },
    ],
  })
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
