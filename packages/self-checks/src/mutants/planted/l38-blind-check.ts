// The check of a release looks only for calls that are missing.
import type { Mutant } from '../mutant.ts'

export const blindCheck: Mutant = {
  id: 'L38',
  class: 'medium',
  summary: 'the check of a release looks only for calls that are missing',
  workloads: ['workflow-releases'],
  edits: [
    {
      in: 'workflows/replay/findings',
      find: '= replayed.differences',
      put: "= replayed.differences.filter((it) => it.kind === 'call')",
    },
  ],
}
