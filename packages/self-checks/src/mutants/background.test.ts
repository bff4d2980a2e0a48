// Background I/O takes time in a simulation, so code that does not wait for a sync is found.
import { LONG } from '@actorlog/assert/long-tests'
import { compileScenario } from '@actorlog/chaos/scenario'
import { SimulationPool } from '@actorlog/simulator/pool'
import { wholeCatalogue } from '@actorlog/simulator/swarm'
import t from 'tap'

t.setTimeout(240_000)

const config = { 'cleanup.policy': 'compact', 'internal.segment.bytes': 1024 }
const plan = compileScenario(
  {
    cluster: { properties: { 'log.initial.task.delay.ms': 0, 'log.cleaner.backoff.ms': 500 } },
    topics: [{ name: 'orders', partitions: 1, config }],
    workloads: [{ kind: 'queue', params: { rate: 10 } }],
  },
  { catalogue: wholeCatalogue, timeMs: 1_000 },
)

t.test('without a planted bug', LONG, async (t) => {
  await using pool = new SimulationPool({ workers: 1 })
  const { findings, looks } = (await pool.run(plan)).verdict
  t.same(findings, [])
  t.ok((looks['W32'] ?? 0) > 0)
})

for (const [mutant, checker] of Object.entries({ B01: 'W18', B02: 'W32' })) {
  t.test(`${checker} finds ${mutant}`, LONG, async (t) => {
    const program = new URL('./mutant-thread.ts', import.meta.url)
    await using pool = new SimulationPool({ workers: 1, program, programInput: mutant })
    t.match((await pool.run(plan)).verdict.findings, [{ checker }])
  })
}
