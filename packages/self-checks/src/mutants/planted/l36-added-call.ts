// An added step may get the outcome of one with its name.
import type { Mutant } from '../mutant.ts'

export const addedCall: Mutant = {
  id: 'L36',
  class: 'medium',
  summary: 'an added step may get the outcome of one with its name',
  workloads: ['workflow-releases'],
  edits: [
    { in: 'workflows/replay/differences', find: 'entry.sent !== undefined', put: 'true' },
    // Or the step would still hold the run, as one that is added to its past.
    { in: 'workflows/replay/added-calls', find: "type === 'step' ||", put: '' },
  ],
}
