// How soon the client follows a new leader or coordinator. On virtual time.

import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { clientWorld } from './testing/client-world.ts'
import { fill, reading } from './testing/reading.ts'

/** A group of one member, whose coordinator is broker 1. */
async function joined() {
  const made = await clientWorld(3)
  made.cluster.createTopic('orders')
  const consumer = made.client.consumer({ topics: 'orders', group: 'billing' })
  reading(consumer)
  await made.world.pass(5000)
  const { members } = made.cluster.group('billing')
  t.equal(members.size, 1)
  return { ...made, consumer, members }
}

t.test('a member leaves at the new coordinator when the old one denies the group', async (t) => {
  const { cluster, consumer, members, until, end } = await joined()
  const denial = { answer: { errorCode: errorCodes.NOT_COORDINATOR, members: [] } }
  cluster.coordinator = 2
  cluster.intercept = ({ api, broker }) => (api === 'LeaveGroup' && broker === 1 ? denial : undefined)
  await until(consumer.close())
  t.same(cluster.requests('LeaveGroup').map(({ broker }) => broker), [1, 2])
  t.equal(members.size, 0)
  t.equal(await end(), 0)
})

t.test('a member leaves once its dead coordinator is replaced', async (t) => {
  const { cluster, consumer, members, world, until, end } = await joined()
  await until(consumer.commit())
  cluster.kill(1)
  world.after(2000, () => {
    cluster.coordinator = 2
  })
  await until(consumer.close())
  t.equal(members.size, 0)
  await end()
})

t.test('a member does not wait to leave when no broker is left', async (t) => {
  const { cluster, consumer, world, until, end } = await joined()
  await until(consumer.commit())
  for (const broker of [1, 2, 3]) cluster.kill(broker)
  const begun = world.now
  await until(consumer.close())
  t.ok(world.now - begun < 500, `${world.now - begun} ms`)
  await end()
})

