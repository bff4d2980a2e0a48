// Where a record belongs when it is sent again. The pages and `produce --resend` decide with these functions.

import { exactBytes } from './exact-bytes.ts'
import type { RecordView } from './views.ts'

type Placed = Pick<RecordView, 'topic' | 'partition' | 'headers'>

/** How the headers `topic` and `partition` of a dead letter begin, and whether its partition is digits or an int32. */
const ORIGIN_HEADERS = [
  ['dead-letter.', 'digits'],
  ['__dlq.errors.', 'digits'],
  ['__connect.errors.', 'digits'],
  ['__streams.errors.', 'digits'],
  ['kafka_dlt-original-', 'int32'],
  // Spring's @RetryableTopic.
  ['kafka_original-', 'int32'],
] as const

/** Where a dead letter comes from. Of several origins, the last header names the latest. */
export function originOf({
  headers,
}: Pick<Placed, 'headers'>): { topic: string; partition: number | undefined } | undefined {
  for (const { key, value: topic } of headers.toReversed()) {
    const [start, form] = ORIGIN_HEADERS.find(([it]) => key === `${it}topic`) ?? []
    if (start === undefined || typeof topic !== 'string') continue
    const partition = headers.findLast((it) => it.key === `${start}partition`)?.value ?? ''
    if (form === 'int32') return { topic, partition: int32In(exactBytes(partition)) }
    const isNumber = typeof partition === 'string' && /^\d{1,9}$/.test(partition)
    return { topic, partition: isNumber ? Number(partition) : undefined }
  }
  return undefined
}

/**
 * The partition that the record has had in `topic`; undefined if its key has to tell. The first producer may have had
 * another partitioner, and a key's records belong together.
 */
export function earlierPartition(record: Placed, topic: string): number | undefined {
  if (topic === record.topic) return record.partition
  const origin = originOf(record)
  return origin?.topic === topic ? origin.partition : undefined
}

function int32In(bytes: Uint8Array): number | undefined {
  const number = bytes.length === 4 ? new DataView(bytes.buffer).getInt32(0) : -1
  return number < 0 ? undefined : number
}
