// Healing a fault releases what it still holds, so a delay that is longer than the run leaves a healthy cluster.
import { compileScenario } from '@actorlog/chaos/scenario'
import { simulate } from '@actorlog/simulator'
import { wholeCatalogue } from '@actorlog/simulator/swarm'
import t from 'tap'

t.setTimeout(300_000)
const BROKERS = { all: 'brokers' } as const
const PEERS = { links: { from: BROKERS, to: BROKERS } } as const
const CLIENTS = { links: { from: BROKERS, to: { clients: 'all' } } } as const
const PRODUCE = { calls: { api: 'Produce' } } as const
const ms = 3_600_000
const FAULTS = [
  { kind: 'delay', target: PEERS, params: { ms } },
  { kind: 'clog', target: CLIENTS, params: { ms } },
  { kind: 'delayed-request', target: PRODUCE, params: { ms } },
  { kind: 'delayed-answer', target: PRODUCE, params: { ms } },
] as const

for (const fault of FAULTS) {
  t.test(`no client waits long after a short ${fault.kind}`, async (t) => {
    const scenario = {
      cluster: { brokers: 3 },
      topics: [{ name: 'orders', partitions: 3, replicas: 3 }],
      workloads: [{ kind: 'queue', params: { producers: 2, readers: 1, rate: 20 } }],
      faults: [{ at: '1s', for: '300ms', ...fault }],
      time: '3s',
    } as const
    const plan = compileScenario(scenario, { catalogue: wholeCatalogue, seed: '1' })
    let slowestMs = 0
    const { findings, fired } = await simulate(plan, {
      told: ({ atUs, operation }) => {
        if (operation) slowestMs = Math.max(slowestMs, (operation.endedAtUs - atUs) / 1000)
      },
    })
    t.same([findings, fired.filter(({ count }) => count === 0)], [[], []])
    t.ok(slowestMs > 100 && slowestMs < 2000, `the slowest operation took ${slowestMs} ms`)
  })
}
