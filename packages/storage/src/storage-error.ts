// The only error that callers of this package must expect: the environment failed (disk full, I/O error, inconsistent
// files). Unless it is `isOfOneBatch`, the log is then offline; opening it again recovers it.

import { FileError } from '@actorlog/io-interfaces'

/** `code` is a system error code (ENOSPC, EIO, …) or one of our own: see `StorageErrorCode`. */
export class StorageError extends Error {
  override readonly name = 'StorageError'
  readonly code: string
  readonly folder: string

  constructor(code: StorageErrorCode | (string & {}), folder: string, options?: ErrorOptions) {
    super(`${folder}: ${code}`, options)
    this.code = code
    this.folder = folder
  }

  /** Only reads of the affected bytes fail; the log stays online. */
  get isOfOneBatch(): boolean {
    return ['CORRUPT', 'CANNOT_DECOMPRESS', 'RECORD_TOO_LARGE'].includes(this.code)
  }
}

/**
 * Codes that do not come from the system. `OFFLINE`: the log failed before. `INCONSISTENT_TOPIC_ID`: the
 * folder belongs to another topic. `CORRUPT`: a file is damaged. `SEGMENT_OFFSET_OVERFLOW`: a segment spans more
 * than 2^31 offsets, as only Kafka before 2.0 wrote them (KAFKA-6264). `OLD_MESSAGE_FORMAT`: it has messages from
 * before Kafka 0.11. `NUMBER_TOO_LARGE`: a valid batch has a timestamp or an id beyond 2^53. `CANNOT_DECOMPRESS`: a
 * batch's codec does not load on this machine, or it inflates beyond the limit. `LOST_WRITE`: bytes that were readable
 * at the start have gone before they could be written again. `RECORD_TOO_LARGE`: a compressed record exceeds
 * `max.decompressed.message.bytes`.
 */
export type StorageErrorCode =
  | 'CANNOT_DECOMPRESS'
  | 'CHANGED_BY_ANOTHER_PROCESS'
  | 'CORRUPT'
  | 'INCONSISTENT_TOPIC_ID'
  | 'LOST_WRITE'
  | 'NUMBER_TOO_LARGE'
  | 'OFFLINE'
  | 'OLD_MESSAGE_FORMAT'
  | 'RECORD_TOO_LARGE'
  | 'SEGMENT_OFFSET_OVERFLOW'

/** Converts a FileError into a StorageError of the log in `folder`; returns other errors unchanged. */
export function toStorageError(error: unknown, folder: string): unknown {
  if (!(error instanceof FileError)) return error
  return new StorageError(error.code, folder, { cause: error })
}
