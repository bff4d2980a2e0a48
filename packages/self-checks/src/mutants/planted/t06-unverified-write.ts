// A record that arrives after the end of its transaction opens another one.
import type { Mutant } from '../mutant.ts'

export const unverifiedWrite: Mutant = {
  id: 'T06',
  class: 'medium',
  origin: 'KIP-890',
  summary: 'partitions do not verify transactional writes',
  edits: [
    {
      in: 'actors/coordinators/transaction-settings',
      find: "return !verifyOnly || settings.flag('transaction.partition.verification.enable')",
      put: 'return !verifyOnly;',
    },
  ],
}
