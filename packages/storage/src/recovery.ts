// After an unclean shutdown, checks every batch from the recovery point on, truncates the log at the first that is
// torn or corrupt, and rebuilds what can be derived from batches: indexes, epochs and producers.

import { RecordBatch } from '@actorlog/records'
import { type BatchScanner, SCAN_BUFFER_BYTES } from './batch-scanner.ts'
import { RELATIVE_OFFSET_MAX } from './format.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { LogParts } from './log-parts.ts'
import { beginsWithOldMessage } from './old-message.ts'
import type { CompletedTransaction } from './open-transactions.ts'
import type { Segment } from './segment.ts'
import { StorageError } from './storage-error.ts'

/** Scans of headers skip the bodies, so a small buffer reads the least. */
export const REPLAY_BUFFER_BYTES: number = 64 * 1024

/** Result of one segment's recovery. */
export interface RecoveredSegment {
  /** The offset after its last good batch. */
  readonly endOffset: number
  /** Bytes in the file after that batch, for the caller to truncate. */
  readonly bytesToCut: number
}

/**
 * Checks and indexes all batches of a segment; the producer state must end at its base offset. The records from
 * `rewriteFrom` on may have had a failed sync.
 */
export function recoverSegment(
  parts: LogParts,
  segment: Segment,
  { isGapless, rewriteFrom }: { readonly isGapless: boolean; readonly rewriteFrom: number },
): RecoveredSegment {
  const { epochs, place, producers } = parts
  const fileBytes = segment.sizeBytes
  let endOffset = segment.baseOffset
  let durableBytes = 0
  if (beginsWithOldMessage(segment)) throw new StorageError('OLD_MESSAGE_FORMAT', place.folder)
  segment.reset()
  const scanner = segment.scan(0, fileBytes, new Uint8Array(Math.min(SCAN_BUFFER_BYTES, fileBytes)))
  while (scanner.next()) {
    scanner.loadWhole()
    const { bytes, at } = scanner
    const baseOffset = RecordBatch.baseOffset(bytes, at)
    const lastOffset = RecordBatch.lastOffset(bytes, at)
    if (baseOffset < endOffset || lastOffset < baseOffset) break
    if (isGapless && baseOffset > endOffset) break
    // No checksum covers the base offset. It must be corrupt: not even compaction leaves a gap of this size.
    if (baseOffset - endOffset > RELATIVE_OFFSET_MAX) break
    if (!RecordBatch.crcMatches(bytes, at)) break
    if (lastOffset - segment.baseOffset > RELATIVE_OFFSET_MAX) {
      throw new StorageError('SEGMENT_OFFSET_OVERFLOW', place.folder)
    }
    segment.add(bytes, at)
    if (lastOffset < rewriteFrom) durableBytes = segment.sizeBytes
    learnEpoch(epochs, scanner)
    const completed = producers.append(bytes, at)
    if (completed !== undefined) endTransaction(parts, segment, completed)
    endOffset = lastOffset + 1
  }
  if (scanner.fault === 'number-too-large' && isSoundAt(segment, scanner.position)) {
    throw new StorageError('NUMBER_TOO_LARGE', place.folder)
  }
  const bytesToCut = fileBytes - segment.sizeBytes
  if (durableBytes < segment.sizeBytes)
    segment.unproven = { start: durableBytes, end: segment.sizeBytes }
  segment.written()
  segment.finish()
  producers.endOffset = endOffset
  return { endOffset, bytesToCut }
}

/**
 * Kafka may have accepted timestamps in nanoseconds, which exceed 2^53: a valid batch must not be truncated because
 * it cannot be read here. No log reaches offsets of that size: such an offset is corrupt, and no checksum covers it.
 */
function isSoundAt(segment: Segment, position: number): boolean {
  const header = new Uint8Array(RecordBatch.HEADER_BYTES)
  segment.read(header, position)
  if (!Number.isSafeInteger(RecordBatch.baseOffset(header, 0))) return false
  const bytes = new Uint8Array(RecordBatch.sizeBytes(header, 0))
  return segment.read(bytes, position) === bytes.length && RecordBatch.crcMatches(bytes, 0)
}

/** Reads the leader epochs of a segment from its batches, when the checkpoint is lost. */
export function relearnEpochs({ epochs }: LogParts, segment: Segment): void {
  const buffer = new Uint8Array(Math.min(REPLAY_BUFFER_BYTES, segment.sizeBytes))
  const scanner = segment.scan(0, segment.sizeBytes, buffer)
  while (scanner.next()) learnEpoch(epochs, scanner)
}

function learnEpoch(epochs: LeaderEpochs, { bytes, at }: BatchScanner): void {
  const epoch = RecordBatch.partitionLeaderEpoch(bytes, at)
  if (epoch > (epochs.latest ?? -1)) epochs.assign(epoch, RecordBatch.baseOffset(bytes, at))
}

/** Ends a transaction, so that it no longer holds readers back; an aborted one is indexed in its marker's segment. */
export function endTransaction(
  { producers: { transactions } }: LogParts,
  segment: Segment,
  completed: CompletedTransaction,
): void {
  const { aborted, firstOffset, lastOffset, producerId } = completed
  if (aborted) {
    // Computed as if this transaction were complete already: readers use it to end their search.
    const lastStableOffset = transactions.firstOffsetBeside(producerId) ?? lastOffset + 1
    segment.transactionIndex.append({ producerId, firstOffset, lastOffset, lastStableOffset })
  }
  transactions.complete(completed)
}

/**
 * Rebuilds the producer state at `endOffset` from the newest snapshot at or below it, and the batches after that.
 * Batches below the log start count too: Kafka ignores them here, and would take a late retry for a new batch.
 * Returns the number of batches read.
 */
export function rebuildProducers(
  parts: LogParts,
  endOffset: number,
  { timestamp }: { readonly timestamp: number },
): number {
  const { place, producers, segments, snapshots } = parts
  const { baseOffset } = segments.first
  snapshots.removeWhere((offset) => offset < baseOffset)
  const snapshot = snapshots.newestWhole(endOffset)
  const start = snapshot?.offset ?? baseOffset
  const expirationMs = place.config.producerIdExpirationMs
  producers.restore(start, snapshot?.entries ?? [], { timestamp, expirationMs })
  let count = 0
  for (let index = segments.indexOf(start); index < segments.count && start < endOffset; index++) {
    const segment = segments.at(index)
    if (segment.baseOffset >= endOffset) break
    count += replay(parts, segment, { start, end: endOffset })
  }
  producers.endOffset = endOffset
  return count
}

/** Applies the batches of a segment that lie in [start, end) to the producer state. */
function replay(
  { producers }: LogParts,
  segment: Segment,
  { start, end }: { start: number; end: number },
): number {
  const position = start <= segment.baseOffset ? 0 : segment.positionOf(start)
  const buffer = new Uint8Array(Math.min(REPLAY_BUFFER_BYTES, segment.sizeBytes))
  const scanner = segment.scan(position, segment.sizeBytes, buffer)
  let count = 0
  while (scanner.next()) {
    if (RecordBatch.baseOffset(scanner.bytes, scanner.at) >= end) break
    count++
    if (RecordBatch.producerId(scanner.bytes, scanner.at) < 0) continue
    if (RecordBatch.isControl(scanner.bytes, scanner.at)) scanner.loadWhole()
    const completed = producers.append(scanner.bytes, scanner.at)
    if (completed !== undefined) producers.transactions.complete(completed)
  }
  return count
}
