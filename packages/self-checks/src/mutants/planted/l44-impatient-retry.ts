// A tell gets only three attempts, so an outage of a second makes it a dead letter.
import type { Mutant } from '../mutant.ts'

export const impatientRetry: Mutant = {
  id: 'L44',
  class: 'easy',
  summary: 'an entity gives a tell up during a short outage',
  edits: [{ in: 'entities/mailbox/retry-limits', find: 'hasTime ?', put: 'false ?' }],
}
