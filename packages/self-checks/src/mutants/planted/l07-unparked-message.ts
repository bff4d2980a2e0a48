// The inbox's offset moves past a message that waits in memory, and the next owner never sees it.
import type { Mutant } from '../mutant.ts'

export const unparkedMessage: Mutant = {
  id: 'L07',
  class: 'medium',
  summary: 'messages that wait behind a slow handler are not stored',
  edits: [
    {
      in: 'entities/partition/entity-logic',
      find: 'mailboxes.park() takenBatches.flush()',
      put: 'takenBatches.flush();',
    },
  ],
}
