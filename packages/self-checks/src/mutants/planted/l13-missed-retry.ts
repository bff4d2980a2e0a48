// The pause after a failed tell ends, and its entity stays blocked.
import type { Mutant } from '../mutant.ts'

export const missedRetry: Mutant = {
  id: 'L13',
  class: 'easy',
  summary: 'an entity never retries a failed tell',
  edits: [{ in: 'entities/partition/failures', find: 'mailboxes.resume(due)', put: ';' }],
}
