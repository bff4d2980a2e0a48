// Each checker of share groups finds a planted bug in a run that has no findings without it.
import { LONG } from '@actorlog/assert/long-tests'
import { compileScenario } from '@actorlog/chaos/scenario'
import { SimulationPool } from '@actorlog/simulator/pool'
import { wholeCatalogue } from '@actorlog/simulator/swarm'
import t from 'tap'

t.setTimeout(240_000)

const properties = {
  'offsets.topic.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
  'group.share.min.record.lock.duration.ms': 3000,
  'group.share.record.lock.duration.ms': 3000,
}

const plain = compileScenario(
  {
    cluster: { properties },
    topics: [{ name: 'jobs', partitions: 1 }],
    workloads: [
      {
        kind: 'share-group',
        params: { members: 4, churnMs: 500, workMs: 500, troublePercent: 30, rate: 10 },
      },
    ],
    faults: [{ kind: 'kill', target: 'leader of jobs-0', at: '9s', for: '1s' }],
  },
  { catalogue: wholeCatalogue, timeMs: 11_000 },
)

const killedWhenDue = compileScenario(
  {
    cluster: { kafkaVersion: '4.4', properties },
    topics: [{ name: 'jobs', partitions: 1 }],
    workloads: [{ kind: 'dead-letters', params: { troublePercent: 80, rate: 10 } }],
    faults: [3, 10, 17, 24, 31].map((nth) => {
      return { kind: 'kill', target: 'there', on: { place: 'deadLetters.due', nth }, for: '1s' }
    }),
  },
  { catalogue: wholeCatalogue, timeMs: 11_000 },
)

/** Messages take time, or else a dead letter would have left its broker before the kill. */
const withDeadLetters = { ...killedWhenDue, cluster: { ...killedWhenDue.cluster, messageUs: 1000 } }

t.test('without a planted bug', LONG, async (t) => {
  await using pool = new SimulationPool({ workers: 1 })
  t.same((await pool.run(plain)).verdict.findings, [])
  const { findings, places } = (await pool.run(withDeadLetters)).verdict
  t.same(findings, [])
  t.ok(places['deadLetters.resumed'], 'the next leader has found unfinished dead letters')
})

for (const [mutant, checker, plan] of [
  ['S01', 'C54', plain],
  ['S02', 'C55', plain],
  ['S03', 'C56', plain],
  ['S04', 'C57', withDeadLetters],
  ['S05', 'C58', withDeadLetters],
] as const) {
  t.test(`${checker} finds ${mutant}`, LONG, async (t) => {
    const program = new URL('./mutant-thread.ts', import.meta.url)
    await using pool = new SimulationPool({ workers: 1, program, programInput: mutant })
    const { findings } = (await pool.run(plan)).verdict
    t.ok(
      findings.some((finding) => finding.checker === checker),
      JSON.stringify(findings[0]) ?? 'no finding',
    )
  })
}
