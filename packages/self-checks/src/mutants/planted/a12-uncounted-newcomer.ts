// The controller may already have accepted a larger in-sync set, but the high watermark does not wait for its new
// member.
import type { Mutant } from '../mutant.ts'

export const uncountedNewcomer: Mutant = {
  id: 'A12',
  class: 'hard',
  summary: 'the high watermark does not wait for replicas that are being added to the ISR',
  edits: [
    {
      in: 'replication/isr-state',
      find: 'if (proposed === undefined || proposed.length <= this.#committed.length)',
      put: 'if (proposed !== null)',
    },
    {
      in: 'replication/partition-leader',
      find: 'if (members.includes(remote.id) || this.#isAboutToJoin(remote, now))',
      put: 'if (members.includes(remote.id))',
    },
  ],
}
