// Topics are created anew in requests that the controller takes.
import t from 'tap'
import { emptyTopics } from './empty-topics.ts'

/** The names in each request that creates topics. */
async function requestsFor(topics: Record<string, { partitions: number; setting?: string }>) {
  const requests: string[] = []
  const admin = {
    listTopics: async () => Object.keys(topics).map((name) => ({ name })),
    describeTopics: async (names: string[]) =>
      names.map((name) => ({
        name,
        partitions: Array(topics[name]?.partitions).fill({ replicas: [1] }),
      })),
    describeConfigs: async ({ name }: { name: string }) => [
      { name: 'setting', value: topics[name]?.setting, source: 'DYNAMIC_TOPIC_CONFIG' },
    ],
    deleteTopics: async () => {},
    createTopics: async (created: { name: string }[]) => {
      requests.push(created.map(({ name }) => name).join())
      return created
    },
  }
  const brokers = { brokers: [{}], measures: { storedSettings: async () => [] } }
  await emptyTopics(brokers as never, admin as never, {})
  return requests
}

t.test('a request has at most 10,000 partitions, and a mebibyte of settings', async (t) => {
  const [large, small] = [{ partitions: 5_001 }, { partitions: 1 }]
  t.same(await requestsFor({ a: large, b: large, c: small }), ['a', 'b,c'])
  const configured = { partitions: 1, setting: 'x'.repeat(600_000) }
  t.same(await requestsFor({ a: configured, b: small, c: configured }), ['a,b', 'c'])
})
