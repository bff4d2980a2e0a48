// Who gets into a running cluster, and as whom. `test/compatibility/authentication` asks Apache Kafka the same.
import { generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { fileURLToPath } from 'node:url'
import { newAuthority, serverCertificate } from '@actorlog/io-node/local-authority'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'

const fixture = (name: string) =>
  fileURLToPath(new URL(`../../../io-node/src/fixtures/${name}`, import.meta.url))
const read = (name: string) => readFileSync(fixture(name), 'utf8')
/** A client whose certificate the issuing authority signed, and that trusts only that one. */
const app = {
  ca: read('issuing.pem'),
  cert: read('ec.pem'),
  key: read('ec.key'),
  verifyHostname: false,
}
const PRINCIPAL = 'User:CN=app,2.5.4.5=#13023432,STREET=Main,O=Shop'
const EARLIER = 'User:CN=app,serialNumber=42,street=Main,O=Shop'
const MUTUAL = {
  listeners: 'SSL://:0',
  'ssl.keystore.location': fixture('rsa.jks'),
  'ssl.keystore.password': 'changeit',
  'ssl.key.password': 'key-secret',
  'ssl.client.auth': 'required',
  'ssl.truststore.location': fixture('issuing.pem'),
  'delegation.token.secret.key': 'key',
}
const start = (config: Record<string, string | number>) =>
  Cluster.start({ port: 'auto', acl: true, config })
const enter = (cluster: Cluster, options: Parameters<typeof Cluster.connect>[1], listener = 0) =>
  Cluster.connect(cluster.listeners[listener]?.bootstrapServers ?? '', options)
const DENIED = { code: 'TOPIC_AUTHORIZATION_FAILED' }

t.test("a certificate's principal is Kafka's, and ACLs in either spelling hold", async (t) => {
  await using cluster = await start({
    ...MUTUAL,
    listeners: 'SSL://:0,SASL_PLAINTEXT://:0',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  })
  const names = ['open', 'denied', 'denied-earlier']
  await cluster.admin.createTopics(names.map((name) => ({ name })))
  const rule = { operation: 'write', resourceType: 'topic', permission: 'deny' } as const
  await cluster.admin.createAcls([
    { ...rule, principal: EARLIER, resourceName: '*', permission: 'allow' },
    { ...rule, principal: PRINCIPAL, resourceName: 'denied' },
    { ...rule, principal: EARLIER, resourceName: 'denied-earlier' },
  ])
  await using direct = await enter(cluster, { tls: app })
  const { owner, id, hmac } = await direct.admin.createDelegationToken()
  t.equal(owner, PRINCIPAL)
  const sasl = {
    mechanism: 'SCRAM-SHA-256',
    username: id,
    password: hmac,
    tokenAuth: true,
  } as const
  await using byToken = await enter(cluster, { sasl }, 1)
  for (const client of [direct, byToken]) {
    await t.resolves(client.producer().send('open', { value: 'x' }))
    for (const name of names.slice(1))
      await t.rejects(client.producer().send(name, { value: 'x' }), DENIED)
  }
})

t.test('a delegation token from before the new spelling stays with its owner', async (t) => {
  await using cluster = await start({
    ...MUTUAL,
    listeners: 'NOW://:0,BEFORE://:0,OTHER://:0',
    'listener.security.protocol.map': 'NOW:SSL,BEFORE:SSL,OTHER:SSL',
    'listener.name.before.ssl.principal.mapping.rules': `RULE:^.+$/${EARLIER.slice(5)}/`,
    'listener.name.other.ssl.principal.mapping.rules': 'RULE:^.+$/other/',
  })
  await using now = await enter(cluster, { tls: app })
  await using before = await enter(cluster, { tls: app }, 1)
  await using other = await enter(cluster, { tls: app }, 2)
  const { owner, hmac } = await before.admin.createDelegationToken()
  t.equal(owner, EARLIER)
  await t.resolves(now.admin.renewDelegationToken(hmac))
  t.match(await now.admin.listDelegationTokens(), [{ owner }])
  t.same(await other.admin.listDelegationTokens(), [])
  await t.rejects(other.admin.expireDelegationToken(hmac), {
    code: 'DELEGATION_TOKEN_OWNER_MISMATCH',
  })
  await t.resolves(now.admin.expireDelegationToken(hmac))
})

t.test("the name of the cluster's own user makes nobody a super user", async (t) => {
  await using cluster = await start({
    ...MUTUAL,
    'ssl.principal.mapping.rules': 'RULE:^.+$/actorlog-admin/',
  })
  await cluster.admin.createTopics({ name: 'salaries' })
  await using client = await enter(cluster, { tls: app })
  t.match(await client.admin.createDelegationToken(), { owner: 'User:actorlog-admin' })
  await t.rejects(client.admin.deleteTopics(['salaries']), DENIED)
})

t.test('replaced stores are used for the next connection, and broken ones are not', async (t) => {
  const folder = t.testdir()
  const [keys, trust] = [`${folder}/keys`, `${folder}/trust`]
  const authority = newAuthority()
  const { cert, key } = serverCertificate(authority, ['localhost'])
  writeFileSync(keys, key + cert)
  writeFileSync(trust, authority.cert)
  await using cluster = await start({
    ...MUTUAL,
    'ssl.keystore.location': keys,
    'ssl.truststore.location': trust,
  })
  const tryAs = async (tls: typeof app) => (await enter(cluster, { tls, timeout: '20s' })).close()
  await t.rejects(tryAs(app), { code: 'TLS_FAILED' })
  copyFileSync(fixture('rsa.p12'), keys)
  copyFileSync(fixture('issuing.pem'), trust)
  await t.resolves(tryAs(app))
  writeFileSync(keys, 'half written')
  await t.resolves(tryAs(app))
})

t.test(
  'tokens: the audience, the time of issue, and keys that outlast their endpoint',
  async (t) => {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    let requests = 0
    const endpoint = createServer(
      { cert: read('rsa.pem'), key: read('rsa.key') },
      ({ url }, response) => {
        if (url !== '/moved') return void response.writeHead(302, { location: '/moved' }).end()
        const keys = JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] })
        response.writeHead(requests++ === 0 ? 200 : 503).end(keys)
      },
    )
    await once(endpoint.listen(0, 'localhost'), 'listening')
    t.teardown(() => endpoint.close().closeAllConnections())
    await using cluster = await start({
      listeners: 'SASL_PLAINTEXT://:0',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.jaas.config': `OAuthBearerLoginModule required ssl.truststore.location=${JSON.stringify(fixture('issuing.pem'))};`,
      'sasl.oauthbearer.jwks.endpoint.url': `https://localhost:${(endpoint.address() as { port: number }).port}`,
      'sasl.oauthbearer.jwks.endpoint.refresh.ms': 1,
    })
    // No client has come yet, and a refresh has failed.
    while (requests < 3) await once(endpoint, 'request')
    const login = async (claims: object) => {
      const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url')
      const text = `${part({ alg: 'ES256' })}.${part({ sub: 'ann', iat: 1, exp: Date.now() / 1000 + 600, ...claims })}`
      const signature = sign('sha256', Buffer.from(text), {
        key: privateKey,
        dsaEncoding: 'ieee-p1363',
      })
      const token = `${text}.${signature.toString('base64url')}`
      await (await enter(cluster, { sasl: { mechanism: 'OAUTHBEARER', token } })).close()
    }
    await t.resolves(login({}))
    await t.rejects(login({ aud: 'the-wiki' }), { message: /expected.audience is not set/ })
    await t.rejects(login({ iat: undefined }), { message: /has no ..iat.. claim/ })
    await t.rejects(login({ scope: '' }), { message: /scope.. claim has an empty/ })
  },
)

t.test('a setting that would admit other clients in Kafka stops the start by name', async (t) => {
  const sasl = { listeners: 'SASL_PLAINTEXT://:0', 'sasl.enabled.mechanisms': 'OAUTHBEARER,PLAIN' }
  for (const [base, name, value] of [
    [MUTUAL, 'ssl.trustmanager.algorithm', 'Spiffe'],
    [MUTUAL, 'ssl.keystore.type', 'PKCS11'],
    [MUTUAL, 'security.providers', 'a.B'],
    [MUTUAL, 'ssl.truststore.certificates', app.ca],
    [MUTUAL, 'ssl.keystore.key', app.key],
    [MUTUAL, 'super.users', 'admin'],
    [{}, 'principal.builder.class', 'a.B'],
    [sasl, 'sasl.oauthbearer.jwt.validator.class', 'a.B'],
    [sasl, 'sasl.jaas.config', 'a.LdapLoginModule required user_a="b";'],
  ] as const) {
    await t.rejects(start({ ...base, [name]: value }), { message: new RegExp(name) }, name)
  }
})

t.test(
  'a delegation token keeps a garbled denial, and a garbled owner has no rights',
  async (t) => {
    const mechanism = 'SCRAM-SHA-256'
    await using cluster = await start({
      listeners: 'SASL_PLAINTEXT://:0',
      'sasl.enabled.mechanisms': mechanism,
      'delegation.token.secret.key': 'key',
    })
    await cluster.admin.createTopics([{ name: 'open' }, { name: 'denied' }])
    const write = { operation: 'write', resourceType: 'topic' } as const
    // What Java 17 makes of a T61String and of BMPStrings.
    const garbled = ['M\ufffdller', '\\00Z\\00o\\00\ufffd', '\x04/\x04\\=']
    await cluster.admin.createAcls([
      { ...write, principal: 'User:*', resourceName: '*' },
      ...garbled.map((name) => ({
        ...write,
        principal: `User:${name}`,
        resourceName: 'denied',
        permission: 'deny' as const,
      })),
    ])
    /** A token has only the text of its owner, so a password gives the token that a certificate once did. */
    const writesOf = async (user: string) => {
      await cluster.admin.setUserPassword({ user, password: 'secret', mechanism })
      await using owner = await enter(cluster, {
        sasl: { mechanism, username: user, password: 'secret' },
      })
      const { id, hmac } = await owner.admin.createDelegationToken()
      const sasl = { mechanism, username: id, password: hmac, tokenAuth: true } as const
      await using client = await enter(cluster, { sasl })
      const topics = await client.admin.describeTopicAccess(['open', 'denied'])
      return topics.filter((it) => it.operations.includes('write')).map((it) => it.name)
    }
    for (const user of ['Müller', 'Zoë', 'Ян']) t.same(await writesOf(user), ['open'], user)
    t.same(await writesOf('Miller'), ['open', 'denied'])
    await t.rejects(writesOf('M\ufffdller'), { code: 'SASL_AUTHENTICATION_FAILED' })
  },
)
