// A broker that returns from a power failure is trusted to have all its records, as before KIP-966.
import type { Mutant } from '../mutant.ts'

export const forgetfulSurvivor: Mutant = {
  id: 'A15',
  class: 'hard',
  origin: 'KAFKA-15332',
  summary: 'the last replica in the ISR is elected again, even after an unclean shutdown',
  edits: [
    {
      in: 'metadata/controller/brokers',
      find: 'const isClean = existing !== undefined && existing.epoch === request.previousBrokerEpoch',
      put: 'const isClean = existing !== undefined;',
    },
  ],
}
