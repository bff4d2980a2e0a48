// Third-party programs in virtual time: an unmodified client from npm survives the crash of a broker, with identical
// runs. What a program may not use here is reported by name.
import { PLAN_VERSION, type Plan, type PlannedFault } from '@actorlog/chaos/plan'
import t from 'tap'
import { simulate } from '../run/simulate.ts'

const ORDERS = 40
// The thread and the simulation wait for each other, which is slow on a busy machine.
t.setTimeout(180_000)

interface Program {
  readonly module: string
  readonly input: string | { readonly orders: number }
}

function planOf(program: Program, faults: readonly PlannedFault[], brokers = 3): Plan {
  return {
    version: PLAN_VERSION,
    name: 'a program',
    seed: '1',
    cluster: {
      brokers,
      properties: {},
      racks: [],
      network: { delayMsMin: 0.2, delayMsMax: 1, slowRate: 0, segmentBytesMax: 0 },
    },
    topics: [{ name: 'orders', partitions: 3, replicas: brokers, config: {} }],
    workloads: [{ id: 'app', kind: 'program', params: { ...program } }],
    faults,
    troubleMs: 6_000,
    healing: { mode: 'all', withinMs: 60_000 },
  }
}

function moduleOf(name: string): string {
  return new URL(`./fixtures/${name}.ts`, import.meta.url).href
}

t.test('kafkajs survives a broker crash in a consumer group, in two identical runs', async (t) => {
  const kill: PlannedFault = {
    id: 'f1',
    kind: 'P01',
    target: { leaderOf: ['orders', 0] },
    params: {},
    when: { atMs: 700 },
    forMs: 2_000,
  }
  const app = { module: moduleOf('orders-app'), input: { orders: ORDERS } }
  const [first, second] = [await simulate(planOf(app, [kill])), await simulate(planOf(app, [kill]))]
  t.same(first.findings, [])
  t.equal(first.fired[0]?.count, 1)
  t.equal(second.hash, first.hash)
  t.comment(`${first.counts.virtualMs} virtual ms, hash ${first.hash}`)
})

/** The findings of a run with this input, on one line. */
async function told(input: string): Promise<string> {
  const verdict = await simulate(planOf({ module: moduleOf('curious'), input }, [], 1))
  return verdict.findings.map(({ sentence }) => sentence).join('; ')
}

t.test('programs get virtual time, seeded randomness, files and connections', async (t) => {
  t.equal(await told('sleeps'), '')
  t.equal(await told('computes'), '')
  t.equal(await told('finds nobody'), '')
  t.equal(await told('starts processes'), '')
  const drawn = await told('draws')
  t.match(drawn, /program app failed: Error: drawn: [\da-f]{8}-[\da-f]{4}-4/)
  t.equal(await told('draws'), drawn)
})

t.test(
  'a program that opens a real handle is reported with its name, and so is one that never ends',
  async (t) => {
    t.match(await told('opens a real socket'), /it holds UDP\w* of the real world/i)
    t.match(await told('never ends'), /program app has not ended/)
  },
)
