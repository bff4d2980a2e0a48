// The response that fails a whole request with one error code. It is built from the request alone, so it tells a client
// that has not authenticated nothing about the cluster.
import { Reader, ZERO_UUID } from '@actorlog/bytes'
import type { AnyApi } from './codec.ts'
import { encodeMessage, encodeResponse } from './encode.ts'
import { errorCodes } from './error-codes.ts'
import type { RequestHeader } from './header.ts'
import { UnwritableError } from './unwritable-error.ts'

/**
 * For APIs with an error in each entry: the nested lists of the request, each as `list`, or as `list>name` if the
 * response has another name for it. `@N` limits the lists to versions below N.
 */
const LISTS: Readonly<Record<string, readonly string[]>> = {
  Produce: ['topicData>responses partitionData>partitionResponses'],
  Fetch: ['topics>responses partitions'],
  ListOffsets: ['topics partitions'],
  Metadata: ['topics'],
  OffsetCommit: ['topics partitions'],
  OffsetFetch: ['topics partitionIndexes>partitions@2', 'groups'],
  FindCoordinator: ['coordinatorKeys>coordinators'],
  DescribeGroups: ['groups'],
  CreateTopics: ['topics'],
  DeleteTopics: ['topicNames>responses@6', 'topics>responses'],
  DeleteRecords: ['topics partitions'],
  OffsetForLeaderEpoch: ['topics partitions'],
  AddPartitionsToTxn: ['v3AndBelowTopics>resultsByTopicV3AndBelow partitions>resultsByPartition'],
  WriteTxnMarkers: ['markers topics partitionIndexes>partitions'],
  TxnOffsetCommit: ['topics partitions'],
  CreateAcls: ['creations>results'],
  DeleteAcls: ['filters>filterResults'],
  DescribeConfigs: ['resources>results'],
  AlterConfigs: ['resources>responses'],
  AlterReplicaLogDirs: ['dirs> topics>results partitions'],
  CreatePartitions: ['topics>results'],
  DeleteGroups: ['groupsNames>results'],
  ElectLeaders: ['topicPartitions>replicaElectionResults partitions>partitionResult'],
  IncrementalAlterConfigs: ['resources>responses'],
  AlterPartitionReassignments: ['topics>responses partitions'],
  ListPartitionReassignments: ['topics partitionIndexes>partitions'],
  AlterClientQuotas: ['entries'],
  DescribeUserScramCredentials: ['users>results'],
  AlterUserScramCredentials: ['deletions>results', 'upsertions>results'],
  DescribeProducers: ['topics partitionIndexes>partitions'],
  DescribeTransactions: ['transactionalIds>transactionStates'],
  ConsumerGroupDescribe: ['groupIds>groups'],
  DescribeTopicPartitions: ['topics'],
  ShareGroupDescribe: ['groupIds>groups'],
  InitializeShareGroupState: ['topics>results partitions'],
  ReadShareGroupState: ['topics>results partitions'],
  WriteShareGroupState: ['topics>results partitions'],
  DeleteShareGroupState: ['topics>results partitions'],
  ReadShareGroupStateSummary: ['topics>results partitions'],
  StreamsGroupDescribe: ['groupIds>groups'],
  DescribeShareGroupOffsets: ['groups'],
}

/** The fields that name an entry, and those that number a partition; request and response may use different ones. */
const NAMES = ['name', 'topic', 'topicName', 'groupId', 'key', 'transactionalId', 'user']
const INDEXES = ['partitionIndex', 'index', 'partition', 'partitionId']
/** The fields that identify an entry under the same name in both. */
const COPIED = ['topicId', 'resourceType', 'resourceName', 'entity', 'producerId']

type Fields = Record<string, unknown>

const each = (names: string, value: unknown): Fields =>
  Object.fromEntries(names.split(/\s+/).map((name) => [name, value]))

/** The required fields of all these responses and entries. A codec ignores those that it does not know. */
const EMPTY: Fields = {
  ...each(
    `responses partitionResponses partitions topics brokers members groups mechanisms apiKeys resultsByPartition markers
    resources results filterResults matchingAcls configs tokens replicaElectionResults partitionResult replicas
    addingReplicas removingReplicas entries credentialInfos activeProducers transactionStates unknownStateFilters
    acceptedCompressionTypes requestedMetrics configResources nodeEndpoints stateBatches`,
    [],
  ),
  ...each(
    `nodeId port baseOffset highWatermark lowWatermark committedOffset producerId producerEpoch leaderEpoch issueTimestampMs
    expiryTimestampMs maxTimestampMs`,
    -1,
  ),
  ...each(
    `throttleTimeMs transactionTimeoutMs transactionStartTimeMs memberEpoch heartbeatIntervalMs groupEpoch assignmentEpoch
    subscriptionId pushIntervalMs telemetryMaxBytes acquisitionLockTimeoutMs stateEpoch startOffset`,
    0,
  ),
  ...each(
    `name host leader memberId metadata groupState protocolName protocolType protocolData tokenId clusterId transactionState
    assignorName`,
    '',
  ),
  ...each('records hmac authBytes', new Uint8Array(0)),
  errorMessage: null,
  principalType: 'User',
  principalName: 'ANONYMOUS',
  clientInstanceId: ZERO_UUID,
  deltaTemporality: false,
}
/** Fields whose type differs between APIs. */
const OWN_FIELDS: Readonly<Record<string, Fields>> = {
  SyncGroup: { assignment: new Uint8Array(0) },
  StreamsGroupHeartbeat: { status: [], taskOffsetIntervalMs: 0, endpointInformationEpoch: 0 },
}

/**
 * For APIs with an error both in the entries and above them: the errors that brokers put above, and since which
 * version.
 */
const TOP_LEVEL: Readonly<
  Record<string, { readonly since: number; readonly errors: readonly number[] }>
> = {
  Fetch: {
    since: 7,
    errors: [
      errorCodes.FETCH_SESSION_ID_NOT_FOUND,
      errorCodes.INVALID_FETCH_SESSION_EPOCH,
      errorCodes.FETCH_SESSION_TOPIC_ID_ERROR,
    ],
  },
  Metadata: { since: 13, errors: [errorCodes.REBOOTSTRAP_REQUIRED] },
}
const FETCH_WITH_TOPIC_IDS = 13

/**
 * The frame; none if the request has no response, or that version cannot express it. With the scope `request`, it
 * is Kafka's response to a request that no handler has seen. With `entries`, it is that of a handler that refuses
 * each entry, and there is none if it would read as a success.
 */
export function errorResponse(
  api: AnyApi,
  header: Pick<RequestHeader, 'apiVersion' | 'correlationId'>,
  request: unknown,
  errorCode: number,
  scope: 'request' | 'entries' = 'request',
): readonly Uint8Array[] {
  if (fieldOf(request, 'acks') === 0) return []
  const { apiVersion } = header
  const top = scope === 'entries' ? TOP_LEVEL[api.name] : undefined
  const isOnlyAbove = top
    ? apiVersion >= top.since && top.errors.includes(errorCode)
    : api.name === 'Fetch' && apiVersion >= FETCH_WITH_TOPIC_IDS
  const lists: Record<string, Fields[]> = {}
  for (const rule of isOnlyAbove ? [] : (LISTS[api.name] ?? [])) {
    const [steps = '', below = Number.POSITIVE_INFINITY] = rule.split('@')
    if (apiVersion < Number(below)) addEntries(lists, request, steps.split(' '), errorCode)
  }
  const above = {
    errorCode: top && hasError(lists) ? 0 : errorCode,
    ...(scope === 'entries' &&
      api.name === 'JoinGroup' && { memberId: fieldOf(request, 'memberId') ?? '' }),
  }
  // Some versions have these fields only in their entries.
  for (const ofAll of [above, { errorCode: 0, nodeId: 0, port: 0 }]) {
    // The fields are those of all APIs, so no type of a single API describes them.
    const response = { ...EMPTY, ...OWN_FIELDS[api.name], ...ofAll, ...lists } as never
    try {
      if (scope === 'entries') {
        // A codec leaves out the fields that its version lacks.
        const written = new Reader(encodeMessage(api.response, response, apiVersion))
        if (!hasError(api.response.decode(written, apiVersion))) return []
      }
      return encodeResponse(api, header, response)
    } catch (error) {
      if (!(error instanceof UnwritableError)) throw error
    }
  }
  return []
}

function hasError(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false
  return Object.entries(value).some(([name, field]) =>
    /errorCode$/i.test(name) ? field !== 0 : hasError(field),
  )
}

function addEntries(
  lists: Record<string, Fields[]>,
  parent: unknown,
  [step, ...deeper]: readonly string[],
  errorCode: number,
): void {
  if (step === undefined) return
  const [from = '', to = from] = step.split('>')
  const items = fieldOf(parent, from)
  for (const item of Array.isArray(items) ? items : []) {
    // A level without a name in the response is flattened.
    const inner = to === '' ? lists : {}
    addEntries(inner, item, deeper, errorCode)
    if (to === '') continue
    lists[to] ??= []
    lists[to].push({
      ...EMPTY,
      ...identityOf(item),
      errorCode,
      partitionErrorCode: errorCode,
      ...inner,
    })
  }
}

function identityOf(item: unknown): Fields {
  const identity: Fields = {}
  for (const keys of [NAMES, INDEXES, ...COPIED.map((key) => [key])]) {
    const isItself = typeof item === (keys === NAMES ? 'string' : keys === INDEXES ? 'number' : '')
    const value = isItself ? item : keys.map((key) => fieldOf(item, key)).find((it) => it != null)
    if (value !== undefined) for (const key of keys) identity[key] = value
  }
  return identity
}

function fieldOf(value: unknown, key: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, key) : undefined
}
