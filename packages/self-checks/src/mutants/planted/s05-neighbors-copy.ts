// A dead letter gets the first record of a batch, and not the record at its own offset.
import type { Mutant } from '../mutant.ts'

export const neighborsCopy: Mutant = {
  id: 'S05',
  class: 'easy',
  summary: 'a dead letter has the key and the value of another record',
  edits: [
    { in: 'share-groups/dead-letter-batch', find: 'cursor.offset < offset', put: 'false' },
    { in: 'share-groups/dead-letter-batch', find: 'cursor.offset === offset', put: 'true' },
  ],
}
