// node matrix.mjs KAFKA-HOST:PORT OUR-HOST:PORT: the sample requests of every API, sent to both under each set of ACLs.
// All clients are User:ANONYMOUS; the administrator differs by the loopback address that it connects from.
import { argv, exit } from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'
import { inspect } from 'node:util'
import { apis } from '@actorlog/protocol/apis'
import { REQUESTS } from '../../../actors/dist/api/fixtures/requests.js'
import { ORDERS } from '../../../actors/dist/api/fixtures/small-cluster.js'
import { Broker } from '../differences/broker.mjs'

// Kafka's broker is a client of its controller, from the first address.
const [ADMIN, CLIENT] = ['127.0.0.1', '127.0.0.2']
const [TOPIC, GROUP, CLUSTER, TRANSACTION] = [2, 3, 4, 5]
const TYPES = [TOPIC, GROUP, CLUSTER, TRANSACTION]
const [ALL, DESCRIBE, DENY, ALLOW] = [2, 8, 2, 3]
const DENIALS = new Set([29, 30, 31, 53, 65])
/** The entries of these responses are filtered. */
const LISTINGS = { Metadata: 'topics', DescribeTopicPartitions: 'topics', ListGroups: 'groups' }
/** Allowed, they would wait for a rebalance, or take the subjects of other requests away. */
const DISRUPTIVE =
  /^(JoinGroup|SyncGroup|UnregisterBroker|UpdateFeatures|AlterClientQuotas|DeleteAcls|CreateAcls|Add.*Voter|DeleteTopics|DeleteGroups)$/

const acls = (types, operation, permissionType, host = CLIENT) =>
  types.map((resourceType) => ({
    resourceType,
    resourceName: resourceType === CLUSTER ? 'kafka-cluster' : '*',
    resourcePatternType: 3,
    principal: 'User:ANONYMOUS',
    host,
    operation,
    permissionType,
  }))
const COLUMNS = {
  'no ACL': [],
  denied: [...acls(TYPES, ALL, ALLOW), ...acls(TYPES, ALL, DENY)],
  'may describe': acls(TYPES, DESCRIBE, ALLOW),
  'groups and transactions allowed': acls([GROUP, TRANSACTION], ALL, ALLOW),
  allowed: acls(TYPES, ALL, ALLOW),
}

const api = (name) => [...apis.values()].find((it) => it.name === name)
const sides = argv.slice(2, 4).map((address) => {
  return { admin: new Broker(address, ADMIN), client: new Broker(address, CLIENT) }
})

/** Repeats a request of the administrator until its response is as wanted. */
async function until({ admin }, name, version, request, isWanted = () => true) {
  let response
  for (let tries = 0; tries < 100; tries++) {
    response = await admin.ask(api(name), version, request).catch((error) => error)
    if (!(response instanceof Error) && isWanted(response)) return response
    await pause(200)
  }
  throw new Error(`${name} was never answered as expected: ${inspect(response, { depth: 5 })}`)
}

async function prepare(side) {
  await until(side, 'CreateAcls', 3, { creations: acls(TYPES, ALL, ALLOW, ADMIN) })
  const orders = {
    name: 'orders',
    numPartitions: 2,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }
  await until(side, 'CreateTopics', 7, { topics: [orders], timeoutMs: 30_000 })
  const { topics } = await until(
    side,
    'Metadata',
    12,
    { topics: [{ name: 'orders' }], allowAutoTopicCreation: false },
    (it) => it.topics[0].errorCode === 0,
  )
  side.orders = topics[0].topicId
  await until(
    side,
    'FindCoordinator',
    3,
    { key: 'readers', keyType: 0 },
    (it) => it.errorCode === 0,
  )
  const share = { coordinatorKeys: [`readers:${side.orders}:0`], keyType: 2 }
  await until(side, 'FindCoordinator', 6, share, (it) => it.coordinators[0].errorCode === 0)
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }]
  const commit = { groupId: 'readers', topics: [{ name: 'orders', partitions }] }
  await until(side, 'OffsetCommit', 8, commit, (it) => it.topics[0].partitions[0].errorCode === 0)
}

async function setAcls(side, creations) {
  const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 }
  const filter = { ...any, resourceNameFilter: null, principalFilter: null, hostFilter: CLIENT }
  const has = (count) => (it) => it.resources.flatMap(({ acls }) => acls).length === count
  await until(side, 'DeleteAcls', 3, { filters: [filter] })
  await until(side, 'DescribeAcls', 3, filter, has(0))
  await until(side, 'CreateAcls', 3, { creations })
  await until(side, 'DescribeAcls', 3, filter, has(creations.length))
}

/** The request with this cluster's id of the topic, and without waiting. */
function adapted(value, side, key) {
  if (key === 'maxWaitMs') return 0
  if (value === ORDERS) return side.orders
  if (Array.isArray(value)) return value.map((item) => adapted(item, side))
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return value
  return Object.fromEntries(
    Object.entries(value).map(([its, item]) => [its, adapted(item, side, its)]),
  )
}

/** What authorization did to a response: each denial with its place, and the authorized operations. */
function* marks(value, path = '') {
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return
  const name =
    value.name ?? value.topic ?? value.topicName ?? value.groupId ?? value.resourceName ?? ''
  for (const [key, item] of Object.entries(value)) {
    const place = Array.isArray(value) ? path : `${path}${name && `[${name}]`}.${key}`
    if (/errorCode$/i.test(key) && DENIALS.has(item)) yield `${place}=${item}`
    else if (/authorizedOperations$/i.test(key) && value.errorCode === 0) yield `${place}=${item}`
    else yield* marks(item, place)
  }
}

async function outcome(side, of, version, request) {
  try {
    const response = await side.client.ask(of, version, adapted(request, side))
    const listed = (response[LISTINGS[of.name]] ?? [])
      .map((it) => it.name ?? it.groupId)
      .filter((name) => name === 'orders' || name === 'readers')
    return [...new Set([...marks(response), ...listed])].sort().join(' ')
  } catch (error) {
    return `(${error.message})`
  }
}

await Promise.all(sides.map(prepare))
const [kafkas, ours] = await Promise.all(sides.map((side) => until(side, 'ApiVersions', 2, {})))
let failures = 0
for (const [column, creations] of Object.entries(COLUMNS)) {
  await Promise.all(sides.map((side) => setAcls(side, creations)))
  let [requests, denials] = [0, 0]
  const differences = new Map()
  for (const { apiKey, minVersion, maxVersion } of ours.apiKeys) {
    const of = apis.get(apiKey)
    if (!kafkas.apiKeys.some((it) => it.apiKey === apiKey) || /^Sasl/.test(of.name)) continue
    if (column === 'allowed' && DISRUPTIVE.test(of.name)) continue
    if (column.startsWith('groups') && /^(JoinGroup|SyncGroup|DeleteGroups)$/.test(of.name))
      continue
    // Served requests take longer, and ../differences compares them in every version.
    const first = column === 'allowed' ? maxVersion : Math.max(minVersion, of.versions[0])
    for (let version = first; version <= maxVersion; version++) {
      for (const [at, request] of REQUESTS[of.name](version).entries()) {
        // It has no response to compare.
        if (request.acks === 0) continue
        // Kafka fails on it while it denies it, and never answers.
        if (request.users === null) continue
        const [kafka, our] = await Promise.all(sides.map((it) => outcome(it, of, version, request)))
        // Kafka leaves one of these samples unanswered where it is allowed.
        if (of.name === 'DescribeShareGroupOffsets' && kafka === '(no answer)' && our === '')
          continue
        requests++
        if (/=(29|30|31|53|65)\b/.test(kafka)) denials++
        const text = `${of.name} #${at}: ${kafka} | ${our}`
        if (kafka !== our) differences.set(text, [...(differences.get(text) ?? []), version])
      }
    }
  }
  const isRight = differences.size === 0 && (denials === 0) === (column === 'allowed')
  console.log(
    `${isRight ? 'ok' : 'FAILED'} ${column}: ${requests} requests, ${denials} with denials`,
  )
  for (const [text, versions] of differences) console.log(`  v${versions.join()} ${text}`)
  if (!isRight) failures++
}
exit(failures > 0 ? 1 : 0)
