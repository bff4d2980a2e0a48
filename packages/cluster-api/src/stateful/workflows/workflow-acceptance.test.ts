// A difference that is accepted before its release holds no run, and nothing else is accepted with it.

import { workflow } from '@actorlog/stateful-system'
import type { TestSystem } from '@actorlog/with-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const orderOf = (answer: (count: number) => unknown) =>
  workflow('order', {
    partitions: 3,
    async run() {
      this.on('where', answer)
      await this.receive('delivered')
    },
  })
type Order = ReturnType<typeof orderOf>

async function ask({ system }: TestSystem, order: Order, id: string, count = 1) {
  await system.workflow(order, id).start()
  return await system.workflow(order, id).ask('where', count)
}

async function accept({ system }: TestSystem, order: Parameters<typeof system.checkWorkflow>[0]) {
  const { differences } = await system.checkWorkflow(order)
  return await system.acceptWorkflow(order, [`${differences[0]?.id}`])
}

async function statuses({ system, advance }: TestSystem, order: Order, ids: string[]) {
  for (const id of ids) await system.workflow(order, id).signal('delivered')
  await advance('1m')
  return Promise.all(ids.map(async (id) => (await system.workflow(order, id).status()).status))
}

t.test('an added field is accepted while the old code runs, also for later asks', async (t) => {
  const old = orderOf(() => ({ place: 'depot' }))
  const next = orderOf(() => ({ place: 'depot', days: 2 }))
  await withSystem({ run: [old] }, async (test) => {
    const { system, restart, advance, events } = test
    for (const id of ['a', 'b']) await ask(test, old, id)
    const examples = [{ detail: "the field 'days': 2 in place of nothing" }]
    t.match(await system.checkWorkflow(next), { held: 2, differences: [{ count: 2, examples }] })
    t.match(await accept(test, next), { accepted: ['a', 'b'], refused: [], isTaken: true })
    t.match(await system.checkWorkflow(next), { held: 0, accepted: 2, differences: [] })
    await restart({ run: [old] })
    for (const id of ['a', 'c', 'd', 'e']) await ask(test, old, id)
    await advance('2d')
    await ask(test, old, 'late')
    t.match(await system.checkWorkflow(next), { accepted: 5, causes: [{ ids: ['late'] }] })
    await restart({ run: [next] })
    for (const id of ['a', 'b', 'c', 'd', 'e'])
      t.same(await ask(test, next, id), { place: 'depot', days: 2 })
    t.same(events, [])
    t.same((await system.workflow(next, 'b').status()).warnings, [])
    t.match((await system.workflow(next, 'c').status()).warnings, [/accepted for the whole/])
    t.match(await system.checkWorkflow(next), { held: 1, accepted: 0 })
  })()
})

t.test('only the chosen difference is accepted, with the values that were found', async (t) => {
  const totalOf = (weight: number, least = 0) =>
    orderOf((count) => ({ total: weight * count, isLarge: count > 5 + least }))
  const [old, next] = [totalOf(1), totalOf(2, 10)]
  await withSystem({ run: [old] }, async (test) => {
    const { system, restart } = test
    for (const id of ['a', 'b']) await ask(test, old, id)
    await ask(test, old, 'large', 9)
    t.match(await system.acceptWorkflow(next, ['none']), { accepted: [], unknown: ['none'] })
    t.match(await accept(test, next), { accepted: ['a', 'b'], refused: ['large'] })
    await ask(test, old, 'same', 1)
    await ask(test, old, 'other', 3)
    await restart({ run: [totalOf(3)] })
    t.same(await statuses(test, old, ['a']), ['held'], 'other code')
    await restart({ run: [next] })
    const ids = ['a', 'b', 'same', 'other', 'large']
    t.same(await statuses(test, next, ids), ['completed', 'completed', 'completed', 'held', 'held'])
    const { differences } = await system.checkWorkflow(next)
    await system.acceptWorkflow(
      next,
      differences.map(({ id }) => `${id}`),
    )
    t.same(await statuses(test, next, ['other', 'large']), ['completed', 'completed'], 'if held')
  })()
})

t.test('an acceptance for the next release leaves that of the running release', async (t) => {
  const [old, running, next] = [1, 2, 3].map((total) => orderOf(() => total)) as [
    Order,
    Order,
    Order,
  ]
  await withSystem({ run: [old] }, async (test) => {
    for (const id of ['a', 'b']) await ask(test, old, id)
    for (const release of [running, next]) await accept(test, release)
    for (const release of [running, next]) {
      await test.restart({ run: [release] })
      t.match(await test.system.checkWorkflow(release), { held: 0 })
      await test.system.workflow(old, 'a').signal('wake')
      await test.advance('1m')
    }
    t.same(await statuses(test, next, ['a', 'b']), ['completed', 'completed'])
  })()
})

t.test('a call that one release may skip holds other runs under the next release', async (t) => {
  const approvingFrom = (least: number) =>
    workflow('order', {
      partitions: 1,
      async run(total: number) {
        if (total >= least) await this.receive('approved')
        await this.receive('delivered')
      },
    })
  const old = approvingFrom(0)
  await withSystem({ run: [old] }, async (test) => {
    await test.system.workflow(old, 'small').start(5)
    await test.system.workflow(old, 'large').start(1_000_000)
    await test.advance('1m')
    t.match(await accept(test, approvingFrom(10)), { accepted: ['small'] })
    const check = await test.system.checkWorkflow(approvingFrom(Number.POSITIVE_INFINITY))
    t.same(
      check.causes.flatMap(({ ids }) => ids),
      ['large'],
    )
  })()
})

t.test('the name of a minified error is shown, and can be accepted', async (t) => {
  const buildOf = (name: string) =>
    orderOf(() => Promise.reject(Object.assign(new Error('tea'), { name })))
  const [old, next] = [buildOf('n'), buildOf('o')]
  await withSystem({ run: [old] }, async (test) => {
    await t.rejects(ask(test, old, 'a'))
    const examples = [{ run: 'a', detail: "the field 'name': o in place of n" }]
    t.match(await accept(test, next), { differences: [{ examples }] })
    await test.restart({ run: [next] })
    t.same(await statuses(test, next, ['a']), ['completed'])
  })()
})

t.test('an added send goes out only for new signals, through crashes', async (t) => {
  const paid: number[] = []
  const bonus = workflow('bonus', {
    partitions: 1,
    async run(month: number) {
      await this.step('pay', () => void paid.push(month))
    },
  })
  const memberOf = (hasBonus: boolean) =>
    workflow('member', {
      partitions: 1,
      async run() {
        this.on('renewed', (month: number) => {
          if (hasBonus) void this.workflow(bonus, `${this.id}/${month}`).start(month)
        })
        await this.receive('quit')
      },
    })
  const [old, next] = [memberOf(false), memberOf(true)]
  await withSystem({ run: [old, bonus], crashBetweenSteps: true }, async (test) => {
    const renew = async (...months: number[]) => {
      for (const month of months) await test.system.workflow(old, 'ada').signal('renewed', month)
      await test.advance('1h')
    }
    await test.system.workflow(old, 'ada').start()
    await renew(1, 2)
    const cause =
      "This code adds the send 'start' in the handler of the signal 'renewed', which the run has passed"
    t.match(await accept(test, next), { accepted: ['ada'], differences: [{ cause }] })
    await renew(3)
    await test.restart({ run: [next, bonus] })
    await renew(4, 5)
    t.same([[...new Set(paid)], test.events], [[4, 5], []])
  })()
})

t.test('a harmless difference has another id than a harmful one beside it', async (t) => {
  const old = orderOf((total) => ({ cart: { total } }))
  const next = orderOf((total) => ({ cart: { total: total > 30 ? 0 : total, currency: 'EUR' } }))
  const rounded = orderOf((total) => ({ cart: { total: total > 40 ? 0 : total * (1 + 2 ** -52) } }))
  await withSystem({ run: [old] }, async (test) => {
    for (const id of ['a', 'b', 'c', 'd']) await ask(test, old, id, 1)
    for (const total of [40, 50, 50]) await ask(test, old, 'd', total)
    const added = `the field 'cart.currency': "EUR" in place of nothing`
    t.match((await test.system.checkWorkflow(next)).differences, [
      { count: 4, pairs: 0, examples: [{ detail: added }] },
      {
        count: 1,
        pairs: 2,
        examples: [{ detail: `the field 'cart.total': 0 in place of 40; ${added}` }],
      },
    ])
    t.match((await test.system.checkWorkflow(rounded)).differences, [
      { count: 4, pairs: 2, examples: [{ detail: /within rounding error/ }] },
      { count: 1, pairs: 1, examples: [{ detail: /0 in place of 50$/ }] },
    ])
    t.match(await accept(test, next), { accepted: ['a', 'b', 'c'], refused: ['d'] })
    await ask(test, old, 'small', 7)
    await ask(test, old, 'large', 70)
    await test.restart({ run: [next] })
    const ids = ['a', 'small', 'd', 'large']
    t.same(await statuses(test, next, ids), ['completed', 'completed', 'held', 'held'])
  })()
})

t.test('an added field is covered for later asks at any depth, and nothing else is', async (t) => {
  const wide = (count: number, n: number) =>
    Object.fromEntries(Array.from({ length: count }, (_, at) => [`f${at}`, n]))
  const shapes: Record<string, (n: number, more: object, count: number) => unknown> = {
    nested: (n, more) => ({ cart: { n, at: new Date(0), ...more } }),
    items: (n, more, count) => ({ items: Array(count).fill({ n, ...more }) }),
    list: (n, more) => [{ n, ...more }],
    twenty: (n, more) => ({ ...wide(20, n), ...more }),
    wide: (n, more) => ({ ...wide(25, n), ...more }),
  }
  for (const [name, shape] of Object.entries(shapes)) {
    const old = orderOf((n) => shape(n, {}, n))
    const next = orderOf((n) => shape(n === 3 ? 0 : n, { days: n }, n))
    await withSystem({ run: [old] }, async (test) => {
      await ask(test, old, 'a', 1)
      await accept(test, next)
      await ask(test, old, 'b', 2)
      await ask(test, old, 'broken', 3)
      t.match(
        await test.system.checkWorkflow(next),
        { accepted: 2, held: 1, causes: [{ ids: ['broken'] }] },
        name,
      )
    })()
  }
})

t.test('a value that is not stored whole has an id of its own, which says so', async (t) => {
  const old = orderOf((n) => ({ cart: { note: 'x'.repeat(n) } }))
  const next = orderOf((n) => ({ cart: { note: 'x'.repeat(n), days: 2 } }))
  await withSystem({ run: [old] }, async (test) => {
    for (const [id, n] of Object.entries({ a: 1, b: 2, long: 5000 })) await ask(test, old, id, n)
    t.match((await test.system.checkWorkflow(next)).differences, [
      { count: 2 },
      { count: 1, examples: [{ run: 'long', detail: /too little is stored/ }] },
    ])
    t.match(await accept(test, next), { accepted: ['a', 'b'] })
  })()
})

t.test('a second start behind a step of each item is one difference, also later', async (t) => {
  const started: string[] = []
  const mail = workflow('mail', {
    partitions: 1,
    async run() {
      await this.step('send', () => void started.push(this.id))
    },
  })
  const memberOf = (hasBonus: boolean) =>
    workflow('member', {
      partitions: 1,
      async run() {
        this.on('renewed', async (month: number) => {
          await this.step(`book ${month}`, () => {})
          void this.workflow(mail, `receipt ${month}`).start()
          if (hasBonus) void this.workflow(mail, `bonus ${month}`).start()
        })
        await this.receive('quit')
      },
    })
  const [old, next] = [memberOf(false), memberOf(true)]
  await withSystem({ run: [old, mail] }, async (test) => {
    const renew = async (month: number) => {
      await test.system.workflow(old, 'ada').signal('renewed', month)
      await test.advance('1h')
    }
    await test.system.workflow(old, 'ada').start()
    for (const month of [1, 2]) await renew(month)
    const cause = /adds the send 'start' after a step in the handler of the signal 'renewed'/
    t.match(await accept(test, next), { accepted: ['ada'], differences: [{ cause }] })
    await renew(3)
    for (const month of [4, 5]) {
      await test.restart({ run: [next, mail] })
      await renew(month)
    }
    const receipts = [1, 2, 3, 4, 5].map((month) => `receipt ${month}`)
    t.same([started.sort(), test.events], [['bonus 4', 'bonus 5', ...receipts], []])
  })()
})
