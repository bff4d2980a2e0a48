// After a refusal, a durable actor is as it was before that call. In virtual time.

import { setTimeout as sleep } from 'node:timers/promises'
import type { Duration } from '@actorlog/client'
import {
  type ActorContext,
  type ActorDefinition,
  type Ref,
  RefusalError,
  type Timer,
} from '@actorlog/runtime/actors'
import { actor, type StatefulSystem } from '@actorlog/stateful-system'
import t, { type Test } from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

type Work = (self: ActorContext) => unknown
/** `accept` and `refuse` run their work in a handler, which then changes the state. */
interface Scene {
  system: Pick<StatefulSystem, 'spawn' | 'stop'>
  ref: Ref
  heard: string[]
  /** The states that the hook `start` has got. */
  seen: unknown[]
  advance(time: Duration): Promise<unknown>
  accept(work?: Work): Promise<unknown>
  refuse(work?: Work): Promise<unknown>
}

const REFUSAL = { code: 'ACTOR_REFUSED' }
const child = actor('child', { state: () => ({ n: 0 }), on: { add: (state) => ++state.n } })

for (const kind of ['states', 'events', 'no change'] as const) {
  function scene() {
    const works: (Work | undefined)[] = []
    const heard: string[] = []
    const seen: unknown[] = []
    const apply = (state: { items: number[] }, item: number) => void state.items.push(item)
    const add = (
      context: { persist(item: number): void },
      state: { items: number[] },
      item: number,
    ) => (kind === 'events' ? context.persist(item) : apply(state, item))
    const definition: ActorDefinition = actor('order', {
      journal: 'orders',
      supervise: 'stop',
      state: () => ({ items: [] as number[] }),
      ...(kind === 'events' && { apply }),
      start: (state) => void seen.push(state),
      terminated: (_, ref) => void heard.push(`${ref.id} ended`),
      on: {
        async run(state, refuses: boolean) {
          const result = await works.shift()?.(this)
          if (!refuses || kind !== 'no change') add(this, state, refuses ? -1 : 1)
          if (refuses) throw new RefusalError('no')
          return result
        },
        refuse(state) {
          heard.push('refused')
          if (kind !== 'no change') add(this, state, -1)
          throw new RefusalError('no')
        },
        ring: (_, name: string) => void heard.push(name),
        items: (state) => state.items,
      },
    })
    return { definition, works, heard, seen }
  }

  const test = (name: string, body: (t: Test, parts: Scene) => Promise<void>) =>
    t.test(`${name}: ${kind}`, (t) =>
      withSystem({}, async ({ system, advance, events }) => {
        const { definition, works, heard, seen } = scene()
        const ref = await system.spawn(definition, 'a')
        const run = (work: Work | undefined, refuses: boolean) => {
          works.push(work)
          return ref.ask.run(refuses)
        }
        const accept = (work?: Work) => run(work, false)
        const refuse = (work?: Work) => t.rejects(run(work, true), REFUSAL)
        await body(t, { system, advance, ref, accept, refuse, heard, seen })
        t.same(
          events.filter(({ type }) => type === 'actorFailed'),
          [],
        )
      })(),
    )

  test('the state is as before, in the object that `start` has got', async (t, parts) => {
    const { ref, accept, refuse, seen } = parts
    await refuse()
    await Promise.all([accept(), refuse(), t.rejects(ref.ask.refuse(), REFUSAL), accept()])
    t.same(await ref.ask.items(), [1, 1])
    t.same(seen, [{ items: [1, 1] }])
  })

  test('a handle cancels no timer with other arguments', async (t, parts) => {
    const { accept, refuse, advance, heard } = parts
    const timers: { a?: Timer; b?: Timer } = {}
    await accept((self) => {
      timers.a = self.after('60s', 'ring', 'a')
    })
    await refuse((self) => {
      timers.a?.cancel()
      timers.b = self.after('60s', 'ring', 'b')
    })
    await accept(() => timers.b?.cancel())
    await advance('2m')
    t.same(heard, ['a'])
  })

  test('timers keep their times, and those of the refused call never fire', async (t, parts) => {
    const { accept, refuse, advance, heard } = parts
    const timers: Record<string, Timer> = {}
    await accept((self) => {
      for (const name of ['kept', 'canceled', 'canceled later'])
        timers[name] = self.after('60s', 'ring', name)
      timers['repeating'] = self.every('40s', 'ring', 'repeating')
    })
    await advance('30s')
    await refuse((self) => {
      for (const name of ['canceled', 'canceled later', 'repeating']) timers[name]?.cancel()
      self.after(0, 'ring', 'new')
      self.every('1s', 'ring', 'new')
    })
    await accept(() => timers['canceled later']?.cancel())
    await advance('20s')
    t.same(heard, ['repeating'])
    await advance('35s')
    t.same(heard, ['repeating', 'kept', 'canceled', 'repeating'])
  })

  test('the handle of a timer that was set anew cancels the timer that stays', async (t, parts) => {
    const { accept, refuse, advance, heard } = parts
    const timers: Record<string, Timer> = {}
    const reset: Work = (self) => {
      for (const name of ['a', 'b']) {
        timers[name]?.cancel()
        timers[name] = self.after('60s', 'ring', name)
      }
    }
    await accept(reset)
    await refuse(reset)
    await refuse(reset)
    await accept(() => timers['a']?.cancel())
    await advance('2m')
    t.same(heard, ['b'])
  })

  test("a timer's refusal neither repeats a single timer nor ends a repeating one", async (t, parts) => {
    await parts.accept((self) => {
      self.after('10s', 'refuse')
      self.every('60s', 'refuse')
    })
    await parts.advance('150s')
    t.equal(parts.heard.length, 3)
    t.same(await parts.ref.ask.items(), [1])
  })

  test('earlier children live on, and those of the refused call end', async (t, parts) => {
    const { accept, refuse } = parts
    const old = (await accept((self) => self.spawn(child, 'old'))) as Ref
    await old.ask.add()
    await refuse(async (self) => {
      self.stop(old)
      await self.spawn(child, 'new').ask.add()
    })
    t.equal(await old.ask.add(), 2)
    t.equal(await accept((self) => self.spawn(child, 'new').ask.add()), 1)
  })

  test('watches are as before', async (t, { system, accept, refuse, advance, heard }) => {
    const spawn = (id: string) => system.spawn(child, id)
    const refs = await Promise.all([spawn('kept'), spawn('left'), spawn('new')])
    await accept((self) => refs.slice(0, 2).forEach((ref) => void self.watch(ref)))
    await refuse((self) => {
      self.watch(refs[0])
      self.unwatch(refs[1])
      self.watch(refs[2])
    })
    for (const ref of refs) await system.stop(ref)
    await advance('1s')
    t.same(heard, ['kept ended', 'left ended'])
  })
}

t.test('a refusal keeps the constants and the input that events were applied to', async (t) => {
  const [OPEN, SHUT] = [Object.freeze({ is: 'open' }), Object.freeze({ is: 'shut' })]
  let states = 0
  const door = actor('door', {
    journal: 'doors',
    state(width: number, context) {
      states++
      context.after('1m', 'shut')
      return { width, status: OPEN as object }
    },
    apply: (state) => void Object.assign(state, { status: SHUT, width: 0 }),
    on: {
      shut() {
        this.persist({})
        throw new RefusalError('no')
      },
      look: (state) => [state.status === OPEN, state.width],
    },
  })
  await withSystem({}, async ({ system, advance, events }) => {
    const ref = await system.spawn(door, 'a', { input: 3 })
    await t.rejects(ref.ask.shut(), REFUSAL)
    await advance('10m')
    t.same(await ref.ask.look(), [true, 3])
    t.equal(events.length, 1, `one timer, from ${states} calls of state`)
  })()
})

t.test("a callback's event is written once, in its place and as it was given", async (t) => {
  let later = (_: unknown): void => {}
  const meter = actor('meter', {
    journal: 'meters',
    state: () => ({ events: [] as unknown[] }),
    apply(state, event: unknown) {
      if (event === 'bad') throw new RangeError('bad event')
      state.events.push(event)
    },
    start() {
      later = (event) => this.persist(event)
    },
    on: {
      add(_, event: unknown) {
        this.persist(event)
      },
      async refuse() {
        this.persist('refused')
        await sleep(500)
        throw new RefusalError('no')
      },
      get: (state) => state.events,
    },
  })
  await withSystem({}, async ({ system, advance, events }) => {
    const ref = await system.spawn(meter, 'a')
    const refusing = async (during: () => unknown, afterAnswer?: () => void) => {
      const refused = t.rejects(ref.ask.refuse(), REFUSAL).then(afterAnswer)
      await advance('100ms')
      await Promise.all([refused, during(), advance('3s')])
    }
    await refusing(
      () => later('in the call'),
      () => ['bad', 'in the read-back'].forEach(later),
    )
    await refusing(() => {
      const batch = [1, 2]
      later(batch)
      batch.length = 0
      return ref.ask.add('asked')
    })
    await refusing(() => {
      later('before the stop')
      return system.stop(ref)
    })
    t.same(await (await system.spawn(meter, 'a')).ask.get(), [
      'in the call',
      'in the read-back',
      [1, 2],
      'asked',
      'before the stop',
    ])
    t.match(
      events.filter(({ type }) => type === 'actorFailed'),
      [{ error: { message: 'bad event' } }],
    )
  })()
})
