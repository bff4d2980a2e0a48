// A durable actor, as the manual has it, and what else the processes of kafka.mjs run.
import { actor } from 'actorlog/actors'

export { clickCounts } from '../../src/processors/click-counts.ts'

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

export const deposit = async (system, amount) =>
  (await system.spawn(account, 'ada')).ask.deposit(amount)
