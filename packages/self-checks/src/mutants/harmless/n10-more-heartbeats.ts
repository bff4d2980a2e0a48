// The controller announces its leadership to the voters more often.
import type { Mutant } from '../mutant.ts'

export const moreHeartbeats: Mutant = {
  id: 'N10',
  class: 'harmless',
  summary: 'the quorum leader sends BeginQuorumEpoch more often',
  edits: [
    {
      in: 'raft/roles',
      find: "replica.deadlines.set('beginQuorumEpoch', now + timeouts.fetchTimeoutMs / 2)",
      put: `replica.deadlines.set('beginQuorumEpoch', now + timeouts.fetchTimeoutMs / 3);`,
    },
  ],
}
