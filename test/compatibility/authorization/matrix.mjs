// node matrix.mjs KAFKA-HOST:PORT OUR-HOST:PORT [API...]: the sample requests of every version of every API, sent to the
// SASL listeners of both, before authentication and under each set of ACLs.
import { argv, env, exit } from 'node:process'
import { apis } from '@actorlog/protocol/apis'
import { batch, REQUESTS, streamsJoin } from '../../../actors/src/api/fixtures/requests.ts'
import { ORDERS } from '../../../actors/src/api/fixtures/small-cluster.ts'
import { Broker } from '../differences/broker.mjs'
import { api, CLIENT_HOST, handshake, Side, SUBJECTS } from './side.mjs'

const [TOPIC, GROUP, CLUSTER, TRANSACTION, TOKEN, USER] = [2, 3, 4, 5, 6, 7]
const TYPES = [TOPIC, GROUP, CLUSTER, TRANSACTION, TOKEN, USER]
const [ALL, READ, WRITE, DESCRIBE, DENY, ALLOW] = [2, 3, 4, 8, 2, 3]
const DENIALS = new Set([29, 30, 31, 53, 65])
const NOT_ASKED = -(2 ** 31)
/** The fields that name an entry of a response. */
const NAMES = [
  'name',
  'topic',
  'topicName',
  'groupId',
  'resourceName',
  'transactionalId',
  'principalName',
]

const acls = (types, operation, permissionType, name = '*') =>
  types.map((resourceType) => ({
    resourceType,
    resourceName: resourceType === CLUSTER ? 'kafka-cluster' : name,
    resourcePatternType: 3,
    principal: 'User:app',
    host: CLIENT_HOST,
    operation,
    permissionType,
  }))
const inRange = (entries, host) => entries.map((it) => ({ ...it, host }))
/** What a connection has sent before the request. */
const NOT_AUTHENTICATED = {
  'not authenticated': undefined,
  'not authenticated, after ApiVersions': (broker) => broker.ask(api('ApiVersions'), 2, {}),
  'not authenticated, after SaslHandshake': handshake,
}
/** Those that change least come first. */
const AUTHENTICATED = {
  'no ACL': [],
  denied: [...acls(TYPES, ALL, ALLOW), ...acls(TYPES, ALL, DENY)],
  'may describe': acls(TYPES, DESCRIBE, ALLOW),
  'groups and transactions allowed': acls([GROUP, TRANSACTION], ALL, ALLOW),
  'may read': acls(TYPES, READ, ALLOW),
  'may write': acls(TYPES, WRITE, ALLOW),
  'one topic denied': [...acls(TYPES, ALL, ALLOW), ...acls([TOPIC], ALL, DENY, 'orders')],
  ...(env.ACTORLOG_KAFKA_VERSION === '4.4' && {
    'ranges of addresses': [
      ...inRange(acls(TYPES, ALL, ALLOW), '127.0.0.0/8'),
      ...inRange(acls([TOPIC], ALL, DENY, 'orders'), '127.0.0.2/31'),
      ...inRange(acls([GROUP], ALL, DENY), '127.0.0.0/31'),
      ...inRange(acls([GROUP], ALL, DENY), '::/0'),
    ],
  }),
  allowed: acls(TYPES, ALL, ALLOW),
}

/** Beside the samples that the handlers' own tests use: requests for the subjects, and one that succeeds unanswered. */
const MORE_REQUESTS = {
  StreamsGroupHeartbeat: () => [
    streamsJoin('streamers', 'orders'),
    streamsJoin('builders', 'others', ['counts']),
    streamsJoin('builders', '__consumer_offsets'),
  ],
  Produce: (version) => {
    const topic = version >= 13 ? { topicId: ORDERS } : { name: 'orders' }
    const topicData = [{ ...topic, partitionData: [{ index: 0, records: batch() }] }]
    return [{ transactionalId: null, acks: 0, timeoutMs: 100, topicData }]
  },
  OffsetFetch: (version) => {
    const all = { groupId: 'readers', topics: null }
    return version < 2 ? [] : [version < 8 ? all : { groups: [all] }]
  },
  StreamsGroupDescribe: () => [{ groupIds: ['streamers'], includeAuthorizedOperations: true }],
  ListTransactions: () => [{ stateFilters: [], producerIdFilters: [] }],
  DescribeTransactions: () => [{ transactionalIds: ['writer'] }],
  CreateDelegationToken: (version) => {
    const owner = { ownerPrincipalType: 'User', ownerPrincipalName: 'ann' }
    return version < 3 ? [] : [{ ...owner, renewers: [], maxLifetimeMs: -1 }]
  },
}

let joins = 0
/** Changes to samples that would wait, slow all later requests down, or make Kafka fail without an answer. */
const CHANGES = {
  // In a group of its own, a new member waits for nobody.
  JoinGroup: (it) => ({ ...it, groupId: it.groupId && `${it.groupId}-${joins++}` }),
  AlterClientQuotas: (it) => ({ ...it, validateOnly: true }),
  Produce: (it) => ({
    ...it,
    topicData: it.topicData.map((topic) => ({
      ...topic,
      partitionData: topic.partitionData.map(({ index }) => ({ index, records: batch() })),
    })),
  }),
  DescribeUserScramCredentials: (it) => ({ users: it.users ?? [] }),
  DescribeShareGroupOffsets: (it) => ({
    groups: it.groups.slice(1).map(({ groupId, topics }) => ({
      groupId,
      topics: topics?.map((topic) => ({ ...topic, partitions: [0] })) ?? null,
    })),
  }),
}
/** Undoes what a request that was served takes away from later ones. */
const REPAIRS = {
  CreateAcls: (side, creations) => side.setAcls(creations),
  DeleteAcls: (side, creations) => side.setAcls(creations),
  DeleteTopics: (side) => side.createTopics(),
}
/** A deleted topic takes its offsets along, and a feature that is turned off its APIs. */
const LAST = ['DeleteTopics', 'UpdateFeatures']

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

/** What authorization did to a response: each error that `counts`, the authorized operations, the subjects shown. */
function* marks(value, counts, path = '') {
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return
  const name = NAMES.map((key) => value[key]).find((it) => typeof it === 'string') ?? ''
  if (SUBJECTS.includes(name)) yield `${path}[${name}]`
  // That topic is created by being asked for, which takes each side its own time.
  const hasOperations = !value.errorCode && name !== 'nobodys'
  for (const [key, item] of Object.entries(value)) {
    const place = Array.isArray(value) ? path : `${path}${name && `[${name}]`}.${key}`
    if (key === 'statusDetail' && item.includes('Unauthorized')) yield `${place}=${item}`
    else if (/errorCode$/i.test(key) && counts(item)) yield `${place}=${item}`
    else if (/authorizedOperations$/i.test(key) && hasOperations && item !== NOT_ASKED)
      yield `${place}=${item}`
    else yield* marks(item, counts, place)
  }
}

async function outcome(broker, of, version, request, counts) {
  try {
    if (request.acks === 0) {
      // The only sign of a failure is that the connection closes.
      await broker.tell(of, version, request)
      await broker.ask(api('ListGroups'), 0, {})
      return '(stays open)'
    }
    const response = await broker.ask(of, version, request)
    return [...new Set(marks(response, counts))].sort().join(' ')
  } catch (error) {
    return `(${error.message})`
  }
}

const sides = argv.slice(2, 4).map((address) => new Side(address))
await Promise.all(sides.map((side) => side.prepare()))
const advertised = await Promise.all(sides.map((side) => side.until('ApiVersions', 2, {})))
const [kafkas, ours] = advertised.map(({ apiKeys }) => apiKeys)
const place = ({ apiKey }) => LAST.indexOf(apis.get(apiKey).name)
ours.sort((a, b) => place(a) - place(b))

function* rows() {
  for (const { apiKey, minVersion, maxVersion } of ours) {
    const of = apis.get(apiKey)
    if (argv.length > 4 && !argv.slice(4).includes(of.name)) continue
    for (let version = Math.max(minVersion, of.versions[0]); version <= maxVersion; version++) {
      const samples = [...REQUESTS[of.name](version), ...(MORE_REQUESTS[of.name]?.(version) ?? [])]
      for (const [at, sample] of samples.entries())
        yield { of, version, at, request: CHANGES[of.name]?.(sample) ?? sample }
    }
  }
}

let failures = 0
function report(isRight, text) {
  console.log(`${isRight ? 'ok' : 'FAILED'} ${text}`)
  if (!isRight) failures++
}

/** `send` gives the outcome of a row on a side; `refusal` matches those of refused requests. */
async function compare(column, refusal, send) {
  let [requests, refused] = [0, 0]
  const differences = new Map()
  const names = new Set()
  for (const row of rows()) {
    const [kafka, our] = await Promise.all(sides.map((side) => send(side, row)))
    requests++
    names.add(row.of.name)
    if (refusal.test(kafka)) refused++
    const text = `${row.of.name} #${row.at}: ${kafka} | ${our}`
    if (kafka !== our) differences.set(text, [...(differences.get(text) ?? []), row.version])
  }
  report(
    differences.size === 0 && (argv.length > 4 || (refused === 0) === (column === 'allowed')),
    `${column}: ${requests} requests of ${names.size} APIs, ${refused} refused`,
  )
  for (const [text, versions] of differences) console.log(`  v${versions.join()} ${text}`)
}

const missing = kafkas.filter((it) => !ours.some(({ apiKey }) => apiKey === it.apiKey))
const missingKeys = missing.map(({ apiKey }) => apiKey).join()
report(missingKeys === '', `all ${kafkas.length} APIs of Apache Kafka are served ${missingKeys}`)

const isError = (code) => code !== 0
for (const [column, opened] of Object.entries(NOT_AUTHENTICATED)) {
  await compare(column, /closed|=34\b/, async (side, { of, version, request }) => {
    const broker = new Broker(side.address, { opened })
    const result = await outcome(broker, of, version, adapted(request, side), isError)
    broker.close()
    return result
  })
}
for (const [column, creations] of Object.entries(AUTHENTICATED)) {
  await Promise.all(sides.map((side) => side.setAcls(creations)))
  // The errors of requests that are served depend on timing here; ../differences compares those.
  const counts = column === 'no ACL' || column === 'denied' ? isError : (code) => DENIALS.has(code)
  await compare(column, /=(29|30|31|53|65)\b/, async (side, { of, version, request }) => {
    const result = await outcome(side.client, of, version, adapted(request, side), counts)
    await REPAIRS[of.name]?.(side, creations)
    return result
  })
}
exit(failures > 0 ? 1 : 0)
