// A wrong replay of a workflow is found.
import { LONG } from '@actorlog/assert/long-tests'
import t from 'tap'
import { bank, findingsWithout } from './library.test.kit.ts'

t.setTimeout(600_000)

t.test('C98 finds L26', LONG, async (t) => {
  const scenario: ReturnType<typeof bank> = {
    ...bank(),
    time: '4s',
    workloads: [{ kind: 'workflows', params: { rate: 2 } }],
    // The first two clients are the run's own.
    faults: [
      { at: '3500ms', kind: 'crash-client', target: { client: 3 }, params: { downMs: 100 } },
    ],
  }
  t.same(await findingsWithout('L26', ['C98', scenario]), [])
})
