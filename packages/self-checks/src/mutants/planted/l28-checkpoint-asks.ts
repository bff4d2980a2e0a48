// A step's asks after a checkpoint have the keys of those before it, and so get their answers.
import type { Mutant } from '../mutant.ts'

export const checkpointAsks: Mutant = {
  id: 'L28',
  class: 'medium',
  summary: "a step's asks after a checkpoint get the answers of those before it",
  workloads: ['workflows'],
  edits: [{ in: 'workflows/steps/step-attempt', find: 'serial === undefined', put: 'true' }],
}
