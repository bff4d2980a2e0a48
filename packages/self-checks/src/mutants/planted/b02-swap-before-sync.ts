// A power failure leaves an empty segment in the place of the old ones.
import type { Mutant } from '../mutant.ts'

export const swapBeforeSync: Mutant = {
  id: 'B02',
  class: 'medium',
  summary: 'the cleaner swaps a segment in when its sync has only begun',
  edits: [
    {
      in: 'actors/cleaner/log-compactor',
      find: '(error) => void synced({ error, order }), )',
      put: `() => {});
synced({ error: undefined, order });`,
    },
  ],
}
