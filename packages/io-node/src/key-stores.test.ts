// Stores as keytool and openssl write them; `fixtures/make-stores` made them.
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { readKeyStore, readTrustAnchors, readTrustStore } from './key-stores.ts'

const fixture = (name: string) => fileURLToPath(new URL(`../src/fixtures/${name}`, import.meta.url))
const storePassword = 'changeit'
const namesIn = (pems: readonly string[]) =>
  pems.map((pem) => new X509Certificate(pem).subject.split('CN=')[1])

t.test('JKS, and PKCS#12 with older ciphers, give the key and its chain', async (t) => {
  for (const [name, keyPassword, chain] of [
    ['rsa.jks', 'key-secret', ['localhost', 'issuing']],
    ['ec.jks', undefined, ['app', 'issuing']],
    ['ed25519.jks', undefined, ['localhost']],
    ['ed448.jks', undefined, ['localhost']],
    ['rsassa-pss.jks', undefined, ['localhost']],
    ['rsa.p12', undefined, ['localhost', 'issuing']],
    ['ec.p12', undefined, ['app', 'issuing', 'root']],
  ] as const) {
    const store = readKeyStore(fixture(name), { storePassword, keyPassword })
    const { cert, key } = 'key' in store ? store : { cert: '', key: '' }
    t.same(namesIn(cert.split(/(?=-----BEGIN)/)), chain, name)
    t.ok(new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)), name)
  }
})

t.test("a key's chain is not trusted, as in Java", async (t) => {
  t.same(namesIn(readTrustAnchors(fixture('trust.jks'))), ['root'])
  for (const name of ['ec.jks', 'ec.p12']) {
    t.same(namesIn(readTrustAnchors(fixture(name), storePassword)).sort(), ['app', 'root'], name)
    t.equal(readTrustStore(fixture(name), storePassword).length, 3, name)
  }
})

t.test('a store that cannot be used says why', async (t) => {
  const whole = readFileSync(fixture('rsa.jks'))
  const folder = t.testdir({
    cut: whole.subarray(0, 700),
    empty: '',
    'a.jceks': Buffer.from('cececece00000002', 'hex'),
  })
  for (const [path, password, expected] of [
    [fixture('rsa.jks'), 'wrong', { message: /rsa.jks: the password is wrong/ }],
    [fixture('rsa.jks'), storePassword, { message: /ssl.key.password is wrong/ }],
    [fixture('trust.jks'), storePassword, { message: /has no private key/ }],
    [`${folder}/cut`, storePassword, { message: /damaged/ }],
    [`${folder}/empty`, storePassword, { message: /is empty/ }],
    [
      `${folder}/a.jceks`,
      storePassword,
      { message: /JCEKS/, fix: { 0: 'keytool', 1: '-importkeystore' } },
    ],
  ] as const) {
    t.throws(() => readKeyStore(path, { storePassword: password }), { ...expected }, path)
  }
  t.throws(() => readTrustAnchors(fixture('ec.p12'), 'wrong'), { message: /password is wrong/ })
})
