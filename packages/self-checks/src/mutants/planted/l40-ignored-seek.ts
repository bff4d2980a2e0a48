// After a seek, a partition takes the id of a deleted topic from its fetch session, although the broker has refused it.
import type { Mutant } from '../mutant.ts'

export const ignoredSeek: Mutant = {
  id: 'L40',
  class: 'medium',
  summary: 'a seek into a topic that was created again is ignored under a fetch session',
  edits: [
    {
      in: 'client/consumer/fetch-exchange',
      find: 'asked.filter(isLeftOut)',
      put: 'asked',
    },
  ],
}
