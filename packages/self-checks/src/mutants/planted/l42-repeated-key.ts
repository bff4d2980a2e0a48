// A step gets the key of a call that an accepted release has removed.
import type { Mutant } from '../mutant.ts'

export const repeatedKey: Mutant = {
  id: 'L42',
  class: 'medium',
  summary: 'a step gets the key of a call that an accepted release has removed',
  workloads: ['workflow-releases'],
  edits: [{ in: 'workflows/function/calls', find: 'call.repeats === undefined', put: 'true' }],
}
