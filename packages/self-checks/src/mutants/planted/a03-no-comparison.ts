// The leader sends records from the requested offset on, even if the follower's log differs before it.
import type { Mutant } from '../mutant.ts'

export const noComparison: Mutant = {
  id: 'A03',
  class: 'easy',
  summary: 'a leader never checks whether the log of a follower has diverged',
  edits: [
    {
      in: 'replication/divergence',
      find: 'if (lastFetchedEpoch < 0) return SAME',
      put: 'if (lastFetchedEpoch < 0 || ownEnd.endOffset >= -1) return SAME;',
    },
  ],
}
