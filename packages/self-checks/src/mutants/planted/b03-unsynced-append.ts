// A segment that was synced once is taken for unchanged, however much is appended to it.
import type { Mutant } from '../mutant.ts'

export const unsyncedAppend: Mutant = {
  id: 'B03',
  class: 'medium',
  summary: 'a changed segment is not synced, unless it is new or was cut',
  edits: [
    {
      in: 'storage/segment',
      find: 'if (!this.#logDirty && this.unsyncedBytes === 0)',
      put: 'if (!this.#logDirty)',
    },
  ],
}
