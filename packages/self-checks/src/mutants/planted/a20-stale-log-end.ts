// Records written between a response and the reader's next request are not noticed until the partition changes again.
import type { Mutant } from '../mutant.ts'

export const staleLogEnd: Mutant = {
  id: 'A20',
  class: 'medium',
  summary: 'a reader counts as caught up although the partition has changed since its response',
  edits: [
    {
      in: 'replication/fetch-session',
      find: 'entry.hasChanged = true entry.caughtUpOffset = -1',
      put: 'entry.hasChanged = true;',
    },
  ],
}
