// A transaction commits in some of its partitions and aborts in the others.
import type { Mutant } from '../mutant.ts'

export const dividedOutcome: Mutant = {
  id: 'T02',
  class: 'easy',
  summary: 'only the first leader of a transaction gets commit markers',
  edits: [
    {
      in: 'actors/coordinators/marker-requests',
      find: '{ markers: [{ ...marker, topics }] }',
      put: '{ markers: [{ ...marker, topics, transactionResult: transactionResult && this.byLeader.size === 0 }] }',
    },
  ],
}
