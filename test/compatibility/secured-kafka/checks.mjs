// node checks.mjs FOLDER SSL SASL_PLAINTEXT SASL_SSL PLAINTEXT: our client and commands on the ports of a cluster that
// is set up as secured-node.bash does it.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Cluster } from '../../../packages/actorlog/src/index.ts'

const [folder, ...ports] = process.argv.slice(2)
const [ssl, sasl, saslSsl, plain] = ports.map((port) => `localhost:${port}`)
const program = fileURLToPath(
  new URL('../../../packages/actorlog/bin/actorlog.js', import.meta.url),
)
const file = (name) => readFileSync(join(folder, name))
const ca = file('ca.pem')
const admin = { mechanism: 'PLAIN', username: 'admin', password: 'admin-secret' }
const asAdmin = ['-b', sasl, '--user', 'admin', '--password', 'admin-secret']

async function check(name, body) {
  try {
    await body()
    console.log(`ok ${name}`)
  } catch (error) {
    console.log(`FAILED ${name}\n${error.stack}`)
  }
}

async function using(address, options, use) {
  const cluster = await Cluster.connect(address, options)
  try {
    return await use(cluster)
  } finally {
    await cluster.close()
  }
}

function roundTrip(address, options) {
  return using(address, options, async (cluster) => {
    const value = 'x'.repeat(300_000)
    const { offset } = await cluster.producer().send('orders', { value })
    for await (const record of cluster.consumer({ topics: 'orders', from: offset })) {
      return assert.equal(Buffer.from(record.value).toString(), value)
    }
  })
}

function actorlog(...words) {
  return new Promise((resolve) => {
    const child = execFile(
      process.execPath,
      [program, ...words],
      { cwd: folder },
      (error, out, err) => resolve({ code: error?.code ?? 0, out, err }),
    )
    child.stdin.end('line\n')
  })
}

async function lines(...words) {
  const { code, out, err } = await actorlog(...words, '--json')
  assert.equal(code, 0, err)
  return out
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line))
}

/** A broker applies a change a moment after the controller has acknowledged it. */
async function applied(body) {
  for (const end = Date.now() + 20_000; ;) {
    try {
      return await body()
    } catch (error) {
      if (Date.now() > end) throw error
    }
  }
}

function jwt(claims) {
  const part = (value) => Buffer.from(JSON.stringify(value)).toString('base64url')
  return `${part({ alg: 'none' })}.${part({ iat: Math.floor(Date.now() / 1000) - 7200, ...claims })}.`
}
const inSeconds = (seconds) => Math.floor(Date.now() / 1000) + seconds

await check('PLAIN, with and without TLS', async () => {
  await using(sasl, { sasl: admin }, (it) => it.admin.createTopics({ name: 'orders' }))
  await roundTrip(sasl, { sasl: admin })
  await roundTrip(saslSsl, { sasl: admin, tls: { ca } })
})

await check('a client certificate, as PEM and as PKCS#12', async () => {
  await roundTrip(ssl, { tls: { ca, cert: file('client.pem'), key: file('client.key') } })
  await roundTrip(ssl, { tls: { ca, pfx: file('client.p12'), passphrase: 'changeit' } })
})

await check('user create, and both SCRAM mechanisms', async () => {
  const [{ password }] = await lines('user', 'create', 'admin', ...asAdmin)
  await lines('user', 'create', 'a=b,c é', '--new-password', 'pä ss', ...asAdmin)
  for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512']) {
    await applied(() => roundTrip(sasl, { sasl: { mechanism, username: 'admin', password } }))
  }
  await lines('user', 'update', 'admin', '--new-password', 'admin-secret', ...asAdmin)
  await lines('user', 'delete', 'a=b,c é', '--yes', ...asAdmin)
  await applied(async () => {
    assert.deepEqual(
      (await lines('user', 'list', ...asAdmin)).map(({ user }) => user),
      ['admin'],
    )
  })
  assert.equal((await actorlog('user', 'update', 'nobody', ...asAdmin)).code, 9)
})

await check('OAUTHBEARER', async () => {
  const token = async () => jwt({ sub: 'admin', exp: inSeconds(600) })
  await roundTrip(saslSsl, { tls: { ca }, sasl: { mechanism: 'OAUTHBEARER', token } })
})

await check('sessions of two seconds are renewed under load', async () => {
  let tokens = 0
  const token = () => jwt({ sub: 'admin', exp: inSeconds(600), jti: tokens++ })
  await using(
    saslSsl,
    { tls: { ca }, sasl: { mechanism: 'OAUTHBEARER', token } },
    async (cluster) => {
      await cluster.admin.createTopics({ name: 'renewed' })
      // Without idempotence, a connection that the broker closes would show as a doubled record.
      const producer = cluster.producer({ idempotent: false, batchBytes: 100 })
      let sent = 0
      for (const end = Date.now() + 6000; Date.now() < end; sent += 20) {
        const sends = Array.from({ length: 20 }, () => producer.send('renewed', { value: 'x' }))
        assert.equal((await Promise.all(sends)).at(-1).offset, BigInt(sent + 19))
      }
    },
  )
  assert.ok(tokens >= 4, `${tokens} tokens`)
})

await check('a delegation token authenticates until it is expired', async () => {
  await using(sasl, { sasl: admin }, async (cluster) => {
    const { id, hmac, owner } = await cluster.admin.createDelegationToken({ maxLifetime: '1h' })
    assert.equal(owner, 'User:admin')
    const byToken = {
      sasl: { mechanism: 'SCRAM-SHA-256', username: id, password: hmac, tokenAuth: true },
    }
    await applied(() => roundTrip(sasl, byToken))
    assert.equal((await cluster.admin.listDelegationTokens())[0].hmac, hmac)
    assert.ok((await cluster.admin.renewDelegationToken(hmac)) > new Date())
    await cluster.admin.expireDelegationToken(hmac)
    await applied(() =>
      assert.rejects(
        using(sasl, byToken, () => {}),
        { code: 'SASL_AUTHENTICATION_FAILED' },
      ),
    )
  })
})

const expired = { mechanism: 'OAUTHBEARER', token: jwt({ sub: 'admin', exp: inSeconds(-3600) }) }
for (const [name, address, options, code, words] of [
  [
    'a wrong password',
    sasl,
    { sasl: { ...admin, password: 'no' } },
    'SASL_AUTHENTICATION_FAILED',
    /password/,
  ],
  [
    'a wrong SCRAM password',
    sasl,
    { sasl: { ...admin, mechanism: 'SCRAM-SHA-512', password: 'no' } },
    'SASL_AUTHENTICATION_FAILED',
    /password/,
  ],
  ['an expired token', sasl, { sasl: expired }, 'SASL_AUTHENTICATION_FAILED', /expired/],
  [
    'a foreign authority',
    saslSsl,
    { sasl: admin, tls: { ca: file('foreign.pem') } },
    'TLS_FAILED',
    /does not trust/,
  ],
  [
    'another host name',
    saslSsl,
    { sasl: admin, tls: { ca, servername: 'other' } },
    'TLS_FAILED',
    /another host name/,
  ],
  [
    'no client certificate',
    ssl,
    { tls: { ca }, timeout: '3s' },
    /TLS_FAILED|NETWORK/,
    /client certificate/,
  ],
  ['plaintext on a TLS port', ssl, { timeout: '3s' }, /TLS_FAILED|NETWORK/, /TLS/],
  [
    'TLS on a plaintext port',
    plain,
    { tls: { ca }, timeout: '3s' },
    /TLS_FAILED|UNREACHABLE/,
    /TLS/,
  ],
  ['no SASL on a SASL port', sasl, { timeout: '3s' }, 'NETWORK_EXCEPTION', /SASL/],
  ['SASL on a plaintext port', plain, { sasl: admin }, 'ILLEGAL_SASL_STATE', /does not use SASL/],
]) {
  await check(`${name} is named`, async () => {
    await assert.rejects(
      using(address, options, () => {}),
      (error) => {
        assert.match(error.code, new RegExp(code))
        assert.match(`${error.message}; ${error.hint}`, words)
        return true
      },
    )
  })
}

await check("Java's and librdkafka's properties", async () => {
  const endpoint = createServer((request, response) => {
    const isKnown = request.headers.authorization === `Basic ${btoa('id:secret')}`
    response.statusCode = isKnown ? 200 : 401
    response.end(JSON.stringify({ access_token: jwt({ sub: 'admin', exp: inSeconds(600) }) }))
  }).listen(0, '127.0.0.1')
  await new Promise((resolve) => endpoint.once('listening', resolve))
  endpoint.unref()
  const files = [
    `bootstrap.servers=${saslSsl}\r\nsecurity.protocol=SASL_SSL\r\nsasl.mechanism=SCRAM-SHA-512\r
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\\r\n  username="admin" password="admin-secret";\r
ssl.truststore.location=trust.p12\r\nssl.truststore.password=changeit`,
    `bootstrap.servers=${ssl}\nsecurity.protocol=SSL\nssl.truststore.type=PEM
ssl.truststore.certificates=${ca.toString().trim().replaceAll('\n', ' \\\n')}
ssl.keystore.location=client.p12\nssl.keystore.password=changeit`,
    `bootstrap.servers=${ssl}\nsecurity.protocol=SSL\nssl.truststore.location=trust.jks
ssl.keystore.location=client.p12\nssl.keystore.password=changeit`,
    `bootstrap.servers=${ssl}\nsecurity.protocol=ssl\nssl.ca.location=ca.pem
ssl.certificate.location=client.pem\nssl.key.location=client.key`,
    `bootstrap.servers=${sasl}\nsecurity.protocol=sasl_plaintext\nsasl.mechanisms=OAUTHBEARER
sasl.oauthbearer.method=oidc\nsasl.oauthbearer.client.id=id\nsasl.oauthbearer.client.secret=secret
sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:${endpoint.address().port}/token`,
  ]
  for (const text of files) {
    writeFileSync(join(folder, 'client.properties'), text)
    const { out, err } = await actorlog('topic', 'list', '--command-config', 'client.properties')
    assert.deepEqual([/orders/.test(out), err], [true, ''])
  }
  assert.equal((await actorlog('topic', 'list', ...asAdmin.slice(0, -1), 'no')).code, 5)
})

await check('acl create, list and delete', async () => {
  const produce = () =>
    actorlog('produce', 'orders', '-b', sasl, '--user', 'app', '--password', 'app-secret')
  assert.equal((await produce()).code, 5)
  const selection = [
    '--allow-principal',
    'User:app',
    '--topic',
    'ord',
    '--resource-pattern-type',
    'prefixed',
  ]
  await lines('acl', 'create', '--producer', ...selection, ...asAdmin)
  await applied(async () => assert.equal((await produce()).code, 0))
  const found = await lines(
    'acl',
    'list',
    '--topic',
    'orders',
    '--resource-pattern-type',
    'match',
    ...asAdmin,
  )
  assert.deepEqual(
    found.map(({ operation }) => operation),
    ['create', 'describe', 'write'],
  )
  assert.deepEqual(await lines('acl', 'delete', '--yes', ...selection, ...asAdmin), found)
  await applied(async () => assert.equal((await produce()).code, 5))
})

await check('a throttled producer writes each record once', async () => {
  await lines('quota', 'alter', 'client-id=slow', 'producer_byte_rate=100000', ...asAdmin)
  const quota = { entity: { clientId: 'slow' }, values: { producer_byte_rate: 100_000 } }
  await applied(async () => assert.deepEqual(await lines('quota', 'describe', ...asAdmin), [quota]))
  await using(sasl, { sasl: admin, clientId: 'slow', requestTimeout: '2s' }, async (cluster) => {
    await cluster.admin.createTopics({ name: 'slow' })
    const records = Array.from({ length: 4 }, () => ({ value: 'x'.repeat(450_000) }))
    const began = Date.now()
    const { last } = await cluster
      .producer({ idempotent: false, requestBytes: 500_000 })
      .sendAll('slow', records)
    assert.equal(last.offset, 3n)
    assert.ok(Date.now() - began > 2000, 'it was throttled for longer than its request timeout')
  })
  await lines('quota', 'alter', 'client-id=slow', '--delete', 'producer_byte_rate', ...asAdmin)
  await applied(async () => assert.deepEqual(await lines('quota', 'describe', ...asAdmin), []))
})
