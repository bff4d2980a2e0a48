// Ten ways in which the users of other workflow engines have lost work or time. In virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { listWorkflowRuns, readWorkflowRun, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'
import { failureOf, ONE, warningsOf } from '../fixtures/workflows.ts'

t.setTimeout(300_000)

t.test('native combinators work, and a race has the same winner in a replay', async (t) => {
  const calls: string[] = []
  const winners = new Set<string>()
  const flow = workflow('flow', {
    ...ONE,
    async run() {
      const slow = (name: string, ms: number) =>
        this.step(name, () => sleep(ms, name).finally(() => calls.push(name)))
      const racers = [slow('first', 300), slow('second', 100)]
      const winner = await Promise.race(racers)
      winners.add(winner)
      const all = await Promise.all(racers)
      await this.receive('go')
      const fails = this.step('fails', () => Promise.reject(new Error('no')))
      const any = await Promise.any([fails, slow('third', 10)])
      const settled = await Promise.allSettled([fails])
      return [winner, all, any, settled[0].status]
    },
  })
  await withSystem({ run: [flow] }, async ({ system, advance, restart }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    await advance('1s')
    await restart()
    await run.signal('go')
    t.same(await run.result(), ['second', ['first', 'second'], 'third', 'rejected'])
  })()
  t.same([[...winners], calls], [['second'], ['second', 'first', 'third']])
})

t.test('nested branches of any depth go the same way in a replay', async (t) => {
  const orders: string[][] = []
  const flow = workflow('flow', {
    ...ONE,
    async run() {
      const order: string[] = []
      orders.push(order)
      const branch = async (name: string, depth: number, ms: number) => {
        await this.step(name, () => sleep(ms))
        // The branch that ends first needs the most promise callbacks to get here.
        for (let left = depth; left > 0; left--) await Promise.all([Promise.resolve()])
        order.push(name)
        order.push(await this.step('shared', () => `after ${name}`))
      }
      await Promise.all([
        Promise.all([branch('a', 0, 30), branch('b', 500, 10)]),
        branch('c', 20, 10),
      ])
      await this.receive('go')
    },
  })
  await withSystem({ run: [flow] }, async ({ system, advance, restart }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    await advance('1s')
    await restart()
    await run.signal('go')
    await run.result()
  })()
  t.same([orders.length, orders[0]?.length, orders[0]?.slice(0, 2)], [2, 6, ['b', 'c']])
  t.same(orders[1], orders[0])
})

t.test('a signal is kept until it is received, even from before the start', async (t) => {
  const flow = workflow('flow', {
    ...ONE,
    async run() {
      await this.sleep('first', '1h')
      const votes = await Promise.all([this.receive('vote'), this.receive('vote')])
      return [await this.receive('early'), ...votes, await this.receive('vote', { timeout: 0 })]
    },
  })
  await withSystem({ run: [flow] }, async ({ system, advance, restart }) => {
    const run = system.workflow(flow, 'a')
    await run.signal('early', 'before the start')
    await run.start()
    for (const vote of [1, 2, 3, 4]) await run.signal('vote', vote)
    await restart()
    await advance('2h')
    t.same(await run.result(), ['before the start', 1, 2, 3])
    t.match((await run.status()).signals, [{ name: 'vote' }], 'what is left over is shown')
  })()
})

t.test('the last error of a step reaches catch, in a replay too', async (t) => {
  const attempts: [string, number][] = []
  const flow = workflow('flow', {
    ...ONE,
    retry: { attempts: 3, backoff: '1s' },
    async run() {
      try {
        await this.step('charge', ({ key, attempt }) => {
          attempts.push([key, attempt])
          throw new Error(`declined ${attempt}`)
        })
        return 'charged'
      } catch (error) {
        await this.step('refund', () => {})
        return `${error}`
      }
    },
  })
  await withSystem({ run: [flow], crashBetweenSteps: true }, async ({ system }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    t.equal(await run.result(), 'Error: declined 3')
  })()
  t.same(
    attempts,
    [1, 2, 3].map((attempt) => [attempts[0]?.[0], attempt]),
  )
})

t.test('errors keep their data, and the first run sees what a replay sees', async (t) => {
  class HttpError extends Error {
    override name = 'HttpError'
    status = 402
  }
  class Money {
    cents = 5
  }
  const seen: unknown[] = []
  const flow = workflow('flow', {
    ...ONE,
    retry: { if: (error) => !(error instanceof HttpError) },
    async run() {
      const value = await this.step('read', () => ({ money: new Money(), at: new Date(5), n: 1n }))
      const error = await this.step('pay', () => {
        throw new HttpError('pay first', { cause: new RangeError('low') })
      }).catch((it) => it)
      const { name, status, cause } = error
      seen.push([value.money instanceof Money, value.money.cents++, value.at, value.n])
      seen.push([error instanceof HttpError, name, status, cause instanceof RangeError])
      await this.sleep('pause', '1s')
      throw error
    },
  })
  await withSystem({ run: [flow] }, async ({ system, restart }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    await restart({ downFor: '1m' })
    t.match(await failureOf(run), {
      code: 'ACTOR_FAILED',
      message: 'flow/a has failed: pay first',
      cause: { name: 'HttpError', status: 402 },
    })
  })()
  const once = [
    [false, 5, new Date(5), 1n],
    [false, 'HttpError', 402, true],
  ]
  t.strictSame(seen, [...once, ...once])
})

t.test('a deployment continues the runs that fit, and holds and names the others', async (t) => {
  const calls: string[] = []
  const release = (second: string) =>
    workflow('flow', {
      ...ONE,
      async run() {
        await this.receive('begin')
        await this.step(second, () => calls.push(`${this.id} ${second}`))
        return [second, await this.receive('end')]
      },
    })
  const [old, young] = [release('pack'), release('wrap')]
  await withSystem({}, async ({ system, cluster, events }) => {
    const [early, late] = [system.workflow(old, 'early'), system.workflow(old, 'late')]
    let running = await system.run(old)
    await Promise.all([early.start(), late.start(), early.signal('begin')])
    await sleep(1000)
    await running.close()
    running = await system.run(young)
    await Promise.all([late.signal('begin'), late.signal('end', 1), early.signal('end', 2)])
    const awaited = early.result()
    t.same(await late.result(), ['wrap', 1])
    const why = /The journal has the step 'pack', but this code calls the step 'wrap'/
    t.match(await early.status(), { status: 'held', error: why })
    t.match(events, [{ type: 'actorFailed', id: 'early', error: { message: why } }])
    t.match(await listWorkflowRuns(cluster, 'flow', { status: 'held', limit: 5 }), {
      runs: [{ id: 'early' }],
      counts: { held: 1, completed: 1 },
    })
    await running.close()
    await system.run(old)
    t.same(await awaited, ['pack', 2], 'it goes on after a rollback')
  })()
  t.same(calls, ['early pack', 'late wrap'])
})

// `turn.slow.test.ts` of the package `workflows` has the limit on bytes, and a loop that ignores the error.
t.test('a loop without an end is warned of, and then told the limit', async (t) => {
  const flow = workflow('flow', {
    ...ONE,
    async run() {
      try {
        for (;;) {
          const others = Array.from({ length: 2600 }, () => this.receive('ready'))
          await Promise.race([this.step('poll', () => false), ...others])
        }
      } catch (error) {
        return [await this.step('clean up', () => 'clean'), `${error}`]
      }
    },
  })
  const warnings = await warningsOf(
    withSystem({ run: [flow] }, async ({ system }) => {
      const run = system.workflow(flow, 'a')
      await run.start()
      t.match(await run.result(), ['clean', /is full\. A run may have 10000 steps.*continueAsNew/])
    }),
  )
  t.match(warnings, [/flow\/a: Its journal is half full/])
})

t.test('a cancellation aborts running steps, and is thrown once they have ended', async (t) => {
  const log: string[] = []
  const flow = workflow('flow', {
    ...ONE,
    concurrency: 2,
    async run() {
      try {
        await Promise.all([
          this.sleep('limit', '1d'),
          this.step('listens', ({ signal }) =>
            sleep(60_000, 0, { signal }).finally(() => log.push(signal.reason.code)),
          ),
          this.step('ignores', () => sleep(5000).then(() => log.push('ignored'))),
          this.step('queued', () => log.push('queued')),
        ])
      } finally {
        await this.step('undo', () => log.push('undo'))
      }
    },
  })
  await withSystem({ run: [flow] }, async ({ system, advance }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    await advance('1s')
    await run.cancel()
    t.match(await run.status(), { status: 'running', isCancelling: true })
    t.match(await failureOf(run), { code: 'ACTOR_CANCELLED', message: 'flow/a was cancelled.' })
    t.match(await run.status(), { status: 'cancelled', isCancelling: false })
  })()
  t.same(log, ['ACTOR_CANCELLED', 'ignored', 'undo'])
})

t.test('a step that hangs times out, and one that a crash interrupts runs again', async (t) => {
  const calls: { key: string; attempt: number; signal: AbortSignal }[] = []
  const flow = workflow('flow', {
    ...ONE,
    run() {
      return this.step(
        'call',
        (step) => (calls.push(step) < 3 ? new Promise(() => {}) : 'answered'),
        { timeout: '1h' },
      )
    },
  })
  await withSystem({ run: [flow] }, async ({ system, cluster, advance, restart }) => {
    await system.workflow(flow, 'a').start()
    await advance('59m')
    t.same([calls.length, calls[0]?.signal.aborted], [1, false])
    await advance('2m')
    t.same([calls.length, calls[0]?.signal.aborted], [2, true])
    await restart()
    t.match(await readWorkflowRun(cluster, 'flow', 'a'), {
      result: 'answered',
      steps: [{ attempts: 2, errors: [{ attempt: 1, error: /^ACTOR_HANDLER_TIMEOUT.*3600000/ }] }],
    })
  })()
  t.same(
    calls.map(({ key, attempt }) => [key, attempt]),
    [1, 2, 2].map((attempt) => [calls[0]?.key, attempt]),
  )
})

t.test('advance passes sleeps, timeouts and the pauses between attempts', async (t) => {
  const hours: number[] = []
  const flow = workflow('flow', {
    ...ONE,
    retry: { attempts: 3, backoff: '2h' },
    async run() {
      const began = await this.step('now', () => Date.now())
      const note = () => hours.push(Math.round((Date.now() - began) / 3_600_000))
      await this.sleep('day', '1d')
      await this.step('flaky', () => (note() < 3 ? Promise.reject(new Error('later')) : 0))
      await this.receive('never', { timeout: '2d' })
      await this.sleep('until', new Date(began + 100 * 3_600_000))
      await this.step('last', note)
    },
  })
  await withSystem({ run: [flow] }, async ({ system, advance }) => {
    const run = system.workflow(flow, 'a')
    await run.start()
    await advance('3d')
    t.match(await run.status(), { status: 'waiting', waitingFor: [{ name: 'never' }] })
    await advance('2d')
    t.equal((await run.status()).status, 'completed')
  })()
  t.same(hours, [24, 26, 28, 100])
})
