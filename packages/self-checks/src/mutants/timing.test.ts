// Each planted bug of the timing 'fast' is found in a run that has no findings without it.
import { LONG } from '@actorlog/assert/long-tests'
import { compileScenario, type Scenario } from '@actorlog/chaos/scenario'
import { SimulationPool } from '@actorlog/simulator/pool'
import { wholeCatalogue } from '@actorlog/simulator/swarm'
import t from 'tap'

t.setTimeout(900_000)

const cluster = {
  brokers: 1,
  timing: 'fast',
  properties: { 'offsets.topic.num.partitions': 1 },
} as const

function planOf(scenario: Scenario) {
  return compileScenario({ cluster, time: '20s', ...scenario }, { catalogue: wholeCatalogue })
}

const workloads = [{ kind: 'reconnects', params: { members: 3 } }]
const restless = planOf({ workloads })
const reset = planOf({ workloads, faults: [{ kind: 'reconnect-storm', every: '3s', for: '2s' }] })
const paused = planOf({
  workloads,
  time: '40s',
  faults: [{ kind: 'pause', target: 'broker-1', every: '9s', for: '4s' }],
})
const reading = planOf({
  topics: [{ name: 'orders' }],
  workloads: [...workloads, { kind: 'queue', params: { rate: 30 } }],
  time: '10s',
})

t.test('without a planted bug', LONG, async (t) => {
  await using pool = new SimulationPool({ workers: 1 })
  for (const plan of [restless, reset, paused, reading]) {
    const { findings, places } = (await pool.run(plan)).verdict
    t.same(findings, [])
    t.ok(places['group.disconnectedRemoved'])
  }
})

for (const [mutant, checker, plan, sentence] of [
  ['F01', 'C72', restless, /classic group .* static member/],
  ['F02', 'C72', restless, /consumer group .* static member/],
  ['F03', 'C72', restless, /is open/],
  ['F04', 'C72', restless, /is open/],
  ['F05', 'C72', reset, /the network has ended/],
  ['F06', 'C72', restless, /ms to come back/],
  ['F07', 'V10', restless, /share group/],
  ['F08', 'C72', paused, /was paused/],
  ['F09', 'C10', reading, /./],
] as const) {
  t.test(`${checker} finds ${mutant}`, LONG, async (t) => {
    const program = new URL('./mutant-thread.ts', import.meta.url)
    await using pool = new SimulationPool({ workers: 1, program, programInput: mutant })
    const { findings } = (await pool.run(plan)).verdict
    t.ok(
      findings.some((finding) => finding.checker === checker && sentence.test(finding.sentence)),
      JSON.stringify(findings[0]) ?? 'no finding',
    )
  })
}
