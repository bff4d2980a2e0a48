// The first example of the manual.
import { actor } from 'actorlog/actors'

export const counter = actor('counter', {
  module: import.meta.url,
  state: () => ({ n: 0n }),
  on: {
    add: (s, by) => {
      s.n += by
    },
    get: async (s) => s.n,
  },
})
