// A comparison is written differently.
import type { Mutant } from '../mutant.ts'

export const otherArithmetic: Mutant = {
  id: 'N09',
  class: 'harmless',
  summary: 'an equivalent comparison',
  edits: [
    {
      in: 'replication/read-bounds',
      find: 'if (currentLeaderEpoch < 0 || currentLeaderEpoch === leaderEpoch)',
      put: 'if (leaderEpoch === currentLeaderEpoch || !(currentLeaderEpoch >= 0))',
    },
  ],
}
