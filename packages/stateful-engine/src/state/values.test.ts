// The hash with which release 0.2.0 has stored the arguments of an ask.
import { serialize } from 'node:v8'
import t from 'tap'
import { fingerprintOf } from './values.ts'

t.test('the legacy hash of arguments does not depend on how V8 holds their list', async (t) => {
  const holey = new Array(1)
  holey[0] = 7n
  t.not(serialize(holey).toString('hex'), serialize([7n]).toString('hex'))
  t.equal(fingerprintOf(holey).legacy(), fingerprintOf([7n]).legacy())
})
