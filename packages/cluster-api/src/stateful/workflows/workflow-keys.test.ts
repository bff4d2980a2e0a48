// No key is given twice after an accepted release has removed calls, and an open step keeps its key.

import { type WorkflowContext, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

type Call = (run: WorkflowContext, what: string) => Promise<unknown>

/** By what was to be done, its key in each attempt. */
let keys: Record<string, string[]> = {}
let isDown = false

function note(what: string, key: string): void {
  keys[what] = [...(keys[what] ?? []), key]
  if (isDown) throw new Error('the provider is down')
}

const retry = { attempts: Number.POSITIVE_INFINITY }
const job = workflow('job', {
  partitions: 1,
  retry,
  async run(what: string) {
    await this.step('work', ({ key }) => note(what, key))
  },
})

const CALLS: Record<string, Call> = {
  'a start': (run, what) => run.workflow(job, what).start(what),
  'a child with an id': (run, what) => run.child('job', job, what, { id: what }),
  'a child without an id': (run, what) => run.child('job', job, what),
  'a step': (run, what) => run.step('work', ({ key }) => note(what, key)),
  'a uuid': (run, what) => {
    const id = run.uuid()
    return run.step(what, () => note(what, id))
  },
}

const releaseOf = (call: Call, hasSurvey: boolean) =>
  workflow('subscription', {
    partitions: 1,
    retry,
    async run() {
      await call(this, 'welcome')
      if (hasSurvey) await call(this, 'survey')
      for (;;) await call(this, `invoice ${await this.receive('renewed')}`)
    },
  })

for (const [name, call] of Object.entries(CALLS))
  t.test(
    `the removal of ${name} leaves each later key new, and the same in each attempt`,
    async (t) => {
      keys = {}
      const [before, after] = [releaseOf(call, true), releaseOf(call, false)]
      await withSystem({ run: [before, job] }, async ({ system, restart, advance }) => {
        const run = system.workflow(after, 'ada')
        await run.start()
        await advance('1m')
        const { differences } = await system.checkWorkflow(after)
        await system.acceptWorkflow(
          after,
          differences.flatMap(({ id }) => id ?? []),
        )
        for (const month of [1, 2]) {
          await restart({ run: [after, job] })
          isDown = true
          await run.signal('renewed', month)
          await advance('10s')
          await restart({ run: [after, job] })
          isDown = false
          await advance('10m')
        }
        t.equal((await run.status()).status, 'waiting')
      })()
      t.same(Object.keys(keys), ['welcome', 'survey', 'invoice 1', 'invoice 2'])
      t.ok(Number(keys['invoice 1']?.length) > 1)
      const distinct = Object.values(keys).flatMap((attempts) => [...new Set(attempts)])
      t.equal(distinct.length, 4, 'one key for each')
      t.equal(new Set(distinct).size, 4, 'no key twice')
    },
  )
