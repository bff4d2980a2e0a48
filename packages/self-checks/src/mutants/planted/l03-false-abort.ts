// The answer to a commit is lost, its retry is refused, and the caller hears that the transaction is aborted.
import type { Mutant } from '../mutant.ts'

export const falseAbort: Mutant = {
  id: 'L03',
  class: 'medium',
  summary: 'a commit that may have succeeded is reported as aborted',
  edits: [
    {
      in: 'client/transactions/kafka-transaction',
      find: 'return this.#commits.unanswered > 0 || this.#commits.hasDoubtfulAnswer',
      put: 'return false;',
    },
  ],
}
