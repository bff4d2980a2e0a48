// A replica that was once in sync stays in sync, however long it has not fetched.
import type { Mutant } from '../mutant.ts'

export const loyalLeader: Mutant = {
  id: 'A04',
  class: 'medium',
  summary: 'lagging replicas are never removed from the ISR',
  edits: [
    {
      in: 'replication/partition-leader',
      find: 'const inSync = this.isr.filter((id) => !this.#isLagging(id, now))',
      put: 'const inSync = this.isr;',
    },
  ],
}
