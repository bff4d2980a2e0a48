// After the first request of a fetch session, the reader's leader epoch is no longer checked.
import type { Mutant } from '../mutant.ts'

export const forgetfulSession: Mutant = {
  id: 'Q13',
  class: 'easy',
  origin: 'KAFKA-9338',
  summary: 'fetch sessions drop the leader epoch, so consumers are never fenced',
  edits: [
    {
      in: 'actors/peers/fetch-plan',
      find: 'currentLeaderEpoch: want.currentLeaderEpoch,',
      put: 'currentLeaderEpoch: this.#options.mustNameAll ? want.currentLeaderEpoch : -1,',
    },
  ],
}
