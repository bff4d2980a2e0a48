// A run in which the application has nothing to do must not call that application slow.
import type { RunRequest } from '@actorlog/chaos-run'
import t from 'tap'
import { runShape } from './run-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

async function run(shape: string, step: string | undefined, feed: object) {
  const workloads = [{ kind: 'feed', params: { topic: 'orders', ...feed } }]
  const changed = (request: RunRequest): RunRequest => ({
    ...request,
    hasFile: true,
    scenario: { ...request.scenario, workloads },
  })
  return (await runShape(shapeOfText(`brokers=1 output=topic ${shape}`), 1, { step, changed }))
    .report
}

t.test('a feed that has run out is named as the cause', async (t) => {
  for (const [shape, step, count] of [
    ['idleExitMs=300', 'crash-during-work', 12],
    ['idleExitMs=0', undefined, 200],
  ] as const) {
    const { verdict, inconclusive, timeline } = await run(shape, step, { count })
    t.equal(verdict, 'inconclusive')
    t.match(inconclusive.join(), /the feeds had no records left; raise their count/, shape)
    t.notMatch(JSON.stringify([inconclusive, timeline]), /resume|--within/, shape)
  }
})

t.test('a job that exits between its records passes', async (t) => {
  const { verdict, inconclusive } = await run('idleExitMs=300', 'redelivery', { rate: 0.05 })
  t.same([verdict, inconclusive], ['passed', []])
})
