// Truncation at or beyond the end returns early, and leaves a leader epoch that contradicts the leader's.
import type { Mutant } from '../mutant.ts'

export const earlyTruncation: Mutant = {
  id: 'Q09',
  class: 'hard',
  origin: 'KAFKA-10706',
  summary: 'truncation at or beyond the log end keeps leader epochs that have no records',
  edits: [
    {
      in: 'storage/log-cuts',
      find: 'epochs.truncateFromEnd(end) epochs.save(end) return end',
      put: 'if (offset < this.#writer.endOffset) epochs.truncateFromEnd(end); epochs.save(end); return end;',
    },
  ],
}
