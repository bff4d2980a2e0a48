// Describes groups with their lag. Every lag that a command, `until`, the console or a metric shows is computed here.

import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { DescribeGroupsOptions, GroupDescription, GroupOffset } from './admin.ts'
import { type Calls, isSilence } from './calls.ts'
import { askCoordinators, type CoordinatorAsk, type GroupResults } from './coordinator-calls.ts'
import { type StoredGroup, type StoredOffset, storedGroups } from './group-descriptions.ts'
import { logRanges } from './log-ranges.ts'
import { about, fromLeaders } from './partial-results.ts'
import { countRecords, RecordCount } from './record-counts.ts'
import type { OffsetRun } from './record-spans.ts'
import { finishedRuns } from './share-state.ts'

/** By partition; a deleted or leaderless one is left out. */
type Logs = Map<string, RecordCount | ActorlogError>

const silentCoordinator = new ActorlogError(
  'BROKER_UNREACHABLE',
  'the coordinator does not respond',
)

/** The groups in the order given. Each partition is looked at once, however many groups read it. */
export async function describeGroups(
  calls: Calls,
  names: readonly string[],
  options: DescribeGroupsOptions,
): Promise<GroupDescription[]> {
  const { cluster, onUnavailable } = calls
  const { onError, allPartitions = false, lag: unit = 'records' } = options
  // Without its coordinator, nothing can be said of a single group.
  const isPartial = onUnavailable !== undefined && (names.length > 1 || onError !== undefined)
  const fail = (group: string, error: ActorlogError): void => {
    if (isPartial && error.retriable)
      onUnavailable(
        about(`group ${group}`, isSilence(error) ? silentCoordinator : error, { group }),
      )
    else if (onError === undefined) throw error
    else onError(group, error)
  }
  // A silent broker must leave time for the groups of the others.
  const step = (): Deadline => {
    if (isPartial) return calls.step()
    return onError === undefined ? calls.deadline : calls.half()
  }
  const groups = new Map<string, StoredGroup>()
  const early: GroupResults<StoredGroup> = new Map()
  const askApart: CoordinatorAsk<StoredGroup> = (link, its, coordinator) =>
    storedGroups(link, its, coordinator, (others) => {
      for (const [group, it] of others) if (!(it instanceof ActorlogError)) early.set(group, it)
      return cluster.link(coordinator, 'share-offsets') ?? link
    })
  const ask = onUnavailable === undefined ? storedGroups : askApart
  const results = await askCoordinators(cluster, [...new Set(names)], step(), ask)
  for (const [group, result] of new Map([...results, ...early])) {
    if (result instanceof ActorlogError) fail(group, result)
    else groups.set(group, result)
  }

  const read = [...groups.values()].flatMap((group) => positionsOf(group, []))
  for (const { topic } of read) cluster.use(topic)
  if (read.length > 0) await calls.refresh(read.map(({ topic }) => topic))
  const positions = new Map(
    [...groups].map(([name, group]) => {
      const others = allPartitions ? partitionsOf(cluster, positionsOf(group, [])) : []
      return [name, positionsOf(group, others)]
    }),
  )
  const all = [...positions.values()].flat()
  const logs = await logsOf(calls, all, step())
  const counts = [...logs.values()].filter((log) => log instanceof RecordCount)
  const startOf = ({ offset }: StoredOffset) => offset ?? (allPartitions ? 0 : undefined)
  const finished = new Map<StoredOffset, readonly OffsetRun[]>()
  if (unit === 'records') {
    for (const position of all) {
      const [log, start] = [logs.get(placeOf(position)), startOf(position)]
      if (log instanceof RecordCount && start !== undefined && position.unfinished !== 0)
        log.want(start)
    }
    await countRecords(cluster, counts, calls.half())
    const deadline = calls.half()
    for (const [group, its] of positions) {
      for (const position of its) {
        const log = logs.get(placeOf(position))
        if (!(log instanceof RecordCount && isAmbiguous(position, log))) continue
        const runs = await finishedRuns(cluster, group, position, deadline)
        if (runs !== undefined) finished.set(position, runs)
      }
    }
  }

  return names.flatMap((group) => {
    const found = groups.get(group)
    if (found === undefined) return []
    const offsets: GroupOffset[] = []
    let isKnown = true
    for (const position of positions.get(group) ?? []) {
      const log = logs.get(placeOf(position))
      if (log instanceof ActorlogError) {
        fail(group, log)
        return []
      }
      const { topic, partition, failure } = position
      const exists = cluster.view.topic(topic)?.partitions[partition] !== undefined
      const start = failure === undefined ? startOf(position) : undefined
      if (exists && failure !== undefined && log !== undefined) onUnavailable?.(failure)
      if (exists && (failure !== undefined || (log === undefined && start !== undefined)))
        isKnown = false
      // A share group begins where its settings say, and only then has a start offset.
      const isUnread = start === undefined && log !== undefined && log.end > log.logStart
      if (isUnread && found.type !== 'share') isKnown = false
      const its = offsetOf(position, start, log, unit, finished.get(position))
      // By default a share group begins at the end, and so never gets these records.
      const mayBeSkipped = found.type === 'share' && its.committed === undefined && Boolean(its.lag)
      offsets.push(mayBeSkipped ? { ...its, isLagUpperBound: true } : its)
    }
    const { stored: _, ...described } = found
    const lag = offsets.reduce((sum, it) => sum + (it.lag ?? 0n), 0n)
    return { group, ...described, offsets, lag, ...(!isKnown && { isLagPartial: true }) }
  })
}

/** The stored offsets, then the assigned and the `other` partitions without one; sorted. */
function positionsOf(group: StoredGroup, others: readonly TopicPartition[]): StoredOffset[] {
  const positions = new Map(group.stored.map((it) => [placeOf(it), it]))
  for (const { topic, partition } of [...group.members.flatMap((it) => it.assignment), ...others]) {
    const position = { topic, partition, offset: undefined }
    if (!positions.has(placeOf(position))) positions.set(placeOf(position), position)
  }
  return [...positions.values()].sort((a, b) =>
    a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
  )
}

/** All partitions of the topics that these belong to. */
function partitionsOf(cluster: Cluster, some: readonly TopicPartition[]): TopicPartition[] {
  return [...new Set(some.map(({ topic }) => topic))].flatMap((topic) =>
    Array.from({ length: cluster.view.topic(topic)?.count ?? 0 }, (_, partition) => ({
      topic,
      partition,
    })),
  )
}

/** Leader by leader, so that one that fails hides only its own partitions. */
export async function logsOf(
  calls: Calls,
  positions: readonly TopicPartition[],
  deadline: Deadline,
): Promise<Logs> {
  const { cluster } = calls
  const logs: Logs = new Map()
  const partitions = [...new Map(positions.map((it) => [placeOf(it), it])).values()]
  if (calls.onUnavailable !== undefined) {
    const found = await fromLeaders(calls, partitions, (its, step) => logRanges(cluster, its, step))
    return new Map(found.map((log) => [placeOf(log), log]))
  }
  const byLeader = Map.groupBy(partitions, ({ topic, partition }) => {
    return cluster.view.topic(topic)?.partitions[partition]?.leader ?? -1
  })
  await Promise.all(
    [...byLeader.values()].map(async (its) => {
      try {
        for (const log of await logRanges(cluster, its, deadline)) logs.set(placeOf(log), log)
      } catch (error) {
        if (!(error instanceof ActorlogError)) throw error
        for (const partition of its) logs.set(placeOf(partition), error)
      }
    }),
  )
  return logs
}

/** A share group has finished some offsets after its start, and not all offsets there hold records. */
function isAmbiguous({ offset, unfinished = 0 }: StoredOffset, log: RecordCount): boolean {
  if (offset === undefined || unfinished === 0) return false
  const offsets = log.end - offset
  return unfinished < offsets && log.from(offset).count < offsets
}

function offsetOf(
  position: StoredOffset,
  start: number | undefined,
  log: RecordCount | undefined,
  unit: 'records' | 'offsets',
  finished: readonly OffsetRun[] = [],
): GroupOffset {
  const { topic, partition, offset, unfinished, metadata } = position
  const committed = offset === undefined ? undefined : BigInt(offset)
  const known = {
    topic,
    partition,
    committed,
    logEndOffset: log && BigInt(log.end),
    ...(metadata ? { metadata } : {}),
  }
  if (log === undefined || start === undefined) return { ...known, lag: undefined }
  if (unit === 'offsets')
    return { ...known, lag: BigInt(unfinished ?? Math.max(0, log.end - start)) }
  const { count, isExact } = log.from(start)
  const countFrom = (offset: number): number => log.from(Math.max(start, offset)).count
  const left = finished.reduce(
    (rest, { from, to }) => rest - countFrom(from) + countFrom(to),
    count,
  )
  const lag = Math.min(left, unfinished ?? left)
  const isBound = lag > 0 && (!isExact || (finished.length === 0 && isAmbiguous(position, log)))
  return { ...known, lag: BigInt(lag), ...(isBound ? { isLagUpperBound: true } : {}) }
}
