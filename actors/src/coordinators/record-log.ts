// The batches of a coordinator's partition: the records of a decision become one batch, and fetched batches become
// records again, one by one.
import type { CoordinatorBytes } from '@actorlog/protocol/coordinator-frame'
import {
  BatchBuilder,
  codecOf,
  controlTypeOf,
  forEachBatch,
  RecordBatch,
  RecordCursor,
} from '@actorlog/records'
import type { LogReplay } from './coordinator-log.ts'

/** Enough for most decisions; the buffer grows when needed. */
const FEW_RECORDS_BYTES = 1024

/** One batch with all records of a decision, so that all are written or none. `codecId` is Kafka's. */
export function encodedBatch(
  records: readonly CoordinatorBytes[],
  { timestamp, codecId }: { readonly timestamp: number; readonly codecId: number },
): Uint8Array {
  const builder = new BatchBuilder(FEW_RECORDS_BYTES)
  for (const { key, value } of records) builder.append(timestamp, key, value)
  return builder.build({ codec: codecOf(codecId)?.name ?? 'none' })
}

/** `producerId` is -1 outside of a transaction. May throw MalformedError. */
type OnRecord = (bytes: CoordinatorBytes, offset: number, producerId: number) => void
type OnMarker = (producerId: number, committed: boolean) => void

/** Replays fetched bytes into a coordinator that is loading. */
export class RecordReplay implements LogReplay {
  /** Where to continue. */
  nextOffset = 0
  readonly #onRecord: OnRecord
  readonly #onMarker: OnMarker | undefined
  readonly #cursor = new RecordCursor()

  constructor(onRecord: OnRecord, onMarker?: OnMarker) {
    this.#onRecord = onRecord
    this.#onMarker = onMarker
  }

  /** Replays whole batches from `nextOffset` on; returns what is wrong with a damaged batch. */
  read(bytes: Uint8Array): string | undefined {
    let fault: string | undefined
    const end = forEachBatch(bytes, 0, bytes.length, (at) => {
      fault ??= this.#readBatch(bytes, at)
    })
    return fault ?? (typeof end === 'number' ? undefined : end.reason)
  }

  #readBatch(bytes: Uint8Array, at: number): string | undefined {
    const cursor = this.#cursor
    const isControl = RecordBatch.isControl(bytes, at)
    const writer = RecordBatch.producerId(bytes, at)
    const producerId = RecordBatch.isTransactional(bytes, at) ? writer : -1
    if (!cursor.open(bytes, at)) return cursor.fault
    while (cursor.next()) {
      if (cursor.offset < this.nextOffset) continue // A fetch may begin inside a batch.
      const key = cursor.key()
      const type = isControl ? controlTypeOf(key) : undefined
      if (type === 'commit' || type === 'abort') this.#onMarker?.(writer, type === 'commit')
      if (!isControl && key !== null)
        this.#onRecord({ key, value: cursor.value() }, cursor.offset, producerId)
    }
    // Compaction may have removed the last records of a batch, but not their offsets.
    this.nextOffset = Math.max(this.nextOffset, RecordBatch.nextOffset(bytes, at))
    return cursor.fault
  }
}
