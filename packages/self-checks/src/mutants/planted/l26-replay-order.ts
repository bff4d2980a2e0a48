// A replay gives the function its outcomes in the order of their calls, so a race can have another winner.
import type { Mutant } from '../mutant.ts'

export const replayOrder: Mutant = {
  id: 'L26',
  class: 'medium',
  summary: "a workflow's replay delivers the outcomes in the order of their calls",
  workloads: ['workflows'],
  edits: [
    {
      in: 'workflows/replay/replay',
      find: 'a.position - b.position',
      put: 'a.entry.number - b.entry.number',
    },
  ],
}
