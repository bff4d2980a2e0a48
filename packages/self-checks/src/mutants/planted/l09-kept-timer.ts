// Cancelling ends only the timers that repeat.
import type { Mutant } from '../mutant.ts'

export const keptTimer: Mutant = {
  id: 'L09',
  class: 'easy',
  summary: 'a cancelled timer of an entity fires',
  edits: [
    {
      in: 'entities/store/timers',
      find: 'this.#remove(timerKey(id, name))',
      put: 'if (this.#get(timerKey(id, name))?.intervalMs !== null) this.#remove(timerKey(id, name));',
    },
  ],
}
