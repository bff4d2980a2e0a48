// Counts the records of whole topics, the way that a group's lag is counted.

import { placeOf } from '../consumer/assigned.ts'
import type { RecordRange, RecordTotal, TopicRecordCount } from './admin.ts'
import type { Calls } from './calls.ts'
import { logsOf } from './group-lag.ts'
import { countRecords, RecordCount } from './record-counts.ts'
import { finishedRuns } from './share-state.ts'
import { describeTopics } from './topic-calls.ts'

/** The topics in the order given. */
export async function countTopics(
  calls: Calls,
  names: readonly string[],
): Promise<TopicRecordCount[]> {
  const topics = await calls.deadline.race(() => describeTopics(calls, names, false))
  const places = topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition }) => ({ topic, partition })),
  )
  const logs = await logsOf(calls, places, calls.half())
  const counts = [...logs.values()].filter(
    (log): log is RecordCount => log instanceof RecordCount && log.logStart < log.end,
  )
  for (const count of counts) count.want(0)
  await countRecords(calls.cluster, counts, calls.half())
  return topics.map(({ name: topic, partitions: all }) => {
    const partitions = all.map(({ partition }) => {
      const log = logs.get(placeOf({ topic, partition }))
      if (!(log instanceof RecordCount)) return { records: undefined }
      if (log.logStart >= log.end) return { records: 0n }
      const { count, isExact } = log.from(0)
      return totalOf(BigInt(count), count > 0 && (!isExact || log.hasOpenTransaction))
    })
    return { topic, ...sumOf(partitions), partitions }
  })
}

/** The records in each range, in the order given. */
export async function countRanges(
  calls: Calls,
  ranges: readonly RecordRange[],
): Promise<RecordTotal[]> {
  await calls.find(ranges)
  const counts = ranges.map((it) => new RecordCount(it, Number(it.from), Number(it.to)))
  for (const count of counts) count.want(0)
  await countRecords(calls.cluster, counts, calls.half())
  return counts.map((log) => {
    const { count, isExact } = log.from(0)
    return totalOf(BigInt(count), count > 0 && (!isExact || log.hasOpenTransaction))
  })
}

/** The records in each range that the share group has accepted or given up, in the order given. */
export async function countFinished(
  calls: Calls,
  group: string,
  ranges: readonly RecordRange[],
): Promise<RecordTotal[]> {
  await calls.find(ranges)
  const counts = ranges.map((it) => new RecordCount(it, Number(it.from), Number(it.to)))
  const deadline = calls.half()
  const runs = await Promise.all(
    ranges.map((it) => finishedRuns(calls.cluster, group, it, deadline)),
  )
  for (const count of counts) count.want(0)
  await countRecords(calls.cluster, counts, calls.half())
  return counts.map((log, at) => {
    const inRuns = runs[at]?.map(({ from, to }) => log.from(from).count - log.from(to).count)
    if (inRuns === undefined) return { records: undefined }
    const count = inRuns.reduce((sum, it) => sum + it, 0)
    return totalOf(BigInt(count), count > 0 && !log.from(0).isExact)
  })
}

function sumOf(parts: readonly RecordTotal[]): RecordTotal {
  let sum = 0n
  for (const { records } of parts) {
    if (records === undefined) return { records }
    sum += records
  }
  return totalOf(
    sum,
    parts.some((it) => it.isRecordsUpperBound),
  )
}

function totalOf(records: bigint, isBound: boolean): RecordTotal {
  return isBound ? { records, isRecordsUpperBound: true } : { records }
}
