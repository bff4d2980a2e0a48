// The tally must not need a step for each signal that has waited, or a slow cluster's simulation takes minutes.

import { TALLY_ID, tallyOf } from '@actorlog/simulator/library'
import { runSystemTest } from '@actorlog/with-system'
import t from 'tap'

t.test(
  'the tally takes stored signals and the values of its schedule without a step',
  async (t) => {
    const tally = tallyOf('tally', {})
    const values = Array.from({ length: 20 }, (_, at) => `value ${at}`)
    await runSystemTest({ run: [tally] }, async ({ system }) => {
      const run = system.workflow(tally, TALLY_ID)
      for (const [at, value] of values.entries()) await run.signal(at % 3 ? 'left' : 'right', value)
      await run.start([])
      t.equal(await run.ask('add', '2020-01-01'), 21)
      const { progress, stepCount } = await run.status()
      t.same(progress, [...values, '2020-01-01'])
      t.equal(stepCount, 2 * 21 + 1, 'two receives for each race, and the handler')
    })
  },
)
