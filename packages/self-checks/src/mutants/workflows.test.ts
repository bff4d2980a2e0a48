// A wrong replay of a workflow, a lost signal, a lost ask and each comparison that a replay omits are found.
import { LONG } from '@actorlog/assert/long-tests'
import t from 'tap'
import { bank, findingsWithout } from './library.test.kit.ts'

t.setTimeout(1_200_000)

const scenario: ReturnType<typeof bank> = {
  ...bank(),
  time: '4s',
  workloads: [{ kind: 'workflows', params: { rate: 2 } }],
  // The first two clients are the run's own.
  faults: [{ at: '3500ms', kind: 'crash-client', target: { client: 3 }, params: { downMs: 100 } }],
}

for (const mutant of ['L26', 'L27', 'L28'])
  t.test(`C98 finds ${mutant}`, LONG, async (t) => {
    t.same(await findingsWithout(mutant, ['C98', scenario]), [])
  })

const releases: ReturnType<typeof bank> = {
  ...bank(),
  time: '2s',
  workloads: [{ kind: 'workflow-releases', params: { runs: 16, members: 1, partitions: 1 } }],
}

for (const mutant of ['L30', 'L31', 'L32', 'L33', 'L34', 'L35', 'L36', 'L37', 'L38', 'L39', 'L41'])
  t.test(`C99 finds ${mutant}`, LONG, async (t) => {
    t.same(await findingsWithout(mutant, ['C99', releases]), [])
  })

const removals: ReturnType<typeof bank> = {
  ...releases,
  workloads: [
    {
      kind: 'workflow-releases',
      params: { runs: 16, members: 1, partitions: 1, edits: 'removals' },
    },
  ],
}

for (const mutant of ['L42', 'L43'])
  t.test(`C99 finds ${mutant}`, LONG, async (t) => {
    t.same(await findingsWithout(mutant, ['C99', removals]), [])
  })
