// A streams group takes each member for a process of its own.
import type { Mutant } from '../mutant.ts'

export const secondCopy: Mutant = {
  id: 'G03',
  class: 'medium',
  summary: 'a streams group gives two threads of one process the same task',
  edits: [
    {
      in: 'groups/streams/reconcile',
      find: 'metadata.processId === member.metadata.processId',
      put: 'false',
    },
    {
      in: 'groups/streams/membership',
      find: 'processId: metadata.processId',
      put: 'processId: id',
    },
  ],
}
