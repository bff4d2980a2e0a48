// A replay may refuse a message that the handler had taken.
import type { Mutant } from '../mutant.ts'

export const newRefusal: Mutant = {
  id: 'L33',
  class: 'medium',
  summary: 'a replay may refuse a message that the handler had taken',
  workloads: ['workflow-releases'],
  edits: [
    {
      in: 'workflows/replay/differences',
      find: 'if (!stored.isRefused)',
      put: 'if (false)',
    },
  ],
}
