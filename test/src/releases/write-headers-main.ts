// Has this checkout write the topics that `headers.test.ts` opens, and the times that its actor has answered:
// `node test/src/releases/write-headers-main.ts test/releases/VERSION`.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { System } from 'actorlog/actors'
import { FOREVER } from './actor-definitions.ts'
import { COPIES, copier, READ_AT, READINGS, sorterOf, stamper } from './header-definitions.ts'
import { writeCluster } from './stored-cluster.ts'

const DAY_MS = 86_400_000

await writeCluster('headers.tar.gz', async (cluster, folder) => {
  await cluster.admin.createTopics([
    { name: READINGS.name, partitions: 1, config: FOREVER },
    { name: COPIES.name, partitions: 1, config: { 'retention.ms': DAY_MS } },
    { name: 'parcels', partitions: 1, config: FOREVER },
    // The broker's time makes each record's timestamp differ from its header `time`.
    {
      name: 'stamps',
      partitions: 1,
      config: { ...FOREVER, 'message.timestamp.type': 'LogAppendTime' },
    },
  ])
  {
    await using system = await System.start({ workers: 0, cluster })
    // The refusals are on purpose.
    system.watch(() => {})
    const ref = await system.spawn(stamper, 'a')
    for (let count = 0; count < 3; count++) await ref.ask.stamp()
    const times = await ref.ask.get()
    writeFileSync(join(folder, 'headers.expected.json'), `${JSON.stringify({ times }, null, 2)}\n`)

    const producer = cluster.producer()
    for (const timestamp of READ_AT)
      await producer.send(READINGS, { key: 'a', value: '', timestamp })
    for (const value of ['north', 'south']) await producer.send('parcels', { key: 'old', value })
    for (const definition of [copier, sorterOf(true)]) {
      await system.run(definition)
      await cluster.until.lag(definition.name, 0)
    }
  }
  // The data is as old as its release: nothing of it may expire.
  for (const name of [COPIES.name, 'sorter-dead-letters'])
    await cluster.admin.alterConfigs({ type: 'topic', name }, [
      { name: 'retention.ms', operation: 'set', value: '-1' },
    ])
})
