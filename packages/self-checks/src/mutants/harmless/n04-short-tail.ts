// Less of the log is kept in memory, so more is read from files.
import type { Mutant } from '../mutant.ts'

export const shortTail: Mutant = {
  id: 'N04',
  class: 'harmless',
  summary: 'recent batches are evicted from memory sooner',
  edits: [
    {
      in: 'actors/partition/tail',
      find: 'const TAIL_BYTES_MAX = 16 * 1024 * 1024',
      put: 'const TAIL_BYTES_MAX = 4 * 1024;',
    },
  ],
}
