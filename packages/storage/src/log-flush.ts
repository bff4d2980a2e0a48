// Makes a log durable, by syncing only what has changed. A flush performs no sync itself: it names paths, step by step,
// so that the same steps serve a caller that blocks and one that syncs in the background.
//
//   write unproven batches again ─▶ segments, indexes, snapshots, topic id, draft of the epochs ─▶ rename the draft
//     ─▶ the folder ─▶ recovery point

import { type FileError, folderOf } from '@actorlog/io-interfaces'
import { PARTITION_METADATA } from './format.ts'
import type { LogParts } from './log-parts.ts'
import type { LogWriter } from './log-writer.ts'
import type { PendingSync } from './pending-sync.ts'
import { nextToRewrite, REWRITE_BYTES, rewriteBatches, rewriteFile } from './rewrite.ts'
import type { Segment } from './segment.ts'
import { StorageError } from './storage-error.ts'

/** A flush in progress. A log has one at a time. */
export interface LogFlush {
  /**
   * Returns the paths to sync next, or undefined when the flush is over; `error` is the outcome for the paths returned
   * before. Throws StorageError, and the log is then offline. If files were cut, dropped or moved meanwhile, the flush
   * ends without advancing the recovery point.
   */
  next(error?: FileError): readonly string[] | undefined
}

/** Each value is synced before the generator goes on. */
export type FlushSteps = Generator<readonly string[], void, void>

/** Makes everything below `upTo` durable. */
export function* flushSteps(parts: LogParts, writer: LogWriter, upTo: number): FlushSteps {
  const { segments } = parts
  const pending: PendingSync[] = []
  const sealed: Segment[] = []
  let reached = writer.recoveryPoint
  if (reached >= upTo) return
  yield* rewriteSteps(parts, writer, upTo)
  for (let index = segments.indexOf(reached); index < segments.count && reached < upTo; index++) {
    const segment = segments.at(index)
    pending.push(...recordSyncs(parts, segment))
    if (segment === segments.active) {
      reached = writer.endOffset
    } else {
      pending.push(...indexSyncs(parts, segment))
      sealed.push(segment)
      reached = segments.at(index + 1).baseOffset
    }
  }
  writer.flushingTo = reached
  yield* nameSteps(parts, writer, pending)
  for (const segment of sealed) segment.close()
  writer.recoveryPoint = reached
}

/** Makes all files durable, also those that recovery would rebuild: after a clean shutdown there is no recovery. */
export function* closeSteps(parts: LogParts, writer: LogWriter): FlushSteps {
  const { producers, segments, snapshots } = parts
  const { endOffset } = writer
  // If the files of a log without records were lost, it would be created again. But old index entries must not return.
  if (endOffset === 0 && segments.active.sizeBytes === 0)
    return yield* sync(segments.active.pendingIndexSyncs())
  yield* rewriteSteps(parts, writer, endOffset)
  segments.active.finish()
  snapshots.write(endOffset, producers.count, producers.entries())
  const pending: PendingSync[] = []
  for (const segment of segments)
    pending.push(...recordSyncs(parts, segment), ...indexSyncs(parts, segment))
  yield* nameSteps(parts, writer, pending)
  writer.recoveryPoint = endOffset
  parts.syncMarker.clear()
}

/** Syncs `files`, and what must be durable before the recovery point advances: names, topic id, epochs, snapshots. */
export function* nameSteps(
  parts: LogParts,
  writer: LogWriter,
  files: readonly PendingSync[] = [],
): FlushSteps {
  const { epochs, names, place, snapshots } = parts
  const newSnapshots = snapshots.pendingSyncs()
  const draft = epochs.draft(writer.endOffset)
  if (newSnapshots.length > 0) names.add()
  const identity = parts.isIdentitySynced ? [] : identitySyncs(parts)
  yield* sync([...files, ...newSnapshots, ...identity, ...(draft === undefined ? [] : [draft])])
  parts.isIdentitySynced = true
  if (draft !== undefined) names.add()
  yield* sync(names.pendingSyncs(place.folder))
  draft?.folderSynced()
}

/** Writes the unproven batches below `upTo` again. A sync after every few megabytes lets the thread serve others. */
function* rewriteSteps(parts: LogParts, writer: LogWriter, upTo: number): FlushSteps {
  let sizeBytes = 0
  for (;;) {
    const segment = nextToRewrite(parts, writer.recoveryPoint, upTo)
    if (segment === undefined) return
    if (sizeBytes >= REWRITE_BYTES) {
      sizeBytes = 0
      writer.flushingTo = writer.recoveryPoint
      yield [segment.logPath]
    }
    sizeBytes += rewriteBatches(parts, segment)
  }
}

/** The segment's log file, if it has changed. The marker is written first, in case the sync fails. */
function recordSyncs({ syncMarker }: LogParts, segment: Segment): PendingSync[] {
  const pending = segment.pendingSyncs()
  if (pending.length > 0) syncMarker.raise(segment)
  return pending
}

/** The first write of an index creates its file. */
function indexSyncs({ names }: LogParts, segment: Segment): PendingSync[] {
  const pending = segment.pendingIndexSyncs()
  if (pending.length > 0) names.add()
  return pending
}

/** The topic id, which an earlier run may have failed to sync, and the name of the log's folder. */
function identitySyncs({ parentNames, place }: LogParts): PendingSync[] {
  const path = `${place.folder}/${PARTITION_METADATA}`
  const text = rewriteFile(place.files, path)
  if (text?.includes(0) === true) throw new StorageError('LOST_WRITE', place.folder)
  const topicId = text === undefined ? [] : [{ path, synced: () => {} }]
  return [...topicId, ...parentNames.pendingSyncs(folderOf(place.folder))]
}

function* sync(pending: readonly PendingSync[]): FlushSteps {
  if (pending.length === 0) return
  yield pending.map(({ path }) => path)
  for (const { synced } of pending) synced()
}

/** Follows `steps` for as long as the files that they name stay the same. `next` throws the errors of files. */
export function flushOf(writer: LogWriter, steps: FlushSteps): LogFlush {
  const { revision } = writer
  return {
    next(error) {
      const isStale = writer.revision !== revision
      // A file that the log itself has dropped or moved is no failure of the disk. Any other error may mean lost bytes.
      if (error !== undefined && !(isStale && error.code === 'ENOENT')) throw error
      const step = isStale ? undefined : steps.next()
      if (step?.done === false) return step.value
      writer.flushingTo = undefined
      return undefined
    },
  }
}
