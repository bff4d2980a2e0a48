// Messages that are put aside, together with time limits, stops and the end of the system.

import { EventEmitter, once } from 'node:events'
import { setImmediate as nextTurn } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { isAboutSpeed } from '../api/events.ts'
import { type ActorEvent, actor, PlainSystem, type Ref } from '../index.ts'

/** On a busy machine, a signal may show the time limit before its handler can listen. The report always comes later. */
const reports = new EventEmitter()

async function start(
  t: Test,
  options = {},
): Promise<{ system: PlainSystem; events: ActorEvent[] }> {
  const system = await PlainSystem.start({ workers: 0, askTimeout: '10s', ...options })
  const events: ActorEvent[] = []
  system.watch((event) => isAboutSpeed(event) || events.push(event))
  system.watch(({ type }) => reports.emit(type))
  t.teardown(() => system.close())
  return { system, events }
}

const OVERDUE = { code: 'ACTOR_HANDLER_TIMEOUT', outcome: 'unknown' }
const timed = actor('timed', {
  on: {
    ping: () => 'pong',
    async defersLate() {
      await once(reports, 'actorFailed')
      return this.defer(() => {})
    },
    async *yieldsLate() {
      await once(reports, 'actorFailed')
      yield 1
    },
    async *obeys() {
      yield 1
      while (!this.callerSignal.aborted);
    },
    async *count() {
      for (let n = 0; n < 40 && !this.callerSignal.aborted; n++) yield n
    },
  },
})

t.test('a stream that ends at its jobTimeout does not look whole', async (t) => {
  const { system } = await start(t)
  const pool = await system.pool(timed, 'p', { jobTimeout: 300 })
  for (const { ask } of [pool, pool.route(1)]) {
    const items = ask.obeys()
    await t.rejects(Promise.all([items.next(), items.next()]), OVERDUE)
  }
})

t.test("a routed stream's wait for its reader does not use up the jobTimeout", async (t) => {
  const { system } = await start(t)
  const pool = await system.pool(timed, 'p', { size: 2, jobTimeout: 500 })
  let count = 0
  for await (const _ of pool.route(1).ask.count())
    if (++count === 1) await t.rejects(pool.ask.yieldsLate().next(), OVERDUE)
  t.equal(count, 40)
})

t.test('an unstash reaches a message whose handler has not settled yet', async (t) => {
  const { system } = await start(t)
  const lazy = actor('lazy', {
    state: () => ({ value: 0 }),
    on: {
      async get(state) {
        if (state.value > 0) return state.value
        void Promise.resolve(7).then((value) => {
          state.value = value
          this.unstash()
        })
        return this.stash()
      },
    },
  })
  t.equal(await (await system.spawn(lazy, 'l')).ask.get(), 7)
})

t.test('a handler that catches the refusal of defer answers by itself', async (t) => {
  const { system } = await start(t)
  const polite = actor('polite', {
    mailbox: { stashCapacity: 1 },
    on: {
      wait() {
        try {
          return this.defer<string>(() => {})
        } catch {
          return 'busy'
        }
      },
    },
  })
  const { ask, tell } = await system.spawn(polite, 'p')
  void tell.wait()
  t.equal(await ask.wait(), 'busy')
})

for (const message of ['stashes', 'defers', 'streams'])
  t.test(`a parent that ${message} the ask of its child can stop`, async (t) => {
    const { system } = await start(t)
    const asked = new EventTarget()
    const note = (): boolean => asked.dispatchEvent(new Event('ask'))
    const ends: unknown[] = []
    const child = actor('child', {
      on: {
        async pull() {
          try {
            for await (const _ of await (this.parent as Ref).ask[message]());
          } catch (error) {
            ends.push(Object(error).code)
          }
        },
      },
    })
    const parent = actor('parent', {
      start() {
        void this.spawn(child, 'c').tell.pull()
      },
      on: {
        stashes() {
          return note() && this.stash()
        },
        defers() {
          return this.defer(note)
        },
        async *streams() {
          for (;;) yield note()
        },
      },
      stop() {
        ends.push(this.stopReason?.type)
      },
    })
    const [ref] = await Promise.all([system.spawn(parent, 'p'), once(asked, 'ask')])
    await system.stop(ref)
    t.same(ends, ['ACTOR_DEAD', 'stopped'])
  })

t.test('close waits for the deferred work that a hook has caused', async (t) => {
  const { system, events } = await start(t)
  const lines: string[] = []
  const write = async (row: string): Promise<void> => {
    for (let turn = 0; turn < 20_000; turn++) await nextTurn()
    lines.push(row)
  }
  const writer = actor('writer', {
    on: {
      save(_, row: string) {
        return this.defer(write(row))
      },
    },
    stop: () => lines.push('stopped'),
  })
  const to: Ref = await system.spawn(writer, 'w')
  await system.spawn(actor('batcher', { on: {}, stop: () => to.tell.save('last') }), 'b')
  await system.close({ timeout: '1m' })
  t.same([lines, events], [['last', 'stopped'], []])
})

t.test('a routed message that is overdue returns one credit', async (t) => {
  const { system, events } = await start(t)
  const pool = await system.pool(timed, 'p', { jobTimeout: 20, mailbox: { capacity: 4 } })
  const { ask, tell } = pool.route(1)
  await Promise.all([t.rejects(ask.yieldsLate().next(), OVERDUE), ask.ping()])
  void tell.defersLate()
  t.equal(await ask.ping(), 'pong')
  await system.close()
  t.same(
    events.map(({ type }) => type),
    ['actorFailed', 'actorFailed'],
  )
})
