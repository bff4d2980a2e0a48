// Writes again what an earlier run may have failed to sync. Linux marks the pages of a failed sync as clean: they stay
// readable, and a second sync succeeds without writing them. After a restart nothing tells them from durable pages, so
// the batches beyond the recovery point are written again before a sync vouches for them. Segments whose sync has never
// begun are spared (`sync-marker.ts`).

import { sometimes } from '@actorlog/assert'
import { type Files, readWhole } from '@actorlog/io-interfaces'
import { intactBytes } from '@actorlog/records'
import type { LogParts } from './log-parts.ts'
import type { Segment } from './segment.ts'
import { StorageError } from './storage-error.ts'

/** So much is written again in one step, which takes a few milliseconds. */
export const REWRITE_BYTES: number = 4 * 1024 * 1024

/** The oldest segment with records below `upTo` that still has batches to write again. */
export function nextToRewrite(
  { segments }: LogParts,
  recoveryPoint: number,
  upTo: number,
): Segment | undefined {
  for (let index = segments.indexOf(recoveryPoint); index < segments.count; index++) {
    const segment = segments.at(index)
    if (segment.baseOffset >= upTo) break
    if (segment.unproven !== undefined) return segment
  }
  return undefined
}

/**
 * Writes the next unproven batches of a segment again, and returns their size. Throws LOST_WRITE if they are no longer
 * intact: the system may drop clean pages at any time, and recovery must then cut the log there.
 */
export function rewriteBatches({ place }: LogParts, segment: Segment): number {
  if (segment.unproven === undefined) return 0
  const { start, end } = segment.unproven
  const wantedBytes = Math.max(REWRITE_BYTES, segment.batchSizeAt(start))
  const buffer = new Uint8Array(Math.min(wantedBytes, end - start))
  const batches = buffer.subarray(0, intactBytes(buffer, segment.read(buffer, start)))
  if (batches.length === 0) throw new StorageError('LOST_WRITE', place.folder)
  segment.overwrite(batches, start)
  const next = start + batches.length
  segment.unproven = next < end ? { start: next, end } : undefined
  sometimes('recovery.rewritten')
  return batches.length
}

/** Writes a small file again as it is, and returns its content; undefined if it is missing. */
export function rewriteFile(files: Files, path: string): Uint8Array | undefined {
  const bytes = readWhole(files, path)
  if (bytes === undefined) return undefined
  const file = files.open(path, 'update')
  try {
    file.write(bytes, 0)
  } finally {
    file.close()
  }
  return bytes
}
