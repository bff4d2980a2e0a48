// The coordinator acknowledges an offset commit when only its own replica has it.
import type { Mutant } from '../mutant.ts'

export const lonelyCommit: Mutant = {
  id: 'A05',
  class: 'easy',
  summary: 'offset commits are acknowledged before they are replicated',
  edits: [
    {
      in: 'actors/coordinators/coordinator-log',
      find: 'acks: -1, timeoutMs,',
      put: 'acks: 1, timeoutMs,',
    },
  ],
}
