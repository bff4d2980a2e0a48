// The second sync succeeds without writing anything, and a power failure takes the acknowledged records.
import type { Mutant } from '../mutant.ts'

export const syncAgain: Mutant = {
  id: 'B05',
  class: 'medium',
  summary: 'after a failed sync and a restart, records are only synced again, and acknowledged',
  edits: [{ in: 'storage/rewrite', find: 'segment.overwrite(batches, start)', put: '' }],
}
