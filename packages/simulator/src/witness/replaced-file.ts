// What was true of a file at the moment when background work put it in the place of another.

import { type MemoryFiles, readWhole } from '@actorlog/io-interfaces'
import { forEachBatch, RecordBatch } from '@actorlog/records'
import type { ReplacedFile } from '@actorlog/simulator-checkers/invariants'

/** Compacted segments with their indexes, snapshots of the metadata, and checkpoints of offsets. */
const DRAFT = /\.cleaned$|\.checkpoint\.part$|-offset-checkpoint[^/]*\.tmp$/
const SEGMENT = '.log.cleaned'

/** Looks at a file that is about to be renamed; undefined if it is not the result of background work. */
export function draftAt(
  files: MemoryFiles,
  path: string,
): Pick<ReplacedFile, 'path' | 'isDurable' | 'endOffset'> | undefined {
  if (!DRAFT.test(path) || !files.exists(path)) return undefined
  const file = files.open(path, 'read')
  const { isSynced } = file
  file.close()
  const bytes = path.endsWith(SEGMENT) ? readWhole(files, path) : undefined
  let endOffset = 0
  if (bytes !== undefined)
    forEachBatch(bytes, 0, bytes.length, (at) => {
      endOffset = RecordBatch.nextOffset(bytes, at)
    })
  return { path, isDurable: isSynced, endOffset }
}
