// A member's old epoch is accepted for any partition, also one that has moved on.
import type { Mutant } from '../mutant.ts'

export const staleCommit: Mutant = {
  id: 'G04',
  class: 'medium',
  summary: 'a streams group accepts a commit for a task that the member has given up',
  edits: [{ in: 'groups/member-epochs', find: 'heldSince().every(isHeld)', put: 'true' }],
}
