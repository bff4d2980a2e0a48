// Commits do without a transaction although the brokers soon forget the epoch that fences a late one.
import type { Mutant } from '../mutant.ts'

export const forgottenFence: Mutant = {
  id: 'L24',
  class: 'medium',
  summary: 'entities rely on the epoch of a producer that the brokers forget',
  edits: [
    {
      in: 'stateful-engine/engine/commit/producer-expiry',
      find: 'const EXPIRY_MS_MIN = 3_600_000',
      put: 'const EXPIRY_MS_MIN = 0;',
    },
  ],
}
