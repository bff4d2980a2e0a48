// The work of a durable actor grows neither with its state nor with its journal, and no change is lost for that.

import type { ActorDefinition } from '@actorlog/runtime/actors'
import { actor, type DurableOptions } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { warningsOf } from '../fixtures/warnings.ts'

const cluster = await Cluster.start({ brokers: 1 })
t.teardown(() => cluster.close())

interface List {
  items: string[]
  status?: object
}
type Options = DurableOptions<List, string> & { state?(): List }

const ITEM = 'x'.repeat(50)
const OPEN = Object.freeze({ name: 'open' })
const UNFROZEN = { name: 'open' }
const large = (): List => ({ items: Array(2000).fill(ITEM) })

function list(journal: string, options: Options = {}): ActorDefinition {
  return actor('list', {
    journal,
    state: (): List => ({ items: [] }),
    apply: (s: List, item: string) => void s.items.push(item),
    ...options,
    on: {
      add(s, count: number) {
        for (let i = 0; i < count; i++) this.persist(ITEM)
        return s.items.length
      },
    },
  })
}

/** Adds so many hundreds of items in a new system, and resolves with the length of the list. */
async function run(definition: ActorDefinition, hundreds: number, id = 'a'): Promise<number> {
  await using system = await System.start({ workers: 0, cluster })
  const ref = await system.spawn(definition, id)
  for (let i = 0; i < hundreds; i++) await ref.ask.add(100)
  return await ref.ask.add(0)
}

/** The sizes of the snapshots of the actor 'a'. */
async function snapshotsIn(journal: string): Promise<number[]> {
  const topic = `${journal}-snapshots`
  await using producer = cluster.producer()
  await producer.send(topic, { key: 'done', value: '' })
  await using consumer = cluster.consumer({ topics: topic, from: 'earliest' })
  const sizes: number[] = []
  for await (const { key, value } of consumer) {
    if (`${key}` === 'done') break
    if (`${key}` === '["list","a"]') sizes.push(value?.length ?? 0)
  }
  return sizes
}

t.test(
  'an event pays for as many bytes of snapshots in a long list as in a short one',
  async (t) => {
    for (const hundreds of [10, 100]) {
      const name = `grows-${hundreds}`
      await run(list(name), hundreds)
      const bytes = (await snapshotsIn(name)).reduce((sum, size) => sum + size)
      t.ok(bytes / (hundreds * 100) < 250, `${bytes} bytes`)
      t.equal(await run(list(name), 0), hundreds * 100)
    }
  },
)

t.test('snapshots stay 100 events apart where that is asked for, cheap or needed', async (t) => {
  const rows: Record<string, [options: Options, snapshots: number]> = {
    spaced: [{ state: large }, 2],
    explicit: [{ state: large, snapshotEvery: 100 }, 5],
    small: [{ apply: () => {} }, 5],
    expiring: [{ state: large, topics: { config: { 'retention.ms': 604_800_000 } } }, 5],
    constant: [{ state: () => ({ ...large(), status: OPEN }) }, 5],
    'applied-constant': [{ state: large, apply: (s) => Object.assign(s, { status: UNFROZEN }) }, 5],
    'applied-copy': [{ state: large, apply: (s) => Object.assign(s, { status: {} }) }, 2],
  }
  for (const [name, [options, snapshots]] of Object.entries(rows)) {
    await run(list(name, options), 5)
    t.equal((await snapshotsIn(name)).length, snapshots, name)
  }
})

t.test('a large state that differs after a snapshot is noticed, and opens whole', async (t) => {
  // From the first snapshot on, and only from the second, which is the last.
  for (const from of [2100, 2300]) {
    const apply = (s: List, item: string): void => {
      s.status ??= OPEN
      if (s.items.length < from || s.status === OPEN) s.items.push(item)
    }
    const definition = list(`differs-${from}`, { state: large, apply })
    t.equal((await warningsOf(/differs/, () => run(definition, 5))).length, 1)
    t.equal(await run(definition, 0), 2500)
  }
})

t.test('a spawn finds what another system has written since the last one', async (t) => {
  const definition = list('shared')
  await using system = await System.start({ workers: 0, cluster })
  const addOne = async (id: string): Promise<number> => {
    const ref = await system.spawn(definition, id)
    const length = await ref.ask.add(1)
    await system.stop(ref)
    return length
  }
  const ids = Array.from({ length: 20 }, (_, i) => `${i}`)
  t.same(await Promise.all(ids.map(addOne)), Array(20).fill(1))
  await run(definition, 2, '3')
  await run(definition, 1, 'new')
  t.same(await Promise.all(['3', 'new', '4'].map(addOne)), [202, 101, 2])
  // Only the snapshot now has these events.
  await run(definition, 1, 'last')
  await addOne('5')
  await cluster.admin.deleteRecords([{ topic: 'shared', partition: 0 }])
  t.equal(await addOne('last'), 101)
})

t.test('a late comparison with a constant gives the right state without a stop', async (t) => {
  const apply = (s: List, item: string): void => {
    s.status ??= UNFROZEN
    if (s.items.length < 2300 || s.status === UNFROZEN) s.items.push(item)
  }
  // The second instance gets its constant from the events that it recovers.
  for (const recovered of [0, 1]) {
    const definition = list(`crashed-${recovered}`, { state: large, apply })
    const warnings = await warningsOf(/differs/, async () => {
      await using early = await System.start({ workers: 0, cluster })
      await (await early.spawn(definition, 'a')).ask.add(recovered)
      await early.close()
      await using system = await System.start({ workers: 0, cluster })
      const ref = await system.spawn(definition, 'a')
      for (let i = 0; i < 6; i++) await ref.ask.add(100)
      // As after a crash, that instance has had no stop at which to compare its state.
      t.equal(await run(definition, 0), 2600 + recovered)
    })
    t.ok(warnings.length > 0)
  }
})

t.test('with limited retention, a large state is checked as often as it can afford', async (t) => {
  const topics = { config: { 'retention.ms': 604_800_000 } }
  const apply = (s: List, item: string): void => {
    // A state of 2,000 values is checked after every third handler.
    if (s.items.push(item) === 2004) s.status = new URL('kafka://localhost')
  }
  await using system = await System.start({ workers: 0, cluster })
  const ref = await system.spawn(list('unstorable', { state: large, apply, topics }), 'a')
  for (let i = 0; i < 3; i++) await ref.ask.add(1)
  await t.rejects(ref.ask.add(1), /state.status is an instance of URL/)
})

t.test('a large state is checked as often while each message has its own commit', async (t) => {
  const apply = (s: List, item: string): void => {
    if (s.items.push(item) === 2004) s.status = new URL('kafka://localhost')
  }
  await using system = await System.start({ workers: 0, cluster })
  const ref = await system.spawn(list('unstorable-kept', { state: large, apply }), 'a')
  for (let i = 0; i < 3; i++) await ref.ask.add(1)
  await t.rejects(ref.ask.add(1), /state.status is an instance of URL/)
})

t.test('an actor opens again although no snapshot can hold its initial state', async (t) => {
  const state = (): List => ({ items: Object.assign([], { kind: Symbol.for('kind') }) })
  const definition = list('unwritable', { state })
  await warningsOf(/no snapshots/, async () => {
    await run(definition, 1)
    t.equal(await run(definition, 0), 100)
  })
})

t.test('views that share a buffer give the right state without a stop', async (t) => {
  const apply = (s: List & { all?: Int32Array; row?: Int32Array }, item: string): void => {
    s.all ??= new Int32Array(4)
    s.row ??= s.all.subarray(0, 2)
    s.row[0] = s.items.length
    if (s.items.length < 2300 || s.all[0] === s.items.length) s.items.push(item)
  }
  // Until then, a snapshot and its events give the same state.
  const late: typeof apply = (s, item) => {
    if (s.items.length === 2150 || s.items.length >= 2200) apply(s, item)
    else s.items.push(item)
  }
  const definition = list('views', { state: large, apply: late })
  await warningsOf(/differs/, async () => {
    await using system = await System.start({ workers: 0, cluster })
    const ref = await system.spawn(definition, 'a')
    for (let i = 0; i < 6; i++) await ref.ask.add(100)
    t.equal(await run(definition, 0), 2600)
  })
})

t.test('an actor refuses to start without 100 events that follow its snapshot', async (t) => {
  const definition = list('trimmed', { state: large })
  await run(definition, 3)
  await cluster.admin.deleteRecords([{ topic: 'trimmed', partition: 0 }])
  await t.rejects(run(definition, 0), /'trimmed' has deleted its old records/)
})

t.test('a recovery asks its events for a constant at once, and need not keep them', async (t) => {
  let calls = 0
  const definition = list('asked', { apply: () => void calls++ })
  await using system = await System.start({ workers: 0, cluster })
  const ref = await system.spawn(definition, 'a')
  await ref.ask.add(5)
  await system.stop(ref)
  calls = 0
  await system.spawn(definition, 'a')
  t.equal(calls, 2 * 5)
})
