// A replay may send to another target.
import type { Mutant } from '../mutant.ts'

export const otherTarget: Mutant = {
  id: 'L30',
  class: 'medium',
  summary: 'a replay may send to another target',
  workloads: ['workflow-releases'],
  edits: [{ in: 'workflows/replay/differences', find: 'found !== stored', put: 'false' }],
}
