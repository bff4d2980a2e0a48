// Each checker of transactions finds a planted bug in a run that has no findings without it.
import { LONG } from '@actorlog/assert/long-tests'
import { compileScenario } from '@actorlog/chaos/scenario'
import { SimulationPool } from '@actorlog/simulator/pool'
import { wholeCatalogue } from '@actorlog/simulator/swarm'
import t from 'tap'

t.setTimeout(240_000)

const plan = compileScenario(
  {
    cluster: {
      properties: { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 },
    },
    workloads: [{ kind: 'transactions', params: { ids: 3, rate: 20 } }],
  },
  { catalogue: wholeCatalogue, timeMs: 1_000 },
)

t.test('without a planted bug', LONG, async (t) => {
  await using pool = new SimulationPool({ workers: 1 })
  t.same((await pool.run(plan)).verdict.findings, [])
})

const expected = { T01: 'C14', T02: 'C16', T03: 'C22', T04: 'C23', T05: 'C25', T06: 'C14' }
for (const [mutant, checker] of Object.entries(expected)) {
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
