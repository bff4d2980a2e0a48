// A guard that is certain of a mistake fails the call before its commit. It fails no right program, and no replay.
// biome-ignore-all lint/suspicious/noExplicitAny: these programs are wrong on purpose.
import { rejects } from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { topic } from '@actorlog/client'
import { actor, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { codec } from '../../schemas/codec.ts'
import { Processing, until } from '../fixtures/processing.ts'
import { type Program, STORED_KINDS, shopOf } from '../fixtures/stored-kinds.ts'

const FAILED = 'ACTOR_INVALID_STATE'

const processing = await Processing.start()
const { cluster } = processing
const system = await processing.system()
const { emitWarning } = process
process.emitWarning = () => {}
t.teardown(async () => {
  await system.close()
  await cluster.close()
  process.emitWarning = emitWarning
})

/** 'reset' assigns a constant, and 'now …' also adds an item in the same call. */
function resetting(): NonNullable<Program['add']> {
  const EMPTY = { items: [] }
  return (state, item) => {
    if (item === 'reset' || item.startsWith('now')) Object.assign(state, EMPTY)
    if (item !== 'reset' && item !== 'look') state.items.push(item)
  }
}

for (const kind of STORED_KINDS) {
  const open = (program: Program) => shopOf(processing, system, kind, program)

  for (const awaits of kind === 'events' ? [false] : [false, true])
    t.test(`${kind}: no later call gives Bob the item of Ada; awaits: ${awaits}`, async (t) => {
      const add = resetting()
      await using shop = await open({
        add: awaits ? (state, item) => setImmediate().then(() => add(state, item)) : add,
      })
      // Only `apply` runs a second time, which shows the mistake at once.
      t.same(await shop.add('ada', 'now tea'), kind === 'events' ? FAILED : ['now tea'])
      for (const item of ['now milk', 'now milk', 'reset'])
        t.equal(await shop.add('bob', item), FAILED)
      t.same(await shop.add('bob', 'milk'), ['milk'])
    })

  t.test(`${kind}: a state that already holds the constant does not get the item`, async (t) => {
    await using shop = await open({ add: resetting() })
    for (const id of ['ada', 'bob']) await shop.add(id, 'reset')
    // A state that was read back has a copy.
    t.match(`${await shop.add('ada', 'tea')}`, /^(tea|ACTOR_INVALID_STATE)$/)
    for (const _ of [1, 2]) t.notMatch(`${await shop.add('bob', 'look')}`, /tea/)
  })

  t.test(`${kind}: a state does not get a constant that another has changed`, async (t) => {
    await using shop = await open({ add: resetting() })
    for (const item of ['reset', 'tea']) await shop.add('ada', item)
    t.same(await shop.add('bob', 'reset'), kind === 'entity' ? [] : FAILED)
  })

  if (kind === 'events') continue

  t.test(`${kind}: states may hold an object that other code reloads`, async (t) => {
    const rates = { vat: 7 }
    await using shop = await open({
      add(state, item) {
        state['rates'] = rates
        state.items = [`${item} ${rates.vat}`]
      },
    })
    for (const id of ['ada', 'bob', 'eve', 'ada']) {
      rates.vat++
      t.same(await shop.add(id, 'tea'), [`tea ${rates.vat}`])
    }
  })

  t.test(`${kind}: a state may hold what the program keeps for its key`, async (t) => {
    const lists: Record<string, string[]> = { ada: [], bob: [] }
    await using shop = await open({
      add(state, id) {
        state.items = lists[id] ?? []
        state.items.push(id)
      },
    })
    for (const count of [1, 2, 3])
      for (const id of ['ada', 'bob']) t.same(await shop.add(id, id), Array(count).fill(id))
  })

  t.test(`${kind}: a result that looks like a state fails nothing`, async (t) => {
    await using shop = await open({ add: async (_, item) => ({ items: [item] }) })
    t.same(await shop.add('ada', 'tea'), [])
  })
}

t.test('an entity may store a constant that is reloaded while its call awaits', async (t) => {
  const rates = { vat: 7 }
  await using shop = await shopOf(processing, system, 'entity', {
    async add(state, item) {
      await setImmediate()
      if (item === 'reload') rates.vat++
      Object.assign(state, { rates, items: [item] })
    },
  })
  for (const id of ['ada', 'bob']) await shop.add(id, 'tea')
  t.same(await shop.add('eve', 'reload'), ['reload'])
})

t.test('a processor stores no key with the change that failed for another', async (t) => {
  const input = topic('batch', { key: codec.string, value: codec.string, partitions: 1 })
  await cluster.admin.createTopics(input)
  const calls = ['bob reset', 'ada reset', 'ada tea', 'eve milk'].map((it) => it.split(' '))
  await processing.producer.sendAll(
    input,
    calls.map(([key = '', value = '']) => ({ key, value })),
  )
  const add = resetting()
  await using job = await system.run(
    processor('batch', {
      input,
      state: () => ({ items: [] as string[] }),
      process: (state, { value }) => void add(state, value),
    }),
  )
  await until(() => job.get('eve'))
  t.match(processing.errorsOf('batch')[0], /share one array/)
  // On a busy machine, the time slice ends and commits Bob's empty list before Ada's first record.
  t.same((await job.get('bob'))?.items ?? [], [])
  t.same(await job.get('eve'), { items: ['milk'] })
})

let ledgers = 0
const inPlace = (state: any, event: any) => void Object.assign(state, event)

/** Its message runs the function with that name. */
function ledger(apply: any, on: object = {}, rows = 0, name = `ledger-${++ledgers}`): any {
  return actor(name, {
    journal: 'ledgers',
    state: () => ({ n: 0, list: Array(rows).fill(0) }),
    apply,
    on: {
      set(_, n: number) {
        this.persist({ n })
      },
      get: (state) => state.n,
      ...on,
    },
  })
}

async function restarted(ref: any, definition: any): Promise<any> {
  await system.stop(ref)
  return await system.spawn(definition, 'a')
}

t.test("an 'apply' that returns a new state stores no event", async (t) => {
  const reducer = (state: any, event: any) => ({ ...state, ...event })
  const reducers = [
    reducer,
    (_: any, { n }: any) => ({ n }),
    async (a: any, b: any) => reducer(a, b),
  ]
  for (const apply of reducers)
    for (const rows of [0, 30_000]) {
      const definition = ledger(apply, {}, rows)
      const ref: any = await system.spawn(definition, 'a')
      for (const _ of [1, 2])
        await rejects(ref.ask.set(5), (error: any) => error.cause.code === FAILED)
      const mended = await restarted(ref, ledger(inPlace, {}, rows, definition.name))
      t.equal(await mended.ask.get(), 0)
    }
})

t.test("an 'apply' may return what it has assigned or removed", async (t) => {
  const applies = [
    (state: any, event: any) => Object.assign(state, event),
    (state: any, event: any) => ({ ...Object.assign(state, event) }),
    (state: any, event: any) => inPlace(state, event) ?? event,
    (state: any, { n }: any) => (Object.assign(state, { n }).last = { n: n + 1 }),
    (state: any, { n }: any) => {
      state.n = n
      state.list.push({ n: -n, list: [] })
      return state.list.length > 1 ? state.list.shift() : undefined
    },
  ]
  for (const apply of applies) {
    const ref: any = await system.spawn(ledger(apply), 'a')
    for (const n of [1, 2, 3]) await ref.ask.set(n)
    t.equal(await ref.ask.get(), 3)
  }
})

t.test('stored events are replayed whatever their guard sees', async (t) => {
  const EMPTY = { list: [] }
  const applies = [
    (state: any, event: any) => ({ ...state, ...event }),
    (state: any, event: any) => void Object.assign(state, EMPTY).list.push(event),
  ]
  for (const apply of applies) {
    const first = ledger(inPlace)
    for (const id of ['a', 'b']) {
      const ref: any = await system.spawn(first, id)
      await ref.ask.set(1)
      await system.stop(ref)
    }
    const wrong = ledger(apply, {}, 0, first.name)
    for (const id of ['a', 'b']) t.ok(await system.spawn(wrong, id))
  }
})

t.test("a change outside 'apply' fails its call, however many came before", async (t) => {
  const on = {
    forget: (state: any) => state.n++,
    before(this: any, state: any) {
      state.list.push(1)
      this.persist({ n: 7 })
    },
    after(this: any, state: any) {
      this.persist({ n: 7 })
      state.n++
    },
  }
  for (const [rows, earlier] of [
    [0, 0],
    [0, 3001],
    [2000, 1],
  ] as const) {
    const definition = ledger(inPlace, on, rows)
    const ref: any = await system.spawn(definition, 'a')
    await Promise.all(Array.from({ length: earlier }, () => ref.ask.set(0)))
    for (const message of Object.keys(on)) {
      await rejects(ref.ask[message](), { message: /changed outside 'apply'/ })
      t.equal(await ref.ask.get(), 0)
    }
    t.equal(await (await restarted(ref, definition)).ask.get(), 0)
  }
})

t.test('a handler may make the change that its event makes too', async (t) => {
  function both(this: any, state: any, n: number) {
    state.n = n
    this.persist({ n })
  }
  const definition = ledger(inPlace, { both })
  const ref: any = await system.spawn(definition, 'a')
  for (const n of [1, 2, 3]) await ref.ask.both(n)
  t.equal(await (await restarted(ref, definition)).ask.get(), 3)
})

t.test("an 'apply' that draws a value stores no event", async (t) => {
  let draws = 0
  const definition = ledger((state: any) => inPlace(state, { n: ++draws }))
  const ref: any = await system.spawn(definition, 'a')
  t.equal(await ref.ask.get(), 0)
  await rejects(ref.ask.set(1), { message: /gives another state each time/ })
  t.equal(await (await restarted(ref, definition)).ask.get(), 0)
})
