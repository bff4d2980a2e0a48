// Each checker of streams groups finds a planted bug in a run that has no findings without it.
import { LONG } from '@actorlog/assert/long-tests'
import { compileScenario } from '@actorlog/chaos/scenario'
import { SimulationPool } from '@actorlog/simulator/pool'
import { wholeCatalogue } from '@actorlog/simulator/swarm'
import t from 'tap'

t.setTimeout(900_000)

const cluster = {
  properties: {
    'offsets.topic.num.partitions': 1,
    'group.streams.min.heartbeat.interval.ms': 500,
    'group.streams.heartbeat.interval.ms': 500,
    'group.streams.initial.rebalance.delay.ms': 0,
    'group.streams.num.standby.replicas': 1,
  },
}
const topics = [{ name: 'orders', partitions: 6 }]

function churning(params: Record<string, number | boolean>) {
  const all = { members: 4, churnMs: 2_000, revokeMs: 1_200, ...params }
  const workloads = [{ kind: 'streams-group', params: all }]
  return compileScenario(
    { cluster, topics, workloads },
    { catalogue: wholeCatalogue, timeMs: 10_000 },
  )
}
const stateless = churning({ commitsLate: true })
const stateful = churning({ isStateful: true, threadsPerProcess: 2 })

/** The responses with the members' first tasks are lost, and nothing changes afterwards. */
const losing = compileScenario(
  {
    cluster: {
      properties: { ...cluster.properties, 'group.streams.initial.rebalance.delay.ms': 3_000 },
    },
    topics,
    workloads: [{ kind: 'streams-group', params: { members: 2 } }],
    faults: [
      {
        kind: 'K03',
        target: { calls: { api: 'StreamsGroupHeartbeat' } },
        at: '2s',
        for: '8s',
      },
    ],
  },
  { catalogue: wholeCatalogue, timeMs: 11_000 },
)

t.test('without a planted bug', LONG, async (t) => {
  await using pool = new SimulationPool({ workers: 1 })
  for (const plan of [stateless, stateful, losing])
    t.same((await pool.run(plan)).verdict.findings, [])
})

for (const [mutant, checker, plan] of [
  ['G02', 'C53', stateless],
  ['G03', 'C70', stateful],
  ['G04', 'C71', stateless],
  ['G05', 'V01', losing],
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
