// Behind another processor, the fastest of its partitions closes the windows, and the records of the others are late.
import type { Mutant } from '../mutant.ts'

export const ignoredUpstream: Mutant = {
  id: 'L18',
  class: 'medium',
  summary: 'event time is not carried from one processor to the next',
  edits: [
    {
      in: 'processors/time/source',
      find: 'this.declared?.times.time ?? this.streamTime.time',
      put: 'this.streamTime.time',
    },
  ],
}
