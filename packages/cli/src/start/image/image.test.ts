// Blocks of variables as the Apache, Confluent, Bitnami and wurstmeister images take them.
import { hostname } from 'node:os'
import { join } from 'node:path'
import { createSecureContext } from 'node:tls'
import { fileURLToPath } from 'node:url'
import { secureContextOptions } from '@actorlog/io-node'
import { newAuthority, serverCertificate } from '@actorlog/io-node/local-authority'
import t, { containing } from 'tap'
import type { Io } from '../../io.ts'
import { startOptions } from '../start-flags.ts'
import type { StartOptions } from '../start-options.ts'

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule'
const authority = newAuthority()
const server = serverCertificate(authority, ['localhost'])
const certs = {
  'kafka.keystore.pem': server.cert,
  'kafka.keystore.key': server.key,
  'kafka.truststore.pem': authority.cert,
}
const folder = t.testdir({
  'jaas.conf': `// Users
    KafkaServer { ${PLAIN} required username="b" password="c" user_app="secret" user_ops="$\{pw}"; };
    inside.KafkaServer { ${PLAIN} required user_broker="b"; };
    Client { ${PLAIN} required user_zoo="z"; };`,
  'store.pem': server.key + server.cert,
  'trust.pem': authority.cert,
  'plugin.conf': 'KafkaServer { com.example.LdapLoginModule required user_a="b"; };',
  creds: 'hunter2\n',
  passwords: 'a,b\n',
  'block.env': 'KAFKA_BROKER_ID=1\nKAFKA_CREATE_TOPICS="a:2:1"\nKAFKA_HEAP_OPTS=-Xmx1g\n',
  bitnami: { certs },
  mounted: { 'server.properties': 'super.users=User:a' },
})
const NODE = { KAFKA_NODE_ID: '1', KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka:9093' }
const TWO_LISTENERS = {
  KAFKA_ADVERTISED_LISTENERS: 'INSIDE://kafka:29092,HOST://localhost:9092',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:SASL_PLAINTEXT,HOST:SASL_PLAINTEXT',
}

/** Nothing is started. Fails unless each variable is either applied, or named in one warning. */
async function start(env: Record<string, string>, flags: object = {}) {
  const said: string[] = []
  const io = { env: { ...env, ACTORLOG_HOME: folder } } as unknown as Io
  const storage = 'useLogDirs' in flags ? {} : { memory: true }
  const options = await startOptions(io, { ...storage, config: false, ...flags }, (it) =>
    said.push(it),
  )
  const ignored = [...said, ...(options.warnings ?? [])].flatMap(
    (it) => /^([A-Z].*) ha(?:s|ve) no effect here/.exec(it)?.[1]?.split(', ') ?? [],
  )
  const accounted = [...(options.variables ?? []), ...ignored].sort()
  if (!('properties' in flags) && accounted.join() !== Object.keys(env).sort().join())
    throw new Error(`accounted for: ${accounted}`)
  return { ...options, said }
}

const addresses = ({ listeners = [] }: StartOptions) =>
  listeners
    .filter(({ name }) => name !== 'ACTORLOG_ADMIN')
    .map((it) => `${it.name} ${it.port} ${it.advertisedHost}:${it.advertisedPort ?? it.port}`)
const logins = ({ listeners }: StartOptions, listener: string) =>
  listeners
    ?.find(({ name }) => name === listener)
    ?.sasl?.users.map((it) => `${it.name}:${it.password}`)

t.test('a variable that is not applied is named once, with the reason', async (t) => {
  const { said, variables } = await start({
    KAFKA_CFG_NUM_PARTITION: '4',
    KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
    KAFKA_HEAP_OPTS: '-Xmx1g',
    KAFKA_JMX_PORT: '9101',
    KAFKA_LOG_DIRS: '/data',
    KAFKA_CFG_LOG_RETENTION_HOURS: '1',
    KAFKA_LOG_RETENTION_HOURS: '2',
    KAFKA_SSL_KEY_PASSWORD: 'hunter2',
    KAFKA_SSL_KEY_CREDENTIALS: 'creds',
    KAFKA_SUPER_USERS: '',
    CLUSTER_ID: 'x',
  })
  t.same(variables, ['KAFKA_LOG_RETENTION_HOURS'])
  t.same(
    said.map((it) => it.replace(/ ha(s|ve) no effect here/, '')),
    [
      'CLUSTER_ID: the cluster chooses its id',
      'KAFKA_CFG_LOG_RETENTION_HOURS: another value of log.retention.hours counts',
      'KAFKA_CFG_NUM_PARTITION: no such setting; did you mean KAFKA_CFG_NUM_PARTITIONS?',
      'KAFKA_HEAP_OPTS, KAFKA_JMX_PORT: there is no JVM',
      'KAFKA_LOG_DIRS: only --use-log-dirs keeps the data there',
      'KAFKA_SSL_KEY_CREDENTIALS: no listener needs it',
      'KAFKA_SUPER_USERS: no value is given',
      'KAFKA_ZOOKEEPER_CONNECT: there is no ZooKeeper',
      'KAFKA_SSL_KEY_PASSWORD: not used by any listener',
    ],
  )
})

t.test('a block for one node starts one broker, or says which ports clients need', async (t) => {
  const env = { ...NODE, KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092' }
  t.equal((await start(env)).brokers, 1)
  const asked = await start(env, { brokers: '3' })
  t.same([asked.brokers, asked.said.length], [3, 1])
  const replicated = await start({ ...env, KAFKA_DEFAULT_REPLICATION_FACTOR: '2' })
  t.equal(replicated.brokers, 2)
  t.match(replicated.said.at(-1), /clients need 2 ports for each listener; PLAINTEXT 9092, 9093$/)
  const several = await start({ ...env, KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:1,2@b:1,3@c:1' })
  t.match(several, {
    brokers: 3,
    said: [/one node of several/, /VOTERS has no effect/, /the listeners are/],
  })
  const loose = await start({ KAFKA_LISTENERS: 'PLAINTEXT://:9092' })
  t.match(loose, { brokers: 3, said: [/3 brokers start/] })
})

t.test('the first listener is one that works from this machine', async (t) => {
  const advertising = (value: string, flags = {}) =>
    start(
      {
        ...NODE,
        KAFKA_LISTENERS: value.replace(/\/\/[^:]*/g, '//').replace('9002', '9092'),
        KAFKA_ADVERTISED_LISTENERS: value,
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'A:PLAINTEXT,B:PLAINTEXT',
      },
      flags,
    ).then(addresses)
  const open = { host: '0.0.0.0' }
  t.same(await advertising('A://kafka:29092,B://localhost:9092'), [
    'B 9092 localhost:9092',
    'A 29092 kafka:29092',
  ])
  t.same(await advertising('A://kafka:9092'), ['A 9092 localhost:9092'])
  t.same(await advertising('A://kafka:9092', open), ['A 9092 kafka:9092'])
  t.same(await advertising('A://localhost:9002'), ['A 9002 localhost:9002'])
  t.same(await advertising('A://localhost:9002', open), ['A 9092 localhost:9002'])
  t.same(await advertising('A://:9092', open), [`A 9092 ${hostname()}:9092`])
})

t.test('the JAAS file of KAFKA_OPTS gives each listener its section', async (t) => {
  const file = `-Djava.security.auth.login.config=${join(folder, 'jaas.conf')}`
  const env = {
    ...TWO_LISTENERS,
    KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
    KAFKA_OPTS: `-Xmx1g ${file} -Dpw=x`,
  }
  const options = await start(env)
  t.same(
    [logins(options, 'HOST'), logins(options, 'INSIDE')],
    [['app:secret', 'ops:x'], ['broker:b']],
  )
  const own = `${PLAIN} required \\\n  user_a="1" \\ user_b="2";`
  const inline = await start({ ...env, KAFKA_LISTENER_NAME_HOST_PLAIN_SASL_JAAS_CONFIG: own })
  t.same(logins(inline, 'HOST'), ['a:1', 'b:2'], "a listener's own setting comes first")
  await t.rejects(start({ ...env, KAFKA_OPTS: file.replace('jaas.conf', 'plugin.conf') }), {
    message: /Java class com.example/,
  })
  await t.rejects(start({ ...env, KAFKA_OPTS: file }), { message: /user_ops has a placeholder/ })
  await t.rejects(start({ ...env, KAFKA_OPTS: `${file}.none` }), {
    message: /^KAFKA_OPTS: cannot read/,
  })
  t.match((await start({ KAFKA_OPTS: `${file}.none` })).said, [/no listener needs the JAAS file/])
})

t.test('key stores and their passwords by file name', async (t) => {
  const env = {
    KAFKA_ADVERTISED_LISTENERS: 'SSL://localhost:9093',
    KAFKA_SSL_KEYSTORE_FILENAME: join(folder, 'store.pem'),
    KAFKA_SSL_KEY_CREDENTIALS: join(folder, 'creds'),
    KAFKA_SSL_TRUSTSTORE_FILENAME: join(folder, 'trust.pem'),
    KAFKA_SSL_CLIENT_AUTH: 'required',
  }
  const tls = (await start(env)).listeners?.[0]?.tls
  t.match(tls, {
    clientAuth: 'required',
    passphrase: /^hunter2$/,
    ca: [containing(authority.cert.trim())],
  })
  await t.rejects(start({ ...env, KAFKA_SSL_KEY_CREDENTIALS: 'none' }), {
    message: /^KAFKA_SSL_KEY_CREDENTIALS: cannot read (\w:)?.etc.kafka.secrets.none/,
  })
})

t.test(
  'an old certificate is served, unless those of clients would be judged as leniently',
  async (t) => {
    const store = fileURLToPath(new URL('../../../fixtures/signed-with-sha1.pem', import.meta.url))
    const env = {
      KAFKA_ADVERTISED_LISTENERS: 'SSL://localhost:9093',
      KAFKA_SSL_KEYSTORE_FILENAME: store,
    }
    const tls = (await start(env)).listeners?.[0]?.tls
    t.ok(tls && createSecureContext(secureContextOptions(tls)))
    const mutual = {
      KAFKA_SSL_CLIENT_AUTH: 'required',
      KAFKA_SSL_TRUSTSTORE_FILENAME: join(folder, 'trust.pem'),
    }
    const started = start({ ...env, ...mutual })
    // Whether OpenSSL refuses this certificate at its usual level depends on its version.
    if (String(tls?.ciphers).includes('SECLEVEL=0'))
      await t.rejects(started, { message: /weak signature/ })
    else t.notMatch(String((await started).listeners?.[0]?.tls?.ciphers), 'SECLEVEL')
  },
)

t.test("Bitnami's users", async (t) => {
  const env = {
    ...TWO_LISTENERS,
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'INSIDE',
  }
  const users = {
    KAFKA_CLIENT_USERS: 'ann;bob',
    KAFKA_CLIENT_PASSWORDS_FILE: join(folder, 'passwords'),
  }
  const options = await start({
    ...env,
    ...users,
    KAFKA_INTER_BROKER_USER: 'i',
    KAFKA_INTER_BROKER_PASSWORD: 'j',
  })
  t.same(
    [logins(options, 'HOST'), logins(options, 'INSIDE')],
    [
      ['ann:a', 'bob:b'],
      ['i:j', 'ann:a', 'bob:b'],
    ],
  )
  const mechanisms = ['SCRAM-SHA-256', 'SCRAM-SHA-512']
  t.same(options.provision?.users, [
    { name: 'ann', password: 'a', mechanisms },
    { name: 'bob', password: 'b', mechanisms },
  ])
  await t.rejects(start({ ...env, ...users, KAFKA_CLIENT_USERS: 'ann' }), {
    message: /as many items/,
  })
  const usual = await start(env)
  t.same([...new Set(logins(usual, 'HOST'))], ['user:bitnami'])
  t.match(usual.warnings, [/^DEFAULT PASSWORD/])
  t.match(usual.listeners?.[0]?.sasl?.users[0], { name: 'user', mechanisms })
  t.equal(usual.provision, undefined, 'the default password is not stored')
  const stray = { ALLOW_PLAINTEXT_LISTENER: 'yes', KAFKA_CFG_NUM_PARTITIONS: '2' }
  const scram = { KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256' }
  const foreign = await start({ ...NODE, ...TWO_LISTENERS, ...scram, ...stray })
  t.same(logins(foreign, 'HOST'), [], 'no default in the block of another image')
  const flagged = await start(env, { sasl: 'admin:x' })
  t.same(
    [logins(flagged, 'HOST'), flagged.provision],
    [['admin:x'], undefined],
    'no default beside other users',
  )
})

t.test("Bitnami's certificates, with which clients need their own", async (t) => {
  const env = {
    KAFKA_CFG_LISTENERS: 'SSL://:9093',
    KAFKA_TLS_TYPE: 'PEM',
    KAFKA_MOUNTED_CONF_DIR: join(folder, 'bitnami'),
  }
  const clientAuth = async (more = {}) =>
    (await start({ ...env, ...more })).listeners?.[0]?.tls?.clientAuth
  t.equal(await clientAuth(), 'required')
  t.equal(await clientAuth({ KAFKA_TLS_CLIENT_AUTH: 'none' }), 'none')
  t.equal(await clientAuth({ KAFKA_TLS_SSL_CLIENT_AUTH: 'requested' }), 'requested')
})

t.test("Bitnami's earlier names count only in its blocks", async (t) => {
  const env = { KAFKA_MAX_MESSAGE_BYTES: '5000' }
  t.same((await start(env)).properties, {})
  t.same((await start({ ...env, KAFKA_CFG_NODE_ID: '0' })).properties, {
    'node.id': '0',
    'message.max.bytes': '5000',
  })
})

t.test("wurstmeister's addresses and topics", async (t) => {
  const env = { KAFKA_ADVERTISED_HOST_NAME: 'kafka', KAFKA_ADVERTISED_PORT: '19092' }
  const open = { host: '0.0.0.0' }
  t.same(addresses(await start(env, open)), ['PLAINTEXT 9092 kafka:19092'])
  t.same(addresses(await start({ ...env, KAFKA_PORT: '9095' }, open)), [
    'PLAINTEXT 9095 kafka:19092',
  ])
  const commands = {
    KAFKA_BROKER_ID: '-1',
    HOSTNAME_COMMAND: 'false',
    KAFKA_LISTENERS: 'PLAINTEXT://:9094',
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://_{HOSTNAME_COMMAND}:_{PORT_COMMAND}',
  }
  t.same(addresses(await start(commands, open)), ['PLAINTEXT 9094 localhost:9094'])
  const created = await start({ ...env, KAFKA_CREATE_TOPICS: 'a:3:1, b:1:2:compact' })
  t.equal(created.brokers, 2)
  t.same(created.provision?.topics, [
    { name: 'a', partitions: 3, replicas: 1, config: {} },
    { name: 'b', partitions: 1, replicas: 2, config: { 'cleanup.policy': 'compact' } },
  ])
  const separated = await start({
    KAFKA_CREATE_TOPICS: 'a:1:1:compact,delete;b:1:1',
    KAFKA_CREATE_TOPICS_SEPARATOR: ';',
  })
  t.match(separated.provision?.topics, [
    { config: { 'cleanup.policy': 'compact,delete' } },
    { name: 'b' },
  ])
  const configured = await start({
    KAFKA_CREATE_TOPICS: 'a:1:1:compact --config=retention.ms=5  --config segment.ms=6, b:1:1',
  })
  t.same(
    configured.provision?.topics.map((it) => it.config),
    [{ 'cleanup.policy': 'compact', 'retention.ms': '5', 'segment.ms': '6' }, {}],
  )
  await t.rejects(start({ KAFKA_CREATE_TOPICS: 'a:1:1:delete --config=retention.ms=x' }), {
    message: /^KAFKA_CREATE_TOPICS: .*retention.ms/,
  })
  await t.rejects(start({ KAFKA_CREATE_TOPICS: 'a:0:1' }), {
    message: /'a:0:1' does not have the form/,
  })
})

t.test('a mounted server.properties that is not read is named', async (t) => {
  const { warnings, said } = await start({ KAFKA_MOUNTED_CONF_DIR: join(folder, 'mounted') })
  t.match(warnings, [/mounted.server.properties is not read without --properties/])
  t.match(said, [/no listener needs a file from there/])
})

t.test('a rack that --racks replaces is named', async (t) => {
  const racks = 'a,b'
  t.match((await start({ KAFKA_BROKER_RACK: 'z' }, { racks })).said, [/^KAFKA_BROKER_RACK has no/])
  t.match((await start({}, { racks, set: ['broker.rack=z'] })).said, [/^broker.rack has no effect/])
})

t.test('a file of variables is a block too', async (t) => {
  t.match(await start({}, { properties: join(folder, 'block.env') }), {
    brokers: 1,
    provision: { topics: [{ name: 'a', partitions: 2 }] },
    said: [/^KAFKA_HEAP_OPTS has no effect/],
  })
})

t.test('the data is in KAFKA_LOG_DIRS only if that is asked for', async (t) => {
  const [a, b] = [join(folder, 'a'), join(folder, 'b')]
  const options = await start({ KAFKA_LOG_DIRS: `${a}, ${b}` }, { useLogDirs: true })
  t.same([options.folder, options.moreFolders, options.said], [a, [b], []])
  await t.rejects(start({}, { useLogDirs: true }), { message: /needs KAFKA_LOG_DIRS/ })
  await t.rejects(start({}, { useLogDirs: true, dir: a }), { message: /cannot be combined/ })
})

t.test('the node id of a variable is applied, or the lowest of its voters', async (t) => {
  const idOf = async (env: Record<string, string>) => (await start(env)).properties['node.id']
  t.equal(await idOf({ KAFKA_NODE_ID: '7' }), '7')
  const voters = { KAFKA_CONTROLLER_QUORUM_VOTERS: '6@a:9093,7@b:9093,8@c:9093' }
  t.equal(await idOf({ KAFKA_NODE_ID: '7', ...voters }), '6')
})
