// Writes and reads __transaction_state for its coordinator.
import { BatchBuilder, forEachBatch, RecordBatch, RecordCursor } from '@actorlog/records'
import {
  decodeTransactionRecord,
  encodeTransactionRecord,
  type TransactionRecord,
} from '@actorlog/transactions'
import type { LogReplay } from './coordinator-log.ts'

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
export class TransactionLogReader implements LogReplay {
  nextOffset = 0
  readonly #replay: (record: TransactionRecord) => void
  readonly #cursor = new RecordCursor()

  constructor(replay: (record: TransactionRecord) => void) {
    this.#replay = replay
  }

  read(bytes: Uint8Array): string | undefined {
    let fault: string | undefined
    const end = forEachBatch(bytes, 0, bytes.length, (at) => {
      fault ??= this.#readBatch(bytes, at)
    })
    return fault ?? (typeof end === 'number' ? undefined : end.reason)
  }

  #readBatch(bytes: Uint8Array, at: number): string | undefined {
    const cursor = this.#cursor
    if (!cursor.open(bytes, at)) return cursor.fault
    while (!RecordBatch.isControl(bytes, at) && cursor.next()) {
      const key = cursor.key()
      // A fetch may begin inside a batch.
      if (cursor.offset < this.nextOffset || key === null) continue
      const record = decodeTransactionRecord({ key, value: cursor.value() })
      if (record !== undefined) this.#replay(record)
    }
    // Compaction may have removed the last records of a batch, but not their offsets.
    this.nextOffset = Math.max(this.nextOffset, RecordBatch.nextOffset(bytes, at))
    return cursor.fault
  }
}
