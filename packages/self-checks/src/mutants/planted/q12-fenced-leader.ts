// With no replica in sync or eligible, the last leader is elected even if its broker is fenced.
import type { Mutant } from '../mutant.ts'

export const fencedLeader: Mutant = {
  id: 'Q12',
  class: 'easy',
  origin: 'KAFKA-19522',
  summary: 'a partition with an empty ISR is led by its last leader, even if that is fenced',
  edits: [
    {
      in: 'metadata/controller/leader-election',
      find: 'lastLeader !== undefined && candidates.isAcceptable(lastLeader)',
      put: 'lastLeader !== undefined',
    },
  ],
}
