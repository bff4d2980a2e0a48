// The calls that are held while the tables are read.
import t from 'tap'
import { Gate, type HoldEnd } from '../../tap/gate.ts'
import { holdCalls } from './found-stores.ts'

t.test('a call is released although the read has not ended', async (t) => {
  const [gate, timers] = [new Gate(), new Map<number, () => void>()]
  const later = (ms: number, due: () => void) => {
    timers.set(ms, due)
    return () => void timers.delete(ms)
  }
  const events: (HoldEnd | 'called')[] = []
  const call = () =>
    gate.takes(
      () => ({}),
      (how) => events.push(how),
    )
  const release = holdCalls({ later }, [gate], () => events.push('called'))
  t.equal(call(), true)
  timers.get(1_500)?.()
  t.same(events, ['called', 'release'])
  t.equal(call(), false)
  release()
  t.same(events, ['called', 'release'])
})
