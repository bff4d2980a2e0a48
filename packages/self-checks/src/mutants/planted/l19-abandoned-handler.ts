// A clean stop commits at once, so the next owner runs the handlers again that were waiting for another service.
import type { Mutant } from '../mutant.ts'

export const abandonedHandler: Mutant = {
  id: 'L19',
  class: 'easy',
  summary: 'a stop does not wait for running handlers',
  edits: [
    {
      in: 'stateful-engine/engine/commit/commit-machine',
      find: 'now >= this.#at.stop ||',
      put: 'this.#at.stop !== NEVER ||',
    },
  ],
}
