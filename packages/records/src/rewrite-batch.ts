// Rebuilds a batch that cannot be appended as it is: the topic requires another codec than the producer used, or the
// records' offsets have gaps that must not get into the log.
import { BatchBuilder } from './batch-builder.ts'
import { type CodecName, CodecUnavailableError } from './compression/codec.ts'
import { codecNamed, INFLATED_BYTES_MAX } from './compression/index.ts'
import { RecordCursor } from './record.ts'
import * as RecordBatch from './record-batch.ts'
import { BatchError } from './verdict.ts'

/** Compression of the new batch. */
export interface Packing {
  readonly codec: CodecName
  /** The codec's own scale; its default when left out. */
  readonly level?: number
  /** Limit for the decompressed size of the old batch. */
  readonly inflatedBytesMax?: number
}

/** The new batch, or why there is none; `errorCode` unless the records are invalid. */
export type Rewritten =
  | { readonly batch: Uint8Array; readonly fault?: undefined; readonly errorCode?: undefined }
  | { readonly batch?: undefined; readonly fault: string; readonly errorCode?: number }

/**
 * Copies the records into a new batch with the given codec, and renumbers their offsets from 0 without gaps. Producer,
 * sequence, epoch, timestamps and flags are unchanged.
 */
export function rewriteBatch(bytes: Uint8Array, at: number, packing: Packing): Rewritten {
  try {
    return rewritten(bytes, at, packing)
  } catch (error) {
    if (!(error instanceof CodecUnavailableError)) throw error
    return { fault: error.message, errorCode: BatchError.UNSUPPORTED_COMPRESSION_TYPE }
  }
}

function rewritten(bytes: Uint8Array, at: number, packing: Packing): Rewritten {
  const cursor = new RecordCursor()
  if (!cursor.open(bytes, at, packing.inflatedBytesMax ?? INFLATED_BYTES_MAX)) {
    const fault = cursor.fault ?? 'unreadable'
    return cursor.faultIsSize ? { fault, errorCode: BatchError.MESSAGE_TOO_LARGE } : { fault }
  }
  const size = RecordBatch.sizeBytes(bytes, at)
  const isCompressed = RecordBatch.codecId(bytes, at) !== 0
  const builder = new BatchBuilder(
    isCompressed ? cursor.bytes.length + size : size * 2,
    RecordBatch.baseTimestamp(bytes, at),
  )
  while (cursor.next()) {
    if (!cursor.hasWholeHeaders()) return { fault: 'a header is cut off' }
    builder.appendCopy(cursor)
  }
  if (cursor.fault !== undefined) return { fault: cursor.fault }
  if (builder.recordCount === 0) return { fault: 'no records' }
  const { codec, level } = packing
  return {
    batch: builder.build({
      codec,
      ...(level === undefined ? {} : { level }),
      baseOffset: RecordBatch.baseOffset(bytes, at),
      partitionLeaderEpoch: RecordBatch.partitionLeaderEpoch(bytes, at),
      producerId: RecordBatch.producerId(bytes, at),
      producerEpoch: RecordBatch.producerEpoch(bytes, at),
      baseSequence: RecordBatch.baseSequence(bytes, at),
      transactional: RecordBatch.isTransactional(bytes, at),
      control: RecordBatch.isControl(bytes, at),
      deleteHorizon: RecordBatch.hasDeleteHorizon(bytes, at),
      ...(RecordBatch.isLogAppendTime(bytes, at)
        ? { logAppendTime: RecordBatch.maxTimestamp(bytes, at) }
        : {}),
    }),
  }
}

/**
 * The codec that the topic requires for this batch, or undefined if the batch may stay as it is.
 * `compressionType` is the topic's `compression.type`.
 */
export function targetCodec(
  bytes: Uint8Array,
  at: number,
  compressionType: 'producer' | 'uncompressed' | Exclude<CodecName, 'none'>,
): CodecName | undefined {
  if (compressionType === 'producer') return undefined
  const wanted = compressionType === 'uncompressed' ? 'none' : compressionType
  return codecNamed(wanted).id === RecordBatch.codecId(bytes, at) ? undefined : wanted
}
