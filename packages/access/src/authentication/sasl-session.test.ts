// The server's side of SASL: known exchanges, re-authentication, and damaged messages.
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto'
import * as fc from 'fast-check'
import t from 'tap'
import { SASL_MECHANISMS } from './listener.ts'
import type { SaslEnvironment } from './mechanism.ts'
import { parsePrincipalRules } from './principal-rules.ts'
import { SaslSession } from './sasl-session.ts'

// The example of RFC 7677.
const SERVER_NONCE = '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0'
const FIRST = 'n,,n=user,r=rOprNGfwEbeRWgbNEkqO'
const FINAL = `c=biws,r=rOprNGfwEbeRWgbNEkqO${SERVER_NONCE},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`
const BEARER = 'n,,\u0001auth=Bearer a.b.c\u0001\u0001'
const salt = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64')
const salted = pbkdf2Sync('pencil', salt, 4096, 32, 'sha256')
const hmac = (key: Uint8Array, text: string) => createHmac('sha256', key).update(text).digest()
const hash = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest()
const secret = {
  salt,
  iterations: 4096,
  storedKey: hash(hmac(salted, 'Client Key')),
  serverKey: hmac(salted, 'Server Key'),
}
const environment: SaslEnvironment = {
  hash: (_, bytes) => hash(bytes),
  hmac: (_, key, text) => hmac(key, text),
  areEqual: (a, b) => Buffer.from(a).equals(b),
  nonce: () => SERVER_NONCE,
  isPlainPassword: (user, password) => ['user', 'other'].includes(user) && password === 'pencil',
  scramUser: (_, user) =>
    user === 'user' ? { secret, identity: { principal: 'User:user' } } : undefined,
  scramToken: () => undefined,
}

function sessionOf(mechanism: string, reauthMs = 0) {
  const session = new SaslSession(
    SASL_MECHANISMS.map((name) => ({ name, reauthMs })),
    environment,
  )
  session.handshake(mechanism)
  return { session, say: (text: string, at = 0) => session.receive(Buffer.from(text), at) }
}

t.test('SCRAM as in its RFC', async (t) => {
  const { session, say } = sessionOf('SCRAM-SHA-256')
  t.match(say(FIRST), { reply: /s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096/ })
  t.equal(session.isAuthenticated, false)
  t.same(say(FINAL), { reply: 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=', lifetimeMs: 0 })
  t.same(session.identity, { principal: 'User:user' })
  t.equal(session.takesHandshake, false)
})

t.test('a session ends, and is renewed only by the same user and mechanism', async (t) => {
  for (const [mechanism, message, outcome] of [
    ['PLAIN', '\0user\0pencil', { lifetimeMs: 1000 }],
    ['PLAIN', '\0other\0pencil', { failure: /user cannot change/ }],
    ['PLAIN', 'other\0user\0pencil', { failure: /authorization id/ }],
    ['SCRAM-SHA-256', FIRST, { failure: /mechanism cannot change/ }],
  ] as const) {
    const { session, say } = sessionOf('PLAIN', 1000)
    say('\0user\0pencil')
    t.same(
      [session.hasEnded(1000), session.hasEnded(1001), session.takesHandshake],
      [false, true, true],
    )
    session.handshake(mechanism)
    t.match(say(message, 5000), outcome)
    t.equal(session.isAuthenticated, 'lifetimeMs' in outcome)
  }
})

t.test('a bearer token bounds the session; a bad one is refused in two steps', async (t) => {
  const good = sessionOf('OAUTHBEARER').say(BEARER)
  t.same('token' in good && good.verified({ subject: 'a', expiresAtMs: 700 }, 200), {
    reply: '',
    lifetimeMs: 500,
  })
  const { say } = sessionOf('OAUTHBEARER')
  const bad = say(BEARER)
  t.match('token' in bad && bad.verified({ fault: 'expired' }, 0), { reply: /invalid_token/ })
  t.match(say(BEARER), { failure: /expired/ })
})

t.test('no damaged message throws, authenticates or is quoted', async (t) => {
  const exchanges = [
    ['PLAIN', '\0user\0pencil'],
    ['SCRAM-SHA-256', FIRST, FINAL],
    ['OAUTHBEARER', BEARER],
  ] as const
  const piece = fc.oneof(
    fc.string({ unit: 'binary-ascii' }),
    fc.string({ unit: 'binary' }),
    fc.constantFrom(',', '=', ',p=', '\0', '\u0001', ',r='.repeat(20_000), ' '.repeat(60_000)),
  )
  const property = fc.property(
    fc.constantFrom(...exchanges),
    fc.nat(),
    fc.nat(),
    fc.nat(5),
    piece,
    ([mechanism, ...messages], which, at, cut, put) => {
      const { session, say } = sessionOf(mechanism)
      const sent = messages.map((text, index) => {
        const from = at % text.length
        return index === which % messages.length
          ? text.slice(0, from) + put + text.slice(from + cut)
          : text
      })
      const answers = sent.map((text) => say(text))
      // Base64 has several spellings of its last letter, and PLAIN may name the user twice.
      const meaning = (texts: readonly string[]) =>
        texts
          .join()
          .replace(/.=$/, '')
          .replace(/^user\0/, '\0')
      const isQuoted = answers.some((it) => 'failure' in it && it.failure.includes('pencil'))
      return !isQuoted && (!session.isAuthenticated || meaning(sent) === meaning(messages))
    },
  )
  await t.resolves(fc.assert(property, { numRuns: 3000 }))
})

t.test('principal mapping rules', async (t) => {
  const map = (rules: string, subject: string) => {
    const parsed = parsePrincipalRules(rules)
    return 'fault' in parsed ? parsed : parsed(subject)
  }
  const rules = 'RULE:^CN=(.*?),OU=Services$/$1/L, RULE:^CN=(.*?),O=(.*)$/$1@$2/U,DEFAULT'
  t.equal(map(rules, 'CN=App,OU=Services'), 'app')
  t.equal(map(rules, 'CN=a,O=b'), 'A@B')
  t.equal(map(rules, 'CN=c'), 'CN=c')
  t.equal(map('RULE:CN=a/x/', 'CN=ab'), undefined)
  t.equal(map('RULE:.*/a/', 'CN=b'), 'aa', 'Java also replaces the empty match at the end')
  t.equal(map(`RULE:^CN=(?<n>.*)$/\${n}$10$2/`, 'CN=b'), 'bb0$2')
  for (const foreign of ['\\p{Alpha}+', '\\QCN\\E.*', '[a-z&&[^b]]*', '\\ACN=.*']) {
    t.match(map(`RULE:${foreign}/x/`, ''), { fault: /only Java's/ }, foreign)
  }
  t.match(map('RULE:CN=.*/$1/', ''), { fault: /no group for the \$1/ })
  t.equal(map('RULE:^CN=([a-z\\[.-]*)\\\\p$/$1/', 'CN=a\\p'), 'a')
  t.match(map('RULE:(/x/', ''), { fault: /rule 1 is not a regular expression/ })
  const text = fc
    .array(fc.constantFrom('RULE:', 'DEFAULT', '/', '\\', ',', '(', ')', '$1', 'L', ' ', '.*'))
    .map((it) => it.join(''))
  await t.resolves(
    fc.assert(
      fc.property(text, (it) => void map(it, 'CN=a')),
      { numRuns: 2000 },
    ),
  )
})
