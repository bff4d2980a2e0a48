// The size of a burst gives it its patterns, wherever the feed stands.
import { partitionOfKey } from '@actorlog/bytes'
import { compileScenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { type Feed, feedRecord, feedsOf } from '../../facts/feed.ts'
import { batchesSize, keyCycleOf } from './burst-patterns.ts'

function feedWith(params: object): Feed {
  const workloads = [{ kind: 'feed', params: { topic: 'orders', ...params } }]
  const [feed] = feedsOf(compileScenario({ workloads }))
  if (feed === undefined) throw new Error('the scenario has no feed')
  return feed
}

const keysAfter = (feed: Feed, made: number): string[] =>
  Array.from(
    { length: batchesSize(feed, made, 3, keyCycleOf(feed) ?? 1) },
    (_, at) => feedRecord(feed, made + at + 1, 0).key,
  )

t.test('the smallest burst has batches in several partitions, and repeats no id', async (t) => {
  for (let made = 0; made < 30; made++) {
    const keys = keysAfter(feedWith({}), made)
    const batches = [...Map.groupBy(keys, (key) => partitionOfKey(Buffer.from(key), 3)).values()]
    t.ok(batches.filter(({ length }) => length > 1).length > 1)
    t.equal(new Set(keys).size, keys.length)
  }
})

t.test('with two instances, a burst reaches three partitions', async (t) => {
  const feed = feedWith({})
  for (let made = 0; made < 30; made++) {
    const partitions = Array.from({ length: batchesSize(feed, made, 3, 1, 2) }, (_, at) =>
      partitionOfKey(Buffer.from(feedRecord(feed, made + at + 1, 0).key), 3),
    )
    t.equal(new Set(partitions).size, 3)
  }
})

t.test('a burst repeats a key if its feed does so within 200 records', async (t) => {
  const keys = keysAfter(feedWith({ keys: 90 }), 7)
  t.same([keys.length, new Set(keys).size], [91, 90])
  t.same([{}, { keys: 201 }].map(feedWith).map(keyCycleOf), [undefined, undefined])
})
