// A receive that has lost a race goes on taking signals, which nothing reads.
import type { Mutant } from '../mutant.ts'

export const lostReceive: Mutant = {
  id: 'L27',
  class: 'medium',
  summary: "a workflow's receive takes a signal after it has lost a race",
  workloads: ['workflows'],
  edits: [{ in: 'workflows/replay/open-entries', find: 'pauses && call.hasLost', put: 'false' }],
}
