// The paths at which the attempts of a moment are aimed.
import t from 'tap'
import { ApplicationHistory } from '../../tap/application-history.ts'
import { standardBattery } from '../steps/battery.ts'
import { targetsOf } from './attempts.ts'

/** The number of pauses, of which only the one with this number meets a record. */
function attempts(meeting: number): number {
  let count = 0
  const history = new ApplicationHistory({ now: () => 60_000 * count })
  const place = { topic: 'in', partition: 0 }
  history.observe({ type: 'fetch', request: 1, positions: [{ ...place, offset: 0 }] })
  history.note({ type: 'step', name: 'rebalance' })
  const runner = { context: { history }, feeds: { topics: ['in'] } }
  const battery = standardBattery([{ history }], { step: 'rebalance' })
  const paths = new Map([[runner, [{ input: 'topic', from: 'in', output: 'topic', to: 'out' }]]])
  const run = { battery, paths, applications: { runners: [runner] } }
  for (const _ of targetsOf(run as never, battery.moments[0] as never)) {
    if (++count === meeting)
      history.observe({ type: 'fetched', request: 1, ...place, from: 0, to: 1 })
    history.note({ type: 'paused', text: '', forMs: 2_000 })
  }
  return count
}

t.test('a step ends when its danger is met, or after two further attempts', async (t) => {
  t.same([1, 2, 3, 9].map(attempts), [1, 2, 3, 3])
})
