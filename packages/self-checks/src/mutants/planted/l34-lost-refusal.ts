// A replay may take a message that the handler had refused.
import type { Mutant } from '../mutant.ts'

export const lostRefusal: Mutant = {
  id: 'L34',
  class: 'medium',
  summary: 'a replay may take a message that the handler had refused',
  workloads: ['workflow-releases'],
  edits: [
    {
      in: 'workflows/replay/differences',
      find: 'if (stored.isRefused)',
      put: 'if (stored.isRefused) return []; if (false)',
    },
  ],
}
