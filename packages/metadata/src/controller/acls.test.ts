// CreateAcls and DeleteAcls: which ACLs are valid, and which ones a filter selects.
import { errorCodes as E } from '@actorlog/protocol'
import t from 'tap'
import { aclsOf } from '../security/records.ts'
import { Cluster } from './cluster.test.kit.ts'
import { RECORDS_PER_REQUEST_MAX } from './security-results.ts'

const [ANY, MATCH, LITERAL, PREFIXED] = [1, 2, 3, 4]
/** Anna may read the topic `orders`. */
const ACL = {
  ...{ resourceType: 2, resourceName: 'orders', resourcePatternType: LITERAL },
  ...{ principal: 'User:anna', host: '*', operation: 3, permissionType: 3 },
}
const EVERYTHING = {
  ...{ resourceTypeFilter: ANY, resourceNameFilter: null, patternTypeFilter: ANY },
  ...{ principalFilter: null, hostFilter: null, operation: ANY, permissionType: ANY },
}

function create(cluster: Cluster, changes: readonly object[]): number[] {
  const creations = changes.map((change) => ({ ...ACL, ...change }))
  return cluster.ask('createAcls', { creations }).results.map(({ errorCode }) => errorCode)
}

function remove(cluster: Cluster, changes: readonly object[]) {
  const filters = changes.map((change) => ({ ...EVERYTHING, ...change }))
  return cluster.ask('deleteAcls', { filters }).filterResults
}

t.test('an ACL names one resource type, pattern type, operation and permission', async (t) => {
  const valid = [
    ...[{}, { resourceType: 7 }, { resourcePatternType: PREFIXED }, { operation: 2 }],
    ...[{ operation: 15 }, { permissionType: 2 }],
    { resourceType: 4, resourceName: 'kafka-cluster' },
  ]
  const invalid = [
    ...[ANY, 4, 8].map((resourceType) => ({ resourceType })),
    ...[ANY, MATCH, 5].map((resourcePatternType) => ({ resourcePatternType })),
    ...[{ operation: ANY }, { operation: 16 }, { permissionType: ANY }, { permissionType: 4 }],
    ...[{ resourceName: '' }, { principal: 'anna' }],
  ]
  const cluster = new Cluster()
  for (const it of valid) t.same(create(cluster, [it]), [0], JSON.stringify(it))
  for (const it of invalid) t.same(create(cluster, [it]), [E.INVALID_REQUEST], JSON.stringify(it))
  t.equal(aclsOf(cluster.image).length, valid.length)
})

t.test('an ACL is stored once, however often it is created', async (t) => {
  const cluster = new Cluster()
  t.same([create(cluster, [{}, {}]), create(cluster, [{}])], [[0, 0], [0]])
  t.equal(aclsOf(cluster.image).length, 1)
})

t.test('a filter removes the ACLs that it selects, and lists them', async (t) => {
  const acls = [
    { resourceName: 'orders' },
    { resourceName: 'ord', resourcePatternType: PREFIXED, principal: 'User:bert' },
    { resourceName: '*', host: '10.0.0.1', permissionType: 2 },
    { resourceName: 'or', resourceType: 3, operation: 4 },
  ]
  const names = (it: readonly { resourceName: string }[]) => it.map((a) => a.resourceName).sort()
  const selected: [object, string[]][] = [
    [{}, ['*', 'or', 'ord', 'orders']],
    [{ resourceTypeFilter: 3 }, ['or']],
    [{ operation: 4 }, ['or']],
    [{ permissionType: 2 }, ['*']],
    [{ principalFilter: 'User:bert' }, ['ord']],
    [{ hostFilter: '10.0.0.1' }, ['*']],
    [{ patternTypeFilter: PREFIXED }, ['ord']],
    [{ resourceNameFilter: 'orders' }, ['orders']],
    [{ resourceNameFilter: 'ord', patternTypeFilter: LITERAL }, []],
    [{ resourceNameFilter: 'orders', patternTypeFilter: MATCH }, ['*', 'ord', 'orders']],
    [{ resourceNameFilter: 'other', patternTypeFilter: MATCH }, ['*']],
  ]
  for (const [filter, expected] of selected) {
    const cluster = new Cluster()
    create(cluster, acls)
    const [result] = remove(cluster, [filter])
    t.same([result?.errorCode, names(result?.matchingAcls ?? [])], [0, expected])
    const left = names(acls).filter((name) => !expected.includes(name))
    t.same(names(aclsOf(cluster.image)), left, JSON.stringify(filter))
  }
})

t.test('a filter with a code that Kafka does not define is refused', async (t) => {
  const highest = { resourceTypeFilter: 7, patternTypeFilter: 4, operation: 15, permissionType: 3 }
  for (const [field, max] of Object.entries(highest)) {
    const filters = [0, max, max + 1].map((code) => ({ [field]: code }))
    const errors = remove(new Cluster(), filters).map(({ errorCode }) => errorCode)
    t.same(errors, [E.INVALID_REQUEST, 0, E.INVALID_REQUEST], field)
  }
})

t.test('one request creates or lists a bounded number of ACLs', async (t) => {
  const cluster = new Cluster()
  const most = new Array(RECORDS_PER_REQUEST_MAX).fill({})
  t.equal(create(cluster, [...most, {}])[0], E.POLICY_VIOLATION)
  t.equal(create(cluster, most)[0], 0)
  const errors = remove(cluster, [...most, {}]).map(({ errorCode }) => errorCode)
  t.same(errors.slice(-2), [0, E.POLICY_VIOLATION])
})
