// The journals, actor snapshots and changelog that b580ac59 wrote open whole, and are continued.

import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isAboutSpeed } from '@actorlog/runtime/actors'
import { Cluster, codec, topic } from 'actorlog'
import { actor, processor, System } from 'actorlog/actors'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { clicksAt, definitionsOf, WRITTEN } from './actor-definitions.ts'

const ARCHIVE = fileURLToPath(
  new URL('../../releases/0.1.0-b580ac59/actors.tar.gz', import.meta.url),
)
const definitions = definitionsOf({ actor, processor, codec, topic })

t.test('the actors of b580ac59', async (t) => {
  const parent = temporaryFolder(t)
  execFileSync('tar', ['-xzf', ARCHIVE, '-C', parent])
  await using cluster = await Cluster.start({
    storage: 'durable',
    dir: join(parent, 'data'),
    // The data is as old as its release: nothing of it may expire.
    config: { 'offsets.retention.minutes': 50_000_000 },
  })
  const start = () => System.start({ workers: 0, cluster })

  await t.test('a snapshot that lacks a new field is replaced by a replay', async (t) => {
    const counting = actor('account', {
      journal: 'accounts',
      state: () => ({ amounts: [], count: 0 }),
      apply: (state) => void state.count++,
      on: { count: (state) => state.count },
    })
    await using system = await start()
    t.equal(await (await system.spawn(counting, 'many')).ask.count(), 12)
  })

  await t.test('each journal gives its state, and takes more', async (t) => {
    for (const added of [[], ['next']]) {
      await using system = await start()
      for (const [name, id, values] of WRITTEN) {
        const ref = await system.spawn(definitions[name], id)
        t.strictSame(await ref.ask.get(), [...values, ...added], `${name}/${id}`)
        await ref.ask.add('next')
      }
    }
  })

  await t.test("the changelog's offsets are not used for another input", async (t) => {
    await cluster.admin.createTopics({ name: 'other', partitions: 2 })
    await using system = await start()
    const failure = new Promise((resolve) =>
      system.watch((event) => isAboutSpeed(event) || resolve(event)),
    )
    await system.run(processor('clicks', { input: 'other', window: { size: 100 }, process() {} }))
    t.match(await failure, { error: { message: /has read 'clicks' so far/ } })
  })

  await t.test('the processor continues its open windows at its offsets', async (t) => {
    for (const times of [[130], [210]]) {
      await using system = await start()
      await cluster.producer().sendAll('clicks', clicksAt(...times))
      await system.run(definitions.clicks)
      await cluster.until.lag('clicks', 0)
    }
    const totals: string[] = []
    await using consumer = cluster.consumer({
      topics: topic('totals', { key: codec.string, value: codec.string }),
      from: 'earliest',
      isolation: 'read_committed',
    })
    for await (const { value } of consumer) if (totals.push(value) === 4) break
    t.same(totals.sort(), ['a: 10 20', 'a: 110 120 130', 'b: 10 20', 'b: 110 120 130'])
  })
})
