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
    guard.after({ handler: 'add', state, before, result: change(state), resultIs: 'unused' })
    return state
  }
  const spend = () => {
    for (let at = 0; at < 10; at++) call({ items: Array(5000).fill('tea') }, () => {})
  }
  return { guard, call, spend, warnings }
}

t.test('a changed constant of state() is warned of beyond the budget', async (t) => {
  const { guard, call, spend, warnings } = guardedCalls(t as never)
  const EMPTY = { items: [] }
  spend()
  call(
    guard.initial({ ...EMPTY }) as Basket,
    (it) => void Object.assign(it, EMPTY as Basket).items.push('tea'),
  )
  guard.initial({ ...EMPTY })
  t.match(warnings, [/share one array/])
})

t.test('a state keeps the objects that a call has put into it, and frozen constants', async (t) => {
  const { guard, call, warnings } = guardedCalls(t as never)
  const items = ['tea']
  t.equal(call({ items: [] }, (it) => Object.assign(it, { items })).items, items)
  const OPEN = Object.freeze({ next: Object.freeze([]) })
  for (const _ of [1, 2]) t.equal(Reflect.get(guard.initial({ status: OPEN }), 'status'), OPEN)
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
  for (const key of ['ada', 'bob'])
    guard.stored(
      call({ items: [] }, (it) => Object.assign(it, EMPTY)),
      key,
    )
  call({ items: [] }, () => ({ items: ['tea'] }))
  t.match(warnings, [/share one array/, /returned a new state/])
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
