// Writes and reads __transaction_state for its coordinator.
import { BatchBuilder } from '@actorlog/records'
import {
  decodeTransactionRecord,
  encodeTransactionRecord,
  type TransactionRecord,
} from '@actorlog/transactions'
import { RecordReplay } from './record-log.ts'

/** Enough for most decisions; the buffer grows when needed. */
const FEW_RECORDS_BYTES = 512

/** One batch of these records. `featureLevel` is the cluster's `transaction.version`. */
export function transactionBatch(
  records: readonly TransactionRecord[],
  featureLevel: number,
  timestamp: number,
): Uint8Array {
  const builder = new BatchBuilder(FEW_RECORDS_BYTES)
  for (const record of records) {
    const { key, value } = encodeTransactionRecord(record, featureLevel)
    builder.append(timestamp, key, value)
  }
  return builder.build({ codec: 'none' })
}

/** Replays fetched bytes, record by record. */
export class TransactionLogReader extends RecordReplay {
  constructor(replay: (record: TransactionRecord) => void) {
    super((bytes) => {
      const record = decodeTransactionRecord(bytes)
      if (record !== undefined) replay(record)
    })
  }
}
