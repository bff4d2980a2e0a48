// Which records can stand for their input as a dead letter.
import t from 'tap'
import { keepsValue, wrapsValue } from './kept-values.ts'

const ORDER = '{"id": "o-7", "amount": 12}'

t.test('an alert is no dead letter, and a wrapped value is', async (t) => {
  for (const [output, wraps, keeps] of [
    [ORDER, true, true],
    [JSON.stringify({ error: 'down', payload: ORDER }), true, true],
    [JSON.stringify({ error: 'down', payload: JSON.parse(ORDER) }), true, true],
    ['{"amount":12,"error":"down","id":"o-7"}', false, true],
    ['{"id":"o-7","error":"down"}', false, false],
    [null, false, false],
  ] as const)
    t.same([wrapsValue(output, ORDER), keepsValue(output, ORDER)], [wraps, keeps], `${output}`)
})

t.test('a value is kept in any spelling, and only by whole words', async (t) => {
  const input = '{"name":"Zo\\u00eb","amount":10.50}'
  const letters = [{ ...JSON.parse(input), error: 'down' }, { input }, { input: btoa(input) }]
  for (const each of letters) t.ok(keepsValue(JSON.stringify(each), input))
  for (const each of ['7', '支付', undefined]) t.notOk(keepsValue('failed order-17', each))
})
