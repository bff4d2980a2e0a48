// Which values of a feed count as different kinds of records.
import t from 'tap'
import { KINDS_MAX, kindsOf } from './record-kinds.ts'

const kinds = (...values: unknown[]) =>
  kindsOf(values.map((it) => (typeof it === 'string' ? it : JSON.stringify(it))))
const word = (at: number) => `w${'abcdefghijklmnopqrstuvwxyz'[at]}`

t.test('a field that chooses, another word, or another field makes a kind', async (t) => {
  t.same(
    kinds('{"n":{{n}},"type":"paid"}', '{"n":{{n}},"type":"refunded"}', { n: 1, type: 'paid' }),
    [
      { name: 'type paid', positions: [0, 2] },
      { name: 'type refunded', positions: [1] },
    ],
  )
  t.match(kinds({ express: true }, { express: false }), [{ name: 'express true' }, {}])
  t.match(kinds({ id: 1 }, { id: 2, coupon: 5 }), [{ name: 'value 1' }, { name: 'value 2' }])
  t.equal(kinds('credit,1,5', 'debit,2,5', 'credit,3,7').length, 2)
})

t.test('ids, amounts, names and the length of a list do not', async (t) => {
  const order = (id: string, customer: string, items: number[]) => ({ id, customer, items })
  t.equal(kinds(order('a', 'ann', [1]), order('b', 'bob', [2, 3])).length, 1)
})

t.test('of too many kinds, those of the choosing field are kept', async (t) => {
  const many = Array.from({ length: 2 * KINDS_MAX }, (_, at) => at)
  t.equal(kinds(...many.map((at) => ({ type: word(at % 2), color: word(at) }))).length, 2)
  t.equal(kinds(...many.map((at) => ({ type: word(at) }))).length, many.length)
})
