// A caller takes a reply whose transaction is still open.
import type { Mutant } from '../mutant.ts'

export const uncommittedReply: Mutant = {
  id: 'L10',
  class: 'medium',
  summary: 'replies of entities are read before their commit',
  edits: [
    {
      in: 'entities/calls/caller',
      find: "isolation: 'read_committed'",
      put: "isolation: 'read_uncommitted'",
    },
  ],
}
