// The runs that were stored in each format of workflows open whole, and are continued.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Cluster } from 'actorlog'
import { entity, System, workflow } from 'actorlog/actors'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { definitionsOf, VALUE } from './workflow-definitions.ts'

t.setTimeout(300_000)

t.test('the runs of format 1', async (t) => {
  const folder = fileURLToPath(new URL('../../releases/workflows-1/', import.meta.url))
  const { key } = JSON.parse(readFileSync(join(folder, 'workflows.expected.json'), 'utf8'))
  const parent = temporaryFolder(t)
  execFileSync('tar', ['-xzf', join(folder, 'workflows.tar.gz'), '-C', parent])
  await using cluster = await Cluster.start({
    brokers: 1,
    port: 'auto',
    storage: 'durable',
    dir: join(parent, 'data'),
    // The data is as old as its release: nothing of it may expire.
    config: { 'offsets.retention.minutes': 50_000_000 },
  })
  const calls: string[] = []
  const { counter, flow } = definitionsOf({ entity, workflow }, false, calls)
  await using system = await System.start({ workers: 0, cluster })
  const reported: unknown[] = []
  system.watch((event) => reported.push(event))
  await Promise.all([system.run(flow), system.run(counter)])

  const of = (id: string) => system.workflow(flow, id)
  await of('early').start('late')
  for (const id of ['raced', 'child']) await of(id).signal('go', 'now')
  const results = {
    completed: VALUE,
    unread: VALUE,
    early: VALUE,
    sleeping: undefined,
    parent: 'now',
    raced: ['quick', 'now'],
    retrying: 2,
    asking: 1,
  }
  for (const [id, result] of Object.entries(results))
    t.strictSame(await of(id).result(), result, id)
  await t.rejects(of('failed').result(), { cause: { name: 'RangeError', status: 402 } })
  t.same(calls.sort(), [key, 'early late', 'unread input'].sort(), 'no finished step has run again')
  t.same(reported, [])
})
