// Workflows beyond their traps: children, asks, cancellation, versions, stops, limits and tools. In virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import {
  cancelWorkflowRun,
  describeEntityKind,
  entity,
  listWorkflows,
  readWorkflowRun,
  retryWorkflowRun,
  signalWorkflowRun,
  type WorkflowContext,
  workflow,
} from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'
import { failureOf, ONE } from '../fixtures/workflows.ts'

t.setTimeout(300_000)

t.test('an id starts one run, and another only after `keep`', async (t) => {
  const keys = new Set<string>()
  const flow = workflow('flow', {
    ...ONE,
    keep: '1h',
    async run(input: string) {
      for (const _ of [1, 2]) await this.step('twice', ({ key }) => keys.add(key).size)
      return input
    },
  })
  await withSystem({ run: [flow] }, async ({ system, cluster, advance }) => {
    const run = system.workflow(flow, 'a')
    t.match(await failureOf(run), { message: /flow\/a was not started/ })
    await Promise.all([run.start('first'), run.start('second')])
    t.equal(await run.result(), 'first')
    await run.start('third')
    await run.cancel()
    t.same([await run.result(), keys.size], ['first', 2])
    await advance('61m')
    t.match(await readWorkflowRun(cluster, 'flow', 'a'), {
      status: 'notStarted',
      steps: { length: 0 },
    })
    t.match(await describeEntityKind(cluster, 'workflow.flow'), { entities: 0, timers: 0 })
    await run.start('fourth')
    t.same([await run.result(), keys.size], ['fourth', 4])
  })()
})

t.test('a step asks an entity once, through failed attempts and crashes', async (t) => {
  const counter = entity('counter', { ...ONE, state: () => ({ n: 0 }), on: { add: (s) => ++s.n } })
  const flow = workflow('flow', {
    ...ONE,
    // Longer than the entity knows the keys.
    retry: { backoff: '2d' },
    run() {
      return this.step('count', async ({ entity, attempt }) => {
        const { ask } = entity(counter, 'c')
        const counts = [await ask.add(), await ask.add()]
        await sleep(5000)
        if (attempt === 1) throw new Error('afterwards')
        return counts
      })
    },
  })
  await withSystem({ run: [counter, flow] }, async ({ system, advance, restart }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    await advance('1s')
    await restart()
    await advance('3d')
    t.same([await run.result(), await system.entity(counter, 'c').ask.add()], [[1, 2], 3])
  })()
})

t.test('children give their results and errors, and are cancelled with their parent', async (t) => {
  const log: string[] = []
  const child = workflow('child', {
    ...ONE,
    async run(input: string) {
      if (input === 'bad') throw new RangeError('bad input')
      try {
        if (input === 'slow') await this.receive('never')
      } finally {
        await this.step('end', () => log.push(input))
      }
      return input
    },
  })
  const parent = workflow('parent', {
    ...ONE,
    async run() {
      const first = await this.child('good', child, 'good', { id: 'shared' })
      const again = await this.child('good', child, 'other', { id: 'shared' })
      const error = await this.child('bad', child, 'bad').catch((it) => it)
      await this.step('note', () => log.push(`${first} ${again} ${error.code} ${error.cause}`))
      await this.child('slow', child, 'slow').finally(() =>
        this.step('undo', () => log.push('undo')),
      )
    },
  })
  await withSystem({ run: [parent, child] }, async ({ system, restart }) => {
    const run = system.workflow(parent, 'a')
    await run.start()
    await restart({ downFor: '1m' })
    await run.cancel()
    t.match(await failureOf(run), { code: 'ACTOR_CANCELLED' })
  })()
  t.same(log, ['good', 'good good ACTOR_FAILED RangeError: bad input', 'slow', 'undo'])
})

t.test('a cancellation passes a step that is not cancellable, and outlives a crash', async (t) => {
  const log: string[] = []
  const flow = workflow('flow', {
    ...ONE,
    async run(cancellable: boolean) {
      const work = () => sleep(20_000).then(() => log.push(`${this.id} done`))
      await Promise.race([this.step('work', work, { cancellable }), this.sleep('limit', '1d')])
      await this.step('next', () => log.push(`${this.id} next`))
    },
  })
  await withSystem({ run: [flow] }, async ({ system, advance, restart }) => {
    const runs = ['kept', 'crashed', 'early'].map((id) => system.workflow(flow, id))
    await runs[2]?.cancel()
    for (const run of runs) await run.start(run.id !== 'kept')
    await advance('1s')
    for (const run of runs) await run.cancel()
    await advance('1s')
    await restart()
    for (const run of runs) t.match(await failureOf(run), { code: 'ACTOR_CANCELLED' }, run.id)
  })()
  t.same(log, ['kept done'])
})

t.test('a receive that has lost a race leaves the signal to the next one', async (t) => {
  const flow = workflow('flow', {
    ...ONE,
    async run() {
      for (let round = 1; ; round++)
        if (await Promise.race([this.receive('stop'), this.sleep('tick', '1m')])) return round
    },
  })
  await withSystem({ run: [flow] }, async ({ system, advance }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    await advance('150s')
    const keyed = run.with({ idempotencyKey: 'once' })
    for (const _ of [1, 2]) await keyed.signal('stop', true)
    t.same([await run.result(), (await run.status()).signals], [3, []])
  })()
})

t.test('a function that awaits anything else is held, and never guessed at', async (t) => {
  const ways: Record<string, (run: WorkflowContext) => Promise<unknown>> = {
    timer: () => sleep(10),
    beside: (run) => Promise.race([run.receive('never'), sleep(10)]),
    nested: (run) => run.step('outer', () => run.step('inner', () => {})),
  }
  const flow = workflow('flow', {
    ...ONE,
    async run() {
      await ways[this.id]?.(this)
    },
  })
  await withSystem({ run: [flow] }, async ({ system, advance }) => {
    for (const id of Object.keys(ways)) await system.workflow(flow, id).start()
    await advance('1s')
    for (const id of Object.keys(ways))
      t.match(
        await system.workflow(flow, id).status(),
        { status: 'held', error: /into a step/ },
        id,
      )
  })()
})

t.test('`this.version` keeps the old way, and a clean stop repeats no step', async (t) => {
  const calls: string[] = []
  const release = (version: number) =>
    workflow('flow', {
      ...ONE,
      version,
      async run() {
        if (this.version >= 2) await this.step('check', () => calls.push(`${this.id} check`))
        await this.step('pay', () => sleep(3000, calls.push(`${this.id} pay`)))
        await this.receive('go')
      },
    })
  await withSystem({}, async ({ system }) => {
    const [old, young] = [system.workflow(release(1), 'old'), system.workflow(release(1), 'young')]
    let running = await system.run(release(1))
    await old.start()
    await sleep(1000)
    await running.close()
    running = await system.run(release(2))
    await Promise.all([young.start(), old.signal('go')])
    await old.result()
    await sleep(1000)
    await running.close()
    await system.run(release(1))
    await sleep(1000)
    t.match(await young.status(), { status: 'held', error: /started with version 2/ })
  })()
  t.same(calls, ['old pay', 'young check', 'young pay'])
})

t.test('`concurrency` limits steps, and neither waiting runs nor signals', async (t) => {
  const running = { now: 0, most: 0 }
  const flow = workflow('flow', {
    ...ONE,
    concurrency: 2,
    async run() {
      await this.receive('go')
      await this.step('work', async () => {
        running.most = Math.max(running.most, ++running.now)
        await sleep(1000)
        running.now--
      })
    },
  })
  await withSystem({ run: [flow] }, async ({ system }) => {
    const runs = Array.from({ length: 7 }, (_, at) => system.workflow(flow, `${at}`))
    await Promise.all(runs.map((run) => run.start()))
    await Promise.all(runs.slice(2).map((run) => run.signal('go')))
    await Promise.all(runs.slice(2).map((run) => run.result()))
  })()
  t.same(running, { now: 0, most: 2 })
})

t.test('tools read, signal, cancel and retry a run without its code', async (t) => {
  let isDown = true
  const flow = workflow('flow', {
    ...ONE,
    retry: { attempts: 2, backoff: '1d' },
    async run(input: number) {
      const added = await this.receive<number>('add', { timeout: '1h' })
      return this.step('call', () =>
        isDown ? Promise.reject(new Error('down')) : input + (added ?? 0),
      )
    },
  })
  await withSystem({ run: [flow] }, async ({ system, cluster, advance }) => {
    const read = (id: string) => advance(0).then(() => readWorkflowRun(cluster, 'flow', id))
    for (const id of ['a', 'b']) await system.workflow(flow, id).start(1)
    t.same(await listWorkflows(cluster), ['flow'])
    await cancelWorkflowRun(cluster, 'flow', 'b')
    t.match(await read('b'), { status: 'cancelled', steps: [{ status: 'cancelled' }] })
    await signalWorkflowRun(cluster, 'flow', 'a', { name: 'add', value: 2 })
    const steps = [
      { status: 'completed', result: 2 },
      { status: 'retrying', attempts: 1 },
    ]
    t.match(await read('a'), { status: 'running', input: 1, steps })
    await retryWorkflowRun(cluster, 'flow', 'a')
    t.match(await read('a'), { status: 'failed', error: 'down', steps: [{}, { attempts: 2 }] })
    isDown = false
    await retryWorkflowRun(cluster, 'flow', 'a')
    t.match(await read('a'), { status: 'completed', result: 3, steps: [{}, { attempts: 3 }] })
  })()
})

t.test('what cannot be stored or is misspelled gets a clear error', async (t) => {
  const large = 'x'.repeat(900_000)
  let calls = 0
  const ways: Record<string, [(run: WorkflowContext) => unknown, RegExp]> = {
    step: [(run) => run.step('a', () => ++calls && large), /result of the step 'a' has 900002/],
    result: [() => large, /result of flow\/result has 900002 bytes; the limit is 900000/],
    function: [(run) => run.step('a', () => () => {}), /function|clone/],
    option: [(run) => run.step('a', () => {}, Object({ retries: 1 })), /no option 'retries'/],
    sleep: [(run) => Reflect.apply(run.sleep, run, ['1h']), /takes a name and a duration/],
  }
  const flow = workflow('flow', {
    ...ONE,
    run(_?: string) {
      return ways[this.id]?.[0](this)
    },
  })
  await withSystem({ run: [flow] }, async ({ system }) => {
    for (const [id, [, message]] of Object.entries(ways)) {
      await system.workflow(flow, id).start()
      t.match(await failureOf(system.workflow(flow, id)), { code: 'ACTOR_FAILED', message }, id)
    }
    const run = system.workflow(flow, 'other')
    await t.rejects(run.start(large), { code: 'ACTOR_NOT_ENCODABLE' })
    await t.rejects(run.signal(''), { code: 'ACTOR_INVALID_ARGUMENT' })
  })()
  t.equal(calls, 1)
  t.throws(() => workflow('flow', Object({})), /needs 'run'/)
  t.throws(() => workflow('flow', Object({ run() {}, kept: 1 })), /no option 'kept'/)
})

t.test('a step is not blamed for the kills of a test', async (t) => {
  let calls = 0
  const flow = workflow('flow', {
    ...ONE,
    run() {
      return this.step('long', () => new Promise((resolve) => ++calls > 7 && resolve('done')))
    },
  })
  await withSystem({ run: [flow] }, async ({ system, advance, restart }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    await advance(0)
    for (let left = 7; left > 0; left--) await restart()
    t.equal(await run.result(), 'done')
  })()
})

t.test('the crashes of `crashBetweenSteps` are not blamed on a step', async (t) => {
  const places = [0, 1, 2, 3, 4, 5, 6, 7]
  let replays = 0
  const flow = workflow('flow', {
    ...ONE,
    run() {
      replays++
      return Promise.all(places.map((at) => this.step(`${at}`, () => sleep(50 * (at + 1), at))))
    },
  })
  await withSystem({ run: [flow], crashBetweenSteps: true }, async ({ system }) => {
    await system.workflow(flow, 'a').start()
    t.same(await system.workflow(flow, 'a').result(), places)
  })()
  t.ok(replays > 5, 'it has crashed often')
})
