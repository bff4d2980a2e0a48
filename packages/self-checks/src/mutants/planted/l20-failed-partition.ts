// After a rollback, one entity with a newer state stops all the others of its partition.
import type { Mutant } from '../mutant.ts'

export const failedPartition: Mutant = {
  id: 'L20',
  class: 'medium',
  summary: 'an entity that needs other code fails its partition',
  edits: [
    {
      in: 'entities/partition/failures',
      find: 'mail.heldSince = since',
      put: 'task.fail(cause);',
    },
  ],
}
