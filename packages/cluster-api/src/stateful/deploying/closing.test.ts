// How long a close and a stop wait by default, in virtual time.

import type { Ref } from '@actorlog/runtime/actors'
import { actor } from '@actorlog/stateful-system'
import t from 'tap'
import type { System } from '../../actors/system.ts'
import { withSystem } from '../../test/with-system.ts'

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))
const never = () => new Promise(() => {})
const times = (count: number, send: () => unknown) => Array.from({ length: count }, send)

let done = 0
const mailer = actor('mailer', {
  state: () => ({ isBusy: false }),
  on: {
    async send(_, ms = 1000) {
      await sleep(ms)
      done++
    },
    sendInBackground(state) {
      if (state.isBusy) return this.stash()
      state.isBusy = true
      return this.defer(sleep(1000).then(() => this.self.ask.sent()))
    },
    sent(state) {
      done++
      state.isBusy = false
      this.unstash(1)
    },
    async play(_, other: Ref) {
      await sleep(100)
      void other.tell.play(this.self)
    },
    relay: (_, to: Ref, count: number) => void times(count, () => to.tell.send(900)),
    spawnMailer(): Ref {
      return this.spawn(mailer, 'child')
    },
    hang: never,
  },
})

/** Runs `end` after `begin`, and gives the finished messages, the dropped ones, and the whole seconds of `end`. */
async function outcomeOf(
  begin: (system: System, ref: Ref) => unknown,
  end: (system: System, ref: Ref) => Promise<unknown> = (system) => system.close(),
) {
  let outcome = {}
  await withSystem({}, async ({ system }) => {
    let dropped = 0
    system.watch((event) => {
      if (event.type === 'closeTimedOut') dropped += event.dropped
      if (event.type === 'deadLetter') dropped++
    })
    const ref = await system.spawn(mailer, 'm', { mailbox: { capacity: 4 } })
    await begin(system, ref)
    done = 0
    const since = Date.now()
    await end(system, ref)
    const seconds = Math.floor((Date.now() - since) / 1000)
    // A dead letter may follow the end of a stop.
    await sleep(1)
    outcome = { done, dropped, seconds }
  })()
  return outcome
}

const tell20 = (_: System, ref: Ref) => times(20, () => ref.tell.send())
const ALL_20 = { done: 20, dropped: 0, seconds: 20 }

t.test('a close finishes the accepted messages', async (t) => {
  t.same(await outcomeOf(tell20), ALL_20, 'tells')
  t.same(await outcomeOf(tell20, (system) => system[Symbol.asyncDispose]()), ALL_20, 'await using')
  t.same(await outcomeOf((_, ref) => times(20, () => ref.ask.send())), ALL_20, 'asks')
  const stash = (_: System, ref: Ref) => times(20, () => ref.tell.sendInBackground())
  t.same(await outcomeOf(stash), ALL_20, 'stashed and deferred')
  const queue = async (system: System) => {
    const pool = await system.pool(mailer, 'pool', { size: 2 })
    times(20, () => pool.tell.send(2000))
  }
  t.same(await outcomeOf(queue), ALL_20, 'jobs')
})

t.test('a close ends 5 s after the last accepted message', async (t) => {
  const hang = (system: System, ref: Ref) => [tell20(system, ref), ref.tell.hang(), ref.tell.send()]
  t.same(await outcomeOf(hang), { done: 20, dropped: 2, seconds: 25 }, 'a handler hangs')
  const play = async (system: System, ref: Ref) => {
    const other = await system.spawn(mailer, 'other')
    await other.tell.play(await system.spawn(mailer, 'third'))
    tell20(system, ref)
  }
  t.same(await outcomeOf(play), { done: 20, dropped: 1, seconds: 25 }, 'a ping-pong')
  const relay = (system: System, ref: Ref) => [tell20(system, ref), ref.tell.relay(ref, 10)]
  t.same(await outcomeOf(relay), { done: 25, dropped: 5, seconds: 25 }, 'what is sent on')
})

t.test('a given timeout is a hard limit', async (t) => {
  const cut = { done: 7, dropped: 13, seconds: 7 }
  t.same(await outcomeOf(tell20, (system) => system.close({ timeout: 7500 })), cut)
  const twice = (system: System) => Promise.all([system.close(), system.close({ timeout: 7500 })])
  t.same(await outcomeOf(tell20, twice), cut, 'of a second call')
  const stop = (system: System, ref: Ref) => system.stop(ref, { timeout: 7500 })
  t.match(await outcomeOf(tell20, stop), { done: 7, seconds: 7 }, 'of a stop')
})

t.test('a stop finishes the messages, as long as one finishes within askTimeout', async (t) => {
  const stop = (system: System, ref: Ref) => system.stop(ref)
  const tell = (_: unknown, ref: Ref) => times(10, () => ref.tell.send(10_000))
  const all = { done: 10, dropped: 0, seconds: 100 }
  t.same(await outcomeOf(tell, stop), all)
  const tellChild = async (_: System, ref: Ref) => tell(_, await ref.ask.spawnMailer())
  t.same(await outcomeOf(tellChild, stop), all, 'of a child')
  const hang = (_: System, ref: Ref) => [tell(_, ref), ref.tell.hang()]
  t.same(await outcomeOf(hang, stop), { done: 10, dropped: 1, seconds: 130 }, 'a handler hangs')
})

const hooked = (name: string, stop: () => unknown) => actor(name, { on: {}, stop })

t.test("hooks that hang cost a later hook neither its turn nor its messages' time", async (t) => {
  const spawnAll = async (system: System) => {
    const writer = await system.spawn(
      actor('writer', { on: { write: () => sleep(1000) }, stop: () => done++ }),
      'w',
    )
    const flush = () =>
      sleep(4000).then(() => times(20, () => writer.ask.write().then(() => done++)))
    await system.spawn(hooked('batcher', flush), 'b')
    for (const name of ['a', 'b']) await system.spawn(hooked(name, never), name)
  }
  // Two turns of 5 s, the batcher's 24 s, and the 6 s that the hanging hooks get at the end.
  t.same(await outcomeOf(spawnAll), { done: 21, dropped: 0, seconds: 40 })
})

t.test('a given timeout limits all turns together, and each hook is called', async (t) => {
  const spawnAll = async (system: System) => {
    for (let id = 0; id < 10; id++)
      await system.spawn(
        hooked(`h${id}`, () => [done++, never()][1]),
        'h',
      )
  }
  const close = (system: System) => system.close({ timeout: '10s' })
  t.same(await outcomeOf(spawnAll, close), { done: 10, dropped: 0, seconds: 22 })
})

t.test('a message to a handler that hangs costs the later turns no time', async (t) => {
  const spawnAll = async (system: System, ref: Ref) => {
    await system.spawn(
      hooked('last', () => sleep(4000).then(() => done++)),
      'l',
    )
    await system.spawn(
      hooked('first', () => ref.tell.send()),
      'f',
    )
    void ref.tell.hang()
  }
  const close = (system: System) => system.close({ timeout: '5s' })
  t.same(await outcomeOf(spawnAll, close), { done: 1, dropped: 2, seconds: 9 })
})

t.test('the hooks keep their turns after the messages have run out of time', async (t) => {
  const spawnAll = async (system: System, ref: Ref) => {
    const batcher = actor('batcher', {
      on: { hang: never },
      stop: () => sleep(1000).then(() => writer.tell.write()),
    })
    const writer = await system.spawn(
      actor('writer', { on: { write: () => done++ }, stop() {} }),
      'w',
    )
    void (await system.spawn(batcher, 'b')).tell.hang()
    void ref.tell.hang()
  }
  t.same(await outcomeOf(spawnAll), { done: 1, dropped: 2, seconds: 6 })
})
