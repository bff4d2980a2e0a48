// A restarted broker, which may have lost its last records, joins the in-sync set by the progress of its previous
// incarnation (KIP-903).
import type { Mutant } from '../mutant.ts'

export const rebornMember: Mutant = {
  id: 'A09',
  class: 'hard',
  origin: 'KAFKA-14617',
  summary: 'the controller ignores broker epochs in requests that change the ISR',
  edits: [
    {
      in: 'metadata/controller/partitions',
      find: 'return canLead(image, partition, member.brokerId) && isPresent',
      put: 'return canLead(image, partition, member.brokerId);',
    },
    {
      in: 'replication/partition-leader',
      find: 'broker.isEligible && remote.brokerEpoch === broker.brokerEpoch',
      put: 'broker.isEligible;',
    },
  ],
}
