// A replay may give another answer to an ask.
import type { Mutant } from '../mutant.ts'

export const otherAnswer: Mutant = {
  id: 'L32',
  class: 'medium',
  summary: 'a replay may give another answer to an ask',
  workloads: ['workflow-releases'],
  edits: [
    {
      in: 'workflows/replay/differences',
      find: 'stored.answer, found: digestOf',
      put: 'undefined, found: digestOf',
    },
  ],
}
