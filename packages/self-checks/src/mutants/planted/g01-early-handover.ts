// A consumer group gives a partition to its next owner without waiting for the previous one to give it up.
import type { Mutant } from '../mutant.ts'

export const earlyHandover: Mutant = {
  id: 'G01',
  class: 'easy',
  summary: 'a consumer group assigns a partition that another member still owns',
  edits: [
    {
      in: 'groups/consumer/reconcile',
      find: 'filter(missing, goal.isHeld)',
      put: 'filter(missing, () => false)',
    },
  ],
}
