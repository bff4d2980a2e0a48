// A voter that crashes after voting can vote again in the same epoch.
import type { Mutant } from '../mutant.ts'

export const secondVote: Mutant = {
  id: 'A14',
  class: 'hard',
  summary: 'a voter grants its vote before writing it to disk',
  edits: [
    {
      in: 'raft/roles',
      find: "replica.votedId = candidate replica.votedDirectoryId = directoryId enter(replica, epoch, undefined, { name: 'unattached' }) replica.deadlines.set('election', electionTimeoutAt(replica)) replica.persist()",
      put: `replica.votedId = candidate;
replica.votedDirectoryId = directoryId;
enter(replica, epoch, undefined, { name: 'unattached' });
replica.deadlines.set('election', electionTimeoutAt(replica));`,
    },
  ],
}
