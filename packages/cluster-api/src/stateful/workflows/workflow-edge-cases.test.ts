// Workflows that are held, wait through a downtime, or share their prefix with an entity. In virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { entity, listWorkflows, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'
import { ONE } from '../fixtures/workflows.ts'

t.setTimeout(300_000)

const hour = workflow('hour', {
  ...ONE,
  run() {
    return this.sleep('pause', '1h').then(() => 'slept')
  },
})

t.test('an outcome that cannot be handled holds its run', async (t) => {
  await withSystem({ run: [hour] }, async ({ system }) => {
    await system.workflow(hour, 'a').start()
    // @ts-expect-error: only its own partition sends this message, and with an argument.
    await system.entity(hour, 'a').tell.attempted()
    await sleep(1000)
    t.equal((await system.workflow(hour, 'a').status()).status, 'held')
  })()
})

t.test('callers wait for the result through a downtime', async (t) => {
  const flow = workflow('flow', {
    ...ONE,
    run() {
      return this.receive('go')
    },
  })
  await withSystem({}, async ({ system }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    const results = Promise.all(Array.from({ length: 200 }, () => run.result().catch(String)))
    await sleep(200_000)
    await system.run(flow)
    await sleep(5000)
    await run.signal('go', 'done')
    t.same([...new Set(await results)], ['done'])
  })()
})

t.test(
  'a function that awaits a plain timer is held, also when it is no longer kept',
  async (t) => {
    const flow = workflow('flow', {
      ...ONE,
      async run() {
        await Promise.race([this.receive('never'), this.sleep('limit', '1s')])
        await sleep(500)
      },
    })
    await withSystem({ run: [flow] }, async ({ system, advance }) => {
      const runs = Array.from({ length: 80 }, (_, id) => system.workflow(flow, `${id}`))
      await Promise.all(runs.map((run) => run.start()))
      await advance('5s')
      const all = await Promise.all(runs.map((run) => run.status()))
      t.same([...new Set(all.map(({ status }) => status))], ['held'])
    })()
  },
)

t.test("an entity with a workflow's prefix is not listed as one", async (t) => {
  const other = entity('workflow.other', {
    ...ONE,
    state: () => ({ count: 0 }),
    on: { add: (state) => ++state.count },
  })
  await withSystem({ run: [hour, other] }, async ({ system, cluster, advance }) => {
    await system.entity(other, 'a').ask.add()
    await system.workflow(hour, 'a').start()
    await advance('1s')
    t.same(await listWorkflows(cluster), ['hour'])
  })()
})

t.test('the parent of a deleted child gets an error', async (t) => {
  const flow = workflow('flow', {
    ...ONE,
    run() {
      return this.child('part', hour, undefined, { id: 'k' })
    },
  })
  await withSystem({ run: [flow, hour] }, async ({ system, advance }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    await advance('1s')
    await system.entity(hour, 'k').delete()
    await t.rejects(run.result(), /hour\/k was not started, or has been deleted/)
  })()
})
