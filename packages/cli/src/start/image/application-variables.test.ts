// Under `exec`, the brokers share the `KAFKA_*` variables with an application that has its own.

import { PassThrough } from 'node:stream'
import t, { containing } from 'tap'
import type { Io } from '../../io.ts'
import { runAttended } from '../../testing/command-in-process.ts'
import { startOptions } from '../start-flags.ts'

const home = t.testdir()
const OWN = {
  KAFKA_TOPIC: 'orders',
  KAFKA_GROUP_ID: 'billing',
  KAFKA_CLIENT_ID: 'app',
  KAFKA_HOST: 'kafka',
  KAFKA_PORT: 'tcp://10.0.0.1:9092',
  KAFKA_USER: 'app',
  KAFKA_SSL: 'false',
  KAFKA_CA: 'ca.pem',
  KAFKA_PREFIX: '',
  KAFKA_HEAP_OPTS: '-Xmx1g',
}
/** An application's meaning of a name that the brokers or an image have too. */
const CLASHING = {
  KAFKA_COMPRESSION_TYPE: 'none',
  KAFKA_CREATE_TOPICS: '["a", "b"]',
  KAFKA_MESSAGE_MAX_BYTES: '1MB',
  KAFKA_OPTS: '-Djava.security.auth.login.config=client.conf',
  KAFKA_REQUEST_TIMEOUT_MS: '30s',
  KAFKA_SASL_JAAS_CONFIG: 'x required password="hunter2";',
  KAFKA_SSL_TRUSTSTORE_LOCATION: '/missing.jks',
}

async function optionsOf(env: Record<string, string>, isExec = true) {
  const said: string[] = []
  const io = { env: { ...env, ACTORLOG_HOME: home } } as unknown as Io
  const flags = { memory: true, config: false }
  const options = await startOptions(io, flags, (it) => said.push(it), { isExec })
  const unapplied = options.unapplied?.flatMap((it) => it.variables).sort() ?? []
  return { ...options, unapplied, said: [...said, ...(options.warnings ?? [])] }
}

t.test("an application's variables neither stop exec nor cause a warning", async (t) => {
  const { properties, variables, unapplied, said } = await optionsOf({ ...OWN, ...CLASHING })
  t.same([properties, variables, said], [{}, undefined, []])
  t.same(unapplied, Object.keys(CLASHING))
})

t.test('nor do they beside the variables of a Kafka node', async (t) => {
  const env = { KAFKA_NODE_ID: '7', KAFKA_TOPIC: 'a', KAFKA_COMPRESSION_TYPE: 'none' }
  t.match(await optionsOf({ ...env, KAFKA_CFG_NUM_PARTITION: '4', KAFKA_JMX_PORT: '1' }), {
    variables: ['KAFKA_NODE_ID'],
    unapplied: ['KAFKA_CFG_NUM_PARTITION', 'KAFKA_COMPRESSION_TYPE', 'KAFKA_JMX_PORT'],
    said: [],
  })
})

t.test('access control that cannot be had still stops exec', async (t) => {
  await t.rejects(optionsOf({ KAFKA_AUTHORIZER_CLASS_NAME: 'com.example.Authorizer' }), {
    message: containing('com.example.Authorizer'),
  })
})

t.test('start has no application beside it, and takes every variable as its own', async (t) => {
  t.match((await optionsOf({ KAFKA_TOPIC: 'a' }, false)).said, [/^KAFKA_TOPIC has no effect/])
  await t.rejects(optionsOf({ KAFKA_COMPRESSION_TYPE: 'none' }, false), {
    message: /^KAFKA_COMPRESSION_TYPE: /,
  })
  await t.rejects(optionsOf({ KAFKA_LISTENERS: 'SASL_PLAINTEXT:localhost:9092' }), {
    message: /form/,
  })
  await t.rejects(optionsOf({ KAFKA_LISTENERS: 'orders' }, false), {
    message: /^KAFKA_LISTENERS: /,
  })
})

t.test('exec names what it has applied, and the command gets every variable', async (t) => {
  const env = {
    ...process.env,
    ...OWN,
    ...CLASHING,
    KAFKA_NUM_PARTITIONS: '4',
    ACTORLOG_HOME: home,
  }
  const check = "process.exit(process.env.KAFKA_COMPRESSION_TYPE === 'none' ? 7 : 1)"
  const by = { stdin: new PassThrough(), interrupted: new AbortController().signal, env }
  const { code, stderr } = await runAttended(by, [
    'exec',
    '-n',
    '1',
    '--',
    process.execPath,
    '-e',
    check,
  ])
  t.equal(code, 7)
  t.match(stderr, containing('applied to the brokers: KAFKA_NUM_PARTITIONS\n'))
  t.match(stderr, containing('left to the command: KAFKA_COMPRESSION_TYPE'))
  t.notMatch(stderr, /warning: KAFKA_|KAFKA_TOPIC|hunter2/i)
})

t.test("a client's variables are no broker's, whatever stands beside them", async (t) => {
  for (const env of [
    { KAFKA_BROKER_ID: '1', KAFKA_SASL_USERNAME: 'u' },
    { KAFKA_BROKER_ID: '1', KAFKA_SSL_TRUSTSTORE_LOCATION: '/missing.jks' },
    { KAFKA_ZOOKEEPER_CONNECT: 'z:2181', KAFKA_SSL_CA_LOCATION: '/x' },
    { KAFKA_LISTENERS: 'orders,payments', KAFKA_SSL_KEYSTORE_LOCATION: '/missing.jks' },
  ]) {
    const { said, listeners } = await optionsOf(env)
    t.same([said, listeners], [[], undefined], Object.keys(env).join(' '))
  }
})

t.test('exec names what was probably meant for the brokers', async (t) => {
  const exec = async (env: object, ...flags: string[]) => {
    const all = { ...process.env, ...env, ACTORLOG_HOME: home }
    const by = { stdin: new PassThrough(), interrupted: new AbortController().signal, env: all }
    return (await runAttended(by, ['exec', '-n', '1', ...flags, '--', process.execPath, '-v']))
      .stderr
  }
  const said = await exec({ KAFKA_NUM_PARTITION: '3', KAFKA_COMPRESSION_TYPE: 'none' })
  t.match(said, /left to the command: KAFKA_NUM_PARTITION \(.*did you mean KAFKA_NUM_PARTITIONS/)
  t.match(said, containing("left to the command: KAFKA_COMPRESSION_TYPE (not a broker's value)\n"))
  t.match(
    await exec({ ...CLASHING, KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'no' }, '-q'),
    /^[^\n]*left to the command: KAFKA_AUTO_CREATE_TOPICS_ENABLE \([^\n]*\n$/,
  )
  t.match(
    await exec({ KAFKA_DEFAULT_REPLICATION_FACTOR: '3' }),
    containing('applied to the brokers: KAFKA_DEFAULT_REPLICATION_FACTOR'),
  )
})
