// Has a built checkout of a release write the topics and the state directory that `entities.test.ts` opens:
// `node test/src/releases/write-entities-main.ts CHECKOUT test/releases/VERSION`.
import { mkdtempSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import { FOREVER } from './actor-definitions.ts'
import { writeArchive } from './archive.ts'
import {
  CENTURY_MS,
  definitionsOf,
  eventsAt,
  KEYED,
  STUCK_AT,
  VALUES,
} from './entity-definitions.ts'

/** These timers are not due while it writes, and overdue whenever the test runs. */
const SOON_MS = 60_000
const WAIT_MS = 40_000

// A stored error would hold the paths of the checkout.
Error.stackTraceLimit = 0

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const urlOf = (name: string): string => pathToFileURL(fileOf(name)).href
const release: typeof import('actorlog') = await import(urlOf('actorlog'))
const actors: typeof import('actorlog/actors') = await import(urlOf('actorlog/actors'))
const { list, note, processors } = definitionsOf({ ...release, ...actors }, true)
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))

const cluster = await release.Cluster.start({
  storage: 'durable',
  dir: join(parent, 'data'),
  port: 'auto',
})
const system = await actors.System.start({ workers: 0, cluster, stateDir: join(parent, 'state') })
const failures: string[] = []
system.watch((event) => failures.push(`${event.type} ${'name' in event ? event.name : ''}`))
await cluster.admin.createTopics([
  { name: 'events', partitions: 2, config: FOREVER },
  { name: 'results', partitions: 1, config: FOREVER },
])
await Promise.all([list, note, ...processors].map((definition) => system.run(definition)))

// Some windows are closed and some are open.
await cluster.producer().sendAll('events', eventsAt(110, 120, 310, 320))
for (const { name } of processors) await cluster.until.lag(name, 0)
await cluster.producer().sendAll('events', eventsAt(STUCK_AT).slice(0, 1))
await eventually(() => failures.includes('actorFailed sessions'), {
  what: 'a record is stuck',
  timeoutMs: WAIT_MS,
})

const of = (id: string) => system.entity(list, id)
for (const value of VALUES.slice(0, 5)) await of('json').ask.add(value)
for (const value of VALUES) await of('values').ask.add(value)
await of('removed').ask.add(1)
await of('removed').ask.remove()
for (const [at, value] of KEYED.entries())
  await of('keyed')
    .with({ idempotencyKey: `key-${at}` })
    .ask.add(value)
await of('keyed')
  .with({ idempotencyKey: 'refused' })
  .ask.refuse()
  .catch(() => {})
await of('timers').ask.addLater('far', CENTURY_MS, VALUES)
await of('timers').ask.addLater('second', SOON_MS + 1000, 2n)
await of('timers').ask.addLater('first', SOON_MS, 1)
await of('ticks').ask.tickEvery(SOON_MS / 2)
await system.entity(note, 'dead').ask.add('stored')
await system.entity(note, 'dead').tell.fail(VALUES)
await eventually(() => failures.includes('deadLetter note'), {
  what: 'there is a dead letter',
  timeoutMs: WAIT_MS,
})

// Two entities become busy, so the messages of further entities are spilled. An entity between attempts is not busy.
await of('asking').tell.relay('asked', 7n)
await eventually(async () => (await of('asked').ask.get()).length === 1, {
  what: 'the ask is handled',
  timeoutMs: WAIT_MS,
})
await of('retried').tell.fail('first')
await of('parked').tell.hang(1n)
for (const id of ['parked', 'retried', 'spilled', 'spilled-too'])
  for (const value of ['next', VALUES]) await of(id).tell.add(value)
// `until.lag` would also wait for the entity that is between attempts.
const isRead = async (): Promise<boolean> => {
  const [group] = await cluster.admin.describeGroups(['entity.list'])
  return group?.offsets[0]?.lag === 0n
}
await eventually(isRead, { what: 'the inbox is read', timeoutMs: WAIT_MS })
await system.close()

const caller = await actors.System.start({ workers: 0, cluster })
for (const id of ['spilled', 'unread']) await caller.entity(list, id).tell.add(new Date(1))
await caller.close()
await cluster.close()
const archive = join(target, 'entities.tar.gz')
writeArchive(archive, parent, 'data', 'state')
rmSync(parent, { recursive: true })
