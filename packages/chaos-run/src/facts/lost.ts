// Records that a broker acknowledged, or took with acks=0, and that are not in the log.
import { type FinalLog, recordAt } from '../tap/final-logs.ts'
import type { RecordSummary } from '../tap/record-summary.ts'
import { isAcknowledged, type Send } from '../tap/sends.ts'
import type { ApplicationEvidence } from './evidence.ts'

/** One lost record. */
export interface LostRecord {
  readonly atMs: number
  readonly send: Send
  readonly index: number
  readonly record: RecordSummary
}

/** Every record that was lost. Those of transactions are left to `expect`, since they may have been aborted. */
export function lostRecords({ history, logs }: ApplicationEvidence): readonly LostRecord[] {
  const digests = new Map<FinalLog, ReadonlySet<number>>()
  const isAbsent = (log: FinalLog, { digest }: RecordSummary): boolean => {
    if (log.isCompacted || log.startOffset > 0 || Number.isFinite(log.unknownFrom)) return false
    const stored = digests.get(log) ?? new Set(log.records.map((each) => each.digest))
    digests.set(log, stored)
    return !stored.has(digest)
  }
  return history.sends.all.flatMap((send) => {
    const log = logs.of(send)
    if (log === undefined || send.isTransactional) return []
    return send.records.flatMap((record, index) => {
      const isLost = send.acks === 0 ? isAbsent(log, record) : isReplaced(log, send, record, index)
      return isLost ? [{ atMs: send.atMs, send, index, record }] : []
    })
  })
}

function isReplaced(log: FinalLog, send: Send, record: RecordSummary, index: number): boolean {
  const { result } = send
  // A broker may acknowledge a duplicate without knowing its offset.
  if (result === undefined || !isAcknowledged(send) || result.baseOffset < 0) return false
  const offset = result.baseOffset + index
  if (offset < log.startOffset || offset >= log.unknownFrom) return false
  const stored = recordAt(log, offset)
  if (stored === undefined) return offset >= log.endOffset || !log.isCompacted
  if (stored.digest !== record.digest) return true
  // The retry of an idempotent producer may carry a new timestamp, and is acknowledged at the first offset.
  return !send.isIdempotent && !result.isLogAppendTime && stored.timestamp !== record.timestamp
}
