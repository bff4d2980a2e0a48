// A release has stored times and keys in headers. Today's code must prefer the headers to a record's timestamp and key.

import { readFileSync } from 'node:fs'
import { Client } from '@actorlog/client'
import { processorFailures } from '@actorlog/stateful-system'
import { System } from 'actorlog/actors'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { copier, follower, READ_AT, READINGS, sorterOf, stamper } from './header-definitions.ts'
import { releaseFile, releasesWith } from './release-files.ts'
import { openCluster } from './stored-cluster.ts'

t.setTimeout(300_000)

const ARCHIVE = 'headers.tar.gz'

for (const release of releasesWith(ARCHIVE))
  t.test(`the headers of ${release}`, async (t) => {
    await using cluster = await openCluster(release, ARCHIVE, temporaryFolder(t))
    await using system = await System.start({ workers: 0, cluster })

    await t.test("'apply' reads the times that it has read in the release", async (t) => {
      const { times } = JSON.parse(
        readFileSync(releaseFile(release, 'headers.expected.json'), 'utf8'),
      )
      const ref = await system.spawn(stamper, 'a')
      await ref.ask.stamp()
      t.strictSame((await ref.ask.get()).slice(0, -1), times)
    })

    await t.test('the next processor goes by the timestamp that was replaced', async (t) => {
      const timestamp = Date.UTC(2024, 4, 3)
      await cluster.producer().send(READINGS, { key: 'a', value: '', timestamp })
      for (const definition of [copier, follower]) {
        await system.run(definition)
        await cluster.until.lag(definition.name, 0)
      }
      t.strictSame(await system.processor(follower).get('a'), { times: [...READ_AT, timestamp] })
    })

    await t.test("a dead letter is listed and retried under its key from 'keyBy'", async (t) => {
      await using client = await Client.connect(cluster.bootstrapServers)
      const listed = async (): Promise<string[]> => {
        const { deadLetters } = await processorFailures.list(client, 'sorter', { limit: 10 })
        return deadLetters.map(({ id }) => id).sort()
      }
      t.strictSame(await listed(), ['north', 'south'])
      await processorFailures.settle(client, 'sorter', 'retry', { id: 'north' })
      const sorter = sorterOf(false)
      await system.run(sorter)
      await cluster.until.lag(sorter.name, 0)
      t.strictSame(await system.processor(sorter).get('north'), { count: 1 })
      t.strictSame(await listed(), ['south'])
    })
  })
