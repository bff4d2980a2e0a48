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

t.test('a definition that needs its copies gets them beyond the budget', async (t) => {
  const { call, spend, warnings } = guardedCalls(t as never)
  const EMPTY = { items: [] }
  const shop = (item: string) =>
    call(
      call({ items: [] }, (it) => Object.assign(it, EMPTY)),
      (it) => it.items.push(item),
    ).items
  t.strictSame(['a', 'b'].map(shop), [['a'], ['b']])
  spend()
  t.strictSame(['c', 'd'].map(shop), [['c'], ['d']])
  t.strictSame(warnings, [])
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
