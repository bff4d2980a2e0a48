// Durable actors through outages and after quiet times. In virtual time.

import type { PlannedFault } from '@actorlog/chaos/plan'
import { compileScenario } from '@actorlog/chaos/scenario'
import type { Client } from '@actorlog/client'
import {
  type ActorDefinition,
  isAboutSpeed,
  type Ref,
  RefusalError,
} from '@actorlog/runtime/actors'
import { actor, StatefulSystem } from '@actorlog/stateful-system'
import t, { type Test } from 'tap'
import { FaultInjector } from '../run/fault-injector.ts'
import { passFor } from '../run/time.ts'
import { SimWorld } from '../world/sim-world.ts'
import { cutOff } from './process/cut-off.ts'
import { type ProcessStage, SimProcess } from './process/sim-process.ts'
import { overridesOf, scheduleTurn } from './process/turns.ts'

t.setTimeout(300_000)

const handled: string[] = []
const heard: string[] = []
t.beforeEach(() => {
  handled.length = heard.length = 0
})

const MINUTE = 60_000

/** What a function in a simulated process gets. */
interface Parts {
  client: Client
  system: StatefulSystem
  events: unknown[]
  sleep(minutes: number): Promise<void>
  outage(minutes: number): Promise<void>
  fault(kind: string, api: string, minutes: number, params?: object): Promise<void>
  /** Runs a function in a further process. */
  other(work: (parts: Parts) => Promise<unknown>): Promise<unknown>
}
type Scene = Parts & { ref: Ref; to: Ref; stored(): Promise<unknown> }

async function simulated(given: object, body: (parts: Parts) => Promise<void>): Promise<void> {
  const properties = { 'transaction.state.log.num.partitions': 1, ...given }
  const world = await SimWorld.open(compileScenario({ cluster: { brokers: 1, properties } }))
  const stage: ProcessStage = {
    get nowUs() {
      return world.kernel.nowUs
    },
    bootstrap: [...world.clients.brokers],
    notices: [],
    later: (ms, due) => world.later(ms, due),
    openClient: () => world.clients.open(),
    turns: (_, doors, warn) => (work) => {
      world.system.interrupt()
      scheduleTurn(overridesOf(doors, warn), work)
    },
    ...{ kill() {}, tell() {}, caught() {}, onClose() {} },
  }
  const run: Parts['other'] = (work) =>
    new Promise((resolve, failed) => {
      const process = new SimProcess(stage, { killed() {}, failed })
      const sleep = (minutes: number) => process.sleep(minutes * MINUTE)
      const outage = (minutes: number) => {
        world.later(0, () => cutOff(world, process.id, minutes * MINUTE))
        return process.sleep(100)
      }
      const fault = (kind: string, api: string, minutes: number, params = {}) => {
        const target = { calls: { api, rate: 1 } }
        const planned = { id: 'F', kind, target, params, when: { atMs: 0 } } as PlannedFault
        const injector = new FaultInjector(world, [planned], () => {})
        world.later(0, () => injector.inject(planned))
        world.later(minutes * MINUTE, () => injector.healAll())
        return process.sleep(100)
      }
      process.run(async () => {
        const client = await process.connect()
        const system = await StatefulSystem.start({ workers: 0, cluster: client })
        const events: unknown[] = []
        system.watch((event) => isAboutSpeed(event) || events.push(event))
        resolve(await work({ client, system, events, sleep, outage, fault, other: run }))
      })
    })
  try {
    await passFor(world.system, MINUTE, world.boot())
    world.cluster.trouble()
    await passFor(world.system, 120 * MINUTE, run(body))
  } finally {
    await world.close()
  }
}

const ear = actor('ear', { on: { hear: (_, item: string) => void heard.push(item) } })

function list(hasApply: boolean): ActorDefinition {
  const apply = (state: { items: string[] }, item: string) => void state.items.push(item)
  return actor('list', {
    journal: 'lists',
    snapshotEvery: 2,
    supervise: { maxRestarts: 1, afterMaxRestarts: 'stop' },
    state: () => ({ items: [] as string[] }),
    ...(hasApply && { apply }),
    on: {
      add(state, item: string, to?: Ref) {
        handled.push(item)
        if (hasApply) this.persist(item)
        else apply(state, item)
        void to?.tell.hear(item)
        if (item === 'crash') throw new Error(item)
        if (item === 'refuse') throw new RefusalError(item)
      },
      addLater(_, item: string) {
        this.after('10s', 'add', item)
      },
      report: (_, to: Ref) => void to.tell.hear('report'),
      items: (state) => state.items,
    },
  })
}

for (const hasApply of [true, false]) {
  const definition = list(hasApply)
  const test = (name: string, body: (t: Test, parts: Scene) => Promise<void>, options = {}) =>
    t.test(`${name}: ${hasApply ? 'events' : 'states'}`, (t) =>
      simulated(options, async (parts) => {
        const { system } = parts
        const [ref, to] = [await system.spawn(definition, 'a'), await system.spawn(ear, 'a')]
        await ref.ask.add('first')
        const stored = async () => {
          await system.stop(ref)
          return (await system.spawn(definition, 'a')).ask.items()
        }
        await body(t, { ...parts, ref, to, stored })
      }),
    )

  test('tells and timers wait through ten minutes, and run once', async (t, parts) => {
    const { sleep, events, ref, to, stored } = parts
    await ref.ask.addLater('timer')
    await parts.outage(10)
    await ref.tell.add('a', to)
    await sleep(5)
    await ref.tell.add('b', to)
    await sleep(1)
    t.same(heard, [])
    await sleep(6)
    const all = ['first', 'a', 'timer', 'b']
    t.same([handled, heard, await stored(), events], [all, ['a', 'b'], all, []])
  })

  test('the tell of a handler that only reads waits too', async (t, parts) => {
    await parts.outage(5)
    await parts.ref.tell.report(parts.to)
    await parts.sleep(6)
    t.same([heard, parts.events], [['report'], []])
  })

  test('an ask times out as unknown, and is not begun after that', async (t, parts) => {
    const { sleep, ref, stored } = parts
    await parts.outage(10)
    await t.rejects(ref.ask.add('begun'), { code: 'ACTOR_ASK_DEADLINE', outcome: 'unknown' })
    await sleep(5)
    await t.rejects(ref.ask.add('late'), { code: 'ACTOR_ASK_DEADLINE' })
    await sleep(6)
    t.same(await stored(), ['first', 'begun'])
  })

  for (const item of ['crash', 'refuse'])
    test(`tells outlast a ${item} during an outage`, async (t, parts) => {
      await parts.outage(10)
      for (const each of [item, 'a']) await parts.ref.tell.add(each)
      await parts.sleep(12)
      t.same(await parts.stored(), ['first', 'a'])
    })

  for (const [name, kind, params] of [
    ['was committed', 'K03', {}],
    ['was not committed', 'K01', { error: 'COORDINATOR_NOT_AVAILABLE' }],
  ] as const)
    test(`a write in doubt that ${name} counts once`, async (t, parts) => {
      const { sleep, events, ref, to, stored } = parts
      await parts.fault(kind, 'EndTxn', 3, params)
      await ref.tell.add('a', to)
      await sleep(5)
      await ref.ask.add('b')
      const sequences: unknown[] = []
      await using consumer = parts.client.consumer({ topics: 'lists', from: 'earliest' })
      for await (const { headers } of consumer)
        if (sequences.push(headers.get('sequence')) === 3) break
      t.same(sequences, ['1', '2', '3'])
      t.same([heard, await stored(), events], [['a'], ['first', 'a', 'b'], []])
    })

  for (const id of ['transactional.id', 'producer.id'])
    test(
      `a tell works after its ${id} has expired`,
      async (t, { sleep, events, ref, stored }) => {
        await sleep(30)
        await ref.tell.add('a')
        await sleep(1)
        t.same([await stored(), events], [['first', 'a'], []])
      },
      {
        [`${id}.expiration.ms`]: 60_000,
        'transaction.remove.expired.transaction.cleanup.interval.ms': 10_000,
      },
    )

  for (const [api, error] of [
    ['Produce', 'TOPIC_AUTHORIZATION_FAILED'],
    ['EndTxn', 'INVALID_TXN_STATE'],
  ] as const)
    test(`a write that the brokers go on refusing fails: ${error}`, async (t, parts) => {
      await parts.fault('K01', api, 2, { error })
      await t.rejects(parts.ref.with({ timeout: '5m' }).ask.add('a'), {
        code: 'ACTOR_FAILED',
        outcome: 'not-written',
      })
      await parts.sleep(2)
      t.same(await parts.stored(), ['first'])
    })

  test('an owner that has come during the outage wins', async (t, parts) => {
    const { system, ref, to, sleep, events } = parts
    await parts.outage(5)
    await ref.tell.add('old', to)
    const items = parts.other(async (other: Parts) => {
      const owner = await other.system.spawn(definition, 'a')
      await owner.ask.add('new')
      await other.sleep(7)
      await owner.ask.add('newer')
      t.same(other.events, [])
      return owner.ask.items()
    })
    await system.terminated(ref)
    await sleep(3)
    t.same([await items, heard], [['first', 'new', 'newer'], []])
    t.match(events, [{ reason: 'not-committed' }, { error: { code: 'ACTOR_FENCED' } }])
  })

  test('a child that starts during an outage gets its tells, and a spawn fails', async (t, parts) => {
    const parent = actor('parent', {
      on: {
        make() {
          return this.spawn(definition, 'child')
        },
      },
    })
    const maker = await parts.system.spawn(parent, 'a')
    await parts.outage(10)
    const child = await maker.ask.make()
    await child.tell.add('a')
    await t.rejects(parts.system.spawn(definition, 'b'), { code: 'ACTOR_FAILED' })
    await parts.sleep(11)
    t.same(await child.ask.items(), ['a'])
  })

  test('close ends during an outage, and the write is not repeated after it', async (t, parts) => {
    const { system, ref, sleep, events } = parts
    await parts.outage(10)
    await ref.tell.add('a')
    await sleep(3)
    const end = await Promise.race([system.close().catch(String), sleep(1).then(() => 'late')])
    t.not(end, 'late')
    t.match(events, [{ type: 'closeTimedOut', dropped: 1 }])
    await sleep(8)
    const items = async (other: Parts) => (await other.system.spawn(definition, 'a')).ask.items()
    t.same(await parts.other(items), ['first'])
  })

  test('a stop waits for the write, unless its timeout passes', async (t, parts) => {
    const { system, sleep, ref } = parts
    const other = await system.spawn(definition, 'b')
    await parts.outage(5)
    for (const each of [ref, other]) await each.tell.add('a')
    await Promise.all([system.stop(ref, { timeout: '1h' }), system.stop(other, { timeout: '1m' })])
    await sleep(2)
    const items = async (id: string) => (await system.spawn(definition, id)).ask.items()
    t.same([await items('a'), await items('b')], [['first', 'a'], []])
  })
}
