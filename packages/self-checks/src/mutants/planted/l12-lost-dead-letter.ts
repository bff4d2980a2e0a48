// A tell that keeps failing is counted and reported, and written nowhere.
import type { Mutant } from '../mutant.ts'

export const lostDeadLetter: Mutant = {
  id: 'L12',
  class: 'easy',
  summary: 'an entity drops its dead letters',
  edits: [
    {
      in: 'entities/partition/outcomes',
      find: 'this.#task.send(namesOf(name).deadLetters,',
      put: 'void (',
    },
  ],
}
