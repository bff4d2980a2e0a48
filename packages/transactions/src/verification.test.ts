// Held writes keep their order, and a marker that overtakes the coordinator's answer voids it.
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { Verifications } from './verification.ts'

const first = { transactionalId: 'a', producerId: 1, producerEpoch: 0, verifyOnly: true }
const second = { ...first, producerEpoch: 1 }

t.test('one question covers the writes of one epoch', async (t) => {
  const held = new Verifications<string>()
  t.same(held.hold(first, 'a'), [{ type: 'verify', verification: first }])
  t.same([...held.hold(first, 'b'), ...held.hold(second, 'c')], [])
  t.same(held.answered(1, 0), [
    { type: 'release', write: 'a', errorCode: 0 },
    { type: 'release', write: 'b', errorCode: 0 },
    { type: 'verify', verification: second },
  ])
  t.same(held.clear(), ['c'])
  t.notOk(held.isHolding(1))
})

t.test('a write is refused if its transaction ended while the coordinator answered', async (t) => {
  const held = new Verifications<string>()
  held.hold(first, 'a')
  held.markerWritten(first)
  const errorCode = errorCodes.INVALID_TXN_STATE
  t.same(held.answered(1, 0), [{ type: 'release', write: 'a', errorCode }])
})
