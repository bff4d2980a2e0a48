// Steps that nothing awaits finish, and the calls of an async function that has lost a race do not. Without a cluster.
import t from 'tap'
import type { WorkflowContext } from '../context.ts'
import { workflow } from '../definition.ts'
import { type StoredRun, storedRun } from '../fixtures/stored-run.ts'
import { describeRun } from '../tools/descriptions.ts'

type Way = (run: WorkflowContext) => unknown

const nothing = (): void => {}
const mail = (run: WorkflowContext) => async (to: string) => {
  await run.step(`render ${to}`, nothing)
  await run.step(`mail ${to}`, nothing)
}

/** Finishes the steps until the run has ended, and counts them. */
async function stepsUntilEnd(run: StoredRun): Promise<number> {
  let count = 0
  for (; run.state.endedAt === null; count++) await run.finish(run.firstStep() ?? 0)
  return count
}

t.test('a run completes only after the steps that nothing awaits', async (t) => {
  const ways: Record<string, [Way, steps: number]> = {
    bare: [(run) => void run.step('mail', nothing), 1],
    caught: [(run) => void run.step('mail', nothing).catch(nothing), 1],
    forEach: [(run) => ['a', 'b'].forEach(mail(run)), 4],
    all: [(run) => void Promise.all(['a', 'b'].map(mail(run))), 4],
    allSettled: [(run) => void Promise.allSettled(['a', 'b'].map(mail(run))), 4],
  }
  for (const [name, [way, steps]] of Object.entries(ways))
    for (const isKept of [true, false])
      for (const place of ['alone', 'before a race', 'after a race']) {
        const run = storedRun(
          async function () {
            const loser = async () => await this.sleep('loser', '1d')
            if (place === 'before a race') way(this)
            if (place !== 'alone') await Promise.race([loser(), this.receive('go')])
            if (place !== 'before a race') way(this)
            return 'done'
          },
          { isKept },
        )
        await run.start()
        if (place !== 'alone') await run.signal('go')
        const found = [await stepsUntilEnd(run), run.state.status, run.mistakes]
        t.same(found, [steps, 'completed', []], `${name} ${place}`)
      }
})

t.test(
  'it continues as new only after them, and a cancellation ends it as cancelled',
  async (t) => {
    for (const continues of [true, false]) {
      const run = storedRun(function () {
        void this.step('mail', nothing)
        return continues && this.continueAsNew()
      })
      await run.start()
      t.match(run.state, { status: 'running', entries: 1 })
      await (continues ? run.finish(1) : run.send('cancel', null))
      t.match(run.state, continues ? { continuedAt: 2, entries: 0 } : { status: 'cancelled' })
    }
  },
)

t.test('the steps of a loser do not delay the end', async (t) => {
  const ways: Record<string, Way> = {
    bare: (run) => run.step('slow', nothing),
    wrapped: (run) => mail(run)('a'),
    all: (run) => Promise.all(['a', 'b'].map(mail(run))),
    allInside: async (run) => void (await Promise.all(['a', 'b'].map(mail(run)))),
    allSettledInside: async (run) => void (await Promise.allSettled(['a', 'b'].map(mail(run)))),
    compensating: (run) => mail(run)('a').catch(() => mail(run)('b')),
    endless: async (run) => {
      for (;;) await run.step('poll', nothing).catch(nothing)
    },
  }
  for (const [name, way] of Object.entries(ways))
    for (const isKept of [true, false])
      for (const goesOn of name === 'bare' ? [false] : [true, false]) {
        const run = storedRun(
          async function () {
            await Promise.race([way(this), this.receive('limit')])
            await this.receive('end')
          },
          { isKept },
        )
        await run.start()
        await run.signal('limit')
        if (goesOn) await run.finish(1)
        await run.signal('end')
        t.same([run.state.status, run.state.warnings], ['completed', undefined], name)
      }
})

t.test('a lost async function leaves the signal to the next receive', async (t) => {
  for (const isKept of [true, false]) {
    const run = storedRun(
      async function () {
        const approval = async (): Promise<unknown> => {
          const answer = await this.receive('answer')
          return await this.step('record', nothing).then(() => answer)
        }
        for (;;) {
          const answer = await Promise.race([approval(), this.receive('day')])
          if (answer !== undefined) return answer
          await this.step('remind', nothing)
        }
      },
      { isKept },
    )
    await run.start()
    await run.signal('day')
    await run.finish(3)
    await run.signal('day')
    await run.signal('answer', 'yes')
    t.match(run.state.signals, [{ name: 'answer', isLeft: true }])
    await run.finish(6)
    t.same([(await run.finish(run.firstStep() ?? 0)).result, run.mistakes], [{ value: 'yes' }, []])
  }
})

t.test('a receive that more than a loser waits for takes its signal', async (t) => {
  const wrap = async (promise: Promise<unknown>) => await promise
  const ways: Record<string, (run: WorkflowContext) => Promise<unknown>> = {
    otherBranch: async (run) => {
      const race = Promise.race([wrap(run.receive('never')), run.receive('limit')])
      return (await Promise.all([wrap(run.receive('answer')), race]))[0]
    },
    sharedCall: async (run) => {
      const answer = run.receive('answer')
      await Promise.race([wrap(answer), run.receive('limit')])
      return await answer
    },
    sharedFunction: async (run) => {
      const answer = wrap(run.receive('answer'))
      await Promise.race([wrap(answer), run.receive('limit')])
      return await answer
    },
  }
  for (const [name, way] of Object.entries(ways))
    for (const isKept of [true, false]) {
      const run = storedRun(
        function () {
          return way(this)
        },
        { isKept },
      )
      await run.start()
      await run.signal('limit')
      t.same((await run.signal('answer', 'yes')).result, { value: 'yes' }, name)
    }
})

t.test('in a run of 0.9.0, a lost async function goes on', async (t) => {
  const run = storedRun(async function () {
    let stops = 0
    const count = async () => (stops += Number(await this.receive('stop')))
    await Promise.race([count(), this.receive('limit')])
    await this.receive('end')
    return stops
  })
  await run.start()
  delete run.state.rules
  for (const name of ['limit', 'stop']) await run.signal(name, 1)
  t.same((await run.signal('end')).result, { value: 1 })
})

t.test('a run of 0.9.0 that waits for the then of a lost receive is held', async (t) => {
  let isMended = false
  const run = storedRun(async function () {
    let got: unknown
    const stop = this.receive('stop')
    const noted = stop.then((value) => (got = value))
    await Promise.race([isMended ? stop : noted, this.receive('other')])
    await this.receive('end')
    return got
  })
  await run.start()
  await run.signal('other')
  // As that release has stored it.
  delete run.state.rules
  run.state.open.unshift({ type: 'receive', name: 'stop' })
  await t.rejects(run.signal('stop', 'now'), /then\(\) of the receive 'stop'.*receive itself/)
  isMended = true
  await run.signal('stop', 'now')
  t.same((await run.signal('end')).result, { value: 'now' })
})

t.test('a step behind a send that nothing awaits is run', async (t) => {
  const other = workflow('other', { run: nothing })
  const run = storedRun(function () {
    void this.workflow(other, 'b')
      .start()
      .then(() => mail(this)('a'))
  })
  await run.start()
  t.same([await stepsUntilEnd(run), run.state.status], [2, 'completed'])
})

t.test('the status tells that only steps are left, also in a run of 0.9.0', async (t) => {
  const run = storedRun(async function () {
    await this.receive('go')
    void this.step('mail', nothing)
  })
  const warnings = () => describeRun('flow', 'a', run.state, undefined).warnings
  await run.start()
  delete run.state.rules
  await run.signal('go')
  t.match(warnings(), [/function has ended.*steps/])
  await run.finish(2)
  t.same([run.state.status, warnings()], ['completed', []])
})

t.test('a signal that a loser leaves does not cost a replay for each step', async (t) => {
  let calls = 0
  const run = storedRun(
    async function () {
      calls++
      const answer = (async () => await this.receive('answer'))()
      await Promise.race([(async () => await answer)(), this.receive('limit')])
      for (let left = 100; left > 0; left--) await this.step('work', nothing)
      return await Promise.race([answer, this.step('slow', nothing)])
    },
    { isKept: true },
  )
  await run.start()
  await run.signal('limit')
  await run.signal('answer', 'yes')
  for (let left = 99; left > 0; left--) await run.finish(run.firstStep() ?? 0)
  t.ok(calls < 12, `${calls} calls`)
  await run.finish(run.firstStep() ?? 0)
  t.same([run.state.status, run.state.signals], ['completed', []])
})
