// Every kind of fault has its effect on a live cluster, which recovers when it is healed; or it is simulation-only.
// Arguments: `threads` for brokers on threads, and the kinds to test if not all.

import { eventually } from '@actorlog/assert/eventually'
import { faultKinds, isLiveOnly, whySimulationOnly } from '@actorlog/chaos/faults'
import t from 'tap'
import { type Case, cases } from './fixtures/cases.ts'
import { Lab } from './fixtures/lab.ts'

const words = process.argv.slice(2)
const threads = words.includes('threads')
const named = words.filter((word) => word !== 'threads')
const chosen = Object.entries(cases).filter(([kind]) => named.length === 0 || named.includes(kind))

// Only where a case waits for a broker to be fenced: on a busy machine that might happen without a fault.
const fencing = {
  'broker.heartbeat.interval.ms': 200,
  'broker.session.timeout.ms': 2000,
  'replica.lag.time.max.ms': 2000,
  'replica.fetch.wait.max.ms': 200,
}

t.setTimeout(900_000)
// Most of the time passes in waiting for sessions to expire.
t.jobs = threads ? 2 : 6

t.test('each kind has a case, or a reason why it cannot be live', async (t) => {
  // Those of the schema registry are in schemas/records.test.ts.
  const live = faultKinds.filter((kind) => !isLiveOnly(kind) && !whySimulationOnly(kind))
  t.same(Object.keys(cases).sort(), live.map(({ name }) => name).sort())
  t.ok(live.length >= 60)
  t.same(
    named.filter((kind) => !(kind in cases)),
    [],
  )
})

t.test('faults that leave the brokers as they are', { timeout: 600_000 }, async (t) => {
  const lab = await Lab.start({ threads })
  t.teardown(() => lab.close())
  for (const [kind, its] of chosen.filter(([, { isGentle }]) => isGentle))
    t.same(await outcomeOf(lab, kind, its), expected, kind)
})

for (const [kind, its] of chosen.filter(([, { isGentle }]) => !isGentle)) {
  t.test(kind, { timeout: 150_000 }, async (t) => {
    const lab = await Lab.start({ threads, config: its.isFenced ? fencing : {} })
    t.teardown(() => lab.close())
    t.same(await outcomeOf(lab, kind, its), expected, { message: kind, events: lab.events })
  })
}

const expected = { hasEffect: true, hasFired: true, active: 0, isWritten: true }

async function outcomeOf(lab: Lab, kind: string, { target, params, seed, before, effect }: Case) {
  const { cluster } = lab
  await before?.(lab)
  const wire = await lab.usedWire()
  lab.events.length = 0
  const fault = await cluster.chaos.inject({ kind, target, params, seed })
  const hasEffect = await effect(lab, wire, fault)
  const hasFired = await eventually(() => fault.fired > 0)
  await fault.heal()
  lab.closeWires()
  await cluster.until.healthy()
  const isWritten = await eventually(async () => {
    const wire = lab.wire(await cluster.until.leader('orders', 0))
    return (await wire.produce(lab.batch))?.errorCode === 0
  })
  return { hasEffect, hasFired, active: cluster.chaos.list().length, isWritten }
}
