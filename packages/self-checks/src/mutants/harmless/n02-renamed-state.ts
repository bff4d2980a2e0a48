// An internal state gets a different name.
import type { Mutant } from '../mutant.ts'

export const renamedState: Mutant = {
  id: 'N02',
  class: 'harmless',
  summary: 'an internal state is renamed',
  edits: [
    {
      in: 'replication/isr-state',
      find: `if (this.#change !== 'ask again')`,
      put: `if (this.#change !== 'repeat')`,
    },
    {
      in: 'replication/isr-state',
      find: `GIVEN_UP.includes(errorCode) ? 'given up' : 'ask again'`,
      put: `GIVEN_UP.includes(errorCode) ? 'given up' : 'repeat'`,
    },
  ],
}
