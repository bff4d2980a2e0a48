// Fewer batch positions are known without a search.
import type { Mutant } from '../mutant.ts'

export const fewShortcuts: Mutant = {
  id: 'N05',
  class: 'harmless',
  summary: 'fewer positions of recent batches are cached',
  edits: [
    {
      in: 'storage/recent-batches',
      find: 'const BATCHES = 64',
      put: 'const BATCHES = 2;',
    },
  ],
}
