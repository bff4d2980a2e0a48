// A replay may leave out calls of the journal.
import type { Mutant } from '../mutant.ts'

export const missingCall: Mutant = {
  id: 'L37',
  class: 'medium',
  summary: 'a replay may leave out calls of the journal',
  workloads: ['workflow-releases'],
  edits: [
    {
      in: 'workflows/replay/replay',
      find: '!it.entry?.accepted?.includes(signatureOf(it))',
      put: "it.kind !== 'call'",
    },
  ],
}
