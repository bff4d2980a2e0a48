// Recovery accepts a torn batch at the end of a log in spite of its checksum.
import type { Mutant } from '../mutant.ts'

export const tornTail: Mutant = {
  id: 'A06',
  class: 'medium',
  summary: 'recovery keeps a torn batch at the end of a log',
  edits: [
    {
      in: 'storage/recovery',
      find: 'if (!RecordBatch.crcMatches(bytes, at)) break',
      put: '',
    },
  ],
}
