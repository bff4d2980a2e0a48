// Consumers read records that may still be lost.
import type { Mutant } from '../mutant.ts'

export const eagerReader: Mutant = {
  id: 'A13',
  class: 'easy',
  summary: 'consumers can read beyond the high watermark',
  edits: [
    {
      in: 'replication/read-bounds',
      find: 'return reader.readCommitted ? offsets.lastStableOffset : offsets.highWatermark',
      put: 'return reader.readCommitted ? offsets.lastStableOffset : offsets.endOffset;',
    },
  ],
}
