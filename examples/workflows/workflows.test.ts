import assert from 'node:assert/strict'
import { test } from 'node:test' // or vitest's
import { type SystemTestOptions, type TestSystem, withSystem } from 'actorlog/test'
import { cart } from './cart.ts'
import { exportPages } from './export.ts'
import { migration, mutex } from './mutex.ts'
import { nightly } from './nightly.ts'
import { reminder } from './reminder.ts'
import { services } from './services.ts'
import { subscription } from './subscription.ts'

/** The process is killed after each outcome. The clock begins on 1 January 2020. */
function crashing(
  name: string,
  run: NonNullable<SystemTestOptions['run']>,
  body: (it: TestSystem) => Promise<void>,
) {
  const reset = (it: TestSystem) => {
    services.reset()
    return body(it)
  }
  test(name, withSystem({ run, crashBetweenSteps: true }, reset))
}

crashing('a mutex has one holder at a time', [mutex, migration], async ({ system, advance }) => {
  for (const id of ['a', 'b', 'c']) await system.workflow(migration, id).start('shop')
  await advance('1h')
  const history = services.history()
  const holders = history.filter((_, at) => at % 2 === 0).map((it) => it.slice(-1))
  assert.deepEqual([...holders].sort(), ['a', 'b', 'c'])
  assert.deepEqual(
    history,
    holders.flatMap((id) => [`begin ${id}`, `end ${id}`]),
  )
})

crashing('a timer can be moved', [reminder], async ({ system, advance }) => {
  const run = system.workflow(reminder, 'dentist')
  await run.start(new Date('2020-01-03'))
  await advance('1d')
  await run.signal('move', new Date('2020-01-06'))
  await advance('3d')
  assert.deepEqual((await run.status()).progress, { due: new Date('2020-01-06') })
  await advance('2d')
  assert.match((await run.result()).toISOString(), /^2020-01-06T00:0/)
  assert.deepEqual(services.history(), ['remind dentist'])
})

crashing('a subscription charges each month', [subscription], async ({ system, advance }) => {
  const run = system.workflow(subscription, 'ada')
  await run.start(1)
  await advance('100d')
  assert.equal((await run.status()).stepCount, 2)
  await run.signal('quit')
  assert.equal(await run.result(), '4 months')
  assert.deepEqual(
    services.history(),
    [1, 2, 3, 4].map((month) => `charge month ${month}`),
  )
})

crashing('a job runs each night', [nightly], async ({ system, advance, restart }) => {
  await advance('1d')
  await restart({ downFor: '2d' })
  const nights = [1, 2, 3].map((day) => `2020-01-0${day}T03:00:00.000Z`)
  assert.deepEqual(
    services.history(),
    nights.flatMap((id) => [`report ${id}`, `mail ${id}`]),
  )
  assert.equal((await system.workflowRuns(nightly, { status: 'completed' })).total, 3)
})

crashing('an export goes on where it has failed', [exportPages], async ({ system }) => {
  services.failOnce = 'copy page 4'
  const run = system.workflow(exportPages, 'may')
  await run.start(5)
  await run.result()
  assert.deepEqual(
    services.history(),
    [1, 2, 3, 4, 5].map((page) => `copy page ${page}`),
  )
  assert.equal(services.calls, 6)
  assert.deepEqual((await run.status()).progress, { page: 5, pages: 5 })
})

crashing('a cart answers', [cart], async ({ system }) => {
  const run = system.workflow(cart, 'ada')
  assert.deepEqual([await run.tryStart(), await run.tryStart()], [true, false])
  assert.equal(await run.ask('add', 'tea'), 1)
  await assert.rejects(run.ask('add', ''), /needs a name/)
  assert.deepEqual((await run.status()).progress, ['tea'])
  await run.signal('add', 'milk')
  await run.signal('checkout')
  assert.deepEqual(await run.result(), ['tea', 'milk'])
})
