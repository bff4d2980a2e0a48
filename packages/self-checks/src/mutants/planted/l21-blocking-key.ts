// A processor reads no further record while one key is failing.
import type { Mutant } from '../mutant.ts'

export const blockingKey: Mutant = {
  id: 'L21',
  class: 'medium',
  summary: 'a key that fails stops its partition',
  edits: [
    {
      in: 'processors/partition/key-queues',
      find: 'this.#blocked.size >= BLOCKED_KEYS_MAX',
      put: '[...this.#blocked.values()].some(({ failure }) => failure !== undefined)',
    },
  ],
}
