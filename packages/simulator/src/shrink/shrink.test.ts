// Shrinking removes what a failure does not need, keeps what it needs, and respects its limits.
import type { Plan } from '@actorlog/chaos/plan'
import * as fc from 'fast-check'
import t from 'tap'
import type { Verdict } from '../run/verdict.ts'
import { pretendedPlan, pretendedRun } from '../testing/pretended-run.ts'
import { probdd } from './probdd.ts'
import { shrink } from './shrink.ts'
import type { Replay, ShrinkOptions, Shrunk } from './shrinking.ts'

const LIMITS = { replaysMax: 1_000, realMsMax: 60_000 }

async function shrinkPlan(
  plan: Plan,
  checker: string,
  run: Replay,
  options: ShrinkOptions,
): Promise<Shrunk> {
  return shrink(await run(plan), checker, run, options)
}

t.test('probdd finds the smallest list, wherever its elements are', async (t) => {
  const places = fc.uniqueArray(fc.nat(99), { minLength: 1, maxLength: 4 })
  await fc.assert(
    fc.property(places, async (needed) => {
      let runs = 0
      const all = Array.from({ length: 100 }, (_, at) => at)
      const kept = await probdd(all, async (lists) => {
        let at = 0
        for (const items of lists) {
          runs++
          if (needed.every((each) => items.includes(each))) return at
          at++
        }
        return -1
      })
      t.strictSame(
        kept,
        [...needed].sort((a, b) => a - b),
      )
      t.ok(runs < 200, `${runs} runs`)
    }),
    { numRuns: 100 },
  )
  t.same(await probdd([1, 2, 3], async () => 0), [], 'no element is needed')
})

t.test('probdd creates candidate lists lazily: all of them would take gigabytes', async (t) => {
  const all = Array.from({ length: 100_000 }, (_, at) => at)
  t.equal(await probdd(all, async () => -1), all)
})

t.test('a hundred faults shrink to the two that matter, with two operations', async (t) => {
  const plan = pretendedPlan('7', 100)
  const steps: number[] = []
  const shrunk = await shrinkPlan(plan, 'C03', pretendedRun(['F17', 'F3'], [5, 77]), {
    ...LIMITS,
    told: ({ faults }) => steps.push(faults),
  })
  t.same(
    shrunk.plan.faults.map(({ id }) => id),
    ['F3', 'F17'],
  )
  t.same(shrunk.plan.workloads, [{ id: 'W1', kind: 'queue', params: {}, only: [5, 77] }])
  t.same(
    shrunk.plan.topics.map(({ name }) => name),
    ['orders'],
  )
  t.same(shrunk.plan.cluster.properties, {})
  t.ok(shrunk.plan.troubleMs <= 2_100, `trouble of ${shrunk.plan.troubleMs} ms`)
  t.ok((shrunk.plan.faults[0]?.forMs ?? 0) <= 100)
  t.ok(shrunk.replays < 150, `${shrunk.replays} runs`)
  t.match(shrunk.verdict.findings, [{ checker: 'C03' }])
  t.ok(
    steps.every((each, at) => at === 0 || each <= (steps[at - 1] ?? 0)),
    'never larger',
  )
})

t.test('a fault triggered by the fortieth response is moved to the first', async (t) => {
  const plan = pretendedPlan('7', 20)
  const when = { operation: 'send', outcome: 'ok', nth: 40 } as const
  const faults = plan.faults.map((fault) => ({ ...fault, when }))
  const shrunk = await shrinkPlan({ ...plan, faults }, 'C03', pretendedRun(['F3'], [5]), LIMITS)
  t.match(shrunk.plan.faults, [{ id: 'F3', when: { ...when, nth: 1 } }])
})

t.test('parallel replays result in the same plan', async (t) => {
  const plan = pretendedPlan('7', 60)
  const guilty = pretendedRun(['F17', 'F3'], [5, 77])
  let [running, most] = [0, 0]
  const run = async (next: Plan): Promise<Verdict> => {
    most = Math.max(most, ++running)
    const verdict = await guilty(next)
    running--
    return verdict
  }
  const one = await shrinkPlan(plan, 'C03', guilty, LIMITS)
  const several = await shrinkPlan(plan, 'C03', run, { ...LIMITS, parallel: 3 })
  t.same(several.plan, one.plan)
  t.equal(most, 3)
})

t.test('a candidate that violates another guarantee is not accepted', async (t) => {
  const { plan } = await shrinkPlan(pretendedPlan('7', 20), 'C03', pretendedRun(['F9'], []), LIMITS)
  t.same(
    plan.faults.map(({ id }) => id),
    ['F9'],
  )
})

t.test('shrinking stops at its limit, and returns a plan that never fails as it is', async (t) => {
  const plan = pretendedPlan('7', 100)
  const few = { replaysMax: 10, realMsMax: 60_000 }
  const stopped = await shrinkPlan(plan, 'C03', pretendedRun(['F17'], [5]), few)
  t.equal(stopped.replays, 10)
  t.match(stopped.verdict.findings, [{ checker: 'C03' }])
  const fine = await shrinkPlan(plan, 'V01', pretendedRun(['F17'], []), LIMITS)
  t.equal(fine.plan, plan)
})

t.test('only for invariants do replays end early', async (t) => {
  for (const checker of ['W04', 'C03']) {
    const pretended = pretendedRun(['F3'], [5])
    const ends = new Set<number | undefined>()
    const { replays } = await shrinkPlan(
      pretendedPlan('7', 10),
      checker,
      async (plan, options) => {
        ends.add(options?.endsAtMs)
        const verdict = await pretended(plan)
        const findings = verdict.findings.map((each) =>
          each.checker === 'C03' ? { ...each, checker } : each,
        )
        return { ...verdict, findings }
      },
      LIMITS,
    )
    t.ok(replays > 1)
    t.equal(ends.has(3_000), checker === 'W04', checker)
  }
})

t.test('a plan that only fails when a replay is cut short is not the result', async (t) => {
  const pretended = pretendedRun(['F3'], [])
  const slowToHeal = async (plan: Plan): Promise<Verdict> => {
    const verdict = await pretended(plan)
    const isCut = plan.healing.withinMs < 30_000
    const findings = verdict.findings.map((each) => (isCut ? { ...each, checker: 'C03' } : each))
    return { ...verdict, findings }
  }
  const plan = pretendedPlan('7', 20)
  const shrunk = await shrinkPlan(plan, 'C03', slowToHeal, LIMITS)
  t.match(shrunk.verdict.findings, [{ checker: 'C03' }])
  t.match(shrunk.plan, { healing: plan.healing })
  t.ok(shrunk.plan.faults.some(({ id }) => id === 'F3'))
})
