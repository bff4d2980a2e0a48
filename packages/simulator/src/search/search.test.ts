// A search reports its runs in order, and detects runs that are not determined by their seed.
import t from 'tap'
import { SAME_RUN_CHECKER, SimulationPool } from '../pool/index.ts'
import { pretendedPlan } from '../testing/pretended-run.ts'
import { search } from './search.ts'

t.setTimeout(180_000)

t.test('every twentieth run is repeated and compared', async (t) => {
  const program = new URL('../pool/fixtures/pretended-thread.ts', import.meta.url)
  await using pool = new SimulationPool({ program, workers: 2 })
  const plans = Array.from({ length: 21 }, (_, at) => pretendedPlan(String(at + 1), 0))
  const told: string[] = []
  const found = new Set<string>()
  await search(pool, plans, {
    ended: ({ plan, findings }) => {
      told.push(plan.seed)
      if (findings.some(({ checker }) => checker === SAME_RUN_CHECKER)) found.add(plan.seed)
    },
  })
  t.same(
    told,
    plans.map(({ seed }) => seed),
  )
  t.same([...found], ['20'])
})
