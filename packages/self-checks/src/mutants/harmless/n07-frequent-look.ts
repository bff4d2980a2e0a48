// Leaders check for lagging followers more often.
import type { Mutant } from '../mutant.ts'

export const frequentLook: Mutant = {
  id: 'N07',
  class: 'harmless',
  summary: 'leaders check for lagging followers more often',
  edits: [
    {
      in: 'actors/partition/isr-keeper',
      find: 'const DUE_AFTER_MS_MAX = 250',
      put: 'const DUE_AFTER_MS_MAX = 100;',
    },
  ],
}
