// A new producer gets the epoch of the one before it, which is not fenced.
import type { Mutant } from '../mutant.ts'

export const sharedEpoch: Mutant = {
  id: 'T04',
  class: 'easy',
  summary: 'InitProducerId does not bump the epoch',
  edits: [
    {
      in: 'transactions/transitions',
      find: 'const bumped = { producerEpoch: current.producerEpoch + 1,',
      put: 'const bumped = { producerEpoch: current.producerEpoch,',
    },
  ],
}
