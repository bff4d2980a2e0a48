// What a total adds up, and whether it is right.

import t from 'tap'
import { type TotalAccount, withReading } from '../checks/ledger/total-fates.ts'
import { withFollowedColumn } from '../database/found-totals.ts'
import { ApplicationHistory } from '../tap/application-history.ts'
import { sumOf } from './subset-sums.ts'
import { type Addend, balanceOf, measuresOf, measureText } from './totals.ts'

const addend = (amount: number, state: Addend['state'] = 'due', source = 'in'): Addend => ({
  ...{ name: `${amount}`, source, state },
  text: { key: 'k', value: JSON.stringify({ n: 1_000, amount }), headers: [] },
})

function fitting(addends: Addend[], change: number) {
  const found = measuresOf(addends, undefined).find(
    (each) => balanceOf(each, addends, change).type === 'complete',
  )
  return found && measureText(found)
}

t.test('the first inputs show what a total adds up', async (t) => {
  const addends = [addend(0.1), addend(0.2), addend(7)]
  t.equal(fitting(addends, 3), 'the count of in')
  t.equal(fitting(addends, 7.3), 'the sum of value.amount of in')
  t.equal(fitting(addends, -730), 'minus 100 times the sum of value.amount of in')
  t.equal(fitting(addends, 7.2), undefined)
  t.equal(
    fitting([addend(50), addend(20, 'due', 'out')], 30),
    'the sum of value.amount of in minus the sum of value.amount of out',
  )
})

t.test('only inputs that are committed or accepted must be in a total', async (t) => {
  const measure = { of: 'value.amount', factors: new Map([['in', 1]]) }
  const addends = [addend(100), addend(10, 'uncommitted'), addend(20, 'uncommitted')]
  const at = (change: number, all = addends) =>
    Object.values(balanceOf(measure, all, change))
      .filter((it) => !Array.isArray(it))
      .join()
  t.same(
    [130, 100, 110, 30, 140].map((each) => at(each)),
    ['complete', 'committed', 'pending,-20', 'lost,-100', 'doubled,10'],
  )
  const unanswered = [addend(100), addend(7, 'unknown')]
  t.same(
    [100, 107, 114, 7].map((each) => at(each, unanswered)),
    ['complete', 'complete', 'doubled,7', 'lost,-93'],
  )
})

t.test('a total shows which unknown inputs it has', async (t) => {
  const measure = { of: 'value.amount', factors: new Map([['in', 1]]) }
  const shown = (amounts: number[], sum: number) => {
    const balance = balanceOf(
      measure,
      amounts.map((it) => addend(it, 'unknown')),
      sum,
    )
    return 'shown' in balance && balance.shown.map((it) => it.name)
  }
  t.same(shown([3, 5, 9], 12), ['3', '9'])
  t.same(shown([1, 1, 1], 2), ['1', '1'])
  t.equal(balanceOf(measure, [addend(0.01)], 5e12 + 0.11 - (5e12 + 0.1), 5e12).type, 'complete')
})

t.test('what many unanswered requests have added hides no loss', async (t) => {
  const unanswered = Array.from({ length: 20 }, (_, at) => addend(100 + at, 'unknown'))
  const lastRow = (factor: number, values: number[]) => {
    const measure = { of: 'value.amount', factors: new Map([['in', factor]]) }
    const known = { value: 0, inputs: new Set<string>() }
    const start = { name: 'the total', measure, known, knownMs: 0, rightMs: 0, rows: [] }
    const end = values.reduce<TotalAccount>(
      (account, value, at) => {
        const addends = [...unanswered, ...[7, 30, 50].slice(0, at + 1).map((it) => addend(it))]
        const reading = { atMs: at, value: factor * value, addends, wholes: [], steadyMs: 60_000 }
        const occasion = { step: undefined, application: undefined }
        return withReading(account, reading, occasion, 60_000) ?? account
      },
      { ...start, unknown: new Map() },
    )
    return end.rows[values.length - 1]
  }
  for (const factor of [1, -1]) {
    t.match(lastRow(factor, [107, 137, 187]), { fate: 'delivered' })
    t.match(lastRow(factor, [107, 238, 288]), { fate: 'delivered' })
    // All 20 add up to 2,190.
    t.match(lastRow(factor, [2_197, 2_227]), { fate: 'delivered' })
    t.match(lastRow(factor, [2_190]), { fate: 'undecided', cause: 'ambiguous', unknown: 20 })
    t.match(lastRow(factor, [1_000, 1_000]), { fate: 'lost', difference: -30 * factor })
    t.match(lastRow(factor, [107, 107]), { fate: 'lost', difference: -30 * factor })
    t.match(lastRow(factor, [107, 238, 238]), { fate: 'lost', difference: -50 * factor })
  }
})

t.test('a total that has some of many unanswered requests is not called right', async (t) => {
  const measure = { of: 'value.amount', factors: new Map([['in', 1]]) }
  const typeOf = (unknown: Addend[], change: number) =>
    balanceOf(measure, [addend(500), ...unknown], change).type
  for (const count of [11, 12, 13, 40, 2_000]) {
    const amounts = Array.from({ length: count }, (_, at) => 100 + ((at * 7_919) % 899))
    const unknown = amounts.map((it) => addend(it, 'unknown'))
    const half = sumOf(amounts.slice(0, count / 2))
    t.equal(typeOf(unknown, 500), 'complete')
    t.equal(typeOf(unknown, 500 + sumOf(amounts)), 'complete')
    t.equal(typeOf(unknown, 500 + half), 'ambiguous')
    t.match(typeOf(unknown, half), /^(ambiguous|lost|doubled)$/)
    const overdue = unknown.map((it) => ({ ...it, isOverdue: true }))
    const recent = [401, 402, 403, 404].map((it) => addend(it, 'unknown'))
    t.equal(typeOf([...overdue, ...recent], 500 + 401 + 403 + 404), 'complete')
  }
  const clicks = Array.from({ length: 20 }, () => addend(1, 'unknown'))
  t.equal(typeOf(clicks, 510), 'ambiguous')
})

t.test("a count that may be a relay's position is not called doubled", async (t) => {
  const measure = { of: 'count', factors: new Map([['in', 1]]) }
  const outbox = {
    table: { name: 'outbox', columns: [{ name: 'n', isGenerated: true }] },
    rows: [['20']],
  }
  const rowAfter = (value: number) => {
    const { mayFollow } = withFollowedColumn({ column: 'sent', measure, value } as never, [
      outbox as never,
    ])
    const plan = { workloads: [], totals: [{ table: { mayFollow } }] }
    const history = new ApplicationHistory({ now: () => 0 })
    const wholes = [{ plan, logs: { all: [], tables: [] }, history } as never]
    const start = {
      name: 'the total',
      measure,
      knownMs: 0,
      rightMs: 0,
      rows: [],
      unknown: new Map(),
    }
    const reading = { atMs: 1, value: value + 2, addends: [addend(7)], wholes, steadyMs: 60_000 }
    const occasion = { step: undefined, application: undefined }
    return withReading({ ...start, known: { value, inputs: new Set() } }, reading, occasion, 1)
      ?.rows[0]
  }
  t.match(
    [rowAfter(20), rowAfter(50)],
    [{ fate: 'undecided', column: 'outbox.n' }, { fate: 'doubled' }],
  )
})
