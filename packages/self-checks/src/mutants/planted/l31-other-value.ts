// A replay may send another value.
import type { Mutant } from '../mutant.ts'

export const otherValue: Mutant = {
  id: 'L31',
  class: 'medium',
  summary: 'a replay may send another value',
  workloads: ['workflow-releases'],
  edits: [
    {
      in: 'workflows/replay/differences',
      find: 'stored: entry.sent,',
      put: 'stored: undefined,',
    },
  ],
}
