// The end of one share session releases the records of all members.
import type { Mutant } from '../mutant.ts'

export const stolenLock: Mutant = {
  id: 'S02',
  class: 'easy',
  summary: 'a member that leaves a share group releases the locks of the others',
  edits: [{ in: 'share-groups/share-partition', find: 'range.memberId === memberId', put: 'true' }],
}
