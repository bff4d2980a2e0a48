// A topic that a broker names without its partitions is asked for again, and never counted as having none.
import t from 'tap'
import {
  describeGivenTopic,
  describeTopic,
  describeTopicInTurn,
  ensureTopic,
  findTopic,
} from './topics.ts'

function clientWith(staleAnswers: number, unknownAnswers = 0) {
  let [now, asked] = [0, 0]
  const timer = (ms: number, due: () => void) => {
    now += ms
    queueMicrotask(due)
  }
  const describeTopics = async () => {
    if (asked++ < unknownAnswers)
      throw Object.assign(new Error('unknown'), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
    return [{ id: 'id', partitions: asked <= staleAnswers ? [] : [{ replicas: [1] }] }]
  }
  return { admin: { describeTopics }, doors: { clock: { now: () => now }, timer } } as never
}

t.test('it is described once it has partitions', async (t) => {
  const identity = { name: 'a', id: 'id', partitions: 1 }
  t.strictSame(await describeTopic(clientWith(3), 'a'), identity)
  t.strictSame(await ensureTopic(clientWith(3), { name: 'a' }), {
    ...identity,
    replicas: 1,
    isNew: false,
  })
})

t.test('if that lasts, it is not taken for missing', async (t) => {
  const found = findTopic(clientWith(Number.POSITIVE_INFINITY), 'a')
  await t.rejects(found, { code: 'LEADER_NOT_AVAILABLE', retriable: true })
})

t.test('a caller that asks again and again does so once in 50 ms', async (t) => {
  const client = clientWith(0)
  for (let count = 0; count < 5; count++) await describeTopicInTurn(client, 'a')
  const { clock } = (client as { doors: { clock: { now(): number } } }).doors
  t.equal(clock.now(), 4 * 50)
})

t.test('a broker that has yet to learn of a topic does not make it missing', async (t) => {
  const identity = { name: 'a', id: 'id', partitions: 1 }
  t.strictSame(await describeTopic(clientWith(0, 20), 'a'), identity)
  t.strictSame(await findTopic(clientWith(0, 2), 'a'), identity)
  t.equal(await findTopic(clientWith(0, 3), 'a'), undefined)
  await t.rejects(describeTopic(clientWith(0, 100), 'a'), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
})

t.test(
  "a user's topic has the most partitions that a broker names, or is missing at once",
  async (t) => {
    const described = (...counts: number[]) => {
      const describeTopics = async () => {
        const length = counts.shift() ?? 0
        if (length > 0) return [{ id: 'id', partitions: Array.from({ length }) }]
        throw Object.assign(new Error('unknown'), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
      }
      const client = { admin: { describeTopics }, doors: { clock: { now: () => 0 } } }
      return describeGivenTopic(client as never, 'a').then((it) => it.partitions)
    }
    t.same(
      await Promise.all([described(1, 1, 2), described(2, 1, 0), described(0, 2, 1)]),
      [2, 2, 2],
    )
    await t.rejects(described(0, 0, 0, 1), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
  },
)
