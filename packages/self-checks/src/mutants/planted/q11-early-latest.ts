// A new leader answers with the latest offset before its high watermark is valid: offsets go back (KIP-207).
import type { Mutant } from '../mutant.ts'

export const earlyLatest: Mutant = {
  id: 'Q11',
  class: 'easy',
  origin: 'KAFKA-2334',
  summary: 'a new leader answers ListOffsets before it knows the high watermark',
  edits: [
    {
      in: 'replication/list-offsets',
      find: 'return replicaId === CONSUMER_ID && replica.highWatermark < replica.epochStartOffset',
      put: 'return false;',
    },
  ],
}
