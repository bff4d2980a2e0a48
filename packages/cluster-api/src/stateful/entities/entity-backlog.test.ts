// Backlogs for which a partition has no room, whose handlers wait for asks that lie behind them.
import { syncBuiltinESMExports } from 'node:module'
import v8 from 'node:v8'
import { LONG } from '@actorlog/assert/long-tests'
import type { ActorEvent } from '@actorlog/runtime/actors'
import { type EntityDefinition, entity } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'

t.setTimeout(600_000)

/** Some 68 of them are a partition's limit. */
const LARGE = 'x'.repeat(990_000)

const cluster = await Cluster.start({ brokers: 1 })
t.teardown(() => cluster.close())

interface Ledger {
  add(value: number, padding?: string): void
  rate(): number
  note(): void
  read(): number[]
}

/** Its entities ask `other` for a rate, which may ask back. */
function ledger(name: string, options: object, other?: () => EntityDefinition<Ledger>) {
  const self: EntityDefinition<Ledger> = entity(name, {
    partitions: 1,
    retry: { attempts: 1 },
    ...options,
    state: () => ({ values: [] as number[] }),
    on: {
      async add({ values }, value: number) {
        const rates = this.entity(other?.() ?? self, 'rates')
        values.push(value * (await rates.ask.rate()))
        rates.tell.note()
      },
      rate: () => 2,
      note() {},
      read: ({ values }) => values,
    },
  })
  return self
}

async function started(options = {}) {
  const system = await System.start({ workers: 0, cluster, askTimeout: '5m', ...options })
  const events: ActorEvent[] = []
  system.watch((event) => 'error' in event && events.push(event))
  return { system, events, [Symbol.asyncDispose]: () => system.close() }
}

async function fill(system: System, kind: EntityDefinition<Ledger>, count: number, padding = '') {
  for (let value = 0; value < count; value++)
    await system.entity(kind, `e${value % 5}`).tell.add(value, padding)
}

async function valuesOf(system: System, kind: EntityDefinition<Ledger>) {
  return Promise.all([0, 1, 2, 3, 4].map((at) => system.entity(kind, `e${at}`).ask.read()))
}

function doubled(count: number) {
  const values = Array.from({ length: count }, (_, value) => value)
  return [0, 1, 2, 3, 4].map((at) => values.filter((it) => it % 5 === at).map((it) => it * 2))
}

t.test('handlers that ask their own kind', async (t) => {
  await using run = await started()
  const kind = ledger('own', { concurrency: 2 })
  await fill(run.system, kind, 20)
  await run.system.run(kind)
  t.same(await valuesOf(run.system, kind), doubled(20))
  t.same(run.events, [])
})

t.test('a slow entity beyond the limit holds up no other', async (t) => {
  await using run = await started()
  let open = () => {}
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  const kind = entity('tenant', {
    partitions: 1,
    state: () => ({ log: [] as unknown[] }),
    on: {
      async upload({ log }, value: number, _padding: string) {
        if (value === 0) this.after(1, 'note')
        await opened
        log.push(value)
      },
      note: ({ log }) => log.push('timer'),
      read: ({ log }) => log,
    },
  })
  await run.system.run(kind)
  const values = Array.from({ length: 72 }, (_, value) => value)
  for (const value of values) await run.system.entity(kind, 'big').tell.upload(value, LARGE)
  t.same(await run.system.entity(kind, 'small').ask.read(), [])
  open()
  const log = await run.system.entity(kind, 'big').ask.read()
  t.same(log, [0, 'timer', ...values.slice(1)], 'the timer goes ahead of spilled messages')
})

t.test('two kinds beyond their limits that ask each other', LONG, async (t) => {
  await using run = await started()
  const left: EntityDefinition<Ledger> = ledger('left', {}, () => right)
  const right: EntityDefinition<Ledger> = ledger('right', {}, () => left)
  for (const kind of [left, right]) await fill(run.system, kind, 75, LARGE)
  await Promise.all([run.system.run(left), run.system.run(right)])
  for (const kind of [left, right]) t.same(await valuesOf(run.system, kind), doubled(75))
  t.same(run.events, [])
})

t.test('more than memory may hold is refused, and handled with a stateDir', LONG, async (t) => {
  // On a slow machine, asks also time out before the backlog is read.
  const kind = ledger('large', { retry: { attempts: Number.POSITIVE_INFINITY } })
  const statistics = { ...v8.getHeapStatistics(), heap_size_limit: 40e6 }
  const { restore } = t.capture(v8, 'getHeapStatistics', () => statistics)
  syncBuiltinESMExports()
  t.teardown(() => {
    restore()
    syncBuiltinESMExports()
  })
  {
    await using run = await started({ askTimeout: '2s' })
    await using writer = await started()
    await fill(writer.system, kind, 85, LARGE)
    const failed = new Promise<ActorEvent>((resolve) =>
      run.system.watch(
        (event) => 'error' in event && !/no answer within/.test(`${event.error}`) && resolve(event),
      ),
    )
    await run.system.run(kind)
    t.match(await failed, {
      type: 'actorFailed',
      error: { code: 'ACTOR_OVERLOADED', message: /Nothing is lost.*'stateDir'/ },
    })
  }
  await using run = await started({ stateDir: t.testdir() })
  await run.system.run(kind)
  t.same(await valuesOf(run.system, kind), doubled(85))
  t.same(run.events, [])
})

t.test('an ask outlasts its timeout behind messages that are being handled', LONG, async (t) => {
  await using run = await started({ askTimeout: '3s' })
  const blocker = new Int32Array(new SharedArrayBuffer(4))
  const kind: EntityDefinition<{ first(): void; block(): void; rate(): number }> = entity(
    'moving',
    {
      partitions: 1,
      retry: { attempts: 1 },
      on: {
        async first() {
          await this.entity(kind, 'rates').ask.rate()
        },
        block: () => void Atomics.wait(blocker, 0, 0, 5),
        rate: () => 2,
      },
    },
  )
  const asker = run.system.entity(kind, 'asker').with({ timeout: '5m' })
  await asker.tell.first()
  const other = run.system.entity(kind, 'other').with({ timeout: '5m' })
  await Promise.all(Array.from({ length: 1200 }, () => other.tell.block()))
  await run.system.run(kind)
  t.equal(await asker.ask.rate(), 2)
  t.same(run.events, [])
})
