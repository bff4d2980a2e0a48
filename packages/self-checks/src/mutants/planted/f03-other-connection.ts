// A member with two connections is removed when the first of them closes.
import type { Mutant } from '../mutant.ts'

export const otherConnection: Mutant = {
  id: 'F03',
  class: 'easy',
  summary: 'a member is removed although another of its connections is open',
  edits: [
    {
      in: 'groups/member-connections',
      find: "member.state === 'connected' && member.connectionIds.size === 0",
      put: "member.state === 'connected'",
    },
  ],
}
