// A running cluster with what a container gives it: variables, secret files, racks and an address for the console.
import { request } from 'node:http'
import { join } from 'node:path'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runCommand } from './testing/command-in-process.ts'
import { CommandHome } from './testing/command-line.ts'

const folder = t.testdir({
  'jaas.conf':
    'KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="a" user_bob="b"; };',
  'c.yaml':
    'properties: { super.users: [User:x, User:ann], transaction.abort.timed.out.transaction.cleanup.interval.ms: 50 }',
  password: 'secret \n\n',
})

function statusOf(port: string, path: string, headers: Record<string, string>) {
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.2', port, path, headers, agent: false }, (response) =>
      resolve(response.resume().statusCode),
    )
      .on('error', reject)
      .end()
  })
}

t.test('the block of a ZooKeeper broker with a JAAS file and ACLs', async (t) => {
  const home = new CommandHome({
    KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
    KAFKA_ADVERTISED_LISTENERS: 'INSIDE://kafka:29092,HOST://localhost:9092',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:PLAINTEXT,HOST:SASL_PLAINTEXT',
    KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
    KAFKA_OPTS: `-Djava.security.auth.login.config=${join(folder, 'jaas.conf')}`,
    KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer',
    KAFKA_CREATE_TOPICS: 'orders:3:1',
    KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: '1',
    KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: '1',
  })
  t.teardown(() => home.end())
  // Only Linux has all of 127.0.0.0/8.
  const isLinux = process.platform === 'linux'
  const running = home.start(
    ...[
      'start',
      '--json',
      '--memory',
      '--port',
      'auto',
      '--racks',
      'east',
      '--config',
      join(folder, 'c.yaml'),
    ],
    ...['--sasl', 'admin', '--sasl-password-file', join(folder, 'password')],
    ...(isLinux ? ['--console-host', '127.0.0.2'] : []),
  )
  let [stdout, stderr] = ['', '']
  running.child.stdout?.on('data', (chunk) => (stdout += chunk))
  const logged = new Promise((resolve) => {
    running.child.stderr?.on('data', (chunk) => {
      stderr += chunk
      if (stderr.includes('transaction of slow is aborted')) resolve(stderr)
    })
  })
  await running.shows('"readyMs"')
  const { bootstrapServers, brokers, url, consoleUrl } = JSON.parse(stdout.split('\n')[0] ?? '')
  t.equal(brokers.length, 1)
  const as = (user: string, password: string, ...words: string[]) =>
    runCommand(...words, '-b', bootstrapServers, '--user', user, '--password', password)
  t.match(await as('ann', 'a', 'topic', 'list'), { code: 0, stdout: /orders +3 / })
  t.match(await as('bob', 'b', 'topic', 'create', 'other'), {
    code: 5,
    stderr: /AUTHORIZATION_FAILED/,
  })
  t.match(
    await home.run('broker', 'list'),
    { code: 0, stdout: / east / },
    'its own commands get in',
  )

  if (isLinux) {
    const { port } = new URL(url)
    const host = 'kafka:19080'
    const authorization = `Bearer ${consoleUrl.split('#token=')[1]}`
    t.equal(await statusOf(port, '/ready', { host }), 200)
    t.equal(await statusOf(port, '/v1/status', { host }), 401)
    t.equal(await statusOf(port, '/v1/status', { host, authorization }), 200)
    t.equal(
      await statusOf(port, '/v1/status', { host, authorization, origin: 'http://other' }),
      401,
    )
  }

  const client = await Cluster.connect(bootstrapServers, {
    sasl: { mechanism: 'PLAIN', username: 'ann', password: 'a' },
  })
  const producer = client.producer({ transactionalId: 'slow', transactionTimeout: 1000 })
  const outcome = producer.transaction(async (transaction) => {
    await transaction.send('orders', { value: 'x' })
    t.match(await logged, /"transaction_timed_out"/)
  })
  await t.rejects(outcome)
  await client.close()
  t.equal((await home.stop(running)).code, 0)
})

t.test('brokers get racks in turn, and replicas are spread over them', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3, racks: ['a', 'b'] })
  await cluster.addBroker()
  const { brokers } = await cluster.admin.describeCluster()
  t.same(brokers.map(({ id, rack }) => `${id}${rack}`).sort(), ['1a', '2b', '3a', '4b'])
  await cluster.admin.createTopics({ name: 'a', partitions: 4, replicas: 2 })
  const [topic] = await cluster.admin.describeTopics(['a'])
  t.same(
    topic?.partitions.map(({ replicas }) =>
      replicas
        .map((id) => id % 2)
        .sort()
        .join(),
    ),
    Array(4).fill('0,1'),
  )
  await t.rejects(Cluster.start({ racks: ['a', ''] }), { code: 'INVALID_ARGUMENT' })
})
