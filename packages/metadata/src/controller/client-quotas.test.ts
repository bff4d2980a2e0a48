// AlterClientQuotas: which entities and values are valid, and what is stored.
import { errorCodes as E } from '@actorlog/protocol'
import t from 'tap'
import { clientQuotasOf } from '../security/records.ts'
import { Cluster } from './cluster.test.kit.ts'
import { RECORDS_PER_REQUEST_MAX } from './security-results.ts'

const part = (entityType: string, entityName: string | null) => ({ entityType, entityName })
const set = (key: string, value: number) => ({ key, value, remove: false })
const USER = part('user', 'anna')
const CLIENT = part('client-id', 'billing')
const IP = part('ip', '10.0.0.1')
const RATE = set('producer_byte_rate', 1024)
const CONNECTIONS = set('connection_creation_rate', 2 ** 31 - 1)
const REMOVAL = { ...RATE, remove: true }

type Entry = [entity: ReturnType<typeof part>[], ops: (typeof RATE)[]]

function alter(cluster: Cluster, changes: readonly Entry[], validateOnly = false): number[] {
  const entries = changes.map(([entity, ops]) => ({ entity, ops }))
  return cluster
    .ask('alterClientQuotas', { entries, validateOnly })
    .entries.map((it) => it.errorCode)
}

t.test('a quota is stored under its entity, whatever the order of the parts', async (t) => {
  const cluster = new Cluster()
  t.same(alter(cluster, [[[USER], [RATE]]], true), [0])
  t.same(alter(cluster, [[[USER], [REMOVAL]]]), [0])
  t.equal(cluster.log.length, 1, 'a validation and the removal of nothing write no record')
  const twice: Entry[] = [
    [[USER, CLIENT], [RATE]],
    [[CLIENT, USER], [REMOVAL]],
  ]
  t.same(alter(cluster, twice), [0, E.INVALID_REQUEST])
  t.same(clientQuotasOf(cluster.image), [{ entity: [CLIENT, USER], ...RATE }])
  t.same(alter(cluster, twice.slice(1)), [0])
  t.same(clientQuotasOf(cluster.image), [])
})

t.test('an entity is a user, a client id, both, or an address, each with its keys', async (t) => {
  const valid: Entry[] = [
    [[part('user', null)], [RATE, set('request_percentage', 0.5)]],
    [[IP], [CONNECTIONS]],
    [[part('ip', null)], [CONNECTIONS]],
  ]
  const invalid: Entry[] = [
    [[], [RATE]],
    [[USER, part('user', 'bert')], [RATE]],
    [[part('group', 'billing')], [RATE]],
    [[part('user', '')], [RATE]],
    [[part('ip', 'no address')], [CONNECTIONS]],
    [[IP, USER], [CONNECTIONS]],
    [[IP], [RATE]],
    [[IP], [{ ...CONNECTIONS, value: 2 ** 31 }]],
    [[USER], [CONNECTIONS]],
    [[USER], [RATE, RATE]],
    ...[0, 1.5, Number.NaN].map((value): Entry => [[USER], [{ ...RATE, value }]]),
  ]
  const cluster = new Cluster()
  for (const it of valid) t.same(alter(cluster, [it]), [0], JSON.stringify(it))
  for (const it of invalid) t.same(alter(cluster, [it]), [E.INVALID_REQUEST], JSON.stringify(it))
  t.equal(clientQuotasOf(cluster.image).length, 4)
})

t.test('one request changes a bounded number of quotas', async (t) => {
  const removals = Array.from({ length: RECORDS_PER_REQUEST_MAX }, (_, at) => {
    return { ...REMOVAL, key: `key-${at}` }
  })
  t.same(alter(new Cluster(), [[[USER], removals]]), [0])
  t.same(alter(new Cluster(), [[[USER], [...removals, RATE]]]), [E.POLICY_VIOLATION])
})
