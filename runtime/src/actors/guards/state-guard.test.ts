// What the guard does once its first budget is spent, and what its copies keep.
import t from 'tap'
import { unsharedState } from './state-contents.ts'
import { StateGuard } from './state-guard.ts'

type Basket = { items: string[] }

function guardedCalls(test: typeof t) {
  const warnings: string[] = []
  const { emitWarning } = process
  process.emitWarning = (text) => void warnings.push(`${text}`)
  test.teardown(() => void Object.assign(process, { emitWarning }))
  const guard = StateGuard.of({}, { owner: 'the shop', states: 'kept', valuesPerCall: 0 })
  const call = (state: Basket, change: (state: Basket) => unknown) => {
    const before = guard.before(state)
    guard.after({
      handler: 'add',
      state,
      before,
      result: change(state),
      resultIs: 'unused',
      holder: state,
    })
    return state
  }
  const spend = () => {
    while (guard.allows(0)) call({ items: Array(5000).fill('tea') }, () => {})
  }
  return { guard, call, spend, warnings }
}

t.test('a state keeps the objects that a call has put into it', async (t) => {
  const { call, warnings } = guardedCalls(t as never)
  const items = ['tea']
  t.equal(call({ items: [] }, (it) => Object.assign(it, { items })).items, items)
  t.strictSame(warnings, [])
})

t.test('a returned state is warned of after many harmless results', async (t) => {
  const { call, warnings } = guardedCalls(t as never)
  for (let at = 0; at < 5000; at++) call({ items: [] }, (it) => it.items)
  call({ items: ['tea'] }, () => ({ items: [] }))
  t.match(warnings, [/returned a new state/])
})

t.test('a mistake that first happens beyond the budget is warned of', async (t) => {
  const { guard, call, spend, warnings } = guardedCalls(t as never)
  const EMPTY = { items: [] }
  spend()
  for (let key = 0; key < 20_000; key++)
    guard.stored(
      call({ items: [] }, (it) => Object.assign(it, EMPTY)),
      key,
    )
  call({ items: [] }, () => ({ items: ['tea'] }))
  t.match(warnings, [/share one array/, /returned a new state/])
})

t.test('a large frozen table is not read, and the rest of its state is', async (t) => {
  const { guard } = guardedCalls(t as never)
  const rows = Object.freeze(Array.from({ length: 40_000 }, (_, zip) => Object.freeze({ zip })))
  const state = { rows, items: [] }
  for (const _ of [1, 2, 3]) t.same([...(guard.before(state)?.keys() ?? [])], [state, state.items])
})

t.test('the guards of all definitions draw on one budget', async (t) => {
  const other = StateGuard.of({}, { owner: 'the bank', states: 'memory', valuesPerCall: 0 })
  const { spend } = guardedCalls(t as never)
  t.ok(other.before({}))
  spend()
  t.equal(other.before({}), undefined)
  t.notOk(other.allows(1))
})

t.test('a copy keeps types, cycles and frozen values, and shares nothing else', async (t) => {
  const part = { at: new Date(5), bytes: Buffer.from('ab') }
  const state = {
    part,
    map: new Map([[part, part]]),
    set: new Set([1, part, 2]),
    status: Object.freeze({ name: 'new' }),
    self: {},
  }
  state.self = state
  const copy = unsharedState(state) as typeof state
  t.strictSame(copy.part, part)
  t.ok(copy.part.at !== part.at && copy.part.bytes.buffer !== part.bytes.buffer)
  t.equal(copy.map.get(copy.part), copy.part)
  t.equal([...copy.set][1], copy.part)
  t.equal(copy.self, copy)
  t.equal(copy.status, state.status)
  t.equal(state.map.get(part), part)
})
