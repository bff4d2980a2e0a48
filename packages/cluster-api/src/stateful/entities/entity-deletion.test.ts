// Listing the ids of a kind, and deleting an entity from outside. In virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { entity } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

function cartOf(options = {}) {
  return entity('cart', {
    partitions: 3,
    retry: { attempts: Number.POSITIVE_INFINITY, backoff: '20s' },
    ...options,
    state: () => ({ items: [] as string[] }),
    on: {
      add(s, item: string) {
        this.send('added', { value: item })
        s.items.push(item)
      },
      remind() {
        this.after('1d', 'add', 'reminder')
      },
      slow: () => sleep(30_000),
      fail() {
        throw new Error('never')
      },
      drop(_, id: string, isFailing: boolean) {
        void this.entity(cart, id).delete()
        if (isFailing) throw new Error('undone')
      },
      items: (s) => s.items,
    },
  })
}
const cart = entity('cart', { partitions: 3, on: {} })
const newer = entity('cart', { partitions: 3, on: { refund() {} } })
const causes = (events: readonly { type: string; error?: unknown }[]) =>
  events.filter(({ type }) => type === 'deadLetter').map(({ error }) => String(error))

t.test('the ids come in order and in pages', async (t) => {
  const kind = cartOf()
  await withSystem({ run: [kind] }, async ({ system, advance }) => {
    const ids = ['é', '😀', ...Array.from({ length: 20 }, (_, at) => `c-${at}`)]
    for (const id of [...ids, 'gone']) await system.entity(kind, id).ask.add('tea')
    await system.entity(kind, 'gone').delete()
    await system.entity(kind, 'unchanged').ask.drop('nobody', false)
    await system.entity(kind, 'timer').ask.remind()
    await system.entity(kind, 'retrying').tell.fail()
    await system.entity(newer, 'held').tell.refund()
    await advance('1s')
    const pages: string[][] = []
    for (let after: string | undefined = ''; after !== undefined;) {
      const page = await system.entityIds(kind, { after, limit: 5 })
      pages.push(page.ids)
      after = page.next
    }
    t.same(pages.flat(), [...ids, 'timer', 'retrying', 'held'].sort())
    t.equal(pages.length, 5)
    t.same(await system.entityIds(kind, { prefix: 'c-1', after: 'c-17' }), {
      ids: ['c-18', 'c-19'],
      next: undefined,
    })
    await t.rejects(system.entityIds(kind, { limit: 0 }), /limit/)
    t.same((await system.entityIds(entity('unused', { on: {} }))).ids, [])
    await system.entity(kind, 'retrying').delete()
  })()
})

t.test('a deletion keeps its place among the messages, and ends the timers', async (t) => {
  const kind = cartOf()
  await withSystem({ run: [kind] }, async ({ system, advance, records, events }) => {
    const ada = system.entity(kind, 'ada').with({ timeout: '5m' })
    const { tell } = ada
    await Promise.all([
      tell.slow(),
      tell.add('before'),
      tell.remind(),
      ada.delete(),
      tell.add('after'),
    ])
    await advance('2d')
    t.same(await ada.ask.items(), ['after'])
    t.same(
      (await records('added')).map(({ value }) => value),
      ['before', 'after'],
    )
    t.same(causes(events), [])
    await t.rejects(system.entity(kind, 'bob').ask.drop('ada', true), /undone/)
    t.same(await ada.ask.items(), ['after'], "a handler's deletion is part of its commit")
    await system.entity(kind, 'bob').ask.drop('ada', false)
    t.same(await ada.ask.items(), [])
  })()
})

t.test('no earlier message blocks a deletion, also after a crash', async (t) => {
  const kind = cartOf()
  await withSystem({ run: [kind] }, async ({ system, advance, restart, events }) => {
    for (const first of ['retrying', 'held', 'running']) {
      const before = causes(events).length
      const ref = system.entity(kind, first).with({ timeout: '5m' })
      await ref.ask.add('tea')
      if (first === 'held') await system.entity(newer, first).tell.refund()
      else await (first === 'running' ? ref.tell.slow() : ref.tell.fail())
      await ref.tell.fail()
      await system.entity(newer, first).tell.refund()
      await sleep(1000)
      const deleted = ref.delete()
      await sleep(1000)
      if (first === 'running') await restart()
      await deleted
      t.match(
        causes(events).slice(before),
        Array(first === 'running' ? 2 : 3).fill(/was deleted/),
        first,
      )
    }
    t.same((await system.entityIds(kind)).ids, [])
    const count = causes(events).length
    await system.entity(kind, 'held').tell.fail()
    await advance('2m')
    t.equal(causes(events).length, count, 'a later message is retried as ever')
    await system.entity(kind, 'held').delete()
  })()
})

t.test('a state that this code cannot use is deleted without it', async (t) => {
  await withSystem({}, async ({ system }) => {
    const second = await system.run(cartOf({ version: 2 }))
    for (const id of ['ada', 'bob']) await system.entity(cartOf(), id).ask.add('tea')
    await second.close()
    const first = await system.run(cartOf({ version: 1 }))
    const asked = system.entity(cartOf(), 'ada').ask.items().catch(String)
    await sleep(1000)
    await system.entity(cart, 'ada').delete()
    t.match(await asked, /was deleted/)
    await first.close()
    await system.run(cartOf({ version: 3, migrate: () => t.fail('migrated') }))
    await system.entity(cart, 'bob').delete()
    t.same((await system.entityIds(cart)).ids, [])
  })()
})
