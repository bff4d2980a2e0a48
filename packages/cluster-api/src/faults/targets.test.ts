// The methods of `cluster.chaos` take the targets and the limits of the commands.

import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'

const cluster = await Cluster.start({ brokers: 3 })
const { chaos } = cluster
t.teardown(() => cluster.close())
t.afterEach(() => chaos.healAll())

t.test('a fault with `for` heals by itself', async (t) => {
  const limits = { for: '50ms' } as const
  for (const begin of [
    () => chaos.kill(2, limits),
    () => chaos.pause(2, limits),
    () => chaos.partition([1], [2, 3], limits),
  ]) {
    const fault = await begin()
    await eventually(() => !fault.isActive)
    t.same(chaos.list(), [])
    await fault.heal()
  }
  await t.rejects(chaos.kill(2, { for: 'soon' as never }), { code: 'INVALID_ARGUMENT' })
})

t.test('any other last argument is refused', async (t) => {
  for (const extra of ['5s', 5000, { duration: '5s' }, { times: 1 }] as never[])
    for (const begin of [() => chaos.pause(2, extra), () => chaos.partition([1], [2, 3], extra)]) {
      await t.rejects(async () => await begin(), { message: /does not take .*\{ for: '5s' \}/ })
      t.same(chaos.list(), [])
    }
})

t.test('`controller` stands for the active controller', async (t) => {
  t.match((await chaos.link('controller', 'clients').cut()).target, /broker-\d/)
  const paused = await chaos.pause('controller')
  t.match(paused.target, /^broker-\d$/)
  await paused.heal()
  t.match((await chaos.kill('controller')).target, /^broker-\d$/)
})
