// What flags and settings make of the listeners, and secured clusters as a program uses them. Nothing here binds
// anything but loopback.
import { generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { newAuthority } from '@actorlog/io-node/local-authority'
import { type ListenerRequest, resolveListeners } from '@actorlog/listeners'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'

function resolved(properties: Record<string, string>, more: Partial<ListenerRequest> = {}) {
  const none = {
    port: undefined,
    host: undefined,
    advertise: undefined,
    authority: undefined,
    superUser: undefined,
  }
  return resolveListeners({
    brokers: 3,
    loopback: 'localhost',
    defaultPort: 9092,
    properties,
    ...none,
    ...more,
  })
}
const MAP = { 'listener.security.protocol.map': 'IN:PLAINTEXT,OUT:PLAINTEXT' }

t.test('only the host opens more than loopback', async (t) => {
  const two = { ...MAP, listeners: 'IN://localhost:9092,OUT://0.0.0.0:9093,CONTROLLER://:9094' }
  const closed = resolved(two)
  t.same(
    closed.cluster.listeners.map(({ host }) => host),
    ['localhost', 'localhost'],
  )
  t.same([closed.cluster.ports, closed.warnings], [[9092, 9094, 9096], []])
  const open = resolved(two, { host: '0.0.0.0', advertise: 'kafka.test:19093' })
  t.match(open.cluster.listeners, [
    { host: 'localhost', advertisedHost: 'localhost' },
    { host: '0.0.0.0', advertisedHost: 'kafka.test', advertisedPort: 19_093 },
  ])
  t.match(open.warnings, [/WITHOUT A PASSWORD: listener OUT/])
  t.same(resolved({}, { host: '0.0.0.0', superUser: { name: 'a', password: 'b' } }).warnings, [])
  const foreign = resolved(
    { 'advertised.listeners': 'PLAINTEXT://kafka.test:9092' },
    { isAdvertisedForeign: true },
  )
  t.match(foreign.cluster.listeners, [{ host: 'localhost', advertisedHost: 'localhost' }])
})

t.test('protection that cannot be given is refused or named', async (t) => {
  const sasl = { listeners: 'SASL_PLAINTEXT://:9092' }
  for (const [properties, message] of [
    [{ listeners: 'SSL://:9092' }, /needs a certificate/],
    [{ listeners: 'OUT://:9092' }, /must map OUT/],
    [{ listeners: 'PLAINTEXT://:9092,SSL://:9092' }, /two listeners have the port/],
    [sasl, /Kerberos \(GSSAPI\) is not supported/],
    [{ ...sasl, 'sasl.enabled.mechanisms': 'PLAIN' }, /PLAIN has no users/],
    [
      {
        ...sasl,
        'sasl.enabled.mechanisms': 'OAUTHBEARER',
        'sasl.server.callback.handler.class':
          'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler',
      },
      /needs sasl.oauthbearer.jwks/,
    ],
    [
      {
        ...sasl,
        'sasl.enabled.mechanisms': 'OAUTHBEARER',
        'listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class': 'a.B',
      },
      /Java class/,
    ],
  ] as const) {
    t.throws(() => resolved(properties), { name: 'ListenerError', message })
  }
  t.match(resolved({ ...sasl, 'sasl.enabled.mechanisms': 'OAUTHBEARER' }).warnings, [
    /NOT VERIFIED/,
  ])
  const rules = { 'ssl.principal.mapping.rules': 'RULE:^CN=(.*),serialNumber=.*/$1/,DEFAULT' }
  t.match(resolved(rules, { authority: newAuthority() }).warnings, [/looks for serialNumber=/])
  const size = { 'sasl.server.max.receive.size': '9000' }
  t.has(resolved(size, { superUser: { name: 'a', password: 'b' } }).cluster.properties, size)
  const unused = resolved({ 'ssl.key.password': 'hunter2' })
  t.same(
    [unused.notes, unused.cluster.properties],
    [['ssl.key.password has no effect here: not used by any listener'], {}],
  )
})

t.test('each listener answers with its own addresses, also after a restart', async (t) => {
  const config = {
    ...MAP,
    listeners: 'IN://:0,OUT://:0',
    'advertised.listeners': 'OUT://localhost:0',
  }
  await using cluster = await Cluster.start({ brokers: 2, config })
  const before = cluster.listeners
  await cluster.chaos.restart(2)
  t.same(cluster.listeners, before)
  t.match(before, [{ advertised: /^127.0.0.1:/ }, { advertised: /^localhost:/ }])
  for (const { bootstrapServers, advertised } of before) {
    await using client = await Cluster.connect(bootstrapServers.split(',')[1] ?? '')
    const { brokers } = await client.admin.describeCluster()
    t.equal(brokers.map(({ host, port }) => `${host}:${port}`).join(), advertised)
  }
})

t.test('tls and sasl', async (t) => {
  const user = { username: 'a=b,c', password: 'pä ss' }
  await using cluster = await Cluster.start({ tls: true, sasl: user })
  await cluster.admin.createTopics({ name: 'a' })
  const tls = { ca: cluster.ca ?? '' }
  for (const mechanism of ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
    await using client = await Cluster.connect(cluster.bootstrapServers, {
      tls,
      sasl: { mechanism, ...user },
    })
    t.ok(await client.producer().send('a', { value: 'x'.repeat(700_000) }), mechanism)
    const sasl = { mechanism, ...user, password: 'no' }
    await t.rejects(Cluster.connect(cluster.bootstrapServers, { tls, sasl }), {
      code: 'SASL_AUTHENTICATION_FAILED',
    })
  }
  await t.rejects(Cluster.connect(cluster.bootstrapServers, { tls: { ca: newAuthority().cert } }), {
    code: 'TLS_FAILED',
  })
  const shown = [
    await cluster.admin.describeConfigs({ type: 'broker', name: '1' }),
    await cluster.actors.inspect('acceptor'),
  ]
  t.notMatch(JSON.stringify(shown), /pä ss|PRIVATE KEY/)
})

t.test('before authentication, no request is served and no large frame is read', async (t) => {
  await using cluster = await Cluster.start({ sasl: { username: 'a', password: 'b' } })
  const metadata = '0000000e0003000000000001ffff00000000'
  for (const hex of [metadata, '00100000']) {
    const socket = connect(Number(cluster.bootstrapServers.split(':')[1]), '127.0.0.1').resume()
    socket.write(Buffer.from(hex, 'hex'))
    await once(socket, 'close')
    t.equal(socket.bytesRead, 0)
  }
  t.match((await cluster.counters()).get(1), {
    'bad_input.failed_authentication': 1,
    'bad_input.malformed_frame': 1,
  })
})

t.test('after a handshake of version 0, messages are bare frames', async (t) => {
  await using cluster = await Cluster.start({ sasl: { username: 'a', password: 'b' } })
  const socket = connect(Number(cluster.bootstrapServers.split(':')[1]), '127.0.0.1')
  const ask = async (hex: string) => {
    socket.write(Buffer.from(hex, 'hex'))
    return (await once(socket, 'data'))[0].toString('hex')
  }
  t.match(await ask('000000110011000000000001ffff0005504c41494e'), /^.{8}000000010000/)
  t.equal(await ask('0000000400610062'), '00000000')
  t.match(await ask('0000000e0003000000000002ffff00000000'), /^.{8}00000002/)
  socket.destroy()
})

t.test('signed tokens, with keys from a file or a URL', async (t) => {
  const newKeys = () => generateKeyPairSync('rsa', { modulusLength: 2048 })
  const { publicKey, privateKey } = newKeys()
  const keys = JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] })
  const server = createServer((_, response) => response.end(keys)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close().closeAllConnections())
  const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url')
  const claims = { sub: 'app', aud: 'kafka', iat: 0, exp: Math.floor(Date.now() / 1000) + 600 }
  const jwt = (changes: object, key = privateKey) => {
    const signed = `${part({ alg: 'RS256' })}.${part({ ...claims, ...changes })}`
    return `${signed}.${sign('sha256', Buffer.from(signed), key).toString('base64url')}`
  }
  const { port } = server.address() as { port: number }
  for (const url of [`http://127.0.0.1:${port}`, `${t.testdir({ keys })}/keys`]) {
    await using cluster = await Cluster.start({
      config: {
        listeners: 'SASL_PLAINTEXT://:0',
        'sasl.enabled.mechanisms': 'OAUTHBEARER',
        'sasl.oauthbearer.jwks.endpoint.url': url,
        'sasl.oauthbearer.expected.audience': 'kafka',
      },
    })
    const enter = async (token: string) => {
      await (
        await Cluster.connect(cluster.bootstrapServers, {
          sasl: { mechanism: 'OAUTHBEARER', token },
        })
      ).close()
    }
    await t.resolves(enter(jwt({})))
    await t.rejects(enter(jwt({ exp: 1 })), { message: /expired/ })
    await t.rejects(enter(jwt({ aud: 'other' })), { message: /aud/ })
    await t.rejects(enter(jwt({}, newKeys().privateKey)), { message: /not signed by a known key/ })
    await t.rejects(enter(`${part({ alg: 'none' })}.${part(claims)}.`), { message: /not signed/ })
  }
})

t.test('ssl.cipher.suites leaves clients no other suite', async (t) => {
  const start = (suites: string) =>
    Cluster.start({ tls: true, config: { 'ssl.cipher.suites': suites } })
  const agreed = async (cluster: Cluster, options: object = {}) => {
    const port = Number(cluster.bootstrapServers.split(':')[1])
    const socket = connectTls({ host: '127.0.0.1', port, ca: cluster.ca, ...options })
    await once(socket, 'secureConnect')
    const { standardName } = socket.getCipher()
    socket.destroy()
    return standardName
  }
  const older = ['RSA', 'ECDSA'].map((key) => `TLS_ECDHE_${key}_WITH_CHACHA20_POLY1305_SHA256`)
  await using old = await start(older.join())
  t.ok(older.includes(await agreed(old)))
  await using recent = await start('TLS_AES_128_GCM_SHA256')
  t.equal(await agreed(recent), 'TLS_AES_128_GCM_SHA256')
  await t.rejects(agreed(recent, { ciphers: 'TLS_AES_256_GCM_SHA384' }))
  await t.rejects(agreed(recent, { maxVersion: 'TLSv1.2' }))
  await t.rejects(start('TLS_RSA_WITH_ROT13'), { message: /TLS_RSA_WITH_ROT13 is not supported/ })
})

t.test(
  'with Kafka 4.4, a listener verifies audience and issuer, or says that it does not',
  async (t) => {
    const settings = {
      listeners: 'SASL_PLAINTEXT://:0',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': `${t.testdir({ keys: '{"keys":[]}' })}/keys`,
    }
    const jwtOf = (more: Record<string, string>) =>
      resolved({ ...settings, ...more }, { kafkaVersion: '4.4' }).cluster.listeners[0]?.sasl?.jwt
    const anyAudience = { 'sasl.oauthbearer.allow.unverified.audience': 'true' }
    t.equal(resolved(settings).cluster.listeners[0]?.sasl?.jwt?.takesAnyAudience, undefined)
    t.throws(() => jwtOf({}), /needs sasl.oauthbearer.expected.audience, or/)
    t.throws(() => jwtOf(anyAudience), /needs sasl.oauthbearer.expected.issuer, or/)
    t.throws(() => jwtOf({ 'sasl.oauthbearer.allow.unverified.audience': 'yes' }), /true or false/)
    t.match(jwtOf({ ...anyAudience, 'sasl.oauthbearer.expected.issuer': 'me' }), {
      issuer: 'me',
      audiences: [],
      takesAnyAudience: true,
    })
  },
)
