// Records written between a read and its answer are not noticed until the partition changes again.
import type { Mutant } from '../mutant.ts'

export const lostWakeUp: Mutant = {
  id: 'A07',
  class: 'medium',
  summary: 'a fetch session loses changes that arrive while a response is being sent',
  edits: [
    {
      in: 'replication/fetch-session',
      find: 'if (isUrgent(found) || isOutdated || entry.hasChanged)',
      put: 'if (isUrgent(found) || isOutdated)',
    },
  ],
}
