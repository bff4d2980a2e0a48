// A static member loses its place when its client closes its connections.
import type { Mutant } from '../mutant.ts'

export const removedStatic: Mutant = {
  id: 'F01',
  class: 'easy',
  summary: 'a static member is removed when its connections have closed',
  edits: [
    {
      in: 'groups/member-connections',
      find: 'group.members.get(memberId)?.instanceId === null',
      put: 'group.members.has(memberId)',
    },
  ],
}
