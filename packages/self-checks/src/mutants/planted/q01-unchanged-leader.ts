// A follower only compares logs with a leader that is new to it, and misses epochs in between.
import type { Mutant } from '../mutant.ts'

export const unchangedLeader: Mutant = {
  id: 'Q01',
  class: 'medium',
  origin: 'KAFKA-7164',
  summary: 'a follower does not check for divergence in a new epoch of the same leader',
  edits: [
    {
      in: 'actors/node/replicas',
      find: 'const isNewEpoch = change.before?.leaderEpoch !== partition.leaderEpoch',
      put: 'const isNewEpoch = change.before === undefined;',
    },
    {
      in: 'actors/peers/replica-fetcher',
      find: 'this.#plan.want(key, followed, wanted(index, position, this.#options.partitionBytes))',
      put: `const isFirst = followed.isCompared !== true;
followed.isCompared = true;
const asked = isFirst ? position : { ...position, lastFetchedEpoch: -1 };
this.#plan.want(key, followed, wanted(index, asked, this.#options.partitionBytes));`,
    },
  ],
}
