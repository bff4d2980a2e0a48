// Metadata just after the death of a leader's broker.
import { PersistentMap } from '@actorlog/metadata'
import t from 'tap'
import { metadataHandler } from './03-metadata.ts'
import { FENCED, IMAGE, ME, ORDERS, OTHER, viewOf } from './fixtures/small-cluster.ts'

function ask(failed: number) {
  const view = { ...viewOf(), now: 1000, failedAt: new Map([[failed, 1000]]) }
  const request = { topics: null, allowAutoTopicCreation: false }
  let outcome = metadataHandler.scatter(request as never, view, { apiVersion: 12 } as never)
  /** The leaders of `orders`, or undefined while the response waits. */
  const leaders = (): number[] | undefined => {
    if ('gather' in outcome) outcome = outcome.gather([])
    if (!('answer' in outcome)) return undefined
    const { topics } = outcome.answer as {
      topics: { name: string; partitions: { leaderId: number }[] }[]
    }
    return topics.find(({ name }) => name === 'orders')?.partitions.map(({ leaderId }) => leaderId)
  }
  return { view, leaders, isAtOnce: 'answer' in outcome }
}

t.test('the response waits for the new leader', async (t) => {
  const { view, leaders } = ask(OTHER)
  t.equal(leaders(), undefined)
  const orders = IMAGE.topics.get(ORDERS)
  if (orders === undefined) throw new Error('no topic')
  const partitions = orders.partitions.map((it) => ({ ...it, leader: ME }))
  view.image = { ...IMAGE, topics: PersistentMap.of([[ORDERS, { ...orders, partitions }]]) }
  t.same(leaders(), [ME, ME, ME])
})

t.test('without an election, it names the old leader half a second after the death', async (t) => {
  const { view, leaders } = ask(OTHER)
  view.now = 1499
  t.equal(leaders(), undefined)
  view.now = 1500
  t.same(leaders(), [ME, OTHER, -1])
})

t.test('a dead broker that leads nothing delays nothing', async (t) => {
  t.ok(ask(FENCED).isAtOnce)
})
