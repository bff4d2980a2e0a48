// Writes and reads __consumer_offsets for its coordinator: the records of a decision become one batch, and the contents
// of the partition become calls of a coordinator that is loading.
import {
  decodeGroupRecord,
  encodeGroupRecord,
  type GroupCoordinator,
  type GroupRecord,
} from '@actorlog/groups'
import {
  BatchBuilder,
  codecOf,
  controlTypeOf,
  forEachBatch,
  RecordBatch,
  RecordCursor,
} from '@actorlog/records'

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
export class GroupLogReader {
  /** Where to continue. */
  nextOffset = 0
  readonly #loading: Loading
  readonly #cursor = new RecordCursor()

  constructor(loading: Loading) {
    this.#loading = loading
  }

  /**
   * Replays whole batches from `nextOffset` on. Throws MalformedError for a record that only a later version
   * understands; returns what is wrong with a damaged batch.
   */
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
      if (isControl) this.#endTransaction(key, writer)
      else if (key !== null) this.#replay(key, producerId)
    }
    // Compaction may have removed the last records of a batch, but not their offsets.
    this.nextOffset = Math.max(this.nextOffset, RecordBatch.nextOffset(bytes, at))
    return cursor.fault
  }

  #replay(key: Uint8Array, producerId: number): void {
    const { offset } = this.#cursor
    const record = decodeGroupRecord({ key, value: this.#cursor.value() })
    if (record !== undefined) this.#loading.replay(record, { offset, producerId })
  }

  #endTransaction(key: Uint8Array | null, producerId: number): void {
    const type = controlTypeOf(key)
    if (type !== 'commit' && type !== 'abort') return
    this.#loading.endTransaction(producerId, type === 'commit')
  }
}
