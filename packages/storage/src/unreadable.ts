// The errors for a stored batch whose records cannot be read.
import { RecordBatch, type RecordCursor } from '@actorlog/records'
import type { LogPlace } from './format.ts'
import { StorageError } from './storage-error.ts'

/** `CORRUPT`, unless the batch may be sound: its codec does not load here, or it inflates beyond our limit. */
export function unreadable({ codecFault, fault }: RecordCursor, folder: string): StorageError {
  const isSound = codecFault === 'unavailable' || codecFault === 'too-large'
  const options = fault === undefined ? {} : { cause: new Error(fault) }
  return new StorageError(isSound ? 'CANNOT_DECOMPRESS' : 'CORRUPT', folder, options)
}

/** The largest record that may be read in the batch at `at`. As in Kafka, only a compressed batch has a limit. */
export function recordBytesMax(bytes: Uint8Array, at: number, { config }: LogPlace): number {
  const limit = RecordBatch.codecId(bytes, at) === 0 ? undefined : config.inflatedRecordBytesMax
  return limit ?? Number.POSITIVE_INFINITY
}

/** Moves the cursor to the next record, and throws if that is larger than `bytesMax`. */
export function nextWithin(cursor: RecordCursor, bytesMax: number, folder: string): boolean {
  if (!cursor.next()) return false
  if (cursor.bodySizeBytes > bytesMax) throw new StorageError('RECORD_TOO_LARGE', folder)
  return true
}
