// Of several batches in flight, only the newest is recognized when all are retried.
import type { Mutant } from '../mutant.ts'

export const shortMemory: Mutant = {
  id: 'A11',
  class: 'medium',
  summary: 'a partition remembers only the last batch of each producer instead of five',
  edits: [
    {
      in: 'storage/producer-entry',
      find: 'const BATCHES_MAX = 5',
      put: 'const BATCHES_MAX = 1;',
    },
  ],
}
