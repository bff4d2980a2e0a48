// A transaction follows appends in their epoch, so the changelog takes its batch for one that it has.
import type { Mutant } from '../mutant.ts'

export const reusedEpoch: Mutant = {
  id: 'L23',
  class: 'medium',
  summary: 'a transaction of entities reuses the sequence numbers of appends',
  edits: [{ in: 'client/transactions/fenced-appender', find: 'this.isUsed = true', put: '' }],
}
