// The quorum counts records that a power failure would take back.
import type { Mutant } from '../mutant.ts'

export const replyBeforeSync: Mutant = {
  id: 'B01',
  class: 'medium',
  summary: 'a voter acknowledges records when their sync has only begun',
  edits: [
    {
      in: 'actors/controller/metadata-log',
      find: `this.#files.syncInBackground([path], (error) => {`,
      put: `let failure;
this.#files.syncInBackground([path], (error) => { failure = error; });
((ended) => ended(failure))((error) => {`,
    },
  ],
}
