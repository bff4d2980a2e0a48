// A finding about an application keeps its cause while its plan shrinks. The runs are made up.

import type { Plan } from '@actorlog/chaos/plan'
import { compileScenario } from '@actorlog/chaos/scenario'
import type { Finding } from '@actorlog/simulator-checkers/checkers'
import t from 'tap'
import { brokenOff } from '../pool/pooled-run.ts'
import { shrinkApplication } from './shrink-application.ts'

const plan = compileScenario({
  time: '40s',
  topics: [{ name: 'orders', partitions: 2 }, { name: 'invoices' }],
  workloads: [{ kind: 'feed', params: { topic: 'orders' } }],
  faults: [10_000, 20_000, 30_000].map((at) => ({ at, kind: 'crash-client' })),
  expect: [{ from: 'orders', to: 'invoices' }],
})

async function shrunk(checker: string, causeOf: (plan: Plan) => string | undefined) {
  const verdictOf = (plan: Plan) => {
    const cause = causeOf(plan)
    const finding = cause && { checker, cause, sentence: cause, atUs: 25e6, operations: [] }
    return { ...brokenOff(plan, '').verdict, findings: finding ? [finding] : [] }
  }
  const failure = verdictOf(plan)
  const limits = { replaysMax: 100, realMsMax: Number.POSITIVE_INFINITY }
  const run = async (plan: Plan) => verdictOf(plan)
  return (await shrinkApplication(failure, failure.findings[0] as Finding, run, limits)).plan
}
const has = ({ faults }: Plan, id: string) => faults.some((fault) => fault.id === id)

t.test('only the fault with the same cause stays, and the scenario is kept', async (t) => {
  const small = await shrunk('output-missing', (each) => {
    if (each.healing.withinMs !== plan.healing.withinMs) return undefined
    return has(each, 'F2') ? 'commits first' : 'ignores errors'
  })
  t.same(
    small.faults.map(({ id }) => id),
    ['F2'],
  )
  t.same({ ...small, faults: [] }, { ...plan, faults: [], troubleMs: 21_000 })
})

t.test('time is not cut to where a command fails without any fault', async (t) => {
  const small = await shrunk('command-failed', (each) =>
    has(each, 'F1') || each.troubleMs < 15_000 ? 'exit code 1' : undefined,
  )
  t.match(small, { faults: [{ id: 'F1' }], troubleMs: 18_000 })
})
