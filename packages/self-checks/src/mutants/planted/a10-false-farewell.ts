// When a leader resigns, pending acks=all requests are answered with success.
import type { Mutant } from '../mutant.ts'

export const falseFarewell: Mutant = {
  id: 'A10',
  class: 'easy',
  summary: 'a leader that steps down acknowledges appends that are not replicated',
  edits: [
    {
      in: 'replication/partition-leader',
      find: 'return this.#waiting.takeAll().map((waiter) => answer(waiter, errorCode))',
      put: 'return this.#waiting.takeAll().map((waiter) => answer(waiter, errorCodes.NONE));',
    },
  ],
}
