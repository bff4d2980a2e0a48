// A scenario written by hand compiles to a complete plan, or fails with the place of the error.
import t from 'tap'
import type { AnyFaultKind } from '../faults/fault.ts'
import { kill } from '../faults/process/p01-kill.ts'
import type { Plan } from '../plan/plan.ts'
import {
  type Catalogue,
  compileScenario,
  fault,
  faults,
  parsePlan,
  readScenario,
  type Scenario,
  scenario,
  target,
  when,
  workload,
} from './index.ts'
import type { WorkloadDescription } from './workload-description.ts'

const delay: AnyFaultKind = {
  ...kill,
  id: 'N04',
  name: 'delay',
  family: 'network',
  aims: 'links',
  params: { byMs: { type: 'number', min: 1, max: 2_000, mild: 1 } },
}
const corrupt: AnyFaultKind = { ...kill, name: 'corrupt', aims: 'calls', apis: ['Fetch'] }
const lose: AnyFaultKind = { ...kill, name: 'lose', aims: 'calls' }
const queue: WorkloadDescription = {
  name: 'queue',
  summary: 'sends and polls',
  params: {
    rate: { type: 'number', min: 1, max: 100, mild: 10 },
    idempotent: { type: 'flag', mild: false },
    acks: { type: 'choice', of: ['all', '1', '0'], mild: 'all' },
  },
}
const catalogue: Catalogue = { faults: [kill, delay, corrupt, lose], workloads: [queue] }

const YAML = `
name: the leader dies
seed: 7
topics:
  - { name: orders, partitions: 2, config: { min.insync.replicas: 2 } }
workloads:
  - { kind: queue, params: { rate: 20 } }
faults:
  - { at: 5s, kind: kill, target: leader of orders-0, for: 3s }
  - { every: 8s±4s, oneOf: [{ kind: kill }, { kind: delay, params: { byMs: 50ms } }], from: 10s, for: 1s }
  - { on: { place: isr.shrink, nth: 2 }, kind: P01, target: controller }
time: 60s
heal: { within: 30s }
`

function compile(words: Scenario, seed?: string): Plan {
  return compileScenario(words, { catalogue, ...(seed === undefined ? {} : { seed }) })
}

t.test('mistakes in the YAML itself are told with their line, and its size is bounded', (t) => {
  const bomb = [...'bcdefgh'].map((name, at) => {
    return `${name}: &${name} [${Array(9).fill(`*${'abcdefg'[at]}`)}]`
  })
  const cases: [string, RegExp][] = [
    ['seed: 1\nname: *day', /^line 2: \*day refers to no anchor &day; .* '\*day'/],
    ['faults: &all [*all]', /^line 1: \*all contains itself/],
    ['seed: 1\nname: !env NAME', /^line 2: Unresolved tag: !env/],
    ['name: a\nname: b', /^line 2: name is given twice/],
    ['name: a\n---\nname: b', /^line 2: a second document/],
    [`name: ${'['.repeat(100)}${']'.repeat(100)}`, /nested more than 64 levels/],
    [`name: ${'['.repeat(20_000)}${']'.repeat(20_000)}`, /nested more than 64 levels/],
    [['a: &a [x]', ...bomb].join('\n'), /aliases expand more than 100 times/],
  ]
  for (const [text, message] of cases) {
    t.throws(() => readScenario(text), { name: 'ScenarioError', message }, text.slice(0, 30))
  }
  t.same(readScenario('name: &day monday\nseed: *day'), { name: 'monday', seed: 'monday' })
  t.end()
})

t.test('a YAML scenario compiles to a plan', async (t) => {
  const plan = compile(readScenario(YAML))
  t.match(plan, {
    name: 'the leader dies',
    seed: '7',
    troubleMs: 60_000,
    healing: { mode: 'all', withinMs: 30_000 },
    cluster: { brokers: 3 },
    topics: [
      { name: 'orders', partitions: 2, replicas: 3, config: { 'min.insync.replicas': '2' } },
    ],
    workloads: [{ id: 'W1', kind: 'queue', params: { rate: 20, idempotent: false, acks: 'all' } }],
  })
  const first = plan.faults[0]
  t.same(first, {
    id: 'F1',
    kind: 'P01',
    target: { leaderOf: ['orders', 0] },
    params: {},
    when: { atMs: 5_000 },
    forMs: 3_000,
  })
  const recurring = plan.faults.filter(({ id }) => id.startsWith('F2.'))
  t.ok(recurring.length >= 4 && recurring.length <= 13, `${recurring.length} times`)
  t.same(recurring[0]?.when, { atMs: 10_000 })
  t.ok(recurring.some(({ kind, params }) => kind === 'N04' && params['byMs'] === 50))
  t.match(plan.faults.at(-1), { id: 'F3', when: { place: 'isr.shrink', nth: 2 } })
  t.same(parsePlan(JSON.parse(JSON.stringify(plan)), catalogue), plan, 'the plan is read back')
})

t.test('the TypeScript builder is equivalent to YAML', async (t) => {
  const words = scenario({
    name: 'the leader dies',
    seed: 7,
    topics: [{ name: 'orders', partitions: 2, config: { 'min.insync.replicas': 2 } }],
    workloads: [workload('queue', { rate: 20 })],
    faults: faults()
      .at('5s', fault('kill', target.leaderOf('orders', 0)), { for: '3s' })
      .every('8s±4s', [fault('kill'), fault('delay', undefined, { byMs: '50ms' })], {
        from: '10s',
        for: '1s',
      })
      .on(when.place('isr.shrink', 2), fault('P01', target.controller())),
    time: '60s',
    heal: { within: '30s' },
  })
  t.same(compile(words), compile(readScenario(YAML)))
})

t.test('a seed only determines what the scenario leaves open', async (t) => {
  const words = readScenario(YAML)
  const [one, same, other] = [compile(words, '1'), compile(words, '1'), compile(words, '2')]
  t.same(one, same)
  t.strictNotSame(one.faults, other.faults)
  t.same(one.topics, other.topics)
  // An additional fault at the end changes none of the others.
  const more = { ...words, faults: [...(words.faults ?? []), { at: '1s', kind: 'kill' } as const] }
  t.same(compile(more, '1').faults.slice(0, one.faults.length), one.faults)
})

t.test('maxOverlap limits recurring faults', async (t) => {
  const every = { every: '1s', kind: 'kill', for: '5s', maxOverlap: 1 } as const
  const { faults: planned } = compile({ faults: [every], time: '20s' })
  const starts = planned.map((each) => ('atMs' in each.when ? each.when.atMs : -1))
  t.same(starts, [1_000, 6_000, 11_000, 16_000])
})

t.test('an invalid scenario is rejected with the path of the error', async (t) => {
  const wrong: readonly (readonly [words: string, told: RegExp])[] = [
    ['topcs: []', /^topcs: is unknown; the known fields are name, seed/],
    [
      'faults: [{ at: 5s, kind: kil }]',
      /^faults\[0\].kind: must be a kind of fault: kill, not 'kil'/,
    ],
    [
      'faults: [{ at: 5s, kind: explosion }]',
      /^faults\[0\].kind: must be a kind of fault: kill, delay, corrupt, lose, not 'explosion'/,
    ],
    [
      'topics: [{ name: orders, config: { min.insync.replica: 2 } }]',
      /^topics\[0\].config.min.insync.replica: Unknown topic .* mean min.insync.replicas\?/,
    ],
    ['cluster: { properties: { num.partitions: many } }', /^cluster.properties.num.partitions: /],
    ['faults: [{ kind: kill }]', /^faults\[0\]: needs exactly one of at, every and on/],
    ['faults: [{ at: soon, kind: kill }]', /^faults\[0\].at: must be a duration .* not 'soon'/],
    ['faults: [{ at: 1s, kind: kill, target: the boss }]', /^faults\[0\].target: must be broker-2/],
    ['faults: [{ at: 1s, kind: delay, target: controller }]', /must be links, as delay/],
    [
      'faults: [{ at: 1s, kind: corrupt, target: { calls: { api: Produce } } }]',
      /^faults\[0\].target.calls.api: must be one of any, Fetch, not 'Produce'/,
    ],
    [
      'faults: [{ at: 1s, kind: lose, target: { calls: { api: Prodoos } } }]',
      /target.calls.api: must be any or the name of a Kafka API, .* not 'Prodoos'/,
    ],
    ['faults: [{ every: 1ms, kind: kill }]', /at most 2000 times/],
    [
      'topics: [{ name: a, replicas: 4 }]',
      /^topics\[0\].replicas: must be a number from 1 to 3, not 4/,
    ],
    [
      'workloads: [{ kind: queue, params: { acks: 2 } }]',
      /^workloads\[0\].params.acks: must be one of/,
    ],
    ['- a list', /must be a scenario/],
    ['a: [1', /^line \d+: /],
  ]
  for (const [words, told] of wrong) {
    t.throws(() => compile(readScenario(words)), { name: 'ScenarioError', message: told }, words)
  }
})

t.test('a program is a workload with free-form input', async (t) => {
  const program = 'kind: program, params: { module: "file:///app.js", input: { orders: [1] } }'
  const plan = compile(readScenario(`workloads: [{ ${program} }]`))
  const params = { module: 'file:///app.js', input: { orders: [1] } }
  t.same(plan.workloads, [{ id: 'W1', kind: 'program', params }])
  t.same(parsePlan(JSON.parse(JSON.stringify(plan)), catalogue), plan)
  const nameless = readScenario('workloads: [{ kind: program, params: {} }]')
  t.throws(() => compile(nameless), { message: /^workloads\[0\].params.module/ })
})

t.test('targets in words compile to targets of plans', async (t) => {
  const spoken: readonly (readonly [string, unknown])[] = [
    ['broker-2', { broker: 2 }],
    ['leader of my-topic-0', { leaderOf: ['my-topic', 0] }],
    ['follower 1 of orders-3', { followerOf: ['orders', 3, 1] }],
    ['coordinator of billing', { coordinatorOf: { group: 'billing' } }],
    ['minority', { minority: true }],
    ['any', { any: 'broker' }],
    ['there', { there: true }],
  ]
  for (const [words, meant] of spoken) {
    const { faults: planned } = compile({ faults: [{ at: 1, kind: 'kill', target: words }] })
    t.same(planned[0]?.target, meant, words)
  }
  const link = { links: { from: 'clients', to: 'leader of orders-0', isOneWay: true } }
  const words = { at: 1, kind: 'delay', target: link } as unknown as { at: 1; kind: 'delay' }
  t.same(compile({ faults: [words] }).faults[0]?.target, {
    links: { from: { clients: 'all' }, to: { leaderOf: ['orders', 0] }, isOneWay: true },
  })
})
