// A processor continues at its stored offset, whichever topic that was taken from.
import type { Mutant } from '../mutant.ts'

export const skippedInput: Mutant = {
  id: 'L04',
  class: 'medium',
  summary: 'a processor skips the beginning of another input',
  edits: [
    {
      in: 'stateful-engine/engine/input/input-position',
      find: 'if (name !== undefined && name !== input.name) {',
      put: 'if (name !== undefined && name !== input.name) { return { from: offset, stored: now };',
    },
  ],
}
