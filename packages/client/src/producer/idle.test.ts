// A client may have a producer for each of thousands of actors.
import t from 'tap'
import { Client } from '../client.ts'
import { MemoryCluster } from '../testing/memory-cluster.ts'
import { VirtualWorld } from '../testing/virtual-world.ts'

/** The timers that a client starts while it looks up a further topic. */
async function timersBeside(idleProducers: number): Promise<number> {
  const world = new VirtualWorld(1)
  const cluster = new MemoryCluster(world, 1)
  for (const name of ['orders', 'other']) cluster.createTopic(name)
  let timers = 0
  const timer: typeof world.doors.timer = (...args) => {
    timers++
    return world.doors.timer(...args)
  }
  const doors = { ...world.doors, timer }
  const client = await world.until(Client.connect(cluster.bootstrap, { doors }))
  for (let i = 0; i < idleProducers; i++)
    await world.until(client.producer().send('orders', { value: 'a' }))
  await world.pass(10)
  timers = 0
  await world.until(client.producer().send('other', { value: 'a' }))
  const started = timers
  await world.until(client.close())
  return started
}

t.test('a refresh of the metadata wakes no idle producer', async (t) => {
  t.equal(await timersBeside(50), await timersBeside(1))
})
