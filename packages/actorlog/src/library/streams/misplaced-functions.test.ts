// A promise or a function in the wrong place is honoured or refused, and a default acts as its value written out.
import t from 'tap'
import { Cluster, codec } from '../../index.ts'
import { actor, entity, processor, System } from '../actors/index.ts'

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
  t.throws(() => encode({ total: [{ price: Promise.resolve(1) }] }), /the promise in 'price'/)
  t.equal(Buffer.from(encode({ a: {} }) ?? []).toString(), '{"a":{}}')
})

t.test("an 'advance' that is the size gives the windows that have none", async (t) => {
  const checksJumps = (window: { size: string; advance?: string }) =>
    processor('p', { input: 'in', process() {}, window: window as never }).settings.checksJumps
  const windows = [{ size: '1m' }, { size: '1m', advance: '60s' }, { size: '1m', advance: '30s' }]
  t.strictSame(windows.map(checksJumps), [false, false, true])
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
