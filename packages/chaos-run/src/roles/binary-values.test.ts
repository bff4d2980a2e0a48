// A value counts only where the record itself has it.
import t from 'tap'
import { hasBinaryValue } from './binary-values.ts'

t.test("a schema's id is no value", async (t) => {
  const idOnly = Buffer.from([0, 0, 0, 0, 1, 14, ...Buffer.from('order-x')])
  t.equal(hasBinaryValue(idOnly, '1'), false)
  t.equal(hasBinaryValue(idOnly, 'true'), false)
  t.equal(hasBinaryValue(Buffer.from([...idOnly, 2]), '1'), true)
})
