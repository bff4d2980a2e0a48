// How soon the client follows a new leader or coordinator. On virtual time.

import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { clientWorld } from './testing/client-world.ts'
import { answerers } from './testing/memory-answers.ts'
import { fill, reading } from './testing/reading.ts'
import { staggerMs } from './wire/first-answer.ts'

/** A group of one member, whose coordinator is broker 1. */
async function joined() {
  const made = await clientWorld(3)
  made.cluster.createTopic('orders')
  const consumer = made.client.consumer({ topics: 'orders', group: 'billing' })
  reading(consumer)
  await made.world.pass(5000)
  // Otherwise the commit on closing would find the next coordinator.
  await made.until(consumer.commit())
  const { members } = made.cluster.group('billing')
  return { ...made, consumer, members }
}

t.test('a member leaves at the new coordinator when the old one denies the group', async (t) => {
  const { cluster, consumer, members, until, end } = await joined()
  const denial = { answer: { errorCode: errorCodes.NOT_COORDINATOR, members: [] } }
  cluster.coordinator = 2
  cluster.intercept = ({ api, broker }) =>
    api === 'LeaveGroup' && broker === 1 ? denial : undefined
  await until(consumer.close())
  t.same(
    cluster.requests('LeaveGroup').map(({ broker }) => broker),
    [1, 2],
  )
  t.equal(members.size, 0)
  t.equal(await end(), 0)
})

t.test('a member leaves once its dead coordinator is replaced', async (t) => {
  const { cluster, consumer, members, world, until, end } = await joined()
  t.equal(members.size, 1)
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
  for (const broker of [1, 2, 3]) cluster.kill(broker)
  const begun = world.now
  await until(consumer.close())
  t.ok(world.now - begun < 500, `${world.now - begun} ms`)
  await end()
})

/** Broker 1 fails. The others name it as the leader until `elect`, as they do until its session has expired. */
async function withFailingLeader(fault: 'kill' | 'freeze') {
  const made = await clientWorld(3)
  const { cluster } = made
  cluster.createTopic('orders')
  const fail = (): void => {
    const body = { topics: [{ name: 'orders' }] }
    const answer = answerers['Metadata']?.(cluster, 2, body, 12)
    cluster[fault](1)
    cluster.intercept = ({ api }) => (api === 'Metadata' ? { answer } : undefined)
  }
  const elect = (): void => {
    cluster.intercept = () => undefined
    cluster.up.delete(1)
    cluster.log('orders').elect(2)
  }
  return { ...made, fail, elect }
}

const electionsMs = [150, 1300, 2900, 3400, 9000, 9500, 18_000]

// A frozen broker may be asked for metadata once, which delays the next question.
for (const [fault, withinMs] of [
  ['kill', 500],
  ['freeze', 500 + staggerMs],
] as const) {
  t.test(
    `after a ${fault}, a producer resumes within ${withinMs} ms of the election`,
    async (t) => {
      for (const electionMs of electionsMs) {
        const made = await withFailingLeader(fault)
        const { cluster, world, until } = made
        const producer = made.client.producer()
        await until(producer.send('orders', { value: 'before' }))
        made.fail()
        const sent = producer.send('orders', { value: 'during' })
        await world.pass(electionMs)
        made.elect()
        const electedAt = world.now
        await until(sent)
        t.ok(
          world.now - electedAt <= withinMs,
          `${world.now - electedAt} ms after ${electionMs} ms`,
        )
        t.same(cluster.log('orders').values(), ['before', 'during'])
        const refreshes = cluster.requests('Metadata').length
        t.ok(refreshes < 50 + electionMs / 150, `${refreshes} refreshes`)
        await made.end()
      }
    },
  )
}

t.test('after a kill, a consumer resumes within 0.5 s of the election', async (t) => {
  for (const electionMs of electionsMs) {
    const made = await withFailingLeader('kill')
    const { values } = reading(made.client.consumer({ topics: 'orders', from: 'earliest' }))
    await made.world.pass(100)
    made.fail()
    await made.world.pass(electionMs)
    made.elect()
    fill(made.cluster.log('orders'), ['after'])
    await made.world.pass(500)
    t.same(values, ['after'], `after ${electionMs} ms`)
    await made.end()
  }
})
