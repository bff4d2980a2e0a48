// Fits a topology to the cluster's topics: how many partitions each internal topic needs, how many tasks each
// subtopology has, and what keeps the group from being ready. The counts must be those that Apache Kafka would choose,
// or the group could not go on after its directory has moved.
import { errorCodes } from '@actorlog/protocol'
import type { CreateTopicsRequestCreatableTopic } from '@actorlog/protocol/client'
import type { TopicDirectory } from '../call.ts'
import { metadataHash } from '../metadata-hash.ts'
import type { Fault } from '../modern-group.ts'
import { type Status, StreamsStatus } from './status.ts'
import type { AssignableSubtopology } from './sticky-assignor.ts'
import {
  type InternalTopic,
  inputTopics,
  internalTopics,
  requiredTopics,
  type Subtopology,
  sortedSubtopologies,
  type Topology,
} from './topology.ts'

/** The tasks of one group. The records of a member that has them all must fit into one batch. */
const TASKS_MAX = 50_000
const NAMES_SHOWN_MAX = 3

/** A subtopology whose internal topics all have their number of partitions. */
export interface ConfiguredSubtopology extends Subtopology, AssignableSubtopology {}

/** A topology in the cluster as it is now. */
export interface ConfiguredTopology {
  readonly metadataHash: bigint
  /** Why no task can be assigned; undefined if the group is ready. */
  readonly notReady: Status | undefined
  /** Sorted by id; empty unless the group is ready. */
  readonly subtopologies: ReadonlyMap<string, ConfiguredSubtopology>
  readonly topicsToCreate: readonly CreateTopicsRequestCreatableTopic[]
}

/** The partitions of a topic: those that it has, or else those that it is to get. */
type CountOf = (name: string) => number

/** A fault means that no change of the cluster's topics can help. */
export function configureTopology(
  topology: Topology,
  topics: TopicDirectory,
): ConfiguredTopology | Fault {
  const hash = metadataHash(topics, requiredTopics(topology))
  const waiting = (statusCode: number, statusDetail: string): ConfiguredTopology => {
    const notReady = { statusCode, statusDetail }
    return { metadataHash: hash, notReady, subtopologies: new Map(), topicsToCreate: [] }
  }
  const isMissing = (name: string): boolean => topics.partitionCount(name) === 0
  const subtopologies = sortedSubtopologies(topology)
  const missing = new Set(subtopologies.flatMap((it) => it.sourceTopics.filter(isMissing)).sort())
  if (missing.size > 0) {
    const detail = `Source topics ${summary([...missing])} are missing.`
    return waiting(StreamsStatus.missingSourceTopics, detail)
  }

  const planned = repartitionCounts(subtopologies, topics)
  if (typeof planned === 'string') return invalidTopology(planned)
  const countOf: CountOf = (name) => topics.partitionCount(name) || (planned.get(name) ?? 0)
  const conflict = copartition(subtopologies, countOf, planned)
  if (conflict !== undefined) return waiting(StreamsStatus.incorrectlyPartitionedTopics, conflict)
  const unfed = subtopologies.find((it) => inputTopics(it).length === 0)
  if (unfed !== undefined) {
    return invalidTopology(`No source topics found for subtopology ${unfed.subtopologyId}`)
  }
  const configured = subtopologies.map((it) => configure(it, countOf, planned))
  const taskCount = configured.reduce((sum, it) => sum + it.taskCount, 0)
  if (taskCount > TASKS_MAX) {
    return invalidTopology(`The topology has ${taskCount} tasks; the maximum is ${TASKS_MAX}.`)
  }

  const internal = [
    ...new Map(configured.flatMap(internalTopics).map((it) => [it.name, it])).values(),
  ]
  const misfit = internal.find(
    ({ name, partitions }) => !isMissing(name) && countOf(name) !== partitions,
  )
  if (misfit !== undefined) {
    const detail = `Existing topic ${misfit.name} has different number of partitions: expected ${misfit.partitions}, found ${countOf(misfit.name)}`
    return waiting(StreamsStatus.incorrectlyPartitionedTopics, detail)
  }
  const topicsToCreate = internal.filter(({ name }) => isMissing(name)).map(creatable)
  if (topicsToCreate.length > 0) {
    const detail = `Internal topics are missing: ${summary(topicsToCreate.map(({ name }) => name))}`
    return { ...waiting(StreamsStatus.missingInternalTopics, detail), topicsToCreate }
  }
  const byId = new Map(configured.map((it) => [it.subtopologyId, it]))
  return { metadataHash: hash, notReady: undefined, subtopologies: byId, topicsToCreate }
}

export function invalidTopology(errorMessage: string): Fault {
  return { errorCode: errorCodes.STREAMS_INVALID_TOPOLOGY, errorMessage }
}

/** A repartition topic without a number of its own gets that of the widest known input of its writer; or why not. */
function repartitionCounts(
  subtopologies: readonly Subtopology[],
  topics: TopicDirectory,
): Map<string, number> | string {
  const read = subtopologies.flatMap((it) => it.repartitionSourceTopics)
  const counts = new Map(read.filter(isFixed).map(({ name, partitions }) => [name, partitions]))
  let open = subtopologies
  while (open.length > 0) {
    const knownBefore = counts.size
    open = open.filter(({ sourceTopics, repartitionSourceTopics, repartitionSinkTopics }) => {
      const sinks = repartitionSinkTopics.filter((name) => !counts.has(name))
      const widest = largest([
        ...sourceTopics.map((name) => topics.partitionCount(name)),
        ...repartitionSourceTopics.map(({ name }) => counts.get(name) ?? 0),
      ])
      if (widest > 0) for (const name of sinks) counts.set(name, widest)
      return sinks.length > 0 && widest === 0
    })
    if (open.length > 0 && counts.size === knownBefore) {
      return 'Failed to compute number of partitions for all repartition topics. There may be loops in the topology that cannot be resolved.'
    }
  }
  return read.every(({ name }) => counts.has(name))
    ? counts
    : 'Failed to compute number of partitions for all repartition topics, because a repartition source topic is never used as a sink topic.'
}

/** Gives the topics that are joined the same number of partitions in `planned`; or says why they cannot have it. */
function copartition(
  subtopologies: readonly Subtopology[],
  countOf: CountOf,
  planned: Map<string, number>,
): string | undefined {
  const read = subtopologies.flatMap((it) => it.repartitionSourceTopics)
  const repartitioned = new Set(read.map(({ name }) => name))
  const fixed = new Set(read.filter(isFixed).map(({ name }) => name))
  const fixedCounts = new Set([...fixed].map(countOf))
  for (const names of subtopologies.flatMap(copartitionedTopics)) {
    const own = names.filter((name) => repartitioned.has(name))
    const external = names.filter((name) => !repartitioned.has(name))
    // Without an external topic, Kafka goes by the fixed topics of the whole topology, joined or not.
    const given = external.length > 0 ? new Set(external.map(countOf)) : fixedCounts
    if (given.size > 1) {
      const counts = (external.length > 0 ? external : own).map((it) => `${it}=${countOf(it)}`)
      return `Following topics do not have the same number of partitions: [{${counts.join(', ')}}]`
    }
    const [count = largest(own.map(countOf))] = given
    const misfit = own.find((name) => fixed.has(name) && countOf(name) !== count)
    if (misfit !== undefined) {
      return `Number of partitions [${countOf(misfit)}] of repartition topic [${misfit}] doesn't match number of partitions [${count}] of the source topic.`
    }
    for (const name of own) planned.set(name, count)
  }
  return undefined
}

/** The sorted names in each copartition group that has any. */
function copartitionedTopics(subtopology: Subtopology): string[][] {
  const groups = subtopology.copartitionGroups.map((group) => [
    ...group.sourceTopics.flatMap((at) => subtopology.sourceTopics[at] ?? []),
    ...group.repartitionSourceTopics.flatMap(
      (at) => subtopology.repartitionSourceTopics[at]?.name ?? [],
    ),
  ])
  return groups.filter((names) => names.length > 0).map((names) => [...new Set(names)].sort())
}

function configure(
  subtopology: Subtopology,
  countOf: CountOf,
  planned: ReadonlyMap<string, number>,
): ConfiguredSubtopology {
  const taskCount = largest(inputTopics(subtopology).map(countOf))
  return {
    ...subtopology,
    taskCount,
    isStateful: subtopology.stateChangelogTopics.length > 0,
    repartitionSourceTopics: subtopology.repartitionSourceTopics.map((it) => {
      return isFixed(it) ? it : { ...it, partitions: planned.get(it.name) ?? 0 }
    }),
    stateChangelogTopics: subtopology.stateChangelogTopics.map((it) => {
      return { ...it, partitions: taskCount }
    }),
  }
}

function creatable(topic: InternalTopic): CreateTopicsRequestCreatableTopic {
  return {
    name: topic.name,
    numPartitions: topic.partitions,
    replicationFactor: topic.replicationFactor || -1,
    assignments: [],
    configs: topic.topicConfigs.map(({ key, value }) => ({ name: key, value })),
  }
}

function isFixed({ partitions }: InternalTopic): boolean {
  return partitions !== 0
}

function largest(counts: readonly number[]): number {
  return counts.reduce((most, count) => Math.max(most, count), 0)
}

function summary(names: readonly string[]): string {
  const more = names.length - NAMES_SHOWN_MAX
  const shown = names.slice(0, NAMES_SHOWN_MAX).join(', ')
  return more > 0 ? `${shown} and ${more} additional topics` : shown
}
