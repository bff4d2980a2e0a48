// OffsetFetch: the committed offsets of a group. Only replicated ones are returned.
//   v2  null for all topics, a top-level error · v7  require stable · v8  many groups · v10  topics by id
import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type {
  OffsetFetchRequest,
  OffsetFetchRequestGroup,
  OffsetFetchResponseGroupInput,
  OffsetFetchResponseInput,
  OffsetFetchResponsePartitionsInput,
  OffsetFetchResponseTopicsInput,
} from '@actorlog/protocol/client'
import type { CallOf } from './call.ts'
import type { Committed } from './committed-state.ts'
import { hasTopicId, type OffsetKey } from './group-record.ts'
import type { Shard } from './shard.ts'

const VERSION_WITH_TOP_LEVEL_ERROR = 2
const VERSION_WITH_MANY_GROUPS = 8
const VERSION_WITH_TOPIC_IDS = 10

interface Asked {
  readonly groupId: string
  readonly topics: OffsetFetchRequestGroup['topics']
  readonly memberId?: string | null
  readonly memberEpoch?: number
}

/** A topic as requested: by name or by id. */
interface Topic {
  readonly name: string
  /** ZERO_UUID if requested by name. */
  readonly id: Uuid
}

export function offsetFetch<W>(shard: Shard<W>, call: CallOf<'offsetFetch'>, waiter: W): void {
  const answer = (errorCode: number): void => {
    const groups = groupsOf(call).map((asked) =>
      errorCode === 0 ? fetchGroup(shard, call, asked) : refusedGroup(call, asked, errorCode),
    )
    shard.reply(waiter, responseOf(call.apiVersion, groups))
  }
  // A request for stable offsets also waits for commits in flight.
  if (call.request.requireStable) shard.afterWrites(answer)
  else answer(0)
}

/** The response to an OffsetFetch that the shard cannot serve. */
export function offsetFetchRefused(
  call: CallOf<'offsetFetch'>,
  errorCode: number,
): OffsetFetchResponseInput {
  return responseOf(
    call.apiVersion,
    groupsOf(call).map((asked) => refusedGroup(call, asked, errorCode)),
  )
}

function groupsOf({ apiVersion, request }: CallOf<'offsetFetch'>): readonly Asked[] {
  return apiVersion >= VERSION_WITH_MANY_GROUPS ? request.groups : [singleGroup(request)]
}

function singleGroup({ groupId, topics }: OffsetFetchRequest): Asked {
  return { groupId, topics: topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null }
}

function responseOf(
  apiVersion: number,
  groups: readonly OffsetFetchResponseGroupInput[],
): OffsetFetchResponseInput {
  if (apiVersion >= VERSION_WITH_MANY_GROUPS) return { groups }
  const topics = (groups[0]?.topics ?? []).map(({ name = '', partitions }) => ({
    name,
    partitions,
  }))
  return { errorCode: groups[0]?.errorCode ?? 0, topics }
}

/** Versions with an error per group or request omit the partitions, which would look as if they had no offset. */
function refusedGroup(
  { apiVersion }: CallOf<'offsetFetch'>,
  { groupId, topics }: Asked,
  errorCode: number,
): OffsetFetchResponseGroupInput {
  if (apiVersion >= VERSION_WITH_TOP_LEVEL_ERROR) return { groupId, topics: [], errorCode }
  const refused = (topics ?? []).map(({ name, topicId, partitionIndexes }) => ({
    name,
    topicId,
    partitions: partitionIndexes.map((index) => without(index, errorCode)),
  }))
  return { groupId, topics: refused, errorCode }
}

function fetchGroup<W>(
  shard: Shard<W>,
  call: CallOf<'offsetFetch'>,
  { groupId, topics, memberId = null, memberEpoch = -1 }: Asked,
): OffsetFetchResponseGroupInput {
  const fault = shard.modernGroup(groupId)?.fetchFault(memberId, memberEpoch) ?? 0
  if (fault !== 0) return refusedGroup(call, { groupId, topics }, fault)
  const byId = call.apiVersion >= VERSION_WITH_TOPIC_IDS
  const { requireStable } = call.request
  if (topics === null) return { groupId, topics: fetchAll(shard, groupId, byId, requireStable) }
  return {
    groupId,
    topics: topics.map(({ name: askedName, topicId, partitionIndexes }) => {
      const name = byId ? shard.topics.nameOf(topicId) : askedName
      const partitions = partitionIndexes.map((index) =>
        name === undefined
          ? without(index, errorCodes.UNKNOWN_TOPIC_ID)
          : fetchOne(
              shard,
              { group: groupId, topic: name, partition: index },
              {
                topicId: byId ? topicId : ZERO_UUID,
                requireStable,
              },
            ),
      )
      return { name: askedName, topicId, partitions }
    }),
  }
}

function fetchAll<W>(
  shard: Shard<W>,
  group: string,
  byId: boolean,
  requireStable: boolean,
): OffsetFetchResponseTopicsInput[] {
  const topics = new Map<string, Topic & { partitions: OffsetFetchResponsePartitionsInput[] }>()
  for (const key of shard.state.offsetKeys(group)) {
    const id = byId ? shard.topics.idOf(key.topic) : ZERO_UUID
    // A topic without an id was deleted, and cannot be named in this version.
    if (id === undefined || settledOf(shard, key, id) === null) continue
    let topic = topics.get(key.topic)
    if (topic === undefined) {
      topic = { name: key.topic, id, partitions: [] }
      topics.set(key.topic, topic)
    }
    topic.partitions.push(fetchOne(shard, key, { topicId: id, requireStable }))
  }
  return Array.from(topics.values(), ({ name, id, partitions }) => ({
    name,
    topicId: id,
    partitions,
  }))
}

function fetchOne<W>(
  shard: Shard<W>,
  key: OffsetKey,
  { topicId, requireStable }: { readonly topicId: Uuid; readonly requireStable: boolean },
): OffsetFetchResponsePartitionsInput {
  if (requireStable && shard.state.isUnstable(key)) {
    return without(key.partition, errorCodes.UNSTABLE_OFFSET_COMMIT)
  }
  const committed = settledOf(shard, key, topicId)
  if (committed === null) return without(key.partition, 0)
  return {
    partitionIndex: key.partition,
    committedOffset: committed.offset,
    committedLeaderEpoch: committed.leaderEpoch,
    metadata: committed.metadata,
    errorCode: 0,
  }
}

/** Ignores the offset of an earlier topic of the same name, whether the topic was requested by name or by id. */
function settledOf<W>(shard: Shard<W>, key: OffsetKey, askedId: Uuid): Committed | null {
  const committed = shard.state.settledOffset(key)
  if (committed === null || !hasTopicId(committed.topicId)) return committed
  const topicId = hasTopicId(askedId) ? askedId : shard.topics.idOf(key.topic)
  return topicId === undefined || topicId === committed.topicId ? committed : null
}

function without(partitionIndex: number, errorCode: number): OffsetFetchResponsePartitionsInput {
  return { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode }
}
