// The rule for constants: `state` returns new objects or deeply frozen ones, unless the definition has `constants`.
import { rejects, throws } from 'node:assert/strict'
import { eventually } from '@actorlog/assert/eventually'
import type { ActorContext, ActorDefinition } from '@actorlog/runtime/actors'
import { actor, entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { Processing } from '../fixtures/processing.ts'
import { type Program, STORED_KINDS, shopOf } from '../fixtures/stored-kinds.ts'

const processing = await Processing.start()
const { cluster } = processing
const system = await processing.system()
t.teardown(async () => {
  await system.close()
  await cluster.close()
})

const holding = (part: () => unknown, more: Partial<Program> = {}): Program => ({
  state: () => ({ items: [], part: part() }),
  ...more,
})
const durable = (name: string, options: object): ActorDefinition =>
  actor(name, { journal: 'journal', state: () => ({}), on: { get: (it) => it }, ...options })

let ids = 0
const nextId = (): string => `id-${++ids}`
const bytes = new ArrayBuffer(8)
const cycle: Record<string, unknown> = {}
cycle['self'] = cycle
const SHARED: [constant: unknown, message: RegExp][] = [
  [[], /same object as state\.part each time.*structuredClone.*freeze it/],
  [cycle, /as state\.part each/],
  [Object.seal({ n: 1 }), /as state\.part each/],
  [Object.freeze({ rows: Object.freeze([{}]) }), /as state\.part\.rows\[0\] each/],
  [Object.freeze({ at: new Date(0) }), /as state\.part\.at each.*Freezing does not protect/],
  [Object.freeze(new Map()), /as state\.part each.*Freezing does not protect/],
  [new Set(), /as state\.part each/],
  [new Uint8Array(1), /as state\.part each/],
  [bytes, /as state\.part each/],
  [/a/g, /as state\.part each/],
]

for (const kind of STORED_KINDS) {
  t.test(`${kind}: a shared object is refused, with its field and the cure`, async () => {
    const refused = (part: () => unknown, message: RegExp) =>
      rejects(shopOf(processing, system, kind, holding(part)), { message })
    for (const [constant, message] of SHARED) await refused(() => constant, message)
    await refused(() => new Map([['key', cycle]]), /as state\.part\.key each/)
    await refused(() => new Set([cycle]), /as state\.part\[…\] each/)
    await refused(() => new Uint8Array(bytes, 4), /as state\.part each/)
  })

  t.test(`${kind}: new objects and deeply frozen ones are accepted`, async (t) => {
    const frozen = Object.freeze({ rows: Object.freeze([Object.freeze({ zip: 1 })]) })
    const part = () => {
      const own = { frozen, bytes: Buffer.from('ab'), map: new Map(), self: {} }
      return Object.assign(own, { self: own })
    }
    await using shop = await shopOf(processing, system, kind, holding(part))
    t.same([await shop.add('ada', 'tea'), await shop.add('bob', 'milk')], [['tea'], ['milk']])
  })

  t.test(`${kind}: 'copy' gives each state its own, and 'share' the constant`, async (t) => {
    for (const constants of ['copy', 'share'] as const) {
      const EMPTY = Object.freeze({ items: [], bytes: new ArrayBuffer(1) })
      const add: Program['add'] = (state, item) => {
        if (constants === 'share') state.items.includes(item) || state.items.push(item)
        else state.items.push(`${item} ${new Uint8Array(state['bytes'])[0]}`)
        new Uint8Array(state['bytes']).fill(1)
      }
      const program = { state: () => ({ ...EMPTY }), add, options: { constants } }
      await using shop = await shopOf(processing, system, kind, program)
      await shop.add('ada', 'tea')
      const shared = kind === 'entity' ? ['milk'] : ['tea', 'milk']
      t.same(await shop.add('bob', 'milk'), constants === 'copy' ? ['milk 0'] : shared, constants)
    }
  })

  t.test(`${kind}: a constant that 'state' returns only later is copied`, async (t) => {
    const EMPTY: string[] = []
    let isLoaded = false
    const state = () => ({ items: isLoaded ? EMPTY : [] })
    await using shop = await shopOf(processing, system, kind, { state })
    isLoaded = true
    await shop.add('ada', 'tea')
    t.same([await shop.add('bob', 'milk'), EMPTY], [['milk'], []])
  })
}

t.test('a refused definition creates no topic', async (t) => {
  const state = () => ({ cycle })
  const input = await processing.topic('untouched-in')
  const definitions = [
    entity('untouched', { state, on: {} }),
    processor('untouched', { input, state, process() {} }),
  ]
  for (const definition of definitions)
    await rejects(system.run(definition), { code: 'ACTOR_INVALID_ARGUMENT' })
  await rejects(system.spawn(durable('untouched', { journal: 'untouched', state }), 'a'))
  const names = (await cluster.admin.listTopics())
    .map(({ name }) => name)
    .filter((name) => name.includes('untouched'))
  t.same(names, ['untouched-in'])
})

t.test('a refused spawn does not fence the running instance', async (t) => {
  const on = { add: (state: { n: number }) => ++state.n }
  const running = await system.spawn(durable('kept', { state: () => ({ n: 0 }), on }), 'a')
  await using other = await processing.system()
  await rejects(other.spawn(durable('kept', { state: () => ({ n: 0, cycle }), on }), 'a'))
  t.equal(await running.ask.add(), 1)
})

t.test('each spawn is checked, with its own id and a copy of its input', async (t) => {
  const PLANS = { free: Object.freeze({ seats: 1 }), team: { seats: 5 } }
  const account = actor('account', {
    journal: 'journal',
    async state(input: { tags: string[] }, { id }) {
      input.tags.push(id)
      return { input, plan: await Promise.resolve(id === 'team' ? PLANS.team : PLANS.free) }
    },
    apply() {},
    on: { tags: (state) => state.input.tags },
  })
  const input = { tags: [] }
  t.same(await (await system.spawn(account, 'free', { input })).ask.tags(), ['free'])
  await rejects(system.spawn(account, 'team', { input }), { message: /as state\.plan each/ })
})

t.test("with 'apply', two results of 'state' must be equal", async (t) => {
  const draws = [nextId, Date.now, () => new Date(), () => [nextId()]]
  for (const draw of draws)
    for (const options of [{}, { constants: 'copy' }, { constants: 'share' }]) {
      const state = () => ({ n: 0, meta: { id: draw() } })
      await rejects(system.spawn(durable('drawn', { state, apply() {}, ...options }), 'a'), {
        message: /gives another state\.meta\.id each time.*in an event/,
      })
    }
  const whole = await system.spawn(durable('whole', { state: () => ({ id: nextId() }) }), 'a')
  t.type((await whole.ask.get()).id, 'string', 'a whole state may draw one')
  const state = () => ({ at: new Date(Number.NaN), n: Number.NaN })
  t.ok(await system.spawn(durable('invalid-date', { state, apply() {} }), 'a'))
})

t.test("the tells, children and timers of 'state' are made once", async (t) => {
  const notes: string[] = []
  const log = actor('log', { on: { note: (_, text: string) => void notes.push(text) } })
  const top = await system.spawn(log, 'top')
  const parent = actor('parent', {
    journal: 'journal',
    async state(_: undefined, context: ActorContext) {
      await top.tell.note('tell')
      await context.spawn(log, 'named').tell.note('named child')
      await context.spawn(log, nextId()).tell.note('unnamed child')
      context.after(0, 'fire')
      context.after(1, 'end')
      return {}
    },
    on: { fire: () => top.tell.note('timer'), end: () => top.tell.note('end') },
  })
  await system.spawn(parent, 'a')
  await eventually(() => notes.includes('end'))
  t.same(notes.toSorted(), ['end', 'named child', 'tell', 'timer', 'unnamed child'])
  t.same(
    processing.events.filter(({ type }) => type === 'deadLetter'),
    [],
  )
})

t.test('a plain actor is not checked', async (t) => {
  let calls = 0
  const state = () => ({ cycle, call: ++calls })
  const plain = actor('plain', { state, on: { isSame: (it) => it.cycle === cycle } })
  t.same([await (await system.spawn(plain, 'a')).ask.isSame(), calls], [true, 1])
})

t.test('a wrong option is named', async () => {
  throws(() => durable('a', { constants: 'clone' }), /takes 'copy' or 'share', not 'clone'/)
  throws(() => actor('a', { constants: 'copy', on: {} }), /no 'journal'/)
})
