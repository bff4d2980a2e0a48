// A member is removed as soon as its last connection closes.
import type { Mutant } from '../mutant.ts'

export const noGrace: Mutant = {
  id: 'F06',
  class: 'easy',
  summary: 'a disconnected member gets no time to come back',
  edits: [
    {
      in: 'groups/member-connections',
      find: 'DISCONNECTED_GRACE_MS = 1_000',
      put: 'DISCONNECTED_GRACE_MS = 100',
    },
  ],
}
