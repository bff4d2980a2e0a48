// A promise or a function in the wrong place is honoured or refused, and a default acts as its value written out.

import { actor, entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { codec } from '../../schemas/codec.ts'

t.test('a generator is refused, as it would never run', async (t) => {
  function* run() {}
  t.throws(() => actor('a', { on: { run } }), /'run' of the actor 'a' is a generator/)
  t.throws(() => entity('e', { on: { run } }), /handler 'run' that is a generator/)
  t.throws(() => processor('p', { input: 'in', process: run }), /'process' .* is a generator/)
  t.throws(() => processor('p', { input: 'in', process() {}, on: { run } }), /is a generator/)
})

t.test("an async 'timestamp' is refused where time counts", async (t) => {
  const given = { input: 'in', process() {}, timestamp: (async () => 0) as never }
  t.throws(() => processor('p', { ...given, window: { size: 10 } }), /cannot be async/)
  const tables = { rates: { topic: 'rates', timestamp: given.timestamp } }
  t.throws(() => processor('p', { input: 'in', process() {}, tables }), /cannot be async/)
  t.doesNotThrow(() => processor('p', given))
})

t.test('a promise is not written as an empty object', async (t) => {
  const { encode } = codec.json()
  t.throws(() => encode(Promise.resolve(1)), /a promise: await it/)
  t.throws(() => encode({ total: [{ price: Promise.resolve(1) }] }), /promise in 'total.0.price'/)
  t.equal(Buffer.from(encode({ a: {} }) ?? []).toString(), '{"a":{}}')
})

t.test("an 'apply' that awaits persists nothing", async (t) => {
  await using cluster = await Cluster.start()
  await using system = await System.start({ workers: 0, cluster })
  system.watch(() => {})
  const meter = actor('meter', {
    journal: 'meters',
    state: () => ({ sum: 0 }),
    async apply(state, by: number) {
      if (by > 1) await undefined
      state.sum += by
    },
    on: {
      add(state, by: number) {
        this.persist(by)
        return state.sum
      },
    },
  })
  const { ask } = await system.spawn(meter, 'm')
  t.equal(await ask.add(1), 1)
  await t.rejects(ask.add(5), /Remove its 'async'/)
  t.equal(await ask.add(1), 2)
})

t.test('a promise is no object of options, and no record', async (t) => {
  const promise = Promise.resolve({ attempts: 1 }) as never
  t.throws(() => entity('e', { on: {}, retry: promise }), /given a promise/)
  t.throws(() => entity('e', { on: promise }), /needs 'on'/)
  const sender = entity('sender', {
    partitions: 1,
    on: {
      send() {
        this.send('out', promise)
      },
    },
  })
  await using cluster = await Cluster.start()
  await using system = await System.start({ workers: 0, cluster })
  await system.run(sender)
  t.throws(() => system.entity(sender, 'a').with(promise), /given a promise/)
  await t.rejects(system.entity(sender, 'a').ask.send(), /given a promise/)
})

t.test('a durable actor refuses to answer later', async (t) => {
  const options = { journal: 'j', state: () => ({}) }
  t.throws(() => actor('a', { ...options, on: { async *rows() {} } }), /before their commit/)
  const waiting = actor('a', {
    ...options,
    on: {
      wait(_, isStashed: boolean) {
        return isStashed ? this.stash() : this.defer(() => {})
      },
    },
  })
  await using cluster = await Cluster.start({ brokers: 1 })
  await using system = await System.start({ workers: 0, cluster })
  const { ask } = await system.spawn(waiting, 'a')
  await t.rejects(ask.wait(true), /durable actor 'a' cannot stash/)
  await t.rejects(ask.wait(false), /durable actor 'a' cannot defer/)
  const stored = entity('e', {
    partitions: 1,
    on: {
      wait() {
        Object(this).stash()
      },
    },
  })
  await using _ = await system.run(stored)
  await t.rejects(system.entity(stored, 'a').ask.wait(), /An entity or a processor cannot stash/)
})
