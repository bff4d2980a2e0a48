// A `RefusalError` in the kinds that store their state. In virtual time.

import { RefusalError } from '@actorlog/runtime/actors'
import { actor, entity, processor, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const REFUSAL = { name: 'RefusalError', code: 'ACTOR_REFUSED', message: 'no funds' }
const DEAD_LETTER = { type: 'deadLetter', reason: 'refused', error: REFUSAL }

let calls = 0
function refuse(): never {
  calls++
  throw new RefusalError('no funds')
}
t.beforeEach(() => {
  calls = 0
})

const account = entity('account', {
  partitions: 1,
  state: () => ({ balance: 5 }),
  on: {
    debit(state, amount: number) {
      state.balance -= amount
      if (state.balance < 0) refuse()
    },
    debitWeekly(_, amount: number) {
      this.every('7d', 'debit', amount)
    },
    balance: (state) => state.balance,
  },
})

t.test("an entity's asker gets the refusal, and a tell or timer is not retried", async (t) => {
  await withSystem({ run: [account] }, async ({ system, advance, events }) => {
    const ada = system.entity(account, 'ada')
    const error = await ada.ask.debit(9).catch((error: unknown) => error)
    t.ok(error instanceof RefusalError)
    t.match(error, REFUSAL)
    await ada.tell.debit(9)
    await ada.ask.debitWeekly(9)
    await advance('15d')
    t.same([await ada.ask.balance(), calls], [5, 4])
    t.match(events, [DEAD_LETTER, DEAD_LETTER, DEAD_LETTER])
  })()
})

for (const hasApply of [true, false])
  t.test(`a durable actor ${hasApply ? 'with' : 'without'} apply keeps what it had`, async (t) => {
    const apply = (state: { balance: number }, amount: number) => {
      state.balance += amount
    }
    const ledger = actor('ledger', {
      journal: 'ledger',
      supervise: 'stop',
      state: () => ({ balance: 0 }),
      ...(hasApply && { apply }),
      on: {
        add(state, amount: number) {
          if (amount === 0) refuse()
          if (hasApply) this.persist(amount)
          else state.balance += amount
          return state.balance < 0 ? refuse() : state.balance
        },
      },
    })
    await withSystem({}, async ({ system, events }) => {
      const ref = await system.spawn(ledger, 'ada')
      const answers = await Promise.allSettled([5, 0, -9, 1].map((it) => ref.ask.add(it)))
      t.match(answers, [{ value: 5 }, { reason: REFUSAL }, { reason: REFUSAL }, { value: 6 }])
      await ref.tell.add(-9)
      t.equal(await ref.ask.add(1), 7)
      t.match(events, [DEAD_LETTER])
    })()
  })

t.test("a processor's refused record is a dead letter at once, and its key goes on", async (t) => {
  const sums: number[] = []
  const spending = processor('spending', {
    input: 'debits',
    state: () => ({ balance: 5 }),
    process(state, { value }) {
      state.balance -= Number(value)
      sums.push(state.balance < 0 ? refuse() : state.balance)
    },
  })
  await withSystem({}, async ({ system, cluster, advance, events }) => {
    await cluster.admin.createTopics([{ name: 'debits', partitions: 1 }])
    await system.run(spending)
    const producer = cluster.producer()
    for (const value of ['9', '2']) await producer.send('debits', { key: 'ada', value })
    await advance('1m')
    t.same([sums, calls], [[3], 1])
    t.match(events, [DEAD_LETTER])
  })()
})

t.test("a step's refusal reaches its function at once, and a handler's its asker", async (t) => {
  const order = workflow('order', {
    partitions: 1,
    async run() {
      this.on('change', refuse)
      const pay = this.step('pay', ({ entity }) => entity(account, 'ada').ask.debit(9))
      const isRefusal = await pay.catch((error: unknown) => error instanceof RefusalError)
      await this.receive('end')
      return isRefusal
    },
  })
  await withSystem({ run: [account, order] }, async ({ system, advance }) => {
    const run = system.workflow(order, 'o-1')
    await run.start()
    await advance('1m')
    t.equal(calls, 1)
    await t.rejects(run.ask('change'), REFUSAL)
    await run.signal('end')
    t.equal(await run.result(), true)
  })()
})
