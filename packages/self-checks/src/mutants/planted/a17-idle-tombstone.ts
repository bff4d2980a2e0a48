// Tombstones are ignored when keys are mapped. Nothing shows while they remain; once they expire, the deleted value is
// back.
import type { Mutant } from '../mutant.ts'

export const idleTombstone: Mutant = {
  id: 'A17',
  class: 'hard',
  summary: 'compaction removes an expired tombstone, but keeps the records that it deletes',
  edits: [
    {
      in: 'storage/compaction/dirty-keys',
      find: 'if (keySizeBytes < 0 || offset < this.#range.firstDirtyOffset)',
      put: 'if (keySizeBytes < 0 || cursor.valueSizeBytes < 0 || offset < this.#range.firstDirtyOffset)',
    },
  ],
}
