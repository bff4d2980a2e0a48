// A follower rejoins the in-sync set with everything committed, but without what the new leader had beyond that.
import type { Mutant } from '../mutant.ts'

export const earlyMember: Mutant = {
  id: 'A08',
  class: 'medium',
  origin: 'KAFKA-7128',
  summary: 'a follower joins the ISR before it has caught up to the start of the leader epoch',
  edits: [
    {
      in: 'replication/partition-leader',
      find: 'return endOffset >= this.#highWatermark && endOffset >= this.#options.epochStartOffset',
      put: 'return endOffset >= this.#highWatermark;',
    },
  ],
}
