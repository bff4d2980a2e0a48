// A replay may draw more or fewer values.
import type { Mutant } from '../mutant.ts'

export const shiftedDraws: Mutant = {
  id: 'L35',
  class: 'medium',
  summary: 'a replay may draw more or fewer values',
  workloads: ['workflow-releases'],
  edits: [
    {
      in: 'workflows/replay/differences',
      find: 'before === count',
      put: 'true',
    },
  ],
}
