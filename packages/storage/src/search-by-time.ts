// Finds records by time: the time index narrows the search, batch headers identify the batch, and only that batch's
// records are read.

import { RecordBatch, RecordCursor } from '@actorlog/records'
import type { BatchScanner } from './batch-scanner.ts'
import type { LogPlace } from './format.ts'
import type { LogParts } from './log-parts.ts'
import type { TimestampedOffset } from './log-types.ts'
import { StorageError } from './storage-error.ts'
import { nextWithin, recordBytesMax, unreadable } from './unreadable.ts'

const SEARCH_BUFFER_BYTES = 64 * 1024

/** The first record at or after `logStartOffset` whose timestamp is `timestamp` or later. */
export function findFirstSince(
  { place, segments }: LogParts,
  { timestamp, logStartOffset }: { timestamp: number; logStartOffset: number },
): TimestampedOffset | undefined {
  const buffer = new Uint8Array(SEARCH_BUFFER_BYTES)
  for (const segment of segments) {
    if (segment.maxTimestamp < timestamp) continue
    const { offset } = segment.timeIndex.lookup(timestamp)
    const start = segment.offsetIndex.positionBelow(offset)
    const scanner = segment.scan(start, segment.sizeBytes, buffer)
    while (scanner.next()) {
      if (RecordBatch.maxTimestamp(scanner.bytes, scanner.at) < timestamp) continue
      if (RecordBatch.lastOffset(scanner.bytes, scanner.at) < logStartOffset) continue
      const found = findRecord(
        scanner,
        place,
        (cursor) => cursor.timestamp >= timestamp && cursor.offset >= logStartOffset,
      )
      if (found !== undefined) return found
    }
    // The record may lie after the corrupt batch.
    if (scanner.fault !== undefined) throw new StorageError('CORRUPT', place.folder)
  }
  return undefined
}

/** The first record with the log's largest timestamp; undefined when no record has one. */
export function findNewest({ place, segments }: LogParts): TimestampedOffset | undefined {
  let newest = segments.first
  for (const segment of segments) if (segment.maxTimestamp > newest.maxTimestamp) newest = segment
  const { maxTimestamp, offsetOfMaxTimestamp } = newest
  if (maxTimestamp < 0) return undefined
  const start = newest.offsetIndex.positionBelow(offsetOfMaxTimestamp)
  const scanner = newest.scan(start, newest.sizeBytes, new Uint8Array(SEARCH_BUFFER_BYTES))
  // By timestamp, not by offset: an earlier batch whose offsets are damaged must not hide the newest one.
  while (scanner.next()) {
    if (RecordBatch.maxTimestamp(scanner.bytes, scanner.at) !== maxTimestamp) continue
    return findRecord(scanner, place, (cursor) => cursor.timestamp === maxTimestamp)
  }
  throw new StorageError('CORRUPT', place.folder)
}

function findRecord(
  scanner: BatchScanner,
  place: LogPlace,
  wanted: (cursor: RecordCursor) => boolean,
): TimestampedOffset | undefined {
  scanner.loadWhole()
  const { at, bytes } = scanner
  const leaderEpoch = RecordBatch.partitionLeaderEpoch(bytes, at)
  const cursor = new RecordCursor()
  cursor.open(bytes, at)
  const bytesMax = recordBytesMax(bytes, at, place)
  while (nextWithin(cursor, bytesMax, place.folder)) {
    if (wanted(cursor)) return { timestamp: cursor.timestamp, offset: cursor.offset, leaderEpoch }
  }
  const isDamaged = cursor.fault !== undefined || !RecordBatch.crcMatches(bytes, at)
  if (isDamaged) throw unreadable(cursor, place.folder)
  return undefined
}
