import { actor } from 'actorlog/actors'

// Compiled, these lines are gone, so a position in the compiled code differs.
interface Order {
  readonly id: string
  readonly cents: number
}

export const till = actor('till', {
  module: import.meta.url,
  on: {
    pay(_: unknown, order: Order): void {
      throw new Error(`no money for ${order.id}`)
    },
  },
})
