// Readers of committed records are not told which transactions were aborted.
import type { Mutant } from '../mutant.ts'

export const forgottenAbort: Mutant = {
  id: 'T01',
  class: 'easy',
  summary: 'fetch responses list no aborted transactions',
  edits: [
    {
      in: 'actors/partition/reading',
      find: 'log.abortedTransactions({ fromOffset: fetch.fetchOffset, toOffset: endOffset < 0 ? upTo : endOffset, })',
      put: '[]',
    },
  ],
}
