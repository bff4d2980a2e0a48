// A durable actor, as the manual has it.
import { actor } from 'actorlog/actors'

export const account = actor('account', {
  module: import.meta.url,
  journal: 'accounts',
  snapshotEvery: 10,
  state: () => ({ balance: 0n }),
  apply: (state, event) => {
    state.balance += event.amount
  },
  on: {
    deposit(state, amount) {
      this.persist({ amount })
      return state.balance
    },
  },
})
