// A new leader takes the records that are stored as archiving for archived.
import type { Mutant } from '../mutant.ts'

export const forgottenDeadLetter: Mutant = {
  id: 'S04',
  class: 'easy',
  summary: 'the next leader of a share partition does not write the dead letters that are left',
  edits: [
    {
      in: 'share-groups/led-partition',
      find: 'this.deadLetters.add(unfinished)',
      put: 'this.deadLettersFinished(unfinished)',
    },
  ],
}
