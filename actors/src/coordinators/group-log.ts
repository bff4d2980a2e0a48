// Writes and reads __consumer_offsets for its coordinator: the records of a decision become one batch, and the contents
// of the partition become calls of a coordinator that is loading.
import {
  decodeGroupRecord,
  encodeGroupRecord,
  type GroupCoordinator,
  type GroupRecord,
} from '@actorlog/groups'
import { BatchBuilder, codecOf } from '@actorlog/records'
import { RecordReplay } from './record-log.ts'

/** Enough for most decisions; the buffer grows when needed. */
const FEW_RECORDS_BYTES = 1024

/**
 * One batch with all records of a decision, so that all are written or none. `codecId` is Kafka's. With a producer, the
 * batch belongs to its transaction.
 */
export function batchOf(
  records: readonly GroupRecord[],
  { timestamp, codecId }: { readonly timestamp: number; readonly codecId: number },
  producer?: { readonly producerId: number; readonly producerEpoch: number },
): Uint8Array {
  const builder = new BatchBuilder(FEW_RECORDS_BYTES)
  for (const record of records) {
    const { key, value } = encodeGroupRecord(record)
    builder.append(timestamp, key, value)
  }
  const codec = codecOf(codecId)?.name ?? 'none'
  if (producer === undefined) return builder.build({ codec })
  const { producerId, producerEpoch } = producer
  return builder.build({ codec, producerId, producerEpoch, baseSequence: 0, transactional: true })
}

/** The receiver of the records: a coordinator that is loading, or a stand-in. */
export type Loading = Pick<GroupCoordinator<unknown>, 'replay' | 'endTransaction'>

/** Replays fetched bytes into a coordinator that is loading. */
export class GroupLogReader extends RecordReplay {
  constructor(loading: Loading) {
    super(
      (bytes, offset, producerId) => {
        const record = decodeGroupRecord(bytes)
        if (record !== undefined) loading.replay(record, { offset, producerId })
      },
      (producerId, committed) => loading.endTransaction(producerId, committed),
    )
  }
}
