import { codec, topic } from 'actorlog'
import { entity, processor, RefusalError } from 'actorlog/actors'

const amounts = { key: codec.string, value: codec.json<number>() }
export const Transfers = topic('transfers', { ...amounts, partitions: 2 })
export const Turnover = topic('turnover', { ...amounts, partitions: 1 })

export const account = entity('account', {
  module: import.meta.url,
  state: () => ({ balance: 0 }),
  on: {
    credit: (s, n: number) => (s.balance += n),
    balance: (s) => s.balance,
    transfer(s, to: string, n: number): void {
      if (n > s.balance) throw new RefusalError('no funds')
      s.balance -= n
      this.entity(account, to).tell.credit(n)
      this.send(Transfers, { key: this.id, value: n })
    },
    payWeekly(_, to: string, n: number): void {
      this.every('7d', 'transfer', to, n)
    },
  },
})

export const turnover = processor('turnover', {
  module: import.meta.url,
  input: Transfers,
  state: () => ({ sum: 0 }),
  process(s, { key, value }) {
    s.sum += value
    this.send(Turnover, { key, value: s.sum })
  },
})
