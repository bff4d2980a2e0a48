// Stops, health checks, scripts and TLS behave as in the real images.
import { eventually } from '@actorlog/assert/eventually'
import { newAuthority, serverCertificate } from '@actorlog/io-node/local-authority'
import t, { type Test } from 'tap'
import { AWAIT_SCRIPT, Docker } from './fixtures/docker.ts'

async function exec(t: Test, ...words: string[]) {
  const docker = await Docker.start(home, '--fixture', ...words)
  t.teardown(() => docker.end())
  return docker
}
const home = t.testdir()
const TO = '--bootstrap-server localhost:9092'
const docker = await exec(t)
const stateOf = async (it: string) => JSON.parse((await docker.call(`GET ${it}/json`)).text).State

t.test('a stop follows its signal and its timeout', async (t) => {
  for (const [config, request, code] of [
    [{}, 'stop', 143],
    [{ StopSignal: 'SIGINT' }, 'stop', 130],
    [{ StopSignal: 'SIGWINCH' }, 'stop?signal=1&t=600', 129],
    [{ StopSignal: 'SIGUSR2' }, 'stop?t=600', 137],
    [{}, 'stop?signal=KILL&t=600', 137],
    [{ StopTimeout: 0 }, 'stop', 137],
    [{ StopSignal: 'SIGQUIT', StopTimeout: 600 }, 'stop?t=1', 137],
    [{}, 'kill?signal=WINCH', 0],
  ] as const) {
    const idle = await docker.run({ Cmd: AWAIT_SCRIPT, ...config })
    t.equal((await docker.call(`POST ${idle}/${request}`)).status, 204)
    t.has(await stateOf(idle), { ExitCode: code, Running: code === 0 }, request)
  }
  const kafka = await docker.run({ StopSignal: 'SIGWINCH' })
  const stops = [600, -1].map((seconds) => docker.call(`POST ${kafka}/stop?t=${seconds}`))
  t.equal(await Promise.race([...stops, docker.sh(kafka, `kafka-topics ${TO} --list`)]), '0 \n')
  t.match(
    await Promise.all([...stops, docker.call(`DELETE ${kafka}?force=1`)]),
    Array(3).fill({ status: 204 }),
  )
})

t.test('curl and wget reach the containers of their network, and nothing else', async (t) => {
  await docker.call('POST /networks/create', { Name: 'own' })
  const HostConfig = { NetworkMode: 'own', PublishAllPorts: true }
  const kafka = await docker.run({ Hostname: 'kafka', HostConfig })
  const registry = await docker.run({
    Image: 'confluentinc/cp-schema-registry',
    Hostname: 'registry',
    HostConfig,
    Env: ['SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS=kafka:9092'],
    Healthcheck: { Test: ['CMD', 'curl', '-fs', 'http://localhost:8081/subjects'], Interval: 5e7 },
  })
  await eventually(async () => (await stateOf(registry)).Health.Status === 'healthy')
  const outsider = await docker.run({ Cmd: AWAIT_SCRIPT })
  const published = await docker.hostPort(registry, 8081)
  for (const [from, script, result] of [
    [kafka, 'curl registry:8081/subjects', '0 []'],
    [kafka, 'curl --output /dev/null --silent --head --fail http://registry:8081/subjects', '0 '],
    [kafka, 'curl -sf registry:8081/schemas/ids/9', '22 '],
    [kafka, "curl -so /dev/null -w '%{http_code}' registry:8081/schemas/ids/9", '0 404'],
    [kafka, 'wget -qO- http://registry:8081/subjects', '0 []'],
    [kafka, 'wget --no-verbose --tries=1 --spider http://registry:8081', '0 '],
    [kafka, 'wget -q --spider registry:8081/schemas/ids/9', '8 '],
    [outsider, 'curl -s registry:8081', '6 '],
    [outsider, `curl -s 127.0.0.1:${published}`, '7 '],
    [outsider, `wget -q host.docker.internal:${published}`, '4 '],
  ] as const)
    t.equal(await docker.sh(from, script), result, script)
  await docker.call(`POST ${registry}/pause`)
  t.equal(await docker.sh(kafka, 'curl -s -m 0.05 registry:8081/subjects'), '28 ')
})

t.test("scripts print what the image's release prints", async (t) => {
  for (const [Image, records, partition, voters, members] of [
    [
      'confluentinc/cp-kafka:7.6.0',
      /^0 paid\n$/,
      /Isr: 1\n$/,
      /Voters: +\[1\]/,
      /#PARTITIONS +ASSIGNMENT\n/,
    ],
    ['apache/kafka:4.1.0', /^0 paid\n$/, /Elr: \n$/, /Voters: +\[\{"id": 1/, /CURRENT-EPOCH/],
    [
      'apache/kafka:4.2.0',
      /^0 Warning: --property .*\nOption --property .*\npaid\n$/,
      /Elr: \n$/,
      /"id"/,
      /CURRENT-EPOCH/,
    ],
  ] as const) {
    const kafka = await docker.run({ Image, Env: ['KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0'] })
    const script = `echo paid | kafka-console-producer ${TO} --topic a --property parse.key=false
      kafka-console-consumer ${TO} --topic a --group g --property print.value=true --from-beginning --max-messages 1 2>/dev/null`
    t.match(await docker.sh(kafka, script), records)
    t.match(await docker.sh(kafka, `kafka-topics ${TO} --describe --topic a`), partition)
    t.match(await docker.sh(kafka, `kafka-metadata-quorum ${TO} describe --status`), voters)
    t.match(
      await docker.sh(
        kafka,
        `kafka-consumer-groups ${TO} --describe --group g --members --verbose`,
      ),
      members,
    )
  }
})

t.test('before Kafka 3.8, an assignment names its topic', async (t) => {
  const kafka = await docker.run({
    Image: 'confluentinc/cp-kafka:7.6.0',
    Env: ['KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0'],
  })
  await docker.sh(kafka, `kafka-topics ${TO} --create --topic a --partitions 11`)
  const consumer = docker.sh(
    kafka,
    `kafka-console-consumer ${TO} --topic a --group g --from-beginning --max-messages 1`,
  )
  const describe = (flags: string) =>
    docker.sh(kafka, `kafka-consumer-groups ${TO} --describe --group g ${flags}`)
  await eventually(async () => (await describe('--state')).includes('Stable'))
  t.match(await describe('--state'), /:\d+ \(1\) /)
  t.match(await describe('--members --verbose'), / a\(0,1,2,3,4,5,6,7,8,9,10\)\n/)
  await docker.sh(kafka, `echo end | kafka-console-producer ${TO} --topic a`)
  await consumer
})

t.test('a start script goes on without its download', async (t) => {
  const script = 'set -e; wget http://absent/agent.jar; /etc/kafka/docker/run'
  const kafka = await docker.run({ Cmd: ['sh', '-c', script] })
  t.equal(await docker.sh(kafka, `kafka-topics ${TO} --list`), '0 \n')
})

t.test('a sound set-up of TLS gets no warning, and stores without a listener do', async (t) => {
  const own = await exec(t)
  const authority = newAuthority()
  const { key, cert } = serverCertificate(authority, ['localhost'])
  const secrets = t.testdir({
    'server.pem': key + cert,
    'ca.pem': authority.cert,
    password: 'secret',
  })
  for (const [Image, protocol, isMounted] of [
    ['confluentinc/cp-kafka', 'SSL', false],
    ['apache/kafka', 'SSL', true],
    ['apache/kafka:open', 'PLAINTEXT', true],
  ] as const) {
    const Env = Object.entries({
      LISTENERS: `${protocol}://:9092`,
      SSL_KEYSTORE_FILENAME: 'server.pem',
      SSL_KEYSTORE_LOCATION: '/etc/kafka/secrets/server.pem',
      SSL_KEYSTORE_TYPE: 'PEM',
      SSL_KEY_CREDENTIALS: 'password',
      SSL_TRUSTSTORE_FILENAME: 'ca.pem',
      SSL_TRUSTSTORE_CREDENTIALS: 'password',
      SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: isMounted ? '' : 'https',
      SECURITY_INTER_BROKER_PROTOCOL: protocol,
    }).map(([name, value]) => `KAFKA_${name}=${value}`)
    const kafka = await own.run({
      Image,
      Env,
      Cmd: AWAIT_SCRIPT,
      HostConfig: { Binds: isMounted ? [`${secrets}:/etc/kafka/secrets`] : [] },
    })
    const copies = {
      'server.pem': key + cert,
      'ca.pem': authority.cert,
      password: 'secret',
      'client.key': key,
    }
    for (const [name, text] of isMounted ? [] : Object.entries(copies))
      await own.copy(kafka, { [`/etc/kafka/secrets/${name}`]: text })
    await own.copy(kafka, {
      '/client': `security.protocol=${protocol}\nssl.truststore.type=PEM\nssl.truststore.location=/etc/kafka/secrets/ca.pem`,
      '/start': '/etc/kafka/docker/run',
    })
    t.match(await own.sh(kafka, `kafka-topics ${TO} --list --command-config /client`), /^0 /)
  }
  const warnings = await own.warnings()
  t.same(
    warnings.filter((it) => !it.startsWith('apache/kafka:open')),
    [],
  )
  t.match(warnings.join('\n'), /KAFKA_SSL_KEYSTORE_FILENAME.* no effect/)
})

t.test('a declared image is healthy once its broker answers', async (t) => {
  const own = await Docker.start(
    t.testdir(),
    '--fixture',
    '--testcontainers-image',
    'acme/k=apache/kafka',
  )
  const statusOf = async (path: string) =>
    JSON.parse((await own.call(`GET ${path}/json`)).text).State.Health?.Status
  const idle = await own.run({ Image: 'acme/k', Cmd: ['sleep', 'infinity'] })
  const kafka = await own.run({ Image: 'acme/k' })
  await own.awaitPort(kafka)
  t.same([await statusOf(idle), await statusOf(kafka)], ['starting', 'healthy'])
  await own.end()
})
