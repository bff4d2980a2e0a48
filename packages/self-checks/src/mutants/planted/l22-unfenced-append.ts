// A commit without a transaction carries no epoch, so the changelog takes it from an owner that was replaced.
import type { Mutant } from '../mutant.ts'

export const unfencedAppend: Mutant = {
  id: 'L22',
  class: 'medium',
  summary: 'a late write of an earlier owner reaches the changelog of entities',
  edits: [
    {
      in: 'client/transactions/fenced-appender',
      find: 'builder.build({ ...this.#identity, baseSequence: this.#sequence })',
      put: 'builder.build({})',
    },
  ],
}
