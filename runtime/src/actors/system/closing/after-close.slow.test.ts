// The exit of the workers at a clean close, and tells that come after it.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { first } from '../../fixtures/stages.ts'
import { PlainSystem, type Ref } from '../../index.ts'

t.setTimeout(300_000)

t.test('the exit listeners of each worker run', async (t) => {
  const path = join(t.testdir(), 'lines')
  const system = await PlainSystem.start({ workers: 2 })
  const events: unknown[] = []
  for (const worker of [1, 2]) {
    const ref: Ref = await system.spawn(first, `${worker}`, { worker })
    await ref.ask.logAtExit(path)
  }
  system.watch((event) => events.push(event))
  await system.close()
  t.same([readFileSync(path, 'utf8'), events], ['exit\nexit\n', []])
})

for (const [then, text] of [
  ['spin', /did not end within/],
  ['throw', /the log is gone/],
] as const)
  t.test(`a listener that does not return gives a warning: ${then}`, async (t) => {
    const system = await PlainSystem.start({ workers: 1 })
    const events: unknown[] = []
    system.watch((event) => events.push(event))
    const ref: Ref = await system.spawn(first, 'a')
    await ref.ask.logAtExit(join(t.testdir(), 'lines'), then)
    const [[warning]] = await Promise.all([once(process, 'warning'), system.close()])
    t.match([warning.message, events], [text, []])
  })

t.test('a tell to a closed system rejects, and unawaited ones give one warning', async (t) => {
  const system = await PlainSystem.start({ workers: 0 })
  const pool = await system.pool(first, 'pool', { size: 2 })
  const refs: Pick<Ref, 'tell'>[] = [
    await system.spawn(first, 'a'),
    pool,
    pool.route(1),
    pool.broadcast,
  ]
  await system.close()
  const warnings: string[] = []
  const listener = ({ message }: Error) => warnings.push(message)
  process.on('warning', listener)
  t.teardown(() => void process.off('warning', listener))
  const closed = { code: 'ACTOR_SYSTEM_CLOSED', outcome: 'not-written' }
  for (const { tell } of refs) {
    await t.rejects(tell.work({}), closed)
    try {
      await tell.work({})
    } catch (error) {
      t.match(error, closed)
    }
  }
  await setImmediate()
  t.same(warnings, [])
  for (const { tell } of refs.toReversed()) void tell.work({})
  await once(process, 'warning')
  await setImmediate()
  t.match(warnings, [/The tell 'work' to first\/pool.* came after close/])
})
