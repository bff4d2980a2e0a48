// A call that repeats an idempotency key is handled again.
import type { Mutant } from '../mutant.ts'

export const forgottenKey: Mutant = {
  id: 'L06',
  class: 'easy',
  summary: 'an entity does not remember idempotency keys',
  edits: [
    {
      in: 'entities/partition/results',
      find: 'idempotency.remember(keyed, outcome, task.client.doors.clock.timestamp(), mail.sequence)',
      put: ';',
    },
  ],
}
