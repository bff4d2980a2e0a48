// A follower that has all records does not learn of a new high watermark until the next record arrives.
import type { Mutant } from '../mutant.ts'

export const untoldWatermark: Mutant = {
  id: 'A18',
  class: 'easy',
  summary: 'a new high watermark alone does not complete a waiting fetch',
  edits: [
    {
      in: 'replication/fetch-session',
      find: 'entry.cachedHighWatermark !== found.highWatermark ||',
      put: '',
    },
  ],
}
