// The state directory of entities, what tools read of them, and trace context.
import { rejects } from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { rmSync, truncateSync, writeFileSync } from 'node:fs'
import Module from 'node:module'
import { join } from 'node:path'
import { eventually } from '@actorlog/assert/eventually'
import { LONG } from '@actorlog/assert/long-tests'
import { WITH_LMDB } from '@actorlog/assert/wine-limits'
import { Client } from '@actorlog/client'
import { describeEntityKind, entity, listEntityKinds, readEntity } from '@actorlog/stateful-system'
import { type Context, context, propagation, ROOT_CONTEXT } from '@opentelemetry/api'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { account } from '../fixtures/bank.ts'

const cluster = await Cluster.start({ brokers: 1 })
const client = await Client.connect(cluster.connection.bootstrap, cluster.connection.options)
const warnings: string[] = []
const warned = ({ message }: Error) => warnings.push(message)
process.on('warning', warned)
t.teardown(async () => {
  process.off('warning', warned)
  await client.close()
  await cluster.close()
})

t.test('a restart reads only the tail, and a stale directory is noticed', WITH_LMDB, async (t) => {
  const stateDir = join(t.testdir(), 'state')
  const counter = entity('counter', {
    partitions: 1,
    state: () => ({ n: 0 }),
    on: {
      add: (s) => ++s.n,
      remove() {
        this.delete()
      },
    },
  })
  const call = async (dir: string | undefined, id: string, message: 'add' | 'remove' = 'add') => {
    await using system = await System.start({ workers: 0, cluster, stateDir: dir })
    await system.run(counter)
    return await system.entity(counter, id).ask[message]()
  }
  const changelog = { topic: 'entity.counter.changelog', partition: 0 }
  const overwrite = (key: string, value: string | null) =>
    cluster.producer().send(changelog.topic, { key, value, headers: { fields: '["n"]' } })
  await call(stateDir, 'a')
  await overwrite('s:unread', '{"n":41}')
  t.same(warnings.splice(0), [])

  t.equal(
    await call(stateDir, 'unread'),
    42,
    'a content that is not the committed one is read again',
  )
  t.match(warnings.splice(0), [/does not match entity.counter.changelog-0/])
  t.equal(await call(undefined, 'a'), 2)
  t.equal(await call(stateDir, 'a'), 3, 'the tail has what another owner did')
  t.same(warnings.splice(0), [])

  await cluster.admin.alterConfigs({ type: 'topic', name: changelog.topic }, [
    { name: 'cleanup.policy', operation: 'set', value: 'compact,delete' },
    { name: 'retention.ms', operation: 'set', value: '-1' },
  ])
  await cluster.admin.deleteRecords([{ ...changelog, before: 8n }])
  await call(stateDir, 'unread', 'remove')
  t.same(warnings.splice(0), [], 'the start of the changelog is not read')

  await cluster.admin.deleteTopics(['inbox', 'changelog'].map((each) => `entity.counter.${each}`))
  t.equal(await call(stateDir, 'a'), 1, 'the topics were created again')
  t.match(warnings.splice(0), [/does not match/])
  rmSync(stateDir, { recursive: true })
  t.equal(await call(stateDir, 'a'), 2, 'the directory was deleted')
  const file = join(stateDir, `${changelog.topic}-0`, 'data.mdb')
  truncateSync(file, 8192)
  t.equal(await call(stateDir, 'a'), 3, 'a file was cut short')
  writeFileSync(file, 'garbage'.repeat(50_000))
  t.equal(await call(stateDir, 'a'), 4, 'a file was overwritten')
  t.match(warnings.splice(0), [/is damaged/, /is damaged/])
  await rejects(
    System.start({ workers: 0, cluster, stateDir: join(import.meta.filename, 'x') }),
    /'stateDir'/,
  )
})

t.test(
  'tools read kinds, figures and one entity; killed threads leave the disk usable',
  WITH_LMDB,
  async (t) => {
    await using system = await System.start({ workers: 1, cluster, stateDir: t.testdir() })
    system.watch(() => {})
    await system.run(account)
    const ada = system.entity(account, 'ada')
    await ada.ask.creditLater('30d', 5)
    for (let kills = 0; kills < 2; kills++) {
      await system.killWorker(1)
      await ada.ask.credit(1)
    }
    const one = await readEntity(client, 'account', 'ada')
    t.match(one, { state: { balance: 2 }, version: 1, timers: [{ message: 'credit', args: [5] }] })
    const figures = { entities: 1, timers: 1, handled: 3, backlog: 0, waiting: 0 }
    // An ask that was sent again after a kill may still be in the inbox.
    await eventually(async () => (await describeEntityKind(client, 'account')).backlog === 0)
    const kind = await describeEntityKind(client, 'account')
    t.match(kind, { ...figures, nextTimerAt: one.timers[0]?.dueAt })
    t.match(kind.partitions[one.partition], { ...figures, owner: { clientId: String } })
    t.ok((await listEntityKinds(client)).includes('account'))
    await rejects(readEntity(client, 'none', 'a'), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
  },
)

t.test('without lmdb, a state directory is refused at the start', async (t) => {
  const load = Module.prototype.require
  t.capture(Module.prototype, 'require', function (this: Module, name: string) {
    if (name === 'lmdb') throw new Error('not installed')
    return load.call(this, name)
  })
  await t.rejects(
    System.start({ workers: 0, cluster, stateDir: t.testdir() }),
    /package @lmdb\/lmdb-/,
  )
})

t.test('processed messages are deleted from the inbox', LONG, async (t) => {
  const brief = entity('brief', { partitions: 1, on: { nothing() {} } })
  await using system = await System.start({ workers: 0, cluster })
  await system.run(brief)
  await system.entity(brief, 'a').ask.nothing()
  const inbox = [{ topic: 'entity.brief.inbox', partition: 0 }]
  await eventually(
    async () => (await cluster.admin.listOffsets(inbox, 'earliest'))[0]?.offset === 1n,
    { intervalMs: 0 },
  )
  t.pass()
})

t.test('trace context travels with asks, tells, timers and records', async (t) => {
  const KEY = Symbol('traceparent')
  const storage = new AsyncLocalStorage<Context>()
  const manager = {
    active: () => storage.getStore() ?? ROOT_CONTEXT,
    with: (active: Context, work: () => never) => storage.run(active, work),
    disable: () => storage.disable(),
  }
  context.setGlobalContextManager(manager as never)
  propagation.setGlobalPropagator({
    fields: () => ['traceparent'],
    inject: (active, carrier) => Object.assign(carrier, { traceparent: active.getValue(KEY) }),
    extract: (active, carrier) => active.setValue(KEY, carrier.traceparent),
  })
  t.teardown(() => {
    context.disable()
    propagation.disable()
  })
  const within = <Result>(trace: string, work: () => Result) =>
    context.with(ROOT_CONTEXT.setValue(KEY, trace), work)
  const traced = entity('traced', {
    partitions: 1,
    on: {
      begin() {
        const trace = context.active().getValue(KEY)
        within(`${trace} child`, () => this.entity(traced, 'b').tell.wait())
      },
      wait() {
        this.after(1, 'end')
      },
      end() {
        this.send('traces', { value: 'v', headers: { own: 'kept' } })
      },
      trace: () => context.active().getValue(KEY),
    },
  })
  await using system = await System.start({ workers: 0, cluster })
  await system.run(traced)
  await within('root', () => system.entity(traced, 'a').ask.begin())
  t.equal(await system.entity(traced, 'a').ask.trace(), undefined)
  await using consumer = cluster.consumer({ topics: 'traces', from: 'earliest' })
  const { headers } = (await consumer[Symbol.asyncIterator]().next()).value
  t.same([headers.get('traceparent'), headers.get('own')], ['root child', 'kept'])
})
