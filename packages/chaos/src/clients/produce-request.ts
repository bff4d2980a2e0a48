// A Produce request with one batch for one partition, and what its errors mean.
import { errorCodes } from '@actorlog/protocol'
import type { ProduceRequestInput } from '@actorlog/protocol/client'
import type { Caller } from './caller.ts'

/** The first version that names topics by their ids. */
const IDS_SINCE = 13

/** With these errors, a broker has certainly appended nothing. */
export const SURELY_NOT: ReadonlySet<number> = new Set([
  errorCodes.CORRUPT_MESSAGE,
  errorCodes.LEADER_NOT_AVAILABLE,
  errorCodes.MESSAGE_TOO_LARGE,
  errorCodes.NOT_ENOUGH_REPLICAS,
  errorCodes.RECORD_LIST_TOO_LARGE,
  errorCodes.INVALID_REQUIRED_ACKS,
  errorCodes.UNSUPPORTED_VERSION,
  errorCodes.UNSUPPORTED_COMPRESSION_TYPE,
  errorCodes.INVALID_REQUEST,
  errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER,
  errorCodes.INVALID_PRODUCER_EPOCH,
  errorCodes.UNKNOWN_PRODUCER_ID,
  errorCodes.INVALID_RECORD,
  errorCodes.THROTTLING_QUOTA_EXCEEDED,
])

/** Builds the request body for any version. */
export function produceOf(
  caller: Caller,
  { topic, partition }: { readonly topic: string; readonly partition: number },
  options: { readonly acks: number; readonly timeoutMs: number },
  records: Uint8Array,
): (version: number) => ProduceRequestInput {
  const partitionData = [{ index: partition, records }]
  return (version) => {
    const isById = version >= IDS_SINCE
    const name = isById ? undefined : topic
    const topicId = isById ? caller.topicIdOf(topic) : undefined
    return { transactionalId: null, ...options, topicData: [{ name, topicId, partitionData }] }
  }
}
