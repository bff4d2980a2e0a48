// The answer to an older fetch truncates the log, although it has changed since.
import type { Mutant } from '../mutant.ts'

export const lateDivergence: Mutant = {
  id: 'Q02',
  class: 'hard',
  origin: 'KAFKA-18991',
  summary: 'a follower applies a diverging epoch that was computed before its log changed',
  edits: [
    {
      in: 'replication/partition-follower',
      find: 'if (answer.asked !== undefined && !isStillAt(answer.asked, log))',
      put: 'if (answer.asked === null && !isStillAt(answer.asked, log))',
    },
  ],
}
