// A replay may refuse a message with another error.
import type { Mutant } from '../mutant.ts'

export const otherError: Mutant = {
  id: 'L39',
  class: 'medium',
  summary: 'a replay may refuse a message with another error',
  workloads: ['workflow-releases'],
  edits: [
    {
      in: 'workflows/replay/differences',
      find: 'stored.answer, found: errorDigestOf',
      put: 'undefined, found: errorDigestOf',
    },
  ],
}
