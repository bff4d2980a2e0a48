// The types that entities infer; this file is only compiled.
import { expectTypeOf } from 'expect-type'
import { type EntityContext, entity, System } from './actors.ts'
import { Cluster } from './index.ts'

// Without any annotation.
const account = entity('account', {
  module: import.meta.url,
  state: () => ({ balance: 0 }),
  on: {
    credit: (s, n) => (s.balance += n),
    balance: (s) => s.balance,
    transfer(s, to, n) {
      if (n > s.balance) throw new Error('no funds')
      s.balance -= n
      this.entity(account, to).tell.credit(n)
      this.send('transfers', { key: this.id, value: `${n}` })
    },
    creditLater(_s, delay, n) {
      this.after(delay, 'credit', n)
    },
  },
})

const cart = entity('cart', {
  state: () => ({ items: 0 }),
  on: {
    add(s, count: number) {
      s.items += count
      this.timer('expiry').after('30d', 'clear')
      // @ts-expect-error an account has no such message
      this.entity(account, this.id).tell.debit(1)
      // @ts-expect-error the state has no such field
      s.total = 0
    },
    clear() {
      this.delete()
    },
    items: (s) => s.items,
    // A result that depends on the definition itself needs its type.
    async itemsOf(_s, other: string): Promise<number> {
      return await this.entity(cart, other).ask.items()
    },
  },
})

function remind(context: EntityContext): void {
  context.after('1h', 'anything', 1)
}

const order = entity('order', {
  state: () => ({ n: 0 }),
  retry: { if: (error) => error.status >= 500 },
  handlers: { add: { retry: { attempts: 10 } }, deadline: { readOnly: true } },
  on: {
    deadline() {
      return this.now + this.attempt
    },
    add(s, n: number) {
      s.n += n
    },
    later() {
      remind(this)
      this.after('1d', 'add', 5)
      // @ts-expect-error there is no such handler
      this.after('1d', 'ad', 5)
      // @ts-expect-error a string is no number
      this.every('1d', 'add', '5')
      // @ts-expect-error the argument is missing
      this.timer('named').after('1d', 'add')
      return this.after('1d', 'later').name
    },
  },
})

// @ts-expect-error there is no such handler
entity('misspelt', { on: { add() {} }, handlers: { ad: { readOnly: true } } })

export async function check(): Promise<void> {
  const system = await System.start({ cluster: await Cluster.connect('kafka:9092') })
  await system.run(account)
  await system.entity(account, 'ada').with({ idempotencyKey: 'req-17' }).ask.transfer('bob', 5)
  expectTypeOf(system.entity(account, 'ada').ask.balance()).toEqualTypeOf<Promise<number>>()
  expectTypeOf(system.entity(cart, 'a').ask.itemsOf('b')).toEqualTypeOf<Promise<number>>()
  expectTypeOf(system.entity(cart, 'a').tell.add(1)).toEqualTypeOf<Promise<void>>()
  expectTypeOf(system.entity(order, 'a').ask.deadline()).toEqualTypeOf<Promise<number>>()
  expectTypeOf(system.entity(order, 'a').ask.later()).toEqualTypeOf<Promise<string>>()
  // @ts-expect-error a string is no number
  system.entity(cart, 'a').tell.add('1')
}
