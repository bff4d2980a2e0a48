// Producers get an acks=all answer when only the leader has their records.
import type { Mutant } from '../mutant.ts'

export const earlyAnswer: Mutant = {
  id: 'A01',
  class: 'easy',
  summary: 'acks=all is acknowledged before any follower has the records',
  edits: [
    {
      in: 'replication/partition-leader',
      find: 'if (endOffset <= this.#highWatermark)',
      put: 'if (endOffset <= this.#endOffset)',
    },
  ],
}
