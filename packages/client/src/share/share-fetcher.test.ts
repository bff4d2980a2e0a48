// Which broker a share consumer with `maxRecords` asks next. Its brokers are far away, and only the first has records.

import t from 'tap'
import { VirtualWorld } from '../testing/virtual-world.ts'
import { ShareFetcher } from './share-fetcher.ts'

const ROUND_TRIP_MS = 100

/** The brokers of the first 100 fetches. */
async function asked(handleMs: number): Promise<number[]> {
  const world = new VirtualWorld(1)
  const brokers: number[] = []
  const call = (broker: number) => {
    brokers.push(broker)
    const acquiredRecords = broker === 0 ? [{}] : []
    const partitions = [{ partitionIndex: broker, errorCode: 0, acquiredRecords }]
    const response = { errorCode: 0, nodeEndpoints: [], responses: [{ topicId: 'id', partitions }] }
    return new Promise((resolve) => world.after(ROUND_TRIP_MS, () => resolve(response)))
  }
  const cluster = {
    doors: world.doors,
    view: {
      revision: 1,
      nameOf: () => 'jobs',
      topic: () => ({ partitions: [0, 1, 2].map((leader) => ({ leader })) }),
      applyEndpoints() {},
    },
    onChange: () => () => {},
    use() {},
    watched: (response: unknown) => response,
    link: (broker: number) => ({ call: () => call(broker) }),
  }
  let isWanted = true
  const session = { group: 'g', memberId: 'm', maxRecords: 1, isStrict: true, maxWaitMs: 500 }
  const fetcher: ShareFetcher = new ShareFetcher(cluster as never, {
    topics: ['jobs'],
    lane: 'share',
    session: { ...session, acknowledged() {} },
    isWanted: () => isWanted,
    fetched() {
      isWanted = false
      world.after(handleMs, () => {
        isWanted = true
        fetcher.plan()
      })
    },
    failed: t.threw,
  })
  fetcher.assign([{ topicId: 'id', partitions: [0, 1, 2] }] as never)
  await world.pass(100 * (ROUND_TRIP_MS + handleMs))
  return brokers.slice(0, 100)
}

t.test('idle brokers take few of the round trips of a backlog, but are still asked', async (t) => {
  const brokers = await asked(1)
  const [busy, ...idle] = [0, 1, 2].map((id) => brokers.filter((it) => it === id).length)
  t.ok((busy ?? 0) >= 75, `${busy} fetches`)
  t.ok(idle.every((count) => count >= 5))
})

t.test('with a slow handler, every broker has its turn', async (t) => {
  t.same((await asked(2000)).slice(0, 6), [0, 1, 2, 0, 1, 2])
})
