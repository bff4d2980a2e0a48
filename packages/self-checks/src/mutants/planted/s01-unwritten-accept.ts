// A share partition writes its start offset, but not the acknowledgements behind it.
import type { Mutant } from '../mutant.ts'

export const unwrittenAccept: Mutant = {
  id: 'S01',
  class: 'easy',
  summary: 'a share partition confirms acknowledgements that it does not store',
  edits: [
    {
      in: 'share-groups/led-partition',
      find: 'stateBatches: state.stateBatches',
      put: 'stateBatches: []',
    },
  ],
}
