// After `keyBy`, the source that is furthest ahead closes the windows, so the records of the others are late.
import type { Mutant } from '../mutant.ts'

export const fastestSource: Mutant = {
  id: 'L14',
  class: 'medium',
  summary: 'the fastest partition of its input closes the windows of a processor',
  edits: [
    {
      in: 'processors/records/watermark',
      find: 'source.time = time',
      put: 'source.time = time; this.time = Math.max(this.time, time);',
    },
  ],
}
