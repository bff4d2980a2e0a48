// A record is archived after its first failed delivery.
import type { Mutant } from '../mutant.ts'

export const archivedRelease: Mutant = {
  id: 'S03',
  class: 'easy',
  summary: 'a share partition archives released records before the delivery limit',
  edits: [
    {
      in: 'share-groups/share-partition',
      find: 'range.deliveryCount >= settings.deliveryCountLimit',
      put: 'range.deliveryCount >= 1;',
    },
  ],
}
