// A power failure takes back records that `flush.ms=0` has promised to keep.
import type { Mutant } from '../mutant.ts'

export const answerBeforeSync: Mutant = {
  id: 'B04',
  class: 'medium',
  summary: 'an append that must be synced is answered when its sync has only begun',
  edits: [{ in: 'actors/partition/flushing', find: 'this.#owedTo = endOffset', put: '' }],
}
