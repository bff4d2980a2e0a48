// A step gets the result of a removed step of its name.
import type { Mutant } from '../mutant.ts'

export const unclearRemoval: Mutant = {
  id: 'L43',
  class: 'medium',
  summary: 'a step gets the result of a removed step of its name',
  workloads: ['workflow-releases'],
  edits: [{ in: 'workflows/replay/fitting', find: 'unclear === undefined', put: 'true' }],
}
