// While a worker thread cannot import a program, another system has its partitions. They come back afterwards.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { EntityDefinition, WorkflowDefinition } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { until } from '../fixtures/processing.ts'

t.setTimeout(300_000)

const PROGRAMS = `
import { readFileSync } from 'node:fs'
import { actor, entity, processor, workflow } from '${new URL('../../../../actorlog/src/actors.ts', import.meta.url)}'
const fault = readFileSync(new URL('./fault', import.meta.url), 'utf8')
if (fault === 'throws') throw new Error('no database')
if (fault === 'exits') process.exit(7)
const module = import.meta.url
const counting = { module, state: () => ({ n: 0 }), on: { add: (state) => ++state.n } }
export const account = entity('account', { ...counting, partitions: 2 })
export const ledger = actor('ledger', {
  ...counting,
  journal: 'ledgers',
  apply: (state) => void state.n++,
  on: { add(state) { this.persist('added'); return state.n } },
})
export const order = workflow('order', { module, partitions: 2, async run() { return await this.receive('paid') } })
export const clicks = processor('clicks', { module, input: 'clicks', process() {} })`

for (const fault of ['throws', 'exits'])
  t.test(`programs move away from a module that ${fault}, and come back`, async (t) => {
    const folder = t.testdir({ 'programs.mjs': PROGRAMS, fault: '' })
    const programs = await import(pathToFileURL(join(folder, 'programs.mjs')).href)
    const account: EntityDefinition<{ add(): number }> = programs.account
    const order: WorkflowDefinition<undefined> = programs.order
    const all = [account, order, programs.clicks]
    await using cluster = await Cluster.start()
    await cluster.admin.createTopics({ name: 'clicks', partitions: 2 })
    await using other = await System.start({ workers: 0, cluster, askTimeout: '2m' })
    await using system = await System.start({ workers: 1, cluster, askTimeout: '2m' })
    const failed = new Set<string>()
    system.watch(
      (it) => it.type === 'actorFailed' && it.handler === 'import' && failed.add(it.name),
    )
    const members = await Promise.all(all.map((it) => system.run(it)))
    const ledger = await system.spawn<{ add(): number }, undefined>(programs.ledger, 'l')
    const add = () =>
      Promise.all(['ada', 'bob', 'cy', 'di'].map((id) => other.entity(account, id).ask.add()))
    t.same([await add(), await ledger.ask.add()], [[1, 1, 1, 1], 1])
    await other.workflow(order, 'o').start()

    writeFileSync(join(folder, 'fault'), fault)
    await system.killWorker(1)
    await until(() => failed.size === 4)
    const standIns = await Promise.all(all.map((it) => other.run(it)))
    await until(() => standIns.every(({ partitions }) => partitions.length === 2))
    t.same(
      members.map(({ partitions }) => partitions),
      [[], [], []],
    )
    t.same(await add(), [2, 2, 2, 2])

    writeFileSync(join(folder, 'fault'), '')
    await until(() => members.every(({ partitions }) => partitions.length === 1))
    await Promise.all(standIns.map((it) => it.close()))
    t.same([await add(), await ledger.ask.add()], [[3, 3, 3, 3], 2])
    await other.workflow(order, 'o').signal('paid', 5)
    t.equal(await other.workflow(order, 'o').result(), 5)

    failed.clear()
    const timeouts: unknown[] = []
    system.watch((it) => it.type === 'closeTimedOut' && timeouts.push(it))
    writeFileSync(join(folder, 'fault'), fault)
    await system.killWorker(1)
    await until(() => failed.size === 4)
    await system.close({ timeout: Number.POSITIVE_INFINITY })
    t.same(timeouts, [], 'close ends the pauses')
  })

for (const fault of ['throws', 'exits'])
  t.test(
    `partitions move from a worker whose import ${fault} to a worker that has it`,
    async (t) => {
      const folder = t.testdir({ 'programs.mjs': PROGRAMS, fault: '' })
      const programs = await import(pathToFileURL(join(folder, 'programs.mjs')).href)
      const account: EntityDefinition<{ add(): number }> = programs.account
      await using cluster = await Cluster.start()
      await using system = await System.start({ workers: 2, cluster, askTimeout: '2m' })
      const failures: string[] = []
      system.watch((it) => it.type === 'actorFailed' && failures.push(it.handler))
      const member = await system.run(account)
      const add = () =>
        Promise.all(['ada', 'bob', 'cy', 'di'].map((id) => system.entity(account, id).ask.add()))
      t.same(await add(), [1, 1, 1, 1])

      writeFileSync(join(folder, 'fault'), fault)
      await system.killWorker(1)
      await until(() => failures.filter((it) => it === 'import').length >= 2)
      t.same(await add(), [2, 2, 2, 2])
      t.same(member.partitions, [0, 1])
      t.notOk(failures.includes('join'))
    },
  )
