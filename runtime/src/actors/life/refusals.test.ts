// A handler that throws a `RefusalError` has not failed. Stored kinds are in `cluster-api/src/stateful/failures`.

import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { isAboutSpeed } from '../api/events.ts'
import { refusing } from '../fixtures/refusing.ts'
import { type ActorEvent, PlainSystem, type Ref, RefusalError } from '../index.ts'

const WAYS = ['now', 'later', 'deferred', 'rejected']
const REFUSAL = { name: 'RefusalError', code: 'ACTOR_REFUSED', message: 'no' }

async function start(workers: number) {
  const system = await PlainSystem.start({ workers })
  const events: ActorEvent[] = []
  system.watch((event) => isAboutSpeed(event) || events.push(event))
  const ref: Ref = await system.spawn(refusing, 'a', { supervise: 'stop' })
  await ref.ask.add(5)
  return { system, events, ref, [Symbol.asyncDispose]: () => system.close() }
}

for (const workers of [0, 1]) {
  await t.test(`with ${workers} workers`, async (t) => {
    await t.test('the asker gets the refusal, and the actor keeps its state', async (t) => {
      await using it = await start(workers)
      const other = await it.system.spawn(refusing, 'other')
      for (const way of [...WAYS, 'passOn']) {
        const error = await it.ref.ask[way](other).catch((error: unknown) => error)
        t.ok(error instanceof RefusalError, way)
        t.match(error, REFUSAL, way)
      }
      const items: unknown[] = []
      await t.rejects(async () => {
        for await (const item of it.ref.ask.stream()) items.push(item)
      }, REFUSAL)
      t.same([items, await it.ref.ask.add(0), it.events], [[1], 5, []])
    })

    await t.test('a refused tell or timer is one dead letter', async (t) => {
      await using it = await start(workers)
      const ways = [...WAYS, 'stream', 'timer']
      for (const [at, way] of ways.entries()) {
        await it.ref.tell[way]()
        await eventually(() => it.events.length > at, { intervalMs: 1 })
      }
      t.equal(await it.ref.ask.add(0), 5)
      await it.system.close()
      const letter = { type: 'deadLetter', reason: 'refused', id: 'a', error: REFUSAL }
      t.match(
        it.events,
        ways.map((way) => ({ ...letter, message: way === 'timer' ? 'now' : way })),
      )
    })

    await t.test("a pool's member keeps its state", async (t) => {
      await using it = await start(workers)
      const pool: Ref = await it.system.pool(refusing, 'pool', { size: 1 })
      await pool.ask.add(5)
      await t.rejects(pool.ask.now(), REFUSAL)
      await pool.tell.later()
      t.equal(await pool.ask.add(0), 5)
      t.match(it.events, [{ type: 'deadLetter', reason: 'refused', message: 'later' }])
    })

    await t.test('a subclass is a refusal, and an error of the same name is none', async (t) => {
      await using it = await start(workers)
      const error = await it.ref.ask.subclass().catch((error: unknown) => error)
      t.ok(error instanceof RefusalError)
      t.match(error, { name: 'NoFunds', code: 'NO_FUNDS', message: 'too little', missing: 3n })
      await t.rejects(it.ref.ask.namesake(), { code: 'ACTOR_FAILED' })
      await t.rejects(it.ref.ask.add(0), { code: 'ACTOR_DEAD' })
    })
  })
}

t.test('without a listener, refused tells share a warning', async (t) => {
  const warnings = t.capture(process, 'emitWarning')
  const system = await PlainSystem.start({ workers: 0 })
  const ref: Ref = await system.spawn(refusing, 'a')
  for (let left = 3; left > 0; left--) void ref.tell.now()
  await system.close()
  const texts = warnings.args().map(([text]) => `${text}`)
  t.match(texts[0], /^refusing\/a refused \d messages? .* The first was 'now': no$/)
  const counts = texts.map((text) => Number(/refused (\d)/.exec(text)?.[1]))
  t.equal(
    counts.reduce((sum, count) => sum + count),
    3,
  )
})
