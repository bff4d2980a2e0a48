// A transaction stays open in one of its partitions.
import type { Mutant } from '../mutant.ts'

export const skippedMarker: Mutant = {
  id: 'T05',
  class: 'easy',
  summary: 'partition 2 of a topic gets no markers',
  edits: [
    {
      in: 'transactions/coordinator',
      find: 'end }) this.#writeMarkers(id, transaction.topics)',
      put: 'end }); this.#writeMarkers(id, transaction.topics.map((it) => ({ ...it, partitions: it.partitions.filter((index) => index !== 2) })));',
    },
  ],
}
