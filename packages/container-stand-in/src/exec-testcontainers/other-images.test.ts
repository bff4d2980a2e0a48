// The images of Redpanda, Strimzi, kafka-native and ZooKeeper, started as their modules start them.
import { once } from 'node:events'
import { connect } from 'node:net'
import t, { type Test } from 'tap'
import { AWAIT_SCRIPT, Docker, tarOf } from './fixtures/docker.ts'

async function exec(t: Test, ...words: string[]) {
  const docker = await Docker.start(home, '--fixture', ...words)
  t.teardown(() => docker.end())
  return docker
}
const home = t.testdir()
const TO = '--bootstrap-server localhost:9092'
const REDPANDA = 'docker.redpanda.com/redpandadata/redpanda:v24.2.4'
const STRIMZI = 'quay.io/strimzi-test-container/test-container:0.109.1-kafka-3.9.0'

t.test('Redpanda: flags, files, rpk, the registry and the other services', async (t) => {
  const docker = await exec(t)
  const panda = await docker.run({
    Image: REDPANDA,
    Hostname: 'panda',
    User: 'root:root',
    Entrypoint: AWAIT_SCRIPT,
    HostConfig: { PublishAllPorts: true, RestartPolicy: { Name: 'no' }, MemorySwappiness: -1 },
  })
  t.match(await docker.sh(panda, 'rpk cluster health'), /^1 unable/)
  await docker.copy(panda, {
    '/etc/redpanda/.bootstrap.yaml': 'default_topic_partitions: 4\ndata_transforms_enabled: true',
    '/etc/redpanda/redpanda.yaml':
      'redpanda:\n  kafka_api: [{ name: out, port: 9092 }, { name: in.side, port: 9093 }]',
    // The script comes last, because the container starts as soon as the script exists.
    '/start':
      'rpk redpanda start --mode dev-container --smp=1 --check=false --set redpanda.enable_idempotence=true',
  })
  t.match(
    await docker.sh(panda, 'rpk cluster health -e'),
    /^0 .*Healthy: +true\n.*All nodes: +\[0\]/s,
  )
  t.equal(await docker.sh(panda, 'rpk topic create orders'), '0 TOPIC   STATUS\norders  OK\n')
  t.match(await docker.sh(panda, 'rpk topic create orders'), /^1 .*orders +TOPIC_ALREADY_EXISTS/s)
  const job = await docker.run({
    Image: REDPANDA,
    Cmd: ['-X brokers=panda:9093', 'topic create users -p=2 -c cleanup.policy=compact'],
  })
  t.equal((await docker.call(`POST ${job}/wait`)).text, '{"StatusCode":0}')
  t.equal(await docker.sh(panda, `kafka-topics ${TO} --list`), '0 orders\nusers\n')
  t.match(
    await docker.sh(panda, `kafka-topics ${TO} --describe --topic orders`),
    /PartitionCount: 4/,
  )
  t.match(
    await docker.sh(panda, `kafka-topics ${TO} --describe --topic users`),
    /PartitionCount: 2.*=compact/,
  )
  const ask = async (port: number, path: string, init = {}) => {
    const headers = { 'content-type': 'application/json', connection: 'close' }
    const response = await fetch(`http://127.0.0.1:${await docker.hostPort(panda, port)}${path}`, {
      headers,
      ...init,
    })
    return `${response.status} ${await response.text()}`
  }
  t.match(
    await ask(8081, '/subjects/a/versions', {
      method: 'POST',
      body: JSON.stringify({ schema: '"int"' }),
    }),
    /^200 .*"id":1/,
  )
  await docker.call(`POST ${panda}/restart`)
  await docker.awaitPort(panda)
  t.equal(await ask(8081, '/subjects'), '200 ["a"]')
  t.match(await ask(9644, '/'), /^404 /)
  t.match(await ask(9644, '/v1/brokers'), /^501 .*Redpanda's Admin API/)
  t.match(await ask(8082, '/topics'), /^501 .*Redpanda's HTTP Proxy/)
  await docker.call(`POST ${panda}/pause`)
  const secured = await docker.run({ Image: REDPANDA, Entrypoint: AWAIT_SCRIPT })
  await docker.call(
    `PUT ${secured}/archive?path=/`,
    tarOf('start', 'rpk redpanda start --advertise-kafka-addr a --set redpanda.enable_sasl=true'),
  )
  t.equal((await docker.call(`POST ${secured}/wait`)).text, '{"StatusCode":1}')
  t.match(
    (await docker.warnings()).join('\n'),
    /^.*behaves as Apache Kafka does\n.*data_transforms_enabled has no effect here\n.*Admin API.*\n.*HTTP Proxy.*\n.*enable_sasl.*$/,
  )
})

t.test('Strimzi, kafka-native and ZooKeeper', async (t) => {
  const docker = await exec(t)
  const log = async (it: string) => (await docker.call(`GET ${it}/logs?stdout=1`)).text
  const strimzi = await docker.run({ Image: STRIMZI, Cmd: AWAIT_SCRIPT })
  await docker.copy(strimzi, {
    '/opt/kafka/config/own':
      'node.id=0\nbroker.id=0\nprocess.roles=broker,controller\nnum.io.threads=8\nlog.dirs=/tmp/default-log-dir',
    '/start':
      'bin/kafka-storage.sh format -t="own-id" -c config/own\nbin/kafka-server-start.sh config/own',
  })
  t.match(
    await docker.sh(strimzi, `bin/kafka-metadata-quorum.sh ${TO} describe --status`),
    /^0 ClusterId: +own-id\nLeaderId: +0\n/,
  )
  const native = await docker.run({
    Image: 'quay.io/ogunalp/kafka-native',
    Cmd: ['/work/kafka', '-Dkafka.node.id=7'],
  })
  t.match(await docker.sh(native, `kafka-broker-api-versions ${TO}`), /\(id: 7 /)
  t.match(await log(native), /Kafka broker started/)
  for (const [Hostname, port, config] of [
    [
      'a',
      32_181,
      {
        Image: 'confluentinc/cp-zookeeper:7.6.0',
        Env: ['ZOOKEEPER_CLIENT_PORT=32181', 'ZOOKEEPER_TICK_TIME=2000'],
      },
    ],
    [
      'b',
      2181,
      { Image: STRIMZI, Cmd: ['bin/zookeeper-server-start.sh', 'config/zookeeper.properties'] },
    ],
  ] as const) {
    await docker.awaitPort(await docker.run({ Hostname, ...config }), port)
    const kafka = await docker.run({
      Image: STRIMZI,
      Cmd: [
        'bin/kafka-server-start.sh',
        'config/server.properties',
        '--override',
        `zookeeper.connect=${Hostname}:${port}`,
      ],
    })
    await docker.sh(
      kafka,
      `kafka-topics --zookeeper ${Hostname}:${port} --create --topic ${Hostname}`,
    )
    t.equal(await docker.sh(kafka, `kafka-topics ${TO} --list`), `0 ${Hostname}\n`)
    t.match(await log(kafka), /Recorded new controller/)
  }
  const zooKeeper = await docker.run({ Image: 'zookeeper:3.9' })
  await docker.awaitPort(zooKeeper, 2181)
  await once(
    connect(await docker.hostPort(zooKeeper, 2181), '127.0.0.1')
      .end('a session')
      .resume(),
    'close',
  )
  t.match((await docker.warnings()).join('\n'), /^zookeeper:3.9: .*ZooKeeper's own clients.*$/)
})
