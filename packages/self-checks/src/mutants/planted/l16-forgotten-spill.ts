// A message is spilled while its entity is idle, and nothing brings it back.
import type { Mutant } from '../mutant.ts'

export const forgottenSpill: Mutant = {
  id: 'L16',
  class: 'medium',
  summary: 'an idle entity is not queued when its message is spilled',
  edits: [{ in: 'entities/mailbox/spilled-mail', find: 'if (queuesEntity)', put: 'if (false)' }],
}
