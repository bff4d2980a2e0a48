// The first round of compaction removes tombstones: readers that come later never learn of the deletions.
import type { Mutant } from '../mutant.ts'

export const briefTombstone: Mutant = {
  id: 'A16',
  class: 'hard',
  summary: 'the first compaction removes tombstones, regardless of delete.retention.ms',
  edits: [
    {
      in: 'storage/compaction/batch-filter',
      find: 'if (cursor.valueSizeBytes < 0 && isDue)',
      put: 'if (cursor.valueSizeBytes < 0)',
    },
  ],
}
