// A processor's table has the records of aborted transactions.
import type { Mutant } from '../mutant.ts'

export const uncommittedTable: Mutant = {
  id: 'L15',
  class: 'medium',
  summary: 'a processor looks up a value that was never committed',
  edits: [
    {
      in: 'processors/tables/table-log',
      find: 'prefetchBytes: PREFETCH_BYTES,',
      put: "prefetchBytes: PREFETCH_BYTES, isolation: 'read_uncommitted',",
    },
  ],
}
