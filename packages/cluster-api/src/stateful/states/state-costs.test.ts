// How often a call walks, encodes and decodes a stored state.
import { eventually } from '@actorlog/assert/eventually'
import { topic } from '@actorlog/client'
import { actor, entity, processor } from '@actorlog/stateful-system'
import t, { containing, type Test } from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { codec } from '../../schemas/codec.ts'

const cluster = await Cluster.start({ brokers: 1 })
t.teardown(() => cluster.close())

const NAME = 'a state that is counted'
/** The guards of states read no longer list. */
const ITEMS = 30_000

/** Each walk of the list reads its first item. */
function countedList(counts: { walks: number }): number[] {
  const get = (): number => ++counts.walks && 0
  return Object.defineProperty(Array(ITEMS).fill(0), 0, { get, enumerable: true })
}

/** Returns a function that tells how often JSON has read and written a state with `NAME` since its last call. */
function countJson(t: Test): () => { decodes: number; encodes: number } {
  const { parse, stringify } = JSON
  const [parsed, written] = [
    t.capture(JSON, 'parse', parse),
    t.capture(JSON, 'stringify', stringify),
  ]
  return () => ({
    decodes: parsed().filter(({ args }) => `${args[0]}`.includes(NAME)).length,
    encodes: written().filter(({ args }) => Object(args[0]).name === NAME).length,
  })
}

t.test('an entity decodes once for a call, and encodes only for a write', async (t) => {
  const counts = { walks: 0 }
  const kind = entity('counted', {
    partitions: 1,
    state: () => ({ name: '', n: 0 }),
    handlers: { get: { readOnly: true } },
    on: {
      name: (s) => void Object.assign(s, { name: NAME }),
      add: (s) => ++s.n,
      get: (s) => s.n,
      fill: (s) => void Object.assign(s, { at: new Date(0), items: countedList(counts) }),
    },
  })
  await using system = await System.start({ workers: 0, cluster })
  await system.run(kind)
  const { ask } = system.entity(kind, 'a')
  await ask.name()
  const json = countJson(t)
  t.equal(await ask.add(), 1)
  t.strictSame(json(), { decodes: 1, encodes: 1 })
  t.equal(await ask.get(), 1)
  t.strictSame(json(), { decodes: 1, encodes: 0 })
  await ask.fill()
  t.equal(counts.walks, 1)
})

t.test('a read-only handler that changes its state fails, and nothing is stored', async (t) => {
  const kind = entity('peeked', {
    partitions: 1,
    state: () => ({ tags: new Map<string, Date[]>() }),
    handlers: { touch: { readOnly: true }, get: { readOnly: true } },
    on: {
      fill: (s) => void s.tags.set('a', [new Date(1)]),
      touch: (s) => s.tags.get('a')?.[0]?.setTime(2) ?? s.tags.set('b', []).size,
      get: (s) => s.tags,
    },
  })
  await using system = await System.start({ workers: 0, cluster })
  await system.run(kind)
  const { ask } = system.entity(kind, 'a')
  const refusal = { message: containing("'touch' is read-only, but has changed the state") }
  await t.rejects(ask.touch(), refusal)
  await ask.fill()
  await t.rejects(ask.touch(), refusal)
  t.strictSame(await ask.get(), new Map([['a', [new Date(1)]]]))
})

t.test('a durable actor without apply walks its state once for a write', async (t) => {
  const counts = { walks: 0 }
  const definition = actor('counted', {
    journal: 'counted',
    state: () => ({ n: 0 }),
    on: {
      fill: (s) => void Object.assign(s, { items: countedList(counts) }),
      add: (s) => ++s.n,
    },
  })
  await using system = await System.start({ workers: 0, cluster })
  const { ask } = await system.spawn(definition, 'a')
  await ask.fill()
  counts.walks = 0
  await ask.add()
  t.equal(counts.walks, 1)
})

t.test('a processor walks a state once for a write', async (t) => {
  const counts = { walks: 0 }
  const input = topic('input', { key: codec.string, value: codec.string, partitions: 1 })
  await cluster.admin.createTopics(input)
  await using producer = cluster.producer()
  await producer.send(input, { key: 'a', value: '' })
  const definition = processor('filled', {
    input,
    state: () => ({}),
    process: (s) => void Object.assign(s, { items: countedList(counts) }),
  })
  await using system = await System.start({ workers: 0, cluster })
  await system.run(definition)
  await eventually(() => counts.walks > 0)
  await system.close()
  t.equal(counts.walks, 1)
})
