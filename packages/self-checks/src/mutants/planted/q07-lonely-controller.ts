// A controller that is cut off from the majority never resigns: with a one-way cut, no other can take over.
import type { Mutant } from '../mutant.ts'

export const lonelyController: Mutant = {
  id: 'Q07',
  class: 'medium',
  origin: 'KAFKA-15489',
  summary: 'a controller that has lost its majority does not resign',
  edits: [
    {
      in: 'raft/quorum-epochs',
      find: "if (deadline > now) return replica.deadlines.set('checkQuorum', deadline)",
      put: `if (deadline > -1) return replica.deadlines.set('checkQuorum', Math.max(deadline, now + timeouts.fetchTimeoutMs));`,
    },
  ],
}
