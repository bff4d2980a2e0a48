// The runs that were stored in each format of workflows open whole, and are continued.

import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually } from '@actorlog/assert/eventually'
import { Client } from '@actorlog/client'
import { isAboutSpeed } from '@actorlog/runtime/actors'
import { retryWorkflowRun } from '@actorlog/stateful-system'
import { Cluster } from 'actorlog'
import { entity, System, workflow } from 'actorlog/actors'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { releaseFile, releasesWith } from './release-files.ts'
import { definitionsOf, VALUE } from './workflow-definitions.ts'
import { finishShops, shopOf } from './workflow-handler-definitions.ts'
import { Billing, OPEN_RUNS, type StepKeys } from './workflow-key-definitions.ts'
import { RACES, racesOf } from './workflow-race-definitions.ts'
import { clubOf, finishClubs } from './workflow-send-definitions.ts'

t.setTimeout(300_000)

function clusterOf(archive: string, parent: string) {
  execFileSync('tar', ['-xzf', archive, '-C', parent])
  return Cluster.start({
    brokers: 1,
    port: 'auto',
    storage: 'durable',
    dir: join(parent, 'data'),
    // The data is as old as its release: nothing of it may expire.
    config: { 'offsets.retention.minutes': 50_000_000 },
  })
}

t.test('the runs that were left after a race end as they did in their release', async (t) => {
  await using cluster = await clusterOf(
    releaseFile('workflows-1', 'races.tar.gz'),
    temporaryFolder(t),
  )
  await using system = await System.start({ workers: 0, cluster })
  const races = racesOf(workflow)
  await system.run(races)
  const results: Record<string, unknown> = {}
  for (const id of RACES) {
    const run = system.workflow(races, id)
    await run.signal('add', 'rum')
    await eventually(async () => (await run.status()).status === 'waiting', { what: `${id} waits` })
    await run.signal('end', 'done')
    results[id] = await run.result()
  }
  const expected = JSON.parse(
    readFileSync(releaseFile('workflows-1', 'races.expected.json'), 'utf8'),
  )
  t.strictSame(JSON.parse(JSON.stringify(results)), expected)
})

t.test(
  'runs with handlers are checked as far as their journals allow, and end alike',
  async (t) => {
    await using cluster = await clusterOf(
      releaseFile('workflows-1', 'handlers.tar.gz'),
      temporaryFolder(t),
    )
    await using system = await System.start({ workers: 0, cluster })
    system.watch(() => {})
    const causes = async (edit: Parameters<typeof shopOf>[1]): Promise<string> => {
      const check = await system.checkWorkflow(shopOf(workflow, edit))
      return check.causes.map(({ cause, ids }) => `${ids}: ${cause}`).join('\n')
    }
    t.match(await system.checkWorkflow(shopOf(workflow, {})), { held: 0, partlyChecked: 4 })
    t.match(await causes({ isUpgraded: false }), /^asked,keyed,refused,signalled: .*then\(\) of/)
    t.match(await causes({ weight: 2 }), /^keyed: .*another answer to the ask 'add'$/)
    t.match(await causes({ most: 1000 }), /^keyed: .*has refused the ask 'add'.*$/)
    t.match(await causes({ most: 1 }), /^signalled: .*has not refused the signal 'add'.*too many$/m)
    t.match(await causes({ target: 'other' }), /^asked,keyed,refused,signalled: .*another target$/)
    const shop = shopOf(workflow, {})
    await system.run(shop)
    const expected = JSON.parse(
      readFileSync(releaseFile('workflows-1', 'handlers.expected.json'), 'utf8'),
    )
    t.strictSame(await finishShops(system, shop), expected)
  },
)

t.test('runs of 0.4.0 whose handlers have sent are checked, and end alike', async (t) => {
  await using cluster = await clusterOf(
    releaseFile('workflows-1', 'sends.tar.gz'),
    temporaryFolder(t),
  )
  await using system = await System.start({ workers: 0, cluster })
  await using client = await Client.connect(cluster.bootstrapServers)
  const club = clubOf(workflow, { isMended: true })
  t.match(await system.checkWorkflow(club), { checked: 7, held: 0, partlyChecked: 0 })
  t.match(await system.checkWorkflow(clubOf(workflow, { hasBonus: true })), {
    differences: [{ count: 3, cause: /adds the send 'signal bonus' in the handler/ }],
  })
  t.match(await system.checkWorkflow(clubOf(workflow, { place: 'van' })), {
    differences: [{ count: 3, examples: [{ detail: /"van" in place of .* only as a hash/ }] }],
  })
  await system.run(club)
  const expected = JSON.parse(
    readFileSync(releaseFile('workflows-1', 'sends.expected.json'), 'utf8'),
  )
  const retry = (id: string) => retryWorkflowRun(client, 'club', id)
  t.strictSame(await finishClubs(system, club, retry), expected)
})

t.test(
  'runs of 0.5.0 keep their keys after an accepted removal, and new runs get new keys',
  async (t) => {
    await using cluster = await clusterOf(releaseFile('0.5.0', 'keys.tar.gz'), temporaryFolder(t))
    await using system = await System.start({ workers: 0, cluster })
    const released: StepKeys = JSON.parse(
      readFileSync(releaseFile('0.5.0', 'keys.expected.json'), 'utf8'),
    )
    const keys = await new Billing(system, workflow).finish()
    t.same(Object.keys(keys), Object.keys(released))
    for (const id of OPEN_RUNS) t.same(keys[id], released[id], `the keys of ${id}`)
    const sharing = (all: StepKeys): string[] => {
      const given = Object.values(all).flat()
      const isShared = (key: string): boolean => given.indexOf(key) < given.lastIndexOf(key)
      return Object.keys(all).filter((id) => !OPEN_RUNS.includes(id) && all[id]?.some(isShared))
    }
    t.same(sharing(released), ['ada/5', 'ada/7', 'bob/7', 'cy/7'], 'that release gave keys twice')
    t.same(sharing(keys), [])
  },
)

for (const release of releasesWith('workflows.tar.gz'))
  t.test(`the runs of ${release}`, async (t) => {
    // `later` has the runs that not every release has written.
    const { key, later = [] } = JSON.parse(
      readFileSync(releaseFile(release, 'workflows.expected.json'), 'utf8'),
    )
    await using cluster = await clusterOf(
      releaseFile(release, 'workflows.tar.gz'),
      temporaryFolder(t),
    )
    const calls: string[] = []
    const { counter, flow } = definitionsOf({ entity, workflow }, false, calls)
    await using system = await System.start({ workers: 0, cluster })
    const reported: unknown[] = []
    system.watch((event) => isAboutSpeed(event) || reported.push(event))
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
    if (later.includes('drawing')) {
      await of('drawing').signal('go')
      t.equal(await of('drawing').result(), true, 'the function draws the same values')
    }
    if (later.includes('givenUp')) {
      await using client = await Client.connect(cluster.bootstrapServers)
      await retryWorkflowRun(client, 'flow', 'givenUp')
      t.equal(await of('givenUp').result(), 'up')
    }
    await t.rejects(of('failed').result(), { cause: { name: 'RangeError', status: 402 } })
    t.same(
      calls.sort(),
      [key, 'early late', 'unread input'].sort(),
      'no finished step has run again',
    )
    t.same(reported, [])
  })
