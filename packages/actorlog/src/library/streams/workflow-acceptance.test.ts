// A difference that is accepted before its release holds no run, and nothing else is accepted with it.
import t from 'tap'
import { workflow } from '../actors/index.ts'
import { type TestSystem, withSystem } from '../test/index.ts'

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
