// The quorum's timeouts do not grow with slow responses: on slow links every election is given up before it is won.
import type { Mutant } from '../mutant.ts'

export const fixedTimeouts: Mutant = {
  id: 'Q14',
  class: 'medium',
  origin: 'actorlog 0.1.0',
  summary: 'the timeouts of the quorum ignore slow responses',
  edits: [
    {
      in: 'raft/round-trips',
      find: `if (ms > USUAL_MS && ms > this.#slowMs(id, now))`,
      put: `if (false)`,
    },
  ],
}
