// The admin call that looks up offsets.

import { DATE_OR_INSTANT, type DateOrInstant, epochMsOf } from '@actorlog/io-interfaces'
import type { TopicPartition } from '../consumer/consumer.ts'
import { isRetriable } from '../retry.ts'
import type { Cluster } from '../wire/cluster.ts'
import { confirmLeaders } from '../wire/confirm-leaders.ts'
import { earliestTimestamp, latestTimestamp, leaderOffsets } from '../wire/leader-offsets.ts'
import type { Admin, ListedOffset } from './admin.ts'
import { invalid } from './arguments.ts'
import type { Calls } from './calls.ts'
import { lastRecordOffsets } from './last-records.ts'
import { fromLeaders } from './partial-results.ts'

/** An end of each log, the first record from a time on, or the first of the last records. */
export async function listOffsets(
  calls: Calls,
  partitions: readonly TopicPartition[],
  at: Parameters<Admin['listOffsets']>[1],
  options: NonNullable<Parameters<Admin['listOffsets']>[2]>,
): Promise<ListedOffset[]> {
  const { cluster } = calls
  const { isolation = 'read_uncommitted' } = options
  const isPartial = calls.onUnavailable !== undefined
  await calls.find(partitions)
  const lookUp = (timestamp: number) =>
    fromLeaders(calls, partitions, (its, deadline) =>
      leaderOffsets(cluster, its, { timestamp, deadline, isolation, skipLeaderless: isPartial }),
    )
  let early: ReturnType<typeof lookUp> | undefined
  if (options.confirmLeaders === true) {
    // Leaders are seldom replaced, so they are asked for their ends while the replicas confirm them.
    const before = leadersOf(cluster, partitions)
    if (at === 'latest' && !isPartial) early = lookUp(latestTimestamp)
    // If the answer is used, the error is thrown below.
    early?.catch(() => {})
    await (isPartial ? calls.step() : calls.deadline)
      .race(() => confirmLeaders(cluster, partitions))
      .catch((error: unknown) => {
        if (!(isPartial && isRetriable(error))) throw error
      })
    if (leadersOf(cluster, partitions) !== before) early = undefined
  }
  if (typeof at === 'object' && at !== null && 'last' in at) {
    if (!(Number.isSafeInteger(at.last) && at.last >= 0))
      throw invalid('listOffsets: last must be a number of records', at.last)
    // Reading may take long, so a quick request tells which leaders respond.
    const available = isPartial ? await lookUp(latestTimestamp) : partitions
    const found = await lastRecordOffsets(calls, available, at.last, isolation)
    return found.map(({ topic, partition, offset }) => {
      return { topic, partition, offset: BigInt(offset), timestamp: undefined, leaderEpoch: -1 }
    })
  }
  const found = await (early ?? lookUp(timestampFor(at)))
  return found.map(({ topic, partition, offset, timestamp, leaderEpoch }) => ({
    topic,
    partition,
    offset: offset < 0 ? undefined : BigInt(offset),
    timestamp: timestamp < 0 ? undefined : new Date(timestamp),
    leaderEpoch,
  }))
}

/** A text that changes when one of the partitions gets another leader in the view. */
function leadersOf({ view }: Cluster, partitions: readonly TopicPartition[]): string {
  const leaders = partitions.map(({ topic, partition }) => {
    const epoch = view.topic(topic)?.partitions[partition]?.leaderEpoch
    return `${view.leader(topic, partition)} ${epoch}`
  })
  return leaders.join()
}

function timestampFor(at: 'earliest' | 'latest' | DateOrInstant): number {
  if (at === 'earliest') return earliestTimestamp
  if (at === 'latest') return latestTimestamp
  const timestamp = epochMsOf(at) ?? Number.NaN
  // Kafka would take a time before 1970 for an end of the log.
  if (Number.isFinite(timestamp)) return Math.max(0, timestamp)
  throw invalid(`listOffsets: expected 'earliest', 'latest', { last }, ${DATE_OR_INSTANT}`, at)
}
