// All faults except those of the network and of requests, in a busy simulated world: each one acts, reports it, has its
// documented effect, and heals completely.
import t from 'tap'
import type { Json, JsonFields } from '../plan/json.ts'
import type { Target } from '../plan/target.ts'
import { drawParams } from '../scenario/catalogue.ts'
import { FaultWorld } from '../testing/fault-world.ts'
import type { AnyFaultKind } from './fault.ts'
import { faultKind, faultKinds } from './index.ts'

const FAMILIES = ['process', 'disk', 'clock', 'resource', 'scheduling', 'cluster', 'client']
const kinds = faultKinds.filter(({ family }) => FAMILIES.includes(family))

/** One fault in its own world. */
class Trial {
  readonly world = new FaultWorld()
  readonly fired: string[] = []
  readonly #heal: (() => void) | undefined

  constructor(kind: AnyFaultKind, params: JsonFields, target: Target = targetOf(kind), seed = 0) {
    this.#heal = kind.begin(this.world, {
      id: 'F1',
      params,
      target,
      random: this.world.random(`fault/${seed}`),
      fired: (where) => this.fired.push(where),
      brokers: () => this.world.brokersOf(target),
      links: () => [],
    })
  }

  heal(): void {
    this.#heal?.()
  }
}

function targetOf({ aims }: AnyFaultKind): Target {
  if (aims === 'disks') return { disk: { broker: 2 } }
  if (aims === 'clients') return { client: 'any' }
  return aims === 'cluster' ? { cluster: true } : { broker: 2 }
}

function mild({ params }: AnyFaultKind): Record<string, Json> {
  return Object.fromEntries(Object.entries(params).map(([name, range]) => [name, range.mild]))
}

/** Starts a fault with mild parameters, except for those given. */
function begun(name: string, params: JsonFields = {}, target?: Target): Trial {
  const kind = faultKind(name) as AnyFaultKind
  return new Trial(kind, { ...mild(kind), ...params }, target)
}

t.test('every fault acts, reports it, and heals completely', async (t) => {
  for (const kind of kinds) {
    const longestMs = kind.lasts === 'once' ? 0 : kind.lasts.msMax
    for (let seed = 0; seed < 3; seed++) {
      const random = new FaultWorld().random(`${kind.id}/${seed}`)
      const params = seed === 0 ? mild(kind) : drawParams(kind.params, random)
      const trial = new Trial(kind, params, targetOf(kind), seed)
      trial.world.run(longestMs)
      const said = `${kind.id} ${kind.name} ${JSON.stringify(params)}`
      if (trial.fired.length === 0) t.fail(`${said} never fired`)
      trial.heal()
      if (trial.world.ills.length > 0) t.fail(`${said} leaves ${trial.world.ills.join(', ')}`)
      const acted = trial.fired.length
      trial.world.run(500)
      if (trial.fired.length !== acted) t.fail(`${said} acts after it has healed`)
    }
  }
  t.equal(kinds.length, 91)
})

t.test('a fault of the cluster acts on the partition that its target names', async (t) => {
  const kind = faultKind('kill-leaders') as AnyFaultKind
  const partitions = new FaultWorld().cluster.partitions()
  t.ok(new Set(partitions.map(({ leader }) => leader)).size > 1)
  for (const { topic, partition, leader } of partitions) {
    const trial = new Trial(kind, mild(kind), { leaderOf: [topic, partition] })
    trial.world.run(kind.lasts === 'once' ? 0 : kind.lasts.msMax)
    t.same([...new Set(trial.fired)], [`broker-${leader}`], `${topic}-${partition}`)
  }
})

t.test('a fault that heals immediately leaves no damage', async (t) => {
  for (const kind of kinds) {
    const trial = new Trial(kind, mild(kind))
    trial.heal()
    t.same(trial.world.ills, [], kind.id)
  }
})

t.test('the same seed gives the same fault', async (t) => {
  for (const kind of kinds) {
    const [one, other] = [new Trial(kind, mild(kind)), new Trial(kind, mild(kind))]
    for (const { world } of [one, other]) world.run(2000)
    t.same(one.world.log, other.world.log, kind.id)
    t.same(one.fired, other.fired, kind.id)
  }
})

t.test('only the target is affected', async (t) => {
  for (const kind of kinds.filter(({ aims }) => aims === 'disks' || aims === 'brokers')) {
    if (kind.name === 'disagreement') continue
    const trial = new Trial(kind, mild(kind))
    trial.world.run(3000)
    trial.heal()
    const strangers = trial.world.log.filter((line) =>
      /\b[13]\b(?!\d)(?! ms)/.test(line.split(' /')[0] as string),
    )
    const others = strangers.filter((line) => !line.startsWith('occupy 2') && !/ 2\b/.test(line))
    t.same(others, [], kind.id)
    t.ok(
      trial.world.diskFates.every(({ call }) => call.broker === 2),
      kind.id,
    )
  }
})

t.test('process faults kill, restart and restore brokers', async (t) => {
  const failed = begun('power-failure', { keeps: 'torn' })
  failed.heal()
  t.same(failed.world.log, ['powerFail torn 2', 'start 2'])
  const restarted = begun('restart', { delayMs: 100, isGraceful: false })
  restarted.world.run(200)
  restarted.heal()
  t.same(restarted.world.log, ['kill 2', 'start 2'], 'once, however late it heals')
  const looping = begun('crash-loop')
  looping.world.run(10_000)
  t.ok(looping.world.log.filter((line) => line === 'kill 2').length > 5)
  const midwrite = begun('crash-at-write', { nth: 2, share: 0.5 })
  midwrite.world.run(100)
  t.match(midwrite.world.diskFates, [{ fate: { type: 'fail', writtenBytes: 500 } }])
  t.same(midwrite.world.log, ['kill 2'])
  const old = begun('stale-disk', { ageMs: 300 })
  old.world.run(1000)
  t.same(old.world.log, ['kill 2', 'restore 2', 'start 2'])
  const rolling = begun('rolling-restart')
  rolling.world.run(30_000)
  t.same(rolling.world.log, ['stop 1', 'start 1', 'stop 2', 'start 2', 'stop 3', 'start 3'])
})

t.test('disk faults fail, delay or damage the calls of their target', async (t) => {
  const full = begun('disk-full', { freeBytes: 2500 })
  full.world.run(100)
  t.match(full.world.diskFates, [
    { fate: { type: 'fail', code: 'ENOSPC', writtenBytes: 500 } },
    { fate: { type: 'fail', code: 'ENOSPC', writtenBytes: 0 } },
  ])
  full.heal()
  t.same(full.world.log, ['kill 2', 'start 2'], 'a broker that hit a full disk is restarted')
  const healthy = begun('disk-full', { freeBytes: 250_000 })
  healthy.world.run(100)
  healthy.heal()
  t.same(healthy.world.log, [], 'others are not')
  const torn = begun('torn-write', { nth: 3 })
  torn.world.run(200)
  t.same(torn.world.log, ['powerFail torn 2'])
  const stalled = begun('sync-stall', { ms: 900 })
  stalled.world.run(500)
  t.match(stalled.world.diskFates, [{ fate: { type: 'slow', ms: 900 } }])
  t.equal(stalled.world.diskFates.length, 1)
  const place = { disk: { broker: 2 }, fileClass: 'index', topic: 'orders' } as const
  const narrow = begun('io-error', { rate: 1 }, place)
  narrow.world.run(1000)
  t.ok(narrow.world.diskFates.every(({ call }) => call.fileClass === 'index'))
  const elsewhere = begun('bit-rot', {}, { disk: { broker: 2 }, topic: 'payments' })
  t.same(elsewhere.fired, [], 'no file to damage, no report')
  t.same(begun('damaged-index', { how: 'cut' }).world.log, [
    'kill 2',
    'cutTail 2 /data/orders-0/00000000000000000000.index',
  ])
  const capped = begun('bandwidth', { bytesPerMs: 10, syncMs: 5 }, { disk: { all: 'brokers' } })
  capped.world.run(500)
  const waits = new Map<number, number>()
  let workMs = 0
  for (const { call, fate } of capped.world.diskFates) {
    const { broker, operation, sizeBytes } = call
    workMs += operation === 'sync' ? 5 : sizeBytes / 10
    if (fate.type === 'slow') waits.set(broker, (waits.get(broker) ?? 0) + fate.ms)
  }
  t.ok(waits.size > 1, 'a slow device delays calls')
  t.ok(Math.max(...waits.values()) <= workMs, 'no work is counted twice')
})

t.test('clock faults shift, skew or freeze the wall clock of their target', async (t) => {
  const seen = (name: string, params: JsonFields, party = 'broker-2') => {
    const { world } = begun(name, params)
    world.run(8000)
    return world.readings.get(party) as number[]
  }
  t.same([...new Set(seen('skew', { ms: 500, isBehind: true }))], [-500])
  t.same([...new Set(seen('skew', { ms: 500, isBehind: true }, 'broker-1'))], [0])
  t.equal(seen('drift', { ppm: 1000 }).at(-1), 8)
  t.equal(seen('jump-forward', { ms: 100, gapMs: 1000 }).at(-1), 900)
  t.equal(seen('jump-back', { ms: 100, gapMs: 1000 }).at(-1), -900)
  t.same(new Set(seen('strobe', { ms: 70, periodMs: 200 })), new Set([70, 0]))
  t.equal(seen('freeze', {}).at(-1), -7975)
  const swing = seen('slew', { ms: 100, periodMs: 2000 })
  t.same([Math.round(Math.max(...swing)), Math.round(Math.min(...swing))], [100, -100])
  t.ok(
    swing.every((each, at) => Math.abs(each - (swing[at - 1] ?? 0)) < 6),
    'it never jumps',
  )
  t.equal(seen('suspend', { pausedMs: 1000 }).at(-1), -1000)
  t.same(seen('disagreement', { ms: 10_000 }).at(-1), 5000)
  t.same(seen('disagreement', { ms: 10_000 }, 'broker-3').at(-1), -5000)
})

t.test('resource faults stall brokers, and scheduling faults reorder them', async (t) => {
  const descriptors = begun('descriptors')
  descriptors.world.run(50)
  t.match(descriptors.world.attemptFates, Array(2).fill({ type: 'stall' }))
  t.match(descriptors.world.diskFates, Array(2).fill({ fate: { code: 'EMFILE' } }))
  const garbage = begun('garbage', { msMax: 40, gapMs: 100 })
  garbage.world.run(2000)
  t.same(
    garbage.world.log.slice(0, 6).map((line) => Number(line.split(' ')[2])),
    [2, 4, 8, 16, 32, 40],
  )
  const ranked = begun('priorities', { changes: 1, spanMs: 500 })
  t.same(ranked.fired, ['broker-2 before broker-3 before broker-1'])
  ranked.world.run(1000)
  t.equal(ranked.fired.length, 2)
  const late = begun('late-handover', { ms: 10, rate: 0.5 })
  late.world.run(2000)
  t.ok(late.world.messageFates.every(({ copies, delayMs }) => copies === 1 && delayMs <= 10))
})

t.test('cluster faults find the current leaders, controllers and coordinators', async (t) => {
  const hunted = (name: string, params: JsonFields) => {
    const { world, fired } = begun(name, params)
    world.run(5000)
    return [world.log.slice(0, 3), [...new Set(fired)]]
  }
  t.same(hunted('kill-controllers', { gapMs: 1000 }), [
    ['kill 1', 'start 1', 'kill 1'],
    ['broker-1'],
  ])
  t.same(hunted('kill-coordinators', { gapMs: 1000 })[1], ['broker-2'], "the group's coordinator")
  t.match(hunted('kill-leaders', { gapMs: 1000 })[0], [/^kill \d$/, /^start \d$/, /^kill \d$/])
  const split = begun('isolate-leader', { from: 'clients' })
  split.world.run(1000)
  t.match(split.world.segmentFates[0], { type: 'hold' })
  t.same(split.world.messageFates, [], 'its peers still reach it')
  const alone = begun('isolate-controller')
  alone.world.run(1000)
  t.same([alone.world.segmentFates, new Set(alone.fired).size], [[], 2], 'clients still reach it')
  const unheard = begun('isolate-coordinators', { cutMs: 1000, gapMs: 1000 })
  unheard.world.run(5000)
  t.same(unheard.world.segmentFates, [], 'groups continue')
  t.same(
    [...new Set(unheard.fired)].filter((link) => !link.includes('broker-2')),
    [],
    "the group's coordinator",
  )
  const returning = begun('returning-leader')
  returning.world.run(6000)
  t.match(returning.world.log, ['electLeaders orders', 'electLeaders orders'], 'after its return')
  const churn = begun('isr-churn', { lagMs: 500 })
  churn.world.run(10_000)
  t.equal(new Set(churn.fired).size, 1, 'one follower')
  t.ok(churn.world.messageFates.length < 300, 'only occasionally')
  const last = begun('last-replica', { gapMs: 500, keeps: 'nothing' })
  last.world.run(3000)
  t.match(last.world.log, [/^powerFail nothing \d$/])
  const lonely = last.fired.at(-1) as string
  t.notOk(last.fired[0]?.startsWith(lonely), 'the others were isolated first')
})

t.test('admin faults change topics, configs and leaders, and revert their changes', async (t) => {
  const asked = (name: string, params: JsonFields = {}) => {
    const trial = begun(name, params)
    trial.world.run(5000)
    trial.heal()
    return trial.world.log
  }
  t.same(asked('topic-churn', { gapMs: 1000 }).slice(0, 4), [
    'createTopic churn-F1',
    'createPartitions churn-F1',
    'deleteTopic churn-F1',
    'createTopic churn-F1',
  ])
  t.same(asked('config-change'), ['alterConfig orders', 'alterConfig orders'], 'reverted')
  t.same(asked('throttle-replicas'), ['throttle orders', 'throttle orders'], 'reverted')
  t.same(asked('change-minimum'), ['changeSetting orders', 'changeSetting orders'], 'reverted')
  const forgotten = asked('forget-broker', { isDown: true, afterMs: 10 })
  t.same(forgotten, ['kill 2', 'unregisterBroker 2', 'start 2'])
  t.same(asked('forget-broker', { isDown: false, afterMs: 10 }), ['unregisterBroker 2'])
  t.same(asked('roll-storm'), ['alterConfig orders', 'alterConfig orders'])
  t.ok(asked('elect-leaders', { gapMs: 500 }).length > 9)
  const transfers = asked('transfer-leader', { gapMs: 500 }).slice(0, 4)
  t.same(transfers, [
    'electLeaders orders',
    'reassign orders',
    'electLeaders orders',
    'reassign orders',
  ])
  const moves = asked('transfer-leader', { gapMs: 500, isOfGroups: true }).slice(0, 2)
  t.same(moves, ['electLeaders __consumer_offsets', 'reassign __consumer_offsets'])
})

t.test('client faults crash, pause and delay clients', async (t) => {
  t.same(begun('crash-client', { downMs: 70 }).world.log, ['crash client 2 70'])
  t.same(begun('crash-client', {}, { client: 1 }).fired, [], 'no other client is hit instead')
  t.same(begun('pause-client', { ms: 9000 }).world.log, ['pause client 2 9000'])
  const storm = begun('rebalance-storm', { gapMs: 200 })
  storm.world.run(2000)
  t.ok(storm.world.log.length > 9)
  const herd = begun('reconnect-storm')
  t.same(herd.world.log, ['reset 0', 'reset 1', 'reset 2'])
  const late = begun('late-answers', { ms: 6000, rate: 1 })
  late.world.run(50)
  t.match(late.world.callFates[0], { type: 'delay', requestMs: 0, responseMs: 6000 })
  const commits = begun('slow-commits', { ms: 300, lostRate: 0.5 })
  commits.world.run(2000)
  const fates = new Set(commits.world.callFates.map(({ type }) => type))
  t.same([...fates].sort(), ['delay', 'silence'])
})

t.test(
  'a late retry meets restarted replicas, or the preferred one after a downtime',
  async (t) => {
    const after = (leader: string) => {
      const { world } = begun('late-retry', { ms: 9000, leader, writes: 'any' })
      world.run(8000)
      const [early, stalled] = [[...world.log], world.attemptFates.length]
      world.run(2000)
      const attempts = world.attemptFates.length
      world.run(1000)
      t.ok(
        stalled > 0 && world.attemptFates.length === attempts,
        'the client is cut off until then',
      )
      return [early, world.log.slice(early.length)]
    }
    t.same(after('late-follower'), [['stop 1'], ['start 1']])
    t.same(after('restarted'), [
      [],
      ['kill 1', 'start 1', 'kill 3', 'start 3', 'kill 2', 'start 2'],
    ])
  },
)
