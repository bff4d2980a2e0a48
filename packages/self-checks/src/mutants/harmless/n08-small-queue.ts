// The queue of pending appends is compacted more often.
import type { Mutant } from '../mutant.ts'

export const smallQueue: Mutant = {
  id: 'N08',
  class: 'harmless',
  summary: 'a queue is compacted sooner',
  edits: [
    {
      in: 'replication/waiting-appends',
      find: 'const TAKEN_MAX = 1024',
      put: 'const TAKEN_MAX = 2;',
    },
  ],
}
