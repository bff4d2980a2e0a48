// A broker that has expired a producer takes a later batch first, and the producer counts the earlier one as written.
import type { Mutant } from '../mutant.ts'

export const falseSuccess: Mutant = {
  id: 'L01',
  class: 'medium',
  summary: 'the producer infers a write from a later success',
  edits: [
    {
      in: 'client/producer/partition-queue',
      find: 'now - (this.#writtenAt ?? 0) > rememberedMs',
      put: 'false',
    },
    {
      in: 'client/producer/sender',
      find: 'else if (sequenceTrouble.has(errorCode) && this.#options.idempotent) {',
      put: 'else if (sequenceTrouble.has(errorCode) && this.#options.idempotent) { if (batch.laterWritten > 0) return this.#written(batch, -1, -1);',
    },
  ],
}
