// Admin calls for topics.

import { ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import {
  createPartitionsApi,
  createTopicsApi,
  deleteTopicsApi,
  type MetadataResponse,
  metadataApi,
} from '@actorlog/protocol/client'
import { placeOf } from '../consumer/assigned.ts'
import { ActorlogError } from '../errors.ts'
import { type AnyTopic, topicFieldNames } from '../topic.ts'
import { refuseUnknownOptions } from '../unknown-options.ts'
import { nameLengthMax } from '../wire/cluster.ts'
import { expectNone, refused } from '../wire/refused.ts'
import type {
  CreatedTopic,
  NewTopic,
  PartitionDescription,
  TopicDescription,
  TopicListing,
} from './admin.ts'
import type { Calls } from './calls.ts'
import { warnOfIgnored } from './config-calls.ts'
import { logRanges } from './log-ranges.ts'
import { fromLeaders } from './partial-results.ts'

/** The broker's share of the call's timeout; the rest is for the answer. */
const brokerTimeoutMs = 30_000

/** Creates topics; throws the first refusal after all were attempted. */
export async function createTopics(
  calls: Calls,
  topics: readonly (AnyTopic | NewTopic)[],
  options: {
    readonly ifNotExists?: boolean
    readonly validateOnly?: boolean
    readonly withConfig?: boolean
  },
): Promise<CreatedTopic[]> {
  for (const topic of topics) expectNewTopic(topic)
  const all = topics.map(({ name }) => name)
  const before = await existing(calls, all)
  const results = await calls.changeTopics(
    createTopicsApi,
    all,
    (names) => {
      const asked = new Set(names)
      return {
        topics: topics.filter(({ name }) => asked.has(name)).map(creatable),
        timeoutMs: brokerTimeoutMs,
        validateOnly: options.validateOnly ?? false,
      }
    },
    (it) => it.topics,
  )
  const mayBeOurs = calls.isRepeated && options.validateOnly !== true
  const created: CreatedTopic[] = []
  let failure: ActorlogError | undefined
  for (const each of results) {
    if (each.errorCode === 0) {
      const { name, topicId: id, numPartitions: partitions, replicationFactor: replicas } = each
      const config = Object.fromEntries((each.configs ?? []).map((it) => [it.name, it.value]))
      created.push({ name, id, partitions, replicas, ...(options.withConfig && { config }) })
      continue
    }
    const exists = each.errorCode === errorCodes.TOPIC_ALREADY_EXISTS
    const asked =
      exists && mayBeOurs && !before.has(each.name)
        ? topics.find(({ name }) => name === each.name)
        : undefined
    const ours = asked === undefined ? undefined : await createdAs(calls, asked)
    if (ours !== undefined) created.push(ours)
    else if (!exists || options.ifNotExists !== true) {
      failure ??= refused(each.errorCode, { topic: each.name }, each.errorMessage)
    }
  }
  const settings = topics.flatMap(({ config = {} }) => Object.entries(config))
  if (created.length > 0)
    await warnOfIgnored(
      calls,
      'topic',
      settings.map(([name, value]) => [name, String(value)]),
    )
  if (failure !== undefined) throw failure
  return created
}

/** Those of the topics that exist. Asked before a change, it tells a retry whether it met its own first attempt. */
async function existing(
  calls: Calls,
  names: readonly string[],
): Promise<ReadonlyMap<string | null, MetadataResponse['topics'][number]>> {
  // A broker may close the connection on an overlong name; the change itself reports it.
  const topics = names.filter((name) => name.length <= nameLengthMax).map((name) => ({ name }))
  const answer = await calls.any(metadataApi, () => ({ topics, allowAutoTopicCreation: false }))
  const found = answer.topics.filter((topic) => topic.partitions.length > 0)
  return new Map(found.map((topic) => [topic.name, topic]))
}

/** The topic, if it has the shape that was asked for; another shape is another client's work. */
async function createdAs(
  calls: Calls,
  asked: AnyTopic | NewTopic,
): Promise<CreatedTopic | undefined> {
  const { name } = asked
  await calls.find([{ topic: name, partition: 0 }])
  const view = calls.cluster.view.topic(name)
  if (view === undefined) return undefined
  const partitions = view.count
  const replicas = view.partitions[0]?.replicas.length ?? 0
  const { numPartitions, replicationFactor, assignments } = creatable(asked)
  const wanted = assignments.length > 0 ? assignments.length : numPartitions
  const fits = [-1, partitions].includes(wanted) && [-1, replicas].includes(replicationFactor)
  return fits ? { name, id: view.id, partitions, replicas } : undefined
}

function expectNewTopic(topic: AnyTopic | NewTopic): void {
  if (typeof topic?.name !== 'string') {
    throw new ActorlogError('INVALID_ARGUMENT', 'a topic to create needs a name', {
      hint: "pass { name: 'orders', partitions: 6 }, or a list of such objects",
    })
  }
  refuseUnknownOptions('createTopics', topic, { ...topicFieldNames, assignment: true })
}

function creatable(topic: AnyTopic | NewTopic) {
  const assignment = 'assignment' in topic ? topic.assignment : undefined
  return {
    name: topic.name,
    numPartitions: assignment === undefined ? (topic.partitions ?? -1) : -1,
    replicationFactor: assignment === undefined ? (topic.replicas ?? -1) : -1,
    assignments: (assignment ?? []).map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    })),
    configs: Object.entries(topic.config ?? {}).map(([name, value]) => ({
      name,
      value: String(value),
    })),
  }
}

/** Deletes topics by name. */
export async function deleteTopics(calls: Calls, names: readonly string[]): Promise<void> {
  const before = await existing(calls, names)
  const nameById = new Map([...before].map(([name, { topicId }]) => [topicId, name]))
  // An earlier attempt may have deleted the topic, and its name may belong to a new one by now.
  const target = (name: string): { name: string | null; topicId: string } => {
    const topicId = (calls.isRepeated ? before.get(name)?.topicId : undefined) ?? ZERO_UUID
    return { name: topicId === ZERO_UUID ? name : null, topicId }
  }
  const results = await calls.changeTopics(
    deleteTopicsApi,
    names,
    (topicNames, version) => ({
      timeoutMs: brokerTimeoutMs,
      ...(version >= 6 ? { topics: topicNames.map(target) } : { topicNames }),
    }),
    (it) =>
      it.responses.map((to) => ({ ...to, name: to.name ?? nameById.get(to.topicId) ?? null })),
  )
  for (const { name, errorCode, errorMessage } of results) {
    const isGone =
      errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION ||
      errorCode === errorCodes.UNKNOWN_TOPIC_ID
    if (isGone && calls.isRepeated && before.has(name)) continue
    expectNone(errorCode, name === null ? {} : { topic: name }, errorMessage)
  }
  for (const name of names) calls.cluster.forget(name)
}

/** Raises a topic's partition count to `count`. */
export async function createPartitions(
  calls: Calls,
  topic: string,
  count: number,
  assignment?: readonly (readonly number[])[],
): Promise<void> {
  const countBefore = (await existing(calls, [topic])).get(topic)?.partitions.length ?? 0
  const assignments = assignment?.map((brokerIds) => ({ brokerIds })) ?? null
  const topics = [{ name: topic, count, assignments }]
  const results = await calls.changeTopics(
    createPartitionsApi,
    [topic],
    () => ({ topics, timeoutMs: brokerTimeoutMs, validateOnly: false }),
    (it) => it.results,
  )
  for (const { errorCode, errorMessage } of results) {
    const mayBeOurs = calls.isRepeated && countBefore < count
    if (errorCode === errorCodes.INVALID_PARTITIONS && mayBeOurs) {
      await calls.find([{ topic, partition: count - 1 }]).catch(() => {})
      if (calls.cluster.view.topic(topic)?.count === count) return
    }
    expectNone(errorCode, { topic }, errorMessage)
  }
  // Lets the next send find the new partitions; they exist whether or not the view shows them yet.
  await calls.find([{ topic, partition: count - 1 }]).catch(() => {})
}

/** All topics, sorted by name. */
export async function listTopics(calls: Calls, internal: boolean): Promise<TopicListing[]> {
  const answer = await calls.any(metadataApi, () => ({
    topics: null,
    allowAutoTopicCreation: false,
  }))
  return answer.topics
    .filter((topic) => topic.name !== null && (internal || !topic.isInternal))
    .map((topic) => ({
      name: topic.name as string,
      id: topic.topicId,
      internal: topic.isInternal,
      partitions: topic.partitions.length,
      replicas: topic.partitions[0]?.replicaNodes.length ?? 0,
    }))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Topics with their leaders, replicas and log offsets. */
export async function describeTopics(
  calls: Calls,
  names: readonly string[],
  withOffsets: boolean,
): Promise<TopicDescription[]> {
  const { cluster } = calls
  for (const name of names) cluster.use(name)
  await calls.refresh(names)
  const topics = names.map((topic) => {
    const view = cluster.view.topic(topic)
    if (view === undefined) throw cluster.missing(topic)
    return view
  })
  const partitions = (withOffsets ? topics : []).flatMap((topic) =>
    topic.partitions.map((_, partition) => ({ topic: topic.name, partition })),
  )
  const found = await fromLeaders(calls, partitions, (its, deadline) =>
    logRanges(cluster, its, deadline),
  )
  const logs = new Map(found.map((it) => [placeOf(it), it]))
  return topics.map(({ name, id, internal, partitions: its }) => ({
    name,
    id,
    internal,
    partitions: its.map((view, partition): PartitionDescription => {
      const { leader, leaderEpoch, replicas, isr, offlineReplicas } = view
      const log = withOffsets ? logs.get(placeOf({ topic: name, partition })) : undefined
      return {
        partition,
        leader,
        leaderEpoch,
        replicas,
        isr,
        offlineReplicas,
        logStartOffset: log && BigInt(log.logStart),
        highWatermark: log && BigInt(log.end),
      }
    }),
  }))
}
