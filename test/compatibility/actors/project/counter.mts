// The counter in TypeScript that Node can strip.
import { actor } from 'actorlog/actors'

export const counter = actor('counter', {
  module: import.meta.url,
  state: () => ({ n: 0n }),
  on: {
    add: (s, by: bigint) => {
      s.n += by
    },
    get: async (s) => s.n,
  },
})
