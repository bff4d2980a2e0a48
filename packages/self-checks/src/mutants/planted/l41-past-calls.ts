// A replay makes the calls that new code has added to a part which the run has passed.
import type { Mutant } from '../mutant.ts'

export const pastCalls: Mutant = {
  id: 'L41',
  class: 'medium',
  summary: 'a replay makes the calls that new code has added to a part which the run has passed',
  workloads: ['workflow-releases'],
  edits: [
    {
      in: 'workflows/replay/fitting',
      find: 'hasWaited ? Number.POSITIVE_INFINITY : passed',
      put: '0',
    },
  ],
}
