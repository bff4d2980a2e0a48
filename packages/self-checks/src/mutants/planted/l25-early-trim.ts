// The inbox is trimmed while a caller may still retry, and nothing else remembers what that caller has written.
import type { Mutant } from '../mutant.ts'

export const earlyTrim: Mutant = {
  id: 'L25',
  class: 'hard',
  summary: 'entities rely on the brokers to recognize a retry, though they trim their inbox',
  edits: [
    {
      in: 'entities/store/taken-batches',
      find: 'if (taken.runs.some(hasIt)) return true',
      put: '',
    },
  ],
}
