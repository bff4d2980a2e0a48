// `topic list` does no work for each topic that it can spare.

import t from 'tap'
import { Client, Cluster } from '../index.ts'
import { runCommand } from './testing/command-in-process.ts'

t.test('only a log that has had records is asked for its start', async (t) => {
  await using cluster = await Cluster.start({ port: 'auto', brokers: 1 })
  await cluster.admin.createTopics(['new', 'used'].map((name) => ({ name, partitions: 1 })))
  await cluster.producer().sendBatch('used', [{ value: 'a' }, { value: 'b' }])
  const apis: string[] = []
  await using client = await Client.connect(cluster.bootstrapServers, {
    onRequest: (api) => void apis.push(api),
  })
  await client.admin.countRecords(['new'])
  t.equal(apis.filter((api) => api === 'ListOffsets').length, 1)

  const listed = async () =>
    (await runCommand('topic', 'list', '--json', '-b', cluster.bootstrapServers)).json()
  t.match(await listed(), [{ records: 0 }, { records: 2 }])
  for (const before of [1, 2]) {
    await cluster.admin.deleteRecords([{ topic: 'used', partition: 0, before: BigInt(before) }])
    t.match(await listed(), [{ records: 0 }, { records: 2 - before }])
  }
})
