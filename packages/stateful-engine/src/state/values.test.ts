// The hash with which release 0.2.0 has stored the arguments of an ask.
import { serialize } from 'node:v8'
import { hashOf, latin1 } from '@actorlog/io-node/byte-strings'
import { serialize as stored } from '@actorlog/runtime/actors'
import t from 'tap'
import { fingerprintOf } from './values.ts'

t.test('the legacy hash of arguments does not depend on how V8 holds their list', async (t) => {
  const holey = new Array(1)
  holey[0] = 7n
  t.not(serialize(holey).toString('hex'), serialize([7n]).toString('hex'))
  t.equal(fingerprintOf(holey).legacy(), fingerprintOf([7n]).legacy())
})

t.test('it is the hash of the list that a call gets', async (t) => {
  const check = (...args: unknown[]) =>
    t.equal(fingerprintOf(args).legacy(), hashOf(latin1(stored(args))), String(args))
  check(undefined)
  check(1, undefined)
  check(5, Number.POSITIVE_INFINITY)
  check(1, 1.5, 7n)
  check(1.5, 2, new Date(0))
})
