// The records of a transaction are committed, but not its offsets.
import type { Mutant } from '../mutant.ts'

export const droppedOffsets: Mutant = {
  id: 'T03',
  class: 'easy',
  summary: 'a commit marker drops the offsets of its transaction',
  edits: [
    {
      in: 'groups/27-write-txn-markers',
      find: 'const marker = { committed,',
      put: 'const marker = { committed: false,',
    },
  ],
}
