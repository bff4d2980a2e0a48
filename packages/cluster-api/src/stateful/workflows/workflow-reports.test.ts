// Somebody hears of a failed run, of a signal that nothing receives, and of a release that does not fit.

import assert from 'node:assert/strict'
import type { ActorEvent } from '@actorlog/runtime/actors'
import { RefusalError } from '@actorlog/runtime/actors'
import {
  deleteEntity,
  entity,
  retryWorkflowRun,
  type WorkflowContext,
  workflow,
} from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const told = (events: readonly ActorEvent[]): string[] =>
  events.map((it) => `${it.type}: ${Object(it).error?.message}`)

t.test('a failure is an event, unless a caller waits for it', async (t) => {
  const job = workflow('job', {
    partitions: 1,
    schedule: { cron: '0 3 * * *' },
    async run() {
      await this.sleep('pause', '1s')
      throw new Error('the database has moved')
    },
  })
  await withSystem({ run: [job] }, async ({ system, advance, events }) => {
    await system.workflow(job, 'awaited').start()
    await assert.rejects(system.workflow(job, 'awaited').result())
    await advance('2d')
    t.same(told(events), [
      'workflowFailed: job/2020-01-01T03:00:00.000Z has failed: the database has moved',
      'workflowFailed: job/2020-01-02T03:00:00.000Z has failed: the database has moved',
    ])
  })()
})

t.test('a failure is an event if the caller that has waited for it is gone', async (t) => {
  const job = workflow('job', {
    partitions: 1,
    async run() {
      await this.sleep('pause', '5s')
      throw new Error('the database has moved')
    },
  })
  await withSystem({ run: [job] }, async ({ system, advance, events }) => {
    const run = system.workflow(job, 'a')
    const caller = new AbortController()
    await run.start()
    const aborted = assert.rejects(run.with({ signal: caller.signal }).result())
    await advance('2s')
    caller.abort()
    await aborted
    await advance('20s')
    t.same(told(events), ['workflowFailed: job/a has failed: the database has moved'])
  })()
})

function digestOf(mailed: number[][], startOn: string[]) {
  return workflow('digest', {
    partitions: 1,
    startOn,
    async run() {
      const events = [await this.receive<number>('event')]
      for (;;) {
        const event = await this.receive<number>('event', { timeout: '10m' })
        if (event === undefined) break
        events.push(event)
      }
      await this.sleep('render', '5m')
      mailed.push(await this.step('mail', () => events))
    },
  })
}

t.test('a signal that is left at the end, or comes after it, is reported then', async (t) => {
  const digest = digestOf([], [])
  await withSystem({ run: [digest] }, async ({ system, advance, events }) => {
    const run = system.workflow(digest, 'ada')
    await run.start()
    for (const pause of ['12m', '1h', '1s'] as const)
      await run.signal('event', 1).then(() => advance(pause))
    t.match(told(events), [
      /^workflowWarning: digest\/ada: The run has ended without receiving the signal 'event'/,
      /^workflowWarning: digest\/ada: The signal 'event' has come after the run's end.*'startOn'/,
    ])
  })()
})

t.test('with startOn, each event is in exactly one run', async (t) => {
  const mailed: number[][] = []
  const digest = digestOf(mailed, ['event'])
  await withSystem({ run: [digest] }, async ({ system, advance, events }) => {
    // The third comes just before an end, and the fifth long after one.
    for (const [at, pause] of (['1m', '12m', '5m', '1h', '8d', '1h'] as const).entries())
      await system
        .workflow(digest, 'ada')
        .signal('event', at)
        .then(() => advance(pause))
    t.same([mailed, events], [[[0, 1], [2, 3], [4], [5]], []])
  })()
})

t.test(
  'a digest that has failed in an outage stays with its signals, until a person acts',
  async (t) => {
    const mailed: string[] = []
    let [isDown, attempts] = [true, 0]
    const digest = workflow('digest', {
      partitions: 1,
      startOn: ['event'],
      async run() {
        const event = await this.receive('event')
        await this.step('mail', () => {
          attempts++
          if (isDown) throw new Error('connection refused')
          mailed.push(`${this.id} ${event}`)
        })
      },
    })
    await withSystem({ run: [digest] }, async ({ system, cluster, advance, restart }) => {
      const runs = ['retried', 'deleted'].map((id) => system.workflow(digest, id))
      for (const event of [1, 2, 3]) {
        for (const run of runs) await run.signal('event', event)
        await advance('1m')
        isDown = false
      }
      await restart({ downFor: '30d' })
      await advance('1m')
      const kept = { status: 'failed', signals: { length: 2 }, warnings: [/'event' waits/] }
      for (const run of runs) t.match(await run.status(), kept)
      t.same([mailed, attempts], [[], 6])
      await retryWorkflowRun(cluster, 'digest', 'retried')
      await advance('1m')
      await deleteEntity(cluster, 'workflow.digest', 'deleted')
      await advance('1m')
      t.same(mailed, ['retried 1', 'retried 2', 'retried 3', 'deleted 2', 'deleted 3'])
    })()
  },
)

t.test(
  'a parent that has failed in its child stays, and its retry reaches the child',
  async (t) => {
    const mailed: string[] = []
    let isDown = true
    const mail = workflow('mail', {
      partitions: 1,
      async run(text: string) {
        if (text === 'refused 1') throw new RefusalError('no such user')
        if (text === 'buggy 1' && isDown) throw new TypeError('a bug')
        await this.step('mail', () =>
          isDown ? Promise.reject(new Error('down')) : mailed.push(text),
        )
      },
    })
    const digest = workflow('digest', {
      partitions: 1,
      startOn: ['event'],
      async run() {
        const text = `${this.id} ${await this.receive('event')}`
        await this.child('mail', mail, text, { id: text })
      },
    })
    await withSystem({ run: [digest, mail] }, async ({ system, cluster, advance, restart }) => {
      const ids = ['parent', 'child first', 'child deleted', 'buggy']
      for (const event of [1, 2]) {
        for (const id of [...ids, 'refused'])
          await system.workflow(digest, id).signal('event', event)
        await advance('1m')
        isDown = false
      }
      await restart({ downFor: '30d' })
      await advance('1m')
      t.same(mailed.splice(0), ['refused 2'])
      await retryWorkflowRun(cluster, 'mail', 'child first 1')
      await deleteEntity(cluster, 'workflow.mail', 'child deleted 1')
      for (const id of ids) {
        await advance('1m')
        await retryWorkflowRun(cluster, 'digest', id)
      }
      await advance('1m')
      const retried = ['child first 1', 'parent 1', 'parent 2', 'child first 2']
      t.same(mailed.splice(0), [...retried, 'buggy 1', 'buggy 2'])
      await deleteEntity(cluster, 'workflow.digest', 'child deleted')
      await advance('1m')
      t.same(mailed, ['child deleted 2'], 'a parent without its child stays until it is deleted')
    })()
  },
)

t.test('the signals of a deleted run come before those behind the deletion', async (t) => {
  const mailed: unknown[] = []
  const digestOf = (step: string) =>
    workflow('digest', {
      partitions: 1,
      startOn: ['event'],
      async run() {
        const event = await this.receive('event')
        await this.step(step, () => (event === 1 ? assert.fail('down') : mailed.push(event)))
      },
    })
  const [digest, renamed] = [digestOf('mail'), digestOf('send')]
  await withSystem({ run: [digest] }, async ({ system, cluster, advance, restart }) => {
    const signal = async (...events: number[]) => {
      for (const event of events) await system.workflow(digest, 'a').signal('event', event)
    }
    await signal(1, 2, 3)
    await advance('1m')
    // The retry is held, so the messages behind it queue up.
    await restart({ run: [renamed] })
    await retryWorkflowRun(cluster, 'digest', 'a')
    await signal(4, 5)
    await advance('1m')
    await restart({ run: [] })
    await deleteEntity(cluster, 'workflow.digest', 'a')
    await signal(6, 7)
    await restart({ run: [renamed] })
    await advance('1m')
    t.same(mailed, [2, 3, 4, 5, 6, 7])
  })()
})

t.test('with startOn, an event that a handler takes too late is reported', async (t) => {
  const digest = workflow('digest', {
    partitions: 1,
    startOn: ['event'],
    async run() {
      this.on('event', () => {})
      await this.sleep('collect', '10m')
      await this.step('mail', () => {})
      await this.sleep('rest', '10m')
    },
  })
  await withSystem({ run: [digest] }, async ({ system, advance, events }) => {
    for (const pause of ['15m', '1h'] as const) {
      await system.workflow(digest, 'ada').signal('event')
      await advance(pause)
    }
    t.match(told(events), [/^workflowWarning: .*'event' may be lost.*after the step 'mail'/])
  })()
})

t.test('a run that leaves the signal which has started it starts no other', async (t) => {
  let runs = 0
  const deaf = workflow('deaf', { partitions: 1, startOn: ['event'], run: () => void runs++ })
  await withSystem({ run: [deaf] }, async ({ system, advance, events }) => {
    await system.workflow(deaf, 'a').signal('event')
    await advance('1h')
    t.match([runs, told(events)], [1, [/ended without receiving the signal 'event'/]])
  })()
})

t.test('a test can check, release and roll back other code', async (t) => {
  const orderOf = (checks: boolean) =>
    workflow('order', {
      partitions: 2,
      async run() {
        if (checks) await this.step('check', () => t.fail('the check has run a step'))
        await this.step('charge', () => {})
        return await this.receive('review')
      },
    })
  const [old, next] = [orderOf(false), orderOf(true)]
  await withSystem({ run: [old] }, async ({ system, advance, restart, events }) => {
    for (const id of ['a', 'b', 'done']) await system.workflow(old, id).start()
    await system.workflow(old, 'done').signal('review')
    await advance('1m')
    t.match(await system.checkWorkflow(old), { checked: 2, held: 0, causes: [] })
    const cause = "The journal has the step 'charge', but this code calls the step 'check'"
    t.same((await system.checkWorkflow(next)).causes, [{ cause, count: 2, ids: ['a', 'b'] }])
    await restart({ run: [next] })
    const run = system.workflow(next, 'a')
    await run.signal('review', 'fine')
    await advance('1m')
    t.match([(await run.status()).status, told(events)], ['held', [/^actorFailed: .*'check'/]])
    await restart({ run: [old] })
    t.equal(await run.result(), 'fine')
  })()
})

t.test('a step whose variable the function changes afterwards is reported', async (t) => {
  let sent = 0
  const send = (rows: number[]) => {
    sent += rows.length
  }
  const ways: Record<string, (run: WorkflowContext) => Promise<unknown>> = {
    assigned(run) {
      let batch = [1]
      const call = run.step('send', () => send(batch))
      batch = []
      return call
    },
    emptied(run) {
      const batch = [1]
      const call = run.step('send', () => send(batch))
      batch.length = 0
      return call
    },
    async betweenAttempts(run) {
      let batch = [1]
      const work = ({ attempt }: { attempt: number }) => (attempt > 1 ? send(batch) : assert.fail())
      const call = run.step('send', work, { retry: { backoff: '20s' } })
      await run.sleep('pause', '1s')
      batch = []
      return await call
    },
    async unread(run) {
      let total = 0
      run.on('add', () => total)
      const call = run.step('send', () => send([]))
      total++
      await call
    },
    async sound(run) {
      let batch = [1]
      await Promise.all([1, 2].map((row) => run.step(`send ${row}`, () => send([row, ...batch]))))
      batch = []
    },
  }
  const upload = workflow('upload', {
    partitions: 1,
    run() {
      return ways[this.id]?.(this)
    },
  })
  await withSystem({ run: [upload] }, async ({ system, advance, events }) => {
    for (const id of Object.keys(ways)) await system.workflow(upload, id).start()
    await advance('1m')
    const ids = told(events).map((it) => /^workflowWarning: upload\/(\w+): .*'batch'/.exec(it)?.[1])
    t.same([ids, sent], [['assigned', 'emptied', 'betweenAttempts'], 4])
  })()
})

t.test("whether an entity's state is stored does not depend on another entity", async (t) => {
  const counter = entity('counter', {
    partitions: 1,
    state: () => ({ n: 0 }),
    on: {
      add(state, n: number) {
        if (n > 0) state.n += n
      },
    },
  })
  await withSystem({ run: [counter] }, async ({ system }) => {
    for (const [id, n] of Object.entries({ before: 0, writer: 1, after: 0 }))
      await system.entity(counter, id).ask.add(n)
    t.same((await system.entityIds(counter)).ids, ['writer'])
  })()
})
