// Node's Testcontainers, as its users call it. The argument is a folder with a key store.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { GenericContainer, Network, PullPolicy, Wait } from 'testcontainers'
import { check, kafka, send } from './common.mjs'

const keys = process.argv[2]

await check('eight containers at once are eight empty clusters', async () => {
  const modes = [
    () => kafka(),
    () => kafka().withKraft(),
    () => kafka('7.2.2').withKraft(),
    () => kafka('8.0.0').withKraft(),
  ]
  const all = await Promise.all([...modes, ...modes].map((make) => make().start()))
  assert.deepEqual(await Promise.all(all.map((it) => send(it))), Array(8).fill(0))
  await Promise.all(all.map((it) => it.stop()))
})

for (const [mode, container] of Object.entries({ ZooKeeper: kafka(), KRaft: kafka().withKraft() }))
  await check(`SCRAM over TLS, with ${mode}`, async () => {
    const started = await container
      .withSaslSslListener({
        port: 9096,
        sasl: { mechanism: 'SCRAM-SHA-512', user: { name: 'app', password: 'app-secret' } },
        keystore: { content: readFileSync(`${keys}/server.p12`), passphrase: 'store-secret' },
      })
      .start()
    const login = (password) => ({
      ssl: { ca: readFileSync(`${keys}/server.pem`) },
      sasl: { mechanism: 'scram-sha-512', username: 'app', password },
    })
    assert.equal(await send(started, 9096, login('app-secret')), 0)
    await assert.rejects(send(started, 9096, login('wrong')), /authentication failed/i)
    await started.stop()
  })

await check('a restart keeps the records, and a stop closes the port', async () => {
  const started = await kafka().withKraft().start()
  await send(started)
  await started.restart()
  assert.equal(await send(started), 1)
  await started.stop()
  await assert.rejects(send(started, 9093, { retry: { retries: 0 } }), /Connection error/)
})

await check('a pull, a log consumer and reuse', async () => {
  let log = ''
  const start = () =>
    kafka()
      .withReuse()
      .withPullPolicy(PullPolicy.alwaysPull())
      .withLogConsumer((lines) =>
        lines.on('data', (it) => {
          log += it
        }),
      )
      .start()
  assert.equal(await send(await start()), 0)
  const again = await start()
  assert.equal(await send(again), 1)
  await again.stop()
  assert.match(log, /Kafka Server started/)
})

await check("Bitnami's image with a fixed port, users and a health check", async () => {
  const started = await new GenericContainer('mirror.example.com:5000/hub/bitnami/kafka:3.7')
    .withExposedPorts({ container: 9094, host: 19094 })
    .withEnvironment({
      KAFKA_CFG_NODE_ID: '0',
      KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@localhost:9093',
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093,EXTERNAL://:9094',
      KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092,EXTERNAL://localhost:19094',
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:
        'CONTROLLER:PLAINTEXT,EXTERNAL:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT',
      KAFKA_CLIENT_USERS: 'app',
      KAFKA_CLIENT_PASSWORDS: 'app-secret',
    })
    .withHealthCheck({
      test: ['CMD-SHELL', 'kafka-topics.sh --bootstrap-server localhost:9092 --list || exit 1'],
    })
    .withWaitStrategy(Wait.forHealthCheck())
    .start()
  assert.equal(started.getMappedPort(9094), 19094)
  assert.equal(
    await send(started, 9094, {
      sasl: { mechanism: 'plain', username: 'app', password: 'app-secret' },
    }),
    0,
  )
  await started.stop()
})

await check('a second container creates a topic through an alias', async () => {
  const network = await new Network().start()
  const started = await kafka().withNetwork(network).withNetworkAliases('kafka').start()
  const job = await new GenericContainer('confluentinc/cp-kafka:7.6.0')
    .withNetwork(network)
    .withCommand([
      'bash',
      '-c',
      'cub kafka-ready -b kafka:9092 1 20 && kafka-topics --bootstrap-server kafka:9092 --create --topic made',
    ])
    .withWaitStrategy(Wait.forOneShotStartup())
    .start()
  const { output, exitCode } = await started.exec(
    'kafka-topics --bootstrap-server localhost:9092 --list',
  )
  assert.deepEqual([output, exitCode], ['made\n', 0])
  for (const each of [job, started, network]) await each.stop()
})

await check('another image fails by its name', () =>
  assert.rejects(
    new GenericContainer('postgres:16').start(),
    /does not support the image postgres:16/,
  ),
)
