// A handler's ask is applied once, however late the handler runs again. In virtual time.
import { entity, entityFailures } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const wallet = entity('wallet', {
  partitions: 1,
  state: () => ({ balance: 100 }),
  handlers: { balance: { readOnly: true } },
  on: {
    debit(state, amount: number, receiptBytes = 0) {
      state.balance -= amount
      return `${state.balance}`.padEnd(receiptBytes)
    },
    balance: (state) => state.balance,
  },
})

t.test('a dead letter that is sent again, at once and after its keys have expired', async (t) => {
  let isDown = true
  const answers: Record<string, string[]> = {}
  const mail = (id: string, answer: string) => {
    answers[id] = [...(answers[id] ?? []), answer.trim()]
    if (isDown) throw new Error('the mail server is down')
  }
  const payment = entity('payment', {
    partitions: 1,
    on: {
      async charge() {
        mail(this.id, await this.entity(wallet, this.id).ask.debit(30))
      },
    },
  })
  const order = entity('order', {
    partitions: 1,
    retry: { attempts: 3 },
    on: {
      async pay(_, receiptBytes = 0, idempotencyKey?: string) {
        const its = this.entity(wallet, this.id).with({ idempotencyKey })
        mail(this.id, await its.ask.debit(30, receiptBytes))
      },
      payLater() {
        this.after(1, 'pay')
      },
      async charge() {
        await this.entity(payment, this.id).ask.charge()
      },
    },
  })
  const ids = ['tell', 'timer', 'keyed', 'nested', 'large']
  await withSystem({ run: [wallet, payment, order] }, async ({ system, cluster, advance }) => {
    const balances = () => Promise.all(ids.map((id) => system.entity(wallet, id).ask.balance()))
    const retry = async () => {
      t.equal((await entityFailures.settle(cluster, 'order', 'retry', {})).deadLetters, 5)
      await advance('1m')
      t.strictSame(await balances(), [70, 70, 70, 70, 70])
    }
    await system.entity(order, 'tell').tell.pay()
    await system.entity(order, 'timer').tell.payLater()
    await system.entity(order, 'keyed').tell.pay(0, 'key')
    await system.entity(order, 'nested').tell.charge()
    await system.entity(order, 'large').tell.pay(200_000)
    await advance('1m')
    await retry()
    await advance('3d')
    isDown = false
    await retry()
    for (const id of ids) t.strictSame(answers[id], Array(id === 'large' ? 6 : 7).fill('70'), id)
    const { deadLetters } = await entityFailures.list(cluster, 'order', { limit: 9 })
    t.match(deadLetters, [{ id: 'large', error: /may have been applied/, args: [200_000] }])
    t.equal(deadLetters.length, 1, 'only an answer that was too large to keep is unknown')
  })()
})

t.test('attempts that outlast the keys, with reads that are answered anew', async (t) => {
  const order = entity('order', {
    partitions: 1,
    state: () => ({ isPaid: false }),
    retry: { attempts: Number.POSITIVE_INFINITY, backoff: '10h' },
    on: {
      async pay(state, receiptBytes: number) {
        await this.entity(wallet, this.id).ask.debit(30, receiptBytes)
        if ((await this.entity(wallet, 'gate').ask.balance()) > 0) throw new Error('closed')
        state.isPaid = true
      },
      isPaid: (state) => state.isPaid,
    },
  })
  await withSystem({ run: [wallet, order] }, async ({ system, advance }) => {
    await system.entity(order, 'small').tell.pay(0)
    await system.entity(order, 'large').tell.pay(200_000)
    await advance('3d')
    await system.entity(wallet, 'gate').ask.debit(100)
    await advance('1d')
    for (const id of ['small', 'large']) {
      t.equal(await system.entity(order, id).ask.isPaid(), true)
      t.equal(await system.entity(wallet, id).ask.balance(), 70)
    }
  })()
})

t.test(
  'an outer ask whose arguments vary, a key that is used again, an ask that never left',
  async (t) => {
    let isDown = true
    const payment = entity('payment', {
      partitions: 1,
      on: {
        async charge(_, _attempt: number) {
          await this.entity(wallet, this.id).ask.debit(30)
          throw new Error('the mail server is down')
        },
      },
    })
    const order = entity('order', {
      partitions: 1,
      retry: { attempts: 3 },
      on: {
        async charge() {
          await this.entity(payment, this.id).ask.charge(this.attempt)
        },
        async pay() {
          const debited = this.entity(wallet, this.id).ask.debit(30)
          if (this.id !== 'unsent') await debited
          if (isDown) throw new Error('the mail server is down')
          await debited
        },
      },
    })
    await withSystem({ run: [wallet, payment, order] }, async ({ system, cluster, advance }) => {
      const balances = () =>
        Promise.all(
          ['varying', 'keyed', 'unsent'].map((id) => system.entity(wallet, id).ask.balance()),
        )
      const keyed = system.entity(order, 'keyed').with({ idempotencyKey: 'key' })
      await system.entity(order, 'varying').tell.charge()
      await system.entity(order, 'unsent').tell.pay()
      for (let count = 0; count < 2; count++) {
        await keyed.tell.pay()
        await advance('1m')
      }
      t.strictSame(await balances(), [70, 70, 100])
      await advance('3d')
      isDown = false
      await entityFailures.settle(cluster, 'order', 'retry', {})
      await advance('1m')
      t.strictSame(await balances(), [70, 70, 70])
    })()
  },
)
