// A chain of processors that release 0.4.0 has left in the middle keeps going by timestamps, and can change over.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Cluster, codec, topic } from 'actorlog'
import { processor, System } from 'actorlog/actors'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { FOREVER } from './actor-definitions.ts'
import { chainOf, finish, totalsIn } from './chain-definitions.ts'

t.setTimeout(300_000)

const fileOf = (name: string) =>
  fileURLToPath(new URL(`../../releases/0.4.0/${name}`, import.meta.url))
const library = { processor, codec, topic }

t.test('the chain of 0.4.0', async (t) => {
  const parent = temporaryFolder(t)
  execFileSync('tar', ['-xzf', fileOf('chain.tar.gz'), '-C', parent])
  await using cluster = await Cluster.start({
    port: 'auto',
    storage: 'durable',
    dir: join(parent, 'data'),
    config: { 'offsets.retention.minutes': 50_000_000 },
  })
  await using system = await System.start({ workers: 0, cluster })
  const warnings: string[] = []
  process.on('warning', ({ message }) => warnings.push(message))
  await Promise.all(chainOf(library, true).map((definition) => system.run(definition)))
  const expected: string[] = JSON.parse(readFileSync(fileOf('chain.expected.json'), 'utf8'))
  t.same(await finish(cluster, 'totals', expected.length), expected, 'has the same results')
  t.equal(warnings.length, 1)
  t.match(warnings[0], /'tidy'.* the processor 'pass' goes by the timestamp.*timestamp: 'carried'/)

  await cluster.admin.createTopics([
    { name: 'passed-2', partitions: 2, config: FOREVER },
    { name: 'totals-2', partitions: 1, config: FOREVER },
  ])
  const later = chainOf(library, true, '-2', { timestamp: 'carried' }).slice(1)
  await Promise.all(later.map((definition) => system.run(definition)))
  t.same(
    await totalsIn(cluster, 'totals-2', expected.length),
    [
      'till-0 10: 3,4,5',
      'till-0 11: 6,7,8',
      'till-0 12: 9,10,11',
      'till-0 9: 0,1,2',
      'till-1 11: 8',
      'till-1 12: 9,10,11',
    ],
    'as the warning says, it goes by event time, also for the records of that release',
  )
  t.equal(warnings.length, 1)
})
