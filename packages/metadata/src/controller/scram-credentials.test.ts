// AlterUserScramCredentials: what is stored of a password, and which changes are refused.
import { createHmac, pbkdf2Sync } from 'node:crypto'
import { errorCodes as E } from '@actorlog/protocol'
import t from 'tap'
import { scramCredentialOf, scramCredentialsOf } from '../security/records.ts'
import { Cluster } from './cluster.test.kit.ts'
import { RECORDS_PER_REQUEST_MAX } from './security-results.ts'

const salt = Uint8Array.from(Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64'))
const saltedPassword = pbkdf2Sync('pencil', salt, 4096, 32, 'sha256')
const KEY = { name: 'user', mechanism: 1 }

function alter(cluster: Cluster, upserted: readonly object[], deleted: readonly object[] = []) {
  const upsertions = upserted.map((it) => ({
    ...KEY,
    iterations: 4096,
    salt,
    saltedPassword,
    ...it,
  }))
  const deletions = deleted.map((it) => ({ ...KEY, ...it }))
  const { results } = cluster.ask('alterUserScramCredentials', { upsertions, deletions })
  return results.map(({ errorCode }) => errorCode)
}

t.test('the stored server key signs the example of RFC 7677', async (t) => {
  const cluster = new Cluster()
  t.same(alter(cluster, [{}]), [0])
  const nonce = 'rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0'
  const exchange = `n=user,r=rOprNGfwEbeRWgbNEkqO,r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096,c=biws,r=${nonce}`
  const serverKey = scramCredentialOf(cluster.image, 1, 'user')?.serverKey ?? ''
  const signature = createHmac('sha256', serverKey).update(exchange).digest('base64')
  t.equal(signature, '6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=')
})

t.test('a user has one credential for each mechanism', async (t) => {
  const cluster = new Cluster()
  const stored = () => scramCredentialsOf(cluster.image).map((it) => it.storedKey.length)
  alter(cluster, [{}])
  t.same(alter(cluster, [{ mechanism: 2, iterations: 16_384 }]), [0])
  t.same(stored().sort(), [32, 64])
  t.same(alter(cluster, [], [{}]), [0])
  t.same(stored(), [64])
  t.same(alter(cluster, [], [{}]), [E.RESOURCE_NOT_FOUND])
})

t.test("a refused change stores nothing for its user, and the other users' succeed", async (t) => {
  const cluster = new Cluster()
  const empty = [{ name: '' }, { saltedPassword: new Uint8Array() }]
  for (const change of [...empty, { iterations: 4095 }, { iterations: 16_385 }])
    t.same(alter(cluster, [change]), [E.UNACCEPTABLE_CREDENTIAL], JSON.stringify(change))
  t.same(alter(cluster, [{ mechanism: 3 }, {}]), [E.UNSUPPORTED_SASL_MECHANISM])
  const most = new Array(RECORDS_PER_REQUEST_MAX).fill({})
  t.same(alter(cluster, most), [E.DUPLICATE_RESOURCE])
  t.same(alter(cluster, most, [{}]), [E.POLICY_VIOLATION])
  t.same(alter(cluster, [{}, { mechanism: 2 }, { name: 'anna' }]), [E.DUPLICATE_RESOURCE, 0])
  t.match(scramCredentialsOf(cluster.image), [{ name: 'anna' }])
})

t.test('credentials need metadata.version 3.5-IV2', async (t) => {
  const at = (featureLevel: number) => {
    const cluster = new Cluster()
    cluster.write([{ type: 'featureLevel', body: { name: 'metadata.version', featureLevel } }])
    return alter(cluster, [{}])
  }
  t.same([at(10), at(11)], [[E.UNSUPPORTED_VERSION], [0]])
})
