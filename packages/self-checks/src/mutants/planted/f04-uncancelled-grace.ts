// A member that has closed its connection is removed although it has come back in time.
import type { Mutant } from '../mutant.ts'

export const uncancelledGrace: Mutant = {
  id: 'F04',
  class: 'easy',
  summary: 'the timer of a disconnected member is not cancelled by its return',
  edits: [
    {
      in: 'groups/member-connections',
      find: "if (member.state === 'leaving') this.#shard.cancelTimer(key)",
      put: '',
    },
  ],
}
