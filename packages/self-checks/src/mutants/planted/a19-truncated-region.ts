// A response that waits for its socket reads the file after the log was cut.
import type { Mutant } from '../mutant.ts'

export const truncatedRegion: Mutant = {
  id: 'A19',
  class: 'medium',
  summary: 'a region is sent after its segment was truncated',
  origin: 'KAFKA-18723',
  edits: [
    {
      in: 'storage/segment',
      find: 'this.#detachRegions() this.#open().truncate(position)',
      put: 'this.#open().truncate(position);',
    },
  ],
}
