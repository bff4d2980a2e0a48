// Turns the requests that matter to the checks, and their responses, into events.
import type { Reader } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import {
  consumerGroupHeartbeatApi,
  deleteTopicsApi,
  endTxnApi,
  fetchApi,
  initProducerIdApi,
  joinGroupApi,
  listOffsetsApi,
  metadataApi,
  offsetCommitApi,
  offsetFetchApi,
  produceApi,
  type ShareAcknowledgeRequest,
  shareAcknowledgeApi,
  shareFetchApi,
  shareGroupHeartbeatApi,
  streamsGroupHeartbeatApi,
  txnOffsetCommitApi,
} from '@actorlog/protocol/client'
import { decodeSubscribedTopics } from '@actorlog/protocol/consumer-protocol'
import { forEachBatch, type LogRecord, RecordBatch, readRecords } from '@actorlog/records'
import {
  type Answer,
  type ProducedBatch,
  partitionName,
  type TopicPartition,
  type WireEvent,
} from './events.ts'

const LATEST = -1
const READ_UNCOMMITTED = 0
/** As many as three brokers keep by default. */
const SESSIONS_MAX = 3_000
/** The types of acknowledgement after which a record is delivered again, or kept: release and renew. */
const UNFINISHED = [2, 4]

/** One request, and where its events go. */
export interface Exchange {
  readonly request: number
  readonly version: number
  readonly broker: number
  readonly connection: number
  /** Topic names by id, as Metadata responses have told them. */
  readonly topicNames: Map<string, string>
  /**
   * By broker and fetch session, the last fetch offset of each partition. A session does not repeat them, and may go on
   * over a new connection.
   */
  readonly sessions: Map<string, Map<string, number>>
  emit(event: WireEvent): void
}

/** Decodes the body of a response. */
export type ResponseDecoder = (body: Reader) => void

type RequestDecoder = (body: Reader, exchange: Exchange) => ResponseDecoder | undefined

/** Emits the request's events, and returns the decoder of its response if that matters. */
export function decodeRequest(
  apiKey: number,
  body: Reader,
  exchange: Exchange,
): ResponseDecoder | undefined {
  exchange.emit({ type: 'other', request: exchange.request, apiKey })
  return DECODERS.get(apiKey)?.(body, exchange)
}

function nameOf({ topicNames }: Exchange, name: string, id: string): string {
  return name === '' ? (topicNames.get(id) ?? id) : name
}

function emitError(
  { request, emit }: Exchange,
  place: TopicPartition,
  api: Answer['api'],
  errorCode: number,
): void {
  if (errorCode !== errorCodes.NONE)
    emit({ type: 'answered', request, answers: [{ ...place, api, errorCode, offset: -1 }] })
}

const metadata: RequestDecoder = (asked, { request, version, topicNames, emit }) => {
  const { topics } = metadataApi.request.decode(asked, version)
  if (topics === null || (version === 0 && topics.length === 0))
    emit({ type: 'allTopicsListed', request })
  return (body) => {
    const missing: string[] = []
    for (const { name, topicId, errorCode, partitions } of metadataApi.response.decode(
      body,
      version,
    ).topics) {
      if (name === null) continue
      if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) missing.push(name)
      else topicNames.set(topicId, name)
      const count = partitions[0]?.replicaNodes.length
      if (count !== undefined) emit({ type: 'replicas', request, topic: name, count })
    }
    if (missing.length > 0) emit({ type: 'topicsMissing', request, topics: missing })
  }
}

const produce: RequestDecoder = (body, exchange) => {
  const { request, version, broker, connection, emit } = exchange
  const { acks, topicData } = produceApi.request.decode(body, version)
  const batches = topicData.flatMap(({ name, topicId, partitionData }) =>
    partitionData.map(({ index, records }) =>
      batchOf({ topic: nameOf(exchange, name, topicId), partition: index }, records),
    ),
  )
  emit({ type: 'produce', request, broker, connection, acks, batches })
  if (acks === 0) return undefined
  return (response) => {
    const results = produceApi.response.decode(response, version).responses.flatMap((topic) =>
      topic.partitionResponses.map(({ index, errorCode, baseOffset, logAppendTimeMs }) => ({
        topic: nameOf(exchange, topic.name, topic.topicId),
        partition: index,
        errorCode,
        baseOffset,
        isLogAppendTime: logAppendTimeMs >= 0,
      })),
    )
    emit({ type: 'produced', request, results })
  }
}

function batchOf(place: TopicPartition, bytes: Uint8Array | null): ProducedBatch {
  const records: LogRecord[] = []
  const batch = {
    ...place,
    producerId: -1,
    producerEpoch: -1,
    sequence: -1,
    isTransactional: false,
    records,
  }
  if (bytes === null) return batch
  forEachBatch(bytes, 0, bytes.length, (at) => {
    batch.producerId = RecordBatch.producerId(bytes, at)
    batch.producerEpoch = RecordBatch.producerEpoch(bytes, at)
    if (records.length === 0) batch.sequence = RecordBatch.baseSequence(bytes, at)
    batch.isTransactional = RecordBatch.isTransactional(bytes, at)
    for (const record of readRecords(bytes, at).records) records.push(record)
  })
  return batch
}

const fetchRecords: RequestDecoder = (body, exchange) => {
  const { request, version, emit } = exchange
  const { topics, isolationLevel, sessionId, sessionEpoch } = fetchApi.request.decode(body, version)
  const positions = topics.flatMap((each) =>
    each.partitions.map(({ partition, fetchOffset }) => ({
      topic: nameOf(exchange, each.topic, each.topicId),
      partition,
      offset: fetchOffset,
    })),
  )
  const { sessions, broker } = exchange
  const known = sessionEpoch > 0 ? sessions.get(`${broker} ${sessionId}`) : undefined
  const offsets = known ?? new Map<string, number>()
  for (const each of positions) offsets.set(partitionName(each), each.offset)
  emit({ type: 'fetch', request, positions })
  return (response) => {
    const told = fetchApi.response.decode(response, version)
    if (told.sessionId !== 0) {
      // The most recently used come last.
      sessions.delete(`${broker} ${told.sessionId}`)
      sessions.set(`${broker} ${told.sessionId}`, offsets)
      if (sessions.size > SESSIONS_MAX) sessions.delete(sessions.keys().next().value ?? '')
    }
    for (const each of told.responses) {
      for (const { partitionIndex: partition, errorCode, records } of each.partitions) {
        const place = { topic: nameOf(exchange, each.topic, each.topicId), partition }
        emitError(exchange, place, 'Fetch', errorCode)
        if (records === null) continue
        let [to, isTransactional] = [-1, false]
        forEachBatch(records, 0, records.length, (at) => {
          to = RecordBatch.nextOffset(records, at)
          isTransactional ||= RecordBatch.isTransactional(records, at)
        })
        if (to >= 0 && isolationLevel === READ_UNCOMMITTED)
          emit({ type: 'readUncommitted', request, topic: place.topic, isTransactional })
        // Clients drop the records of the first batch that lie before their position.
        const from = offsets.get(partitionName(place)) ?? to
        if (to > from) emit({ type: 'fetched', request, ...place, from, to })
      }
    }
  }
}

const shareFetch: RequestDecoder = (body, exchange) => {
  const { request, version, emit } = exchange
  const asked = shareFetchApi.request.decode(body, version)
  const positions = asked.topics.flatMap((each) =>
    each.partitions.map(({ partitionIndex }) => ({
      topic: nameOf(exchange, '', each.topicId),
      partition: partitionIndex,
      offset: -1,
    })),
  )
  emit({ type: 'fetch', request, positions })
  // Last, since the application may be killed at it.
  emitAcknowledged(asked, exchange)
  return (response) => {
    for (const each of shareFetchApi.response.decode(response, version).responses) {
      const topic = nameOf(exchange, '', each.topicId)
      for (const { partitionIndex: partition, acquiredRecords } of each.partitions)
        for (const { firstOffset: from, lastOffset } of acquiredRecords)
          emit({ type: 'fetched', request, topic, partition, from, to: lastOffset + 1 })
    }
  }
}

const shareAcknowledge: RequestDecoder = (body, exchange) => {
  emitAcknowledged(shareAcknowledgeApi.request.decode(body, exchange.version), exchange)
  return undefined
}

function emitAcknowledged(
  { groupId, topics }: Pick<ShareAcknowledgeRequest, 'groupId' | 'topics'>,
  exchange: Exchange,
): void {
  const ranges = topics.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex: partition, acknowledgementBatches }) =>
      // One type stands for the whole batch; otherwise each offset has its own.
      acknowledgementBatches.flatMap(({ firstOffset, lastOffset, acknowledgeTypes: types }) =>
        types.flatMap((type, at) => {
          if (UNFINISHED.includes(type)) return []
          const from = firstOffset + at
          const to = (types.length === 1 ? lastOffset : from) + 1
          return [{ topic: nameOf(exchange, '', topicId), partition, from, to }]
        }),
      ),
    ),
  )
  if (ranges.length > 0)
    exchange.emit({ type: 'acknowledge', request: exchange.request, group: groupId ?? '', ranges })
}

/** A member that lists all topics, or whose coordinator assigns the partitions, may name them in no other request. */
function emitSubscribed(names: readonly string[] | null, exchange: Exchange): void {
  if (names === null) return
  const known = new Set(exchange.topicNames.values())
  const topics = names.filter((name) => !known.has(name))
  if (topics.length > 0) exchange.emit({ type: 'topicsMissing', request: exchange.request, topics })
}

const shareHeartbeat: RequestDecoder = (body, exchange) => {
  const { request, version, emit } = exchange
  const asked = shareGroupHeartbeatApi.request.decode(body, version)
  const { groupId, memberId, memberEpoch } = asked
  emitSubscribed(asked.subscribedTopicNames, exchange)
  const member = { group: groupId, memberId, instanceId: null }
  if (memberEpoch === 0) emit({ type: 'joined', request, ...member, groupType: 'share' })
  return undefined
}

const streamsHeartbeat: RequestDecoder = (body, { request, version, emit }) => {
  const asked = streamsGroupHeartbeatApi.request.decode(body, version)
  const { groupId: group, memberId, instanceId, topology } = asked
  if (asked.memberEpoch === 0) emit({ type: 'joining', request })
  return (response) => {
    const { activeTasks } = streamsGroupHeartbeatApi.response.decode(response, version)
    if (asked.memberEpoch < 0 || (asked.memberEpoch > 0 && activeTasks === null)) return
    // Only the first heartbeat has the topology.
    const member = { group, memberId, instanceId, ...(topology && { topology }) }
    emit({ type: 'joined', request, ...member, groupType: 'streams' })
  }
}

const listOffsets: RequestDecoder = (body, { request, version, emit }) => {
  const { topics } = listOffsetsApi.request.decode(body, version)
  if (!topics.every((each) => each.partitions.every(({ timestamp }) => timestamp === LATEST)))
    return undefined
  return (response) => {
    const offsets = listOffsetsApi.response
      .decode(response, version)
      .topics.flatMap(({ name: topic, partitions }) =>
        partitions.map(({ partitionIndex, offset }) => ({
          topic,
          partition: partitionIndex,
          offset,
        })),
      )
    emit({ type: 'listedLatest', request, offsets })
  }
}

function commit(api: typeof offsetCommitApi | typeof txnOffsetCommitApi): RequestDecoder {
  return (body, exchange) => {
    const { request, version, emit } = exchange
    const asked = api.request.decode(body, version)
    const { groupId: group, topics } = asked
    const retentionMs = 'retentionTimeMs' in asked ? asked.retentionTimeMs : -1
    const offsets = topics.flatMap(({ name, topicId, partitions }) =>
      partitions.map(({ partitionIndex, committedOffset }) => ({
        topic: nameOf(exchange, name, topicId),
        partition: partitionIndex,
        offset: committedOffset,
      })),
    )
    emit({
      ...{ type: 'commit', request, group, offsets },
      isTransactional: api === txnOffsetCommitApi,
      isOfMember: asked.generationIdOrMemberEpoch >= 0,
      ...(retentionMs !== -1 && { retentionMs }),
    })
    return (response) => {
      const results = api.response.decode(response, version).topics.flatMap((each) =>
        each.partitions.map(({ partitionIndex: partition, errorCode }) => ({
          topic: nameOf(exchange, each.name, each.topicId),
          partition,
          errorCode,
        })),
      )
      const refused = results.filter(({ errorCode }) => errorCode !== errorCodes.NONE)
      emit({
        type: 'committed',
        request,
        group,
        refused,
        accepted: results.length - refused.length,
      })
    }
  }
}

const offsetFetch: RequestDecoder = (body, exchange) => {
  const { request, version, emit } = exchange
  const asked = offsetFetchApi.request.decode(body, version)
  const idOf = (topic: object): string => ('topicId' in topic ? String(topic.topicId) : '')
  return (response) => {
    const told = offsetFetchApi.response.decode(response, version)
    // Later versions have a list of groups, and leave the fields of the single group empty.
    for (const [at, { errorCode, topics }] of [told, ...told.groups].entries()) {
      // An error of the group comes without partitions.
      for (const topic of [asked, ...asked.groups][at]?.topics ?? [])
        for (const partition of topic.partitionIndexes) {
          const place = { topic: nameOf(exchange, topic.name, idOf(topic)), partition }
          emitError(exchange, place, 'OffsetFetch', errorCode)
        }
      const answers = (errorCode === errorCodes.NONE ? topics : []).flatMap((topic) =>
        topic.partitions.map((each) => ({
          topic: nameOf(exchange, topic.name, idOf(topic)),
          partition: each.partitionIndex,
          api: 'OffsetFetch' as const,
          errorCode: each.errorCode,
          offset: each.committedOffset,
        })),
      )
      emit({ type: 'answered', request, answers })
    }
  }
}

const joinGroup: RequestDecoder = (body, exchange) => {
  const { request, version, emit } = exchange
  const asked = joinGroupApi.request.decode(body, version)
  const { groupId, groupInstanceId, protocols } = asked
  const subscription = Uint8Array.from(protocols[0]?.metadata ?? [])
  emit({ type: 'joining', request })
  return (response) => {
    const { memberId } = joinGroupApi.response.decode(response, version)
    if (memberId === '') return
    const member = { group: groupId, memberId, instanceId: groupInstanceId }
    emit({
      type: 'joined',
      request,
      ...member,
      groupType: 'classic',
      assignor: protocols[0]?.name ?? '',
      subscription,
    })
    if (asked.protocolType === 'consumer')
      emitSubscribed(decodeSubscribedTopics(subscription), exchange)
  }
}

const consumerHeartbeat: RequestDecoder = (body, exchange) => {
  const { request, version, emit } = exchange
  const asked = consumerGroupHeartbeatApi.request.decode(body, version)
  emitSubscribed(asked.subscribedTopicNames, exchange)
  if (asked.memberEpoch === 0) emit({ type: 'joining', request })
  return (response) => {
    const { memberId, assignment } = consumerGroupHeartbeatApi.response.decode(response, version)
    if (assignment === null || asked.memberEpoch < 0) return
    const member = { memberId: memberId ?? asked.memberId, instanceId: asked.instanceId }
    emit({ type: 'joined', request, group: asked.groupId, ...member, groupType: 'consumer' })
  }
}

const initProducerId: RequestDecoder = (body, { request, version, emit }) => {
  const { transactionalId } = initProducerIdApi.request.decode(body, version)
  if (transactionalId !== null) emit({ type: 'transactionalId', request, transactionalId })
  return undefined
}

const endTransaction: RequestDecoder = (body, { request, version, emit }) => {
  const { committed } = endTxnApi.request.decode(body, version)
  emit({ type: 'endTransaction', request, isCommit: committed })
  return undefined
}

const deleteTopics: RequestDecoder =
  (_, { request, version, emit }) =>
  (body) => {
    const topics = deleteTopicsApi.response
      .decode(body, version)
      .responses.flatMap(({ name, errorCode }) =>
        name !== null && errorCode === errorCodes.NONE ? [name] : [],
      )
    emit({ type: 'topicsDeleted', request, topics })
  }

const DECODERS: ReadonlyMap<number, RequestDecoder> = new Map([
  [produceApi.key, produce],
  [fetchApi.key, fetchRecords],
  [listOffsetsApi.key, listOffsets],
  [metadataApi.key, metadata],
  [offsetCommitApi.key, commit(offsetCommitApi)],
  [offsetFetchApi.key, offsetFetch],
  [joinGroupApi.key, joinGroup],
  [deleteTopicsApi.key, deleteTopics],
  [initProducerIdApi.key, initProducerId],
  [endTxnApi.key, endTransaction],
  [txnOffsetCommitApi.key, commit(txnOffsetCommitApi)],
  [consumerGroupHeartbeatApi.key, consumerHeartbeat],
  [shareGroupHeartbeatApi.key, shareHeartbeat],
  [streamsGroupHeartbeatApi.key, streamsHeartbeat],
  [shareFetchApi.key, shareFetch],
  [shareAcknowledgeApi.key, shareAcknowledge],
])
