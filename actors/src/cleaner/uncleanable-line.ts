// The warning of a log that is not compacted any more.
import type { StorageError } from '@actorlog/storage'
import type { LogLine } from '@actorlog/telemetry'

/** No client gets an error, so only this line tells why the log grows. `limit` is `max.decompressed.message.bytes`. */
export function uncleanableLine(error: StorageError, limit: number, timestamp: number): LogLine {
  const why =
    error.code === 'RECORD_TOO_LARGE'
      ? `a compressed record has more than ${limit} bytes; raise max.decompressed.message.bytes`
      : `a batch cannot be read (${error.code})`
  return {
    timestamp,
    level: 'warn',
    component: 'actorlog.storage',
    event: 'compaction_stopped',
    message: `${error.folder} is not compacted any more: ${why}`,
    fields: {},
  }
}
