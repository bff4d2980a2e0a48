// Reads the errors of a response of any API, and puts one into it as Kafka would.
import { rewritten } from '@actorlog/chaos/faults'

/** What a partition has besides its error, in the responses of Produce, Fetch, Metadata and OffsetFetch. */
const FAILED = {
  baseOffset: -1,
  logStartOffset: -1,
  highWatermark: -1,
  lastStableOffset: -1,
  abortedTransactions: null,
  records: new Uint8Array(0),
  leaderId: -1,
  committedOffset: -1,
  committedLeaderEpoch: -1,
  metadata: '',
}

/** The error codes at every level of a response, without NONE. */
export function errorCodesIn(value: unknown): readonly number[] {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return []
  return Object.entries(value).flatMap(([name, field]) =>
    /errorCode$/i.test(name) && typeof field === 'number' && field !== 0
      ? field
      : errorCodesIn(field),
  )
}

/** The response with this error for each of its partitions; undefined if it has none. */
export function withPartitionError(response: unknown, errorCode: number): unknown {
  let count = 0
  const changed = ['partitions', 'partitionResponses'].reduce(
    (value, list) =>
      rewritten(list, (partition) => {
        count++
        return { ...partition, ...FAILED, errorCode }
      })(value),
    response,
  )
  return count === 0 ? undefined : changed
}
