// The topics and state directories of entities and processors that earlier releases wrote open whole, and are
// continued.

import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { eventually } from '@actorlog/assert/eventually'
import { LONG } from '@actorlog/assert/long-tests'
import { WITH_LMDB } from '@actorlog/assert/wine-limits'
import { Client } from '@actorlog/client'
import { isAboutSpeed } from '@actorlog/runtime/actors'
import { describeEntityKind, readEntity } from '@actorlog/stateful-system'
import { Cluster, codec, topic } from 'actorlog'
import { entity, processor, System } from 'actorlog/actors'
import t, { type Test } from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { definitionsOf, eventsAt, KEYED, KEYS, VALUES } from './entity-definitions.ts'
import { releaseFile, releasesWith } from './release-files.ts'

t.setTimeout(300_000)

const WAIT_MS = 60_000
const { list, note, processors } = definitionsOf({ entity, processor, codec, topic }, false)

/** What each list has once its unfinished messages and overdue timers are done. */
const LISTS = {
  json: VALUES.slice(0, 5),
  values: VALUES,
  removed: [],
  keyed: KEYED,
  timers: [1, 2n],
  ticks: ['tick', 'tick'],
  asking: [1],
  asked: [7n],
  parked: [1n, 'next', VALUES],
  retried: ['first', 'next', VALUES],
  spilled: ['next', VALUES, new Date(1)],
  'spilled-too': ['next', VALUES],
  unread: [new Date(1)],
}

async function checkEntities(t: Test, system: System, client: Client): Promise<void> {
  const { waiting, timers, backlog } = await describeEntityKind(client, 'list')
  t.same({ waiting, timers, backlog }, { waiting: 11, timers: 4, backlog: 2 }, 'as it was left')
  await Promise.all([system.run(list), system.run(note)])
  const isDone = async () => (await describeEntityKind(client, 'list')).timers === 1
  await eventually(isDone, { what: 'the overdue timers have fired', timeoutMs: WAIT_MS })

  const keyed = (idempotencyKey: string) => system.entity(list, 'keyed').with({ idempotencyKey })
  for (const [at, value] of KEYED.entries())
    t.equal(await keyed(`key-${at}`).ask.add(value), at + 1)
  await t.rejects(keyed('key-0').ask.add('other'), { code: 'ACTOR_INVALID_ARGUMENT' })
  await t.rejects(keyed('refused').ask.refuse(), { cause: { message: 'refused' } })
  for (const [id, values] of Object.entries(LISTS))
    t.ok(isDeepStrictEqual(await system.entity(list, id).ask.get(), values), id)
  const [far] = (await readEntity(client, 'list', 'timers')).timers
  t.ok(isDeepStrictEqual([far?.name, far?.args], ['far', [VALUES]]), 'a timer that is not due')

  const topics = 'entity.note.dead-letters'
  for await (const { key, value, headers } of client.consumer({ topics, from: 'earliest' })) {
    t.match(headers.get('dead-letter.error'), 'not yet')
    await client.producer().send('entity.note.inbox', { key, value })
    break
  }
  const noted = await system.entity(note, 'dead').ask.get()
  t.ok(isDeepStrictEqual(noted, ['stored', VALUES]), 'a dead letter can be sent again')
}

async function checkProcessors(t: Test, system: System, client: Client): Promise<void> {
  const [a = '', b = ''] = KEYS
  const latest = system.processor(processors[0])
  t.strictSame(await latest.get(a), { count: 5, at: new Date(330) })
  await Promise.all(processors.map((definition) => system.run(definition)))
  await client.producer().sendAll('events', eventsAt(340, 900))
  const expected = [a, b].flatMap((key) => {
    const open = key === a ? '310 320 330 340' : '310 320 340'
    return [
      `hopping 0 ${key}: 110 120`,
      `hopping 100 ${key}: 110 120`,
      `hopping 200 ${key}: ${open}`,
      `hopping 300 ${key}: ${open}`,
      `sessions new-${key}: 110 120`,
      `sessions new-${key}: ${open}`,
    ]
  })
  const results: string[] = []
  const options = { topics: 'results', from: 'earliest', isolation: 'read_committed' } as const
  await using consumer = client.consumer(options)
  for await (const { value } of consumer) if (results.push(`${value}`) === expected.length) break
  t.same(results.sort(), expected.sort())
  const isCounted = async () =>
    isDeepStrictEqual(await latest.get(b), { count: 6, at: new Date(900) })
  await eventually(isCounted, { what: 'the state of a key is continued', timeoutMs: WAIT_MS })
}

async function checkRelease(t: Test, release: string, hasStateDir: boolean): Promise<void> {
  const archive = releaseFile(release, 'entities.tar.gz')
  const parent = temporaryFolder(t)
  execFileSync('tar', ['-xzf', archive, '-C', parent])
  await using cluster = await Cluster.start({
    port: 'auto',
    storage: 'durable',
    dir: join(parent, 'data'),
    // The data is as old as its release: nothing of it may expire.
    config: { 'offsets.retention.minutes': 50_000_000 },
  })
  await using client = await Client.connect(cluster.bootstrapServers)
  const stateDir = hasStateDir ? join(parent, 'state') : undefined
  await using system = await System.start({ workers: 0, cluster, stateDir })
  const reported: unknown[] = []
  const report = (what: unknown): void => void reported.push(what)
  system.watch((event) => isAboutSpeed(event) || report(event))
  process.on('warning', report)
  t.teardown(() => void process.off('warning', report))
  await Promise.all([checkEntities(t, system, client), checkProcessors(t, system, client)])
  t.same(reported, [], 'nothing has failed, and no state was read anew')
}

for (const release of releasesWith('entities.tar.gz')) {
  t.test(`the entities and processors of ${release}, with their state directory`, WITH_LMDB, (t) =>
    checkRelease(t, release, true),
  )
  t.test('the same from their topics alone', LONG, (t) => checkRelease(t, release, false))
}
