// A seed determines its plan, every plan can be serialized, and unrelated changes leave a plan as it was.

import type { AnyFaultKind } from '@actorlog/chaos/faults'
import { faultKind } from '@actorlog/chaos/faults'
import { drawParam, parsePlan } from '@actorlog/chaos/scenario'
import { BROKER_KEYS, TOPIC_KEYS } from '@actorlog/config'
import { RandomKey } from '@actorlog/runtime'
import * as fc from 'fast-check'
import t from 'tap'
import type { AnyWorkloadKind } from '../workloads/workload.ts'
import { wholeCatalogue } from './catalogue.ts'
import { drawPlan } from './index.ts'

const kill = faultKind('kill') as AnyFaultKind

function kind(id: string, rest: Partial<AnyFaultKind>): AnyFaultKind {
  return { ...kill, id, name: `kind ${id}`, ...rest }
}

const queue: AnyWorkloadKind = {
  name: 'queue',
  summary: 'sends and polls',
  params: {
    rate: { type: 'number', min: 1, max: 100, mild: 10 },
    share: { type: 'number', min: 0.01, max: 0.5, mild: 0.1 },
    idempotent: { type: 'flag', mild: false },
    acks: { type: 'choice', of: ['all', '1', '0'], mild: 'all' },
  },
  start: () => {
    throw new Error('is never started')
  },
}
const delayed = { byMs: { type: 'number', min: 1, max: 5_000, mild: 1 } } as const
const made = {
  faults: [
    kill,
    kind('N04', { aims: 'links', family: 'network', params: delayed }),
    kind('D01', { aims: 'disks', family: 'disk', budget: 'lossy', lasts: 'once' }),
    kind('K06', { aims: 'calls', family: 'protocol', params: delayed }),
    kind('L01', { aims: 'cluster', family: 'cluster', lasts: 'once' }),
    kind('U01', { aims: 'clients', family: 'client' }),
    kind('K22', { aims: 'calls', family: 'protocol', budget: 'hostile' }),
  ],
  workloads: [queue, { ...queue, name: 'groups' }, { ...queue, name: 'set' }],
}

t.test('a seed determines its plan, which survives a round trip through JSON', async (t) => {
  await fc.assert(
    fc.property(fc.string({ minLength: 1, maxLength: 12 }), (seed) => {
      const plan = drawPlan(seed, { catalogue: made })
      const back = parsePlan(JSON.parse(JSON.stringify(plan)), made)
      t.strictSame(back, plan)
      t.strictSame(drawPlan(seed, { catalogue: made }), plan)
    }),
    { numRuns: 150 },
  )
})

t.test('plans with all fault kinds survive a round trip', async (t) => {
  for (let seed = 0; seed < 50; seed++) {
    const plan = drawPlan(String(seed))
    t.strictSame(parsePlan(JSON.parse(JSON.stringify(plan)), wholeCatalogue), plan, `seed ${seed}`)
  }
})

t.test('randomly chosen configs are valid', async (t) => {
  for (let seed = 0; seed < 100; seed++) {
    const { cluster, topics } = drawPlan(String(seed), { catalogue: made })
    for (const [name, value] of Object.entries(cluster.properties))
      t.equal(BROKER_KEYS.fault(name, value), undefined, name)
    for (const { config } of topics)
      for (const [name, value] of Object.entries(config))
        t.equal(TOPIC_KEYS.fault(name, value), undefined, name)
  }
})

t.test('some topics have a short retention, and their brokers check it often', async (t) => {
  let forgetful = 0
  for (let seed = 0; seed < 100; seed++) {
    const { cluster, topics } = drawPlan(String(seed), { catalogue: made, timing: 'default' })
    const own = topics.filter(
      ({ config }) => 'retention.ms' in config || 'retention.bytes' in config,
    )
    forgetful += own.length
    t.equal('log.retention.check.interval.ms' in cluster.properties, own.length > 0)
  }
  t.ok(forgetful > 10 && forgetful < 80, `${forgetful}`)
})

t.test('some clusters have compacted topics, and a short cleaner backoff', async (t) => {
  let compacted = 0
  for (let seed = 0; seed < 200; seed++) {
    const { cluster, topics } = drawPlan(String(seed), { catalogue: made, timing: 'default' })
    const own = topics.filter(({ config }) => 'cleanup.policy' in config)
    compacted += own.length
    if (own.length > 0) t.ok('log.cleaner.backoff.ms' in cluster.properties)
  }
  t.ok(compacted > 10 && compacted < 100, `${compacted}`)
})

t.test(
  'each run omits some fault kinds, every kind occurs, and requested kinds exclude the others',
  async (t) => {
    const seen = new Map<string, number>()
    for (let seed = 0; seed < 200; seed++) {
      const { faults } = drawPlan(String(seed), { catalogue: made })
      for (const id of new Set(faults.map((each) => each.kind)))
        seen.set(id, (seen.get(id) ?? 0) + 1)
    }
    for (const { id, budget } of made.faults) {
      const share = (seen.get(id) ?? 0) / 200
      if (budget === 'hostile') t.equal(share, 0, `${id} only occurs on request`)
      else t.ok(share > 0.05 && share < 0.7, `${id} is in ${share} of the runs`)
    }
    const asked = drawPlan('1', { catalogue: made, faults: ['network', 'K22'] })
    t.same([...new Set(asked.faults.map((each) => each.kind))].sort(), ['K22', 'N04'])
    t.same(drawPlan('1', { catalogue: made, faults: ['none'] }).faults, [])
    t.throws(
      () => drawPlan('1', { catalogue: made, faults: ['gremlins'] }),
      /'gremlins' is not a kind/,
    )
  },
)

t.test(
  'each run has a writer, and half of the producers use the default settings of Kafka',
  async (t) => {
    const writers = new Set(
      wholeCatalogue.workloads.filter(({ isWriter }) => isWriter).map(({ name }) => name),
    )
    let [queues, usual] = [0, 0]
    for (let seed = 0; seed < 200; seed++) {
      const { workloads } = drawPlan(String(seed))
      t.ok(
        workloads.some(({ kind }) => writers.has(kind)),
        `seed ${seed}`,
      )
      for (const { params } of workloads.filter(({ kind }) => kind === 'queue')) {
        queues++
        if (params['isIdempotent'] !== true) continue
        usual++
        t.equal(params['acks'], -1, 'idempotence requires acks of all')
      }
    }
    t.ok(usual > queues / 3 && usual < (queues * 2) / 3, `${usual} of ${queues}`)
    const asked = drawPlan('1', { workloads: ['watch'] })
    t.same(
      asked.workloads.map(({ kind }) => kind),
      ['watch'],
    )
  },
)

t.test('destructive faults hit at most one broker per run', async (t) => {
  for (let seed = 0; seed < 200; seed++) {
    const { faults } = drawPlan(String(seed), { catalogue: made })
    const struck = faults.filter(({ kind }) => kind === 'D01').map(({ target }) => target)
    t.ok(new Set(struck.map((each) => JSON.stringify(each))).size <= 1)
  }
})

t.test('request and byte faults target clients that send such requests', async (t) => {
  const kinds = new Map(wholeCatalogue.faults.map((kind) => [kind.id, kind]))
  const sent = new Map(wholeCatalogue.workloads.map(({ name, calls }) => [name, calls]))
  for (let seed = 0; seed < 200; seed++) {
    const { faults, workloads } = drawPlan(String(seed))
    for (const { kind: id, target } of faults) {
      const kind = kinds.get(id)
      if ('links' in target && kind?.isOfBytes) t.match(target.links.from, { clients: 'all' })
      if (!('calls' in target)) continue
      const ofRun = workloads.flatMap(({ kind }) => {
        const { often = [], seldom = [] } = sent.get(kind) ?? {}
        return [...often, ...seldom]
      })
      const apis = kind?.apis ?? ['Metadata', ...ofRun]
      if (!apis.includes(target.calls.api)) t.fail(`${id} at ${target.calls.api}, seed ${seed}`)
    }
  }
})

t.test('a disk is only wiped if the quorum has enough others', async (t) => {
  const faults = [kind('P13', { budget: 'lossy', lasts: 'once' })]
  const sizes = new Set<number>()
  for (let seed = 0; seed < 400; seed++) {
    const plan = drawPlan(String(seed), { catalogue: { ...made, faults } })
    if (plan.faults.length > 0) sizes.add(plan.cluster.brokers)
  }
  t.ok(sizes.size > 0, 'it occurs at all')
  t.ok(Math.min(...sizes) >= 3)
})

t.test('a new fault kind does not change the others in a plan', async (t) => {
  const more = { ...made, faults: [...made.faults, kind('P02', {})] }
  for (let seed = 0; seed < 50; seed++) {
    const plain = ({ faults }: ReturnType<typeof drawPlan>) =>
      faults.filter((each) => each.kind !== 'P02').map(({ id: _, ...rest }) => rest)
    t.same(
      plain(drawPlan(String(seed), { catalogue: more })),
      plain(drawPlan(String(seed), { catalogue: made })),
    )
  }
})

t.test('small values of a wide range are chosen often, even if it starts at 0', async (t) => {
  const range = { type: 'number', min: 0, max: 100_000, mild: 0 } as const
  const random = RandomKey.ofSeed('sizes').stream()
  const drawn = Array.from({ length: 200 }, () => Number(drawParam(range, random)))
  t.ok(drawn.every((each) => Number.isInteger(each) && each >= 0 && each <= range.max))
  const small = drawn.filter((each) => each < 300).length
  t.ok(small > 60 && small < 140, `${small} of 200`)
})

t.test('failed syncs are drawn, with the restart and the power failure that follow', async (t) => {
  const plans = Array.from({ length: 400 }, (_, seed) => drawPlan(String(seed)))
  t.ok(plans.some(({ faults }) => faults.some(({ kind }) => kind === 'D25')))
})
