// Tells that meet a full stash, on the sender's thread and on another.

import { EventEmitter, on, once } from 'node:events'
import t from 'tap'
import { isAboutSpeed } from '../api/events.ts'
import { STASH_SURPLUS_MAX } from '../api/options.ts'
import { desk } from '../fixtures/later.ts'
import { type ActorEvent, actor, PlainSystem } from '../index.ts'

t.setTimeout(300_000)
const system = await PlainSystem.start({ workers: 1, askTimeout: '4m' })
const events: ActorEvent[] = []
system.watch((event) => isAboutSpeed(event) || events.push(event))
t.teardown(() => system.close())
const mailbox = { capacity: 2, stashCapacity: 3 }
const range = (length: number) => Array.from({ length }, (_, at) => at)

for (const worker of [0, 1])
  t.test(
    `${worker}: a loop of awaited tells waits, gets a warning, and loses nothing`,
    async (t) => {
      const { ask, tell } = await system.spawn(desk, `loop ${worker}`, { worker, mailbox })
      let told = 0
      const send = async () => {
        for (; told < 1000; told++) await tell.note(told)
      }
      const sending = send()
      for await (const [{ message }] of on(process, 'warning')) {
        // The warning of the first refusal comes before that of the wait.
        if (message.includes('has no room for')) continue
        t.match(message, /desk\/loop \d.*stash is full.*stashCapacity/)
        break
      }
      t.ok(told < 10, `${told} tells have resolved`)
      await t.rejects(ask.note('asked'), { code: 'ACTOR_OVERLOADED' })
      await Promise.all([tell.open(), sending])
      t.same([await ask.seen(), events], [range(1000), []])
    },
  )

t.test('a handler that catches the refusal keeps its tell out of the stash', async (t) => {
  const shedding = actor('shedding', {
    mailbox,
    state: () => ({ shed: 0 }),
    on: {
      note(state) {
        try {
          this.stash()
        } catch {
          state.shed++
        }
      },
      shed: ({ shed }) => shed,
    },
  })
  const { ask, tell } = await system.spawn(shedding, 's', { worker: 0 })
  for (const _ of range(10)) await tell.note()
  t.equal(await ask.shed(), 7)
})

t.test('a handler that sheds goes on with that after it has let a refusal pass', async (t) => {
  t.capture(process, 'emitWarning')
  const choosy = actor('choosy', {
    mailbox: { stashCapacity: 3 },
    state: () => ({ isOpen: false, shed: [] as number[] }),
    on: {
      note({ isOpen, shed }, item: number) {
        try {
          if (!isOpen) this.stash()
        } catch (error) {
          if (item === 4) throw error
          shed.push(item)
        }
      },
      open(state) {
        state.isOpen = true
        this.unstash()
        return state.shed
      },
    },
  })
  const { ask, tell } = await system.spawn(choosy, 'c', { worker: 0 })
  for (const item of range(7)) void tell.note(item)
  t.same(await ask.open(), [3, 5, 6])
})

t.test('only the first uncaught refusal ends its handler, and a warning says so', async (t) => {
  const warnings = t.capture(process, 'emitWarning')
  const counting = actor('counting', {
    mailbox: { stashCapacity: 3 },
    state: () => ({ ended: [] as number[], written: [] as number[], isOpen: false }),
    on: {
      note({ ended, written, isOpen }, item: number) {
        if (isOpen) return void written.push(item)
        this.stash()
        ended.push(item)
      },
      open(state) {
        state.isOpen = true
        this.unstash()
      },
      read: ({ ended, written }) => [ended, written],
    },
  })
  const { ask, tell } = await system.spawn(counting, 'c', { worker: 0 })
  for (const item of range(6)) void tell.note(item)
  await ask.open()
  t.same(await ask.read(), [[0, 1, 2, 4, 5], range(6)])
  t.match(warnings.args(), [[/counting\/c has no room for 'note'.*has ended it/, 'ActorWarning']])
})

for (const form of ['promise', 'function'] as const)
  for (const catches of [true, false])
    t.test(`a tell that defers a ${form} beyond the capacity, caught: ${catches}`, async (t) => {
      const gate = new EventEmitter().setMaxListeners(0)
      const [finished, shed]: [number[], number[]] = [[], []]
      const work = async (item: number, signal: AbortSignal) => {
        await once(gate, 'open')
        if (!signal.aborted) finished.push(item)
      }
      const mailer = actor('mailer', {
        mailbox: { stashCapacity: 3 },
        on: {
          send(_, item: number) {
            const begin = () => work(item, this.callerSignal)
            try {
              return this.defer<void>(
                form === 'promise' ? begin() : (it) => begin().then(it.resolve),
              )
            } catch (error) {
              if (!catches) throw error
              shed.push(item)
            }
          },
          ping() {},
        },
      })
      const ref = await system.spawn(mailer, 'm', { worker: 0 })
      for (const item of range(6)) void ref.tell.send(item)
      await ref.ask.ping()
      gate.emit('open')
      await ref.ask.ping()
      await system.stop(ref)
      t.same([finished, shed, events], [range(catches ? 3 : 6), catches ? [3, 4, 5] : [], []])
    })

t.test('the handler that ends a long stashing may await a tell to its own actor', async (t) => {
  t.capture(process, 'emitWarning')
  const link = actor('link', {
    state: () => ({ isUp: false, written: 0 }),
    on: {
      write(state) {
        return state.isUp ? void state.written++ : this.stash()
      },
      async connected(state) {
        state.isUp = true
        this.unstash()
        await this.self.tell.write()
      },
      written: ({ written }) => written,
    },
  })
  const { ask, tell } = await system.spawn(link, 'link', { worker: 0 })
  const count = STASH_SURPLUS_MAX * 0.7
  for (const _ of range(count)) void tell.write()
  await ask.written()
  await ask.connected()
  t.equal(await ask.written(), count + 1)
})

t.test('a sender that never waits meets a bound, and gets dead letters', async (t) => {
  const { ask, tell } = await system.spawn(desk, 'flood', { worker: 0, mailbox })
  const kept = mailbox.stashCapacity + mailbox.capacity + STASH_SURPLUS_MAX
  for (const item of range(kept + 2)) void tell.note(item)
  void tell.open()
  t.equal(await ask.note('last'), kept + 1)
  t.match(events, [{ reason: 'full' }, { reason: 'full' }])
})
