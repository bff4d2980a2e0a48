// A share group waits for the session of a member whose process is gone.
import type { Mutant } from '../mutant.ts'

export const keptShareMember: Mutant = {
  id: 'F07',
  class: 'easy',
  summary: 'a share group does not remove a disconnected member',
  edits: [{ in: 'groups/member-connections', find: "case 'shareGroupHeartbeat':", put: '' }],
}
