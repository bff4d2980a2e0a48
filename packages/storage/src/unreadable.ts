// The error for a stored batch whose records cannot be read.
import type { RecordCursor } from '@actorlog/records'
import { StorageError } from './storage-error.ts'

/** `CORRUPT`, unless the batch may be sound: its codec does not load here, or it inflates beyond our limit. */
export function unreadable({ codecFault, fault }: RecordCursor, folder: string): StorageError {
  const isSound = codecFault === 'unavailable' || codecFault === 'too-large'
  const options = fault === undefined ? {} : { cause: new Error(fault) }
  return new StorageError(isSound ? 'CANNOT_DECOMPRESS' : 'CORRUPT', folder, options)
}
