// node compare.mjs FOLDER KAFKA-LISTENERS: starts our broker with the settings in FOLDER, and tries every client on
// both. A client that is let in learns its principal from a delegation token.
import { createHash, createHmac, pbkdf2Sync, sign } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { argv, exit } from 'node:process'
import { eventually } from '@actorlog/assert/eventually'
import { Cluster } from 'actorlog'
import { api } from '../authorization/side.mjs'
import { Broker } from '../differences/broker.mjs'

const [folder, kafkaListeners] = argv.slice(2)
const read = (name) => readFileSync(`${folder}/${name}`, 'utf8')
const TOKENS_NOT_ALLOWED = 64
const lines = read('security.properties').trim().split('\n')
const config = Object.fromEntries(lines.map((line) => line.split(/=(.*)/, 2)))
const cluster = await Cluster.start({
  port: 'auto',
  config: { ...config, listeners: kafkaListeners },
})
const sides = [
  Object.fromEntries(kafkaListeners.split(',').map((it) => it.split('://'))),
  Object.fromEntries(cluster.listeners.map((it) => [it.name, it.bootstrapServers])),
]

/** `login` resolves to a remark on the session, or rejects. */
async function outcome(address, { tls, login }) {
  const broker = new Broker(address, { tls, timeoutMs: 30_000 })
  try {
    const remark = (await login?.(broker)) ?? ''
    const token = await broker.ask(api('CreateDelegationToken'), 2, {
      renewers: [],
      maxLifetimeMs: -1,
    })
    if (token.errorCode === TOKENS_NOT_ALLOWED) return `anonymous or by token${remark}`
    return `${token.errorCode || token.principalType}:${token.principalName}${remark}`
  } catch (error) {
    if (error.message === 'closed' || error.message === 'refused' || error.code) return 'refused'
    throw error
  } finally {
    broker.close()
  }
}

async function exchange(broker, message) {
  const response = await broker.ask(api('SaslAuthenticate'), 2, { authBytes: Buffer.from(message) })
  if (response.errorCode !== 0) throw new Error('refused')
  return { text: Buffer.from(response.authBytes).toString(), ends: response.sessionLifetimeMs > 0 }
}
const sasl = (mechanism, steps) => async (broker) => {
  const { errorCode } = await broker.ask(api('SaslHandshake'), 1, { mechanism })
  if (errorCode !== 0) throw new Error('refused')
  return (await steps(broker)).ends ? ', for a limited time' : ''
}
const plain = (message) => sasl('PLAIN', (broker) => exchange(broker, message))
const inTurn = (first, second) => async (broker) => (await first(broker)) + (await second(broker))
const salted = (password, salt, iterations) => pbkdf2Sync(password, salt, iterations, 32, 'sha256')
const scram = (user, password, { header = 'n,,', extension = '' } = {}) =>
  sasl('SCRAM-SHA-256', async (broker) => {
    const hmac = (key, text) => createHmac('sha256', key).update(text).digest()
    const first = `n=${user},r=nonce${extension}`
    const { text } = await exchange(broker, header + first)
    const [nonce, salt, iterations] = text.split(',').map((it) => it.slice(2))
    const key = hmac(
      salted(password, Buffer.from(salt, 'base64'), Number(iterations)),
      'Client Key',
    )
    const final = `c=${btoa(header)},r=${nonce}`
    const signature = hmac(createHash('sha256').update(key).digest(), `${first},${text},${final}`)
    const proof = Buffer.from(key.map((byte, at) => byte ^ signature[at]))
    return exchange(broker, `${final},p=${proof.toString('base64')}`)
  })
const bearer = (token, actsAs = '') =>
  sasl('OAUTHBEARER', async (broker) => {
    const response = await exchange(broker, `n,${actsAs},\x01auth=Bearer ${token}\x01\x01`)
    if (response.text !== '') throw new Error('refused')
    return response
  })

const now = Math.floor(Date.now() / 1000)
function jwt(claims, header = { alg: 'RS256', kid: 'rsa' }, key = header.kid) {
  const part = (value) => Buffer.from(JSON.stringify(value)).toString('base64url')
  const text = `${part(header)}.${part({ sub: 'ann', iat: now - 60, exp: now + 900, ...claims })}`
  if (header.alg === 'none') return `${text}.`
  const signer = { key: read(`token-${key}.key`), dsaEncoding: 'ieee-p1363' }
  return `${text}.${sign('sha256', Buffer.from(text), signer).toString('base64url')}`
}

const anyServer = { rejectUnauthorized: false }
const certified = (file) => ({ ...anyServer, cert: read(file), key: read('client.key') })
const certificates = {
  none: { tls: anyServer },
  'TLS 1.3 only': { tls: { ...certified('client-app.pem'), minVersion: 'TLSv1.3' } },
  ...Object.fromEntries(
    readdirSync(folder)
      .filter((file) => /^client-.*pem$/.test(file))
      .map((file) => [file, { tls: certified(file) }]),
  ),
}
const logins = (byName, tls) =>
  Object.fromEntries(Object.entries(byName).map(([name, login]) => [name, { tls, login }]))
const passwords = {
  ...Object.fromEntries(
    ['|ann|secret', '|ann|wrong', '|Ann|secret', '|ann|secret ', 'ann|ann|secret', 'bob|ann|secret']
      .concat(['|bob|secret', '|own|secret', '|global|secret', '|empty|', '|ann|secret|'])
      .map((it) => [`PLAIN ${it}`, plain(it.replaceAll('|', '\0'))]),
  ),
  'again as the same user': inTurn(plain('\0ann\0secret'), plain('\0ann\0secret')),
  'again by another mechanism': inTurn(plain('\0ann\0secret'), scram('stored', 'secret')),
  'SCRAM, stored': scram('stored', 'secret'),
  'SCRAM, wrong password': scram('stored', 'wrong'),
  'SCRAM, user in JAAS': scram('ann', 'secret'),
  'SCRAM, as another user': scram('stored', 'secret', { header: 'n,a=ann,' }),
  'SCRAM, a user as a token': scram('stored', 'secret', { extension: ',tokenauth=true' }),
  'a mechanism of another listener': bearer(jwt({})),
}
const claimSets = [
  {},
  ...['kafka', 'wiki', ['wiki', 'other'], [], ['kafka', 1], null].map((aud) => ({ aud })),
  ...[undefined, -1, now + 600, now + 1000, 'today'].map((iat) => ({ iat })),
  ...[undefined, now - 10, now - 50, now + 900.5, `${now + 900}`].map((exp) => ({ exp })),
  ...[now - 60, now + 600].map((nbf) => ({ nbf })),
  ...[undefined, '', ' ', ' ann ', 7, 'Änn:x'].map((sub) => ({ sub })),
  ...['a b', '', ['a', 'b'], ['a', 'a'], [1], 1].map((scope) => ({ scope })),
  ...[undefined, 'https://issuer.test/', 1].map((iss) => ({ iss })),
  { jti: 1 },
]
const tokens = (base, header) => ({
  ...Object.fromEntries(
    claimSets.map((it) => [
      `${Object.keys(it)} ${JSON.stringify(Object.values(it)[0])}`,
      bearer(jwt({ ...base, ...it }, header)),
    ]),
  ),
  unsigned: bearer(jwt(base, { alg: 'none' })),
  ES256: bearer(jwt(base, { alg: 'ES256', kid: 'ec' })),
  'no key id': bearer(jwt(base, { alg: 'RS256' }, 'rsa')),
  'unknown key id': bearer(jwt(base, { alg: 'RS256', kid: 'new' }, 'rsa')),
  'another key': bearer(jwt(base, { alg: 'RS256', kid: 'rsa' }, 'short')),
  'a short key': bearer(jwt(base, { alg: 'RS256', kid: 'short' })),
  'as oneself': bearer(jwt(base, header), 'a=ann'),
  'as another user': bearer(jwt(base, header), 'a=bob'),
})
const CLIENTS = {
  ROOT: certificates,
  ISSUING: certificates,
  PINNED: certificates,
  CHAIN: { ...certificates, own: { tls: { ...certified('broker.pem'), key: read('broker.key') } } },
  REQUESTED: certificates,
  RULES: certificates,
  PASSWORDS: logins(passwords, anyServer),
  MUTUAL: {
    ...logins(passwords, certified('client-app.pem')),
    'no certificate': { tls: anyServer, login: plain('\0bob\0secret') },
  },
  SIGNED: logins(tokens({})),
  AUDIENCE: logins(tokens({ aud: 'kafka', iss: 'https://issuer.test', name: 'named' })),
  UNSIGNED: logins(tokens({}, { alg: 'none' })),
}

/** Stores a SCRAM user, and waits until the side lets it in. */
async function prepare({ PLAINTEXT, PASSWORDS }) {
  const admin = new Broker(PLAINTEXT, { timeoutMs: 60_000 })
  const salt = Buffer.from('salt')
  const user = { name: 'stored', mechanism: 1, iterations: 4096, salt }
  const upsertions = [{ ...user, saltedPassword: salted('secret', salt, 4096) }]
  await admin.ask(api('AlterUserScramCredentials'), 0, { deletions: [], upsertions })
  admin.close()
  const logIn = () => outcome(PASSWORDS, CLIENTS.PASSWORDS['SCRAM, stored'])
  await eventually(async () => (await logIn()) !== 'refused', { intervalMs: 50 })
}
await Promise.all(sides.map(prepare))

let failures = 0
for (const [listener, clients] of Object.entries(CLIENTS)) {
  const differences = []
  let refused = 0
  for (const [name, client] of Object.entries(clients)) {
    const [kafka, ours] = await Promise.all(sides.map((side) => outcome(side[listener], client)))
    if (kafka === 'refused') refused++
    // Java takes a signature with SHA-1, and OpenSSL does not.
    const expected = name === 'client-sha1.pem' ? 'refused' : kafka
    if (ours !== expected) differences.push(`  ${name}: ${JSON.stringify([kafka, ours])}`)
  }
  const count = Object.keys(clients).length
  const isRight = differences.length === 0 && refused > 0 && refused < count
  console.log(`${isRight ? 'ok' : 'FAILED'} ${listener}: ${count} clients, ${refused} refused`)
  for (const line of differences) console.log(line)
  if (!isRight) failures++
}
await cluster.close()
exit(failures > 0 ? 1 : 0)
