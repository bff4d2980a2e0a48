// Idle time before the first relevant event is removed, and the distances between events are kept.
import t from 'tap'
import { pretendedPlan } from '../testing/pretended-run.ts'
import { soonerPlans } from './sooner-plans.ts'

const [fault] = pretendedPlan('7', 1).faults
const plan = {
  ...pretendedPlan('7', 0),
  faults: [
    { ...fault, when: { atMs: 3_285 } },
    { ...fault, when: { place: 'isr.shrink', nth: 1 } },
  ],
  workloads: [
    { id: 'W1', kind: 'queue', params: { rate: 10 }, only: [30, 34] },
    { id: 'W2', kind: 'queue', params: { rate: 20 }, only: [] },
  ],
  troubleMs: 3_500,
} as Parameters<typeof soonerPlans>[0]

t.test('faults and operations are moved forward by the same time', async (t) => {
  const [soonest, ...others] = soonerPlans(plan)
  t.match(soonest?.plan, {
    faults: [{ when: { atMs: 285 } }, { when: { place: 'isr.shrink' } }],
    workloads: [{ only: [0, 4] }, { only: [] }],
    troubleMs: 500,
  })
  t.match(others[0]?.plan, {
    faults: [{ when: { atMs: 585 } }, { when: { place: 'isr.shrink' } }],
    workloads: [{ only: [3, 7] }, { only: [] }],
  })
})

t.test('a plan without idle time at its start stays as it is', async (t) => {
  const { only: _, ...all } = plan.workloads[0] as (typeof plan.workloads)[number]
  t.same([...soonerPlans({ ...plan, workloads: [all] })], [], 'its operations begin immediately')
  t.same([...soonerPlans({ ...plan, faults: [{ ...fault, when: { atMs: 50 } }] as never })], [])
})
