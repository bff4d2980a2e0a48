import { entity } from 'actorlog/actors'

export const cart = entity('cart', {
  module: import.meta.url,
  partitions: 1,
  state: () => ({ items: 0 }),
  on: { add: (state) => ++state.items },
})
