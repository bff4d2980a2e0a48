// Stashed and deferred messages, streams and asks to oneself, in the corners that the suite plain-actors lacks.

import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { isAboutSpeed } from '../api/events.ts'
import { desk } from '../fixtures/later.ts'
import { type ActorEvent, actor, PlainSystem, type SpawnOptions } from '../index.ts'

const system = await PlainSystem.start({ workers: 1 })
const events: ActorEvent[] = []
system.watch((event) => isAboutSpeed(event) || events.push(event))
t.teardown(() => system.close())
let ids = 0
const errorOf = (ask: Promise<unknown>) => ask.catch((error) => error)

for (const worker of [0, 1]) {
  const spawn = (options: SpawnOptions = {}) => {
    events.length = 0
    return system.spawn(desk, `${++ids}`, { worker, ...options })
  }

  t.test(`${worker}: stashed messages free the mailbox, and outlast a restart`, async (t) => {
    const { ask, tell } = await spawn({ mailbox: { capacity: 1 } })
    void tell.note(new Map([[1, 2]]))
    const asked = ask.note('b')
    await t.rejects(ask.fail())
    void tell.open()
    t.same([await ask.note('c'), await asked], [3, 2])
    t.same(await ask.seen(), [new Map([[1, 2]]), 'b', 'c'])
  })

  t.test(`${worker}: the turn of an ask that was given up goes to the next`, async (t) => {
    const ref = await spawn()
    await t.rejects(ref.with({ timeout: 20 }).ask.note('late'), { code: 'ACTOR_ASK_DEADLINE' })
    const asks = ['b', 'c'].map((item) => errorOf(ref.ask.note(item)))
    void ref.tell.note('d')
    await ref.ask.open(1)
    t.same(await ref.ask.seen(), ['b'])
    await system.stop(ref)
    t.match(await Promise.all(asks), [1, { code: 'ACTOR_DEAD', outcome: 'not-written' }])
    await eventually(() => events.length > 0)
    t.match(events, [{ type: 'deadLetter', message: 'note', reason: 'stopped' }])
  })

  t.test(`${worker}: a full stash refuses a message, and the actor goes on`, async (t) => {
    const { ask, tell } = await spawn({ mailbox: { stashCapacity: 1, overflow: 'reject' } })
    const waiting = ask.wait()
    void tell.note(1)
    for (const refused of [() => ask.note(2), () => ask.wait(), () => ask.count(1).next()])
      await t.rejects(refused(), { code: 'ACTOR_OVERLOADED' })
    t.same([await ask.answer(7), await waiting], [['false true'], 7])
    t.match(events, [{ type: 'deadLetter', reason: 'full' }])
  })

  t.test(`${worker}: a deferred answer knows of an abort, and ends with its state`, async (t) => {
    const ref = await spawn()
    const controller = new AbortController()
    const aborted = errorOf(ref.with({ signal: controller.signal }).ask.wait())
    await ref.ask.seen()
    controller.abort()
    t.match([await aborted, await ref.ask.answer(1)], [{ name: 'AbortError' }, ['true false']])
    const lost = errorOf(ref.ask.wait())
    await t.rejects(ref.ask.fail())
    t.match(await lost, { code: 'ACTOR_DEAD', outcome: 'unknown' })
  })

  t.test(`${worker}: a stream waits for its reader, and ends with the loop`, async (t) => {
    const { ask } = await spawn()
    for await (const _ of ask.count(1000)) {
      await eventually(async () => (await ask.seen()).length >= 16)
      break
    }
    t.same((await ask.seen()).slice(15), [15, 'finally'])
    t.same(await ask.count(0).next(), { done: true, value: 'end' })
    t.same(events, [])
  })

  t.test(`${worker}: a message is handled at the next yield of a stream`, async (t) => {
    const { ask } = await spawn()
    await ask.open()
    const counts: number[] = []
    for await (const count of ask.notesItself(1000)) counts.push(count)
    t.same(
      counts,
      Array.from({ length: 1000 }, (_, n) => Math.ceil(n / 5)),
    )
  })

  t.test(`${worker}: a stream without a reader holds up no message`, async (t) => {
    const { ask, tell } = await spawn()
    await tell.untilOpen()
    for (let left = 10; left > 0; left--) t.same(await ask.seen(), [])
    await ask.open()
    t.equal(await eventually(async () => (await ask.seen())[0]), 'opened')
  })

  t.test(`${worker}: a stream gives its items before its error`, async (t) => {
    for (const [last, code, kept] of [
      ['throw', 'ACTOR_FAILED', 0],
      ['function', 'ACTOR_NOT_ENCODABLE', 41],
    ] as const) {
      const { ask } = await spawn()
      let count = 0
      const read = async () => {
        for await (const _ of ask.count(40, last)) count++
      }
      await t.rejects(read(), { code })
      t.same([count, (await ask.seen()).length], [40, kept])
    }
  })

  t.test(`${worker}: an ask to oneself fails only if the handler awaits it`, async (t) => {
    const { ask } = await spawn({ supervise: 'resume' })
    await ask.open()
    for (const how of ['awaited', 'late'] as const)
      t.match(await errorOf(ask.askSelf(how)), { cause: { code: 'ACTOR_DEADLOCK' } }, how)
    t.same([await ask.askSelf('detached'), await ask.askSelf('deferred')], ['sent', 2])
    for (const how of ['mapped', 'direct'])
      t.match(await errorOf(ask.awaitSelf(how)), { cause: { code: 'ACTOR_DEADLOCK' } }, how)
    t.match(await errorOf(ask.returnSelf()), { cause: { code: 'ACTOR_DEADLOCK' } })
    const races = [
      'raced',
      'chained',
      'gathered',
      'forwarded',
      'returnedByHelper',
      'awaitedByHelper',
    ]
    for (const how of races) t.equal(await ask.awaitSelf(how), 'timer', how)
    t.same([await ask.racesNamesake(), await ask.decorated()], ['timer', 'timer'])
    t.same(await ask.seen(), ['detached', 'deferred', ...races, 'namesake', 'decorated'])
  })
}

t.test('the items of a stream arrive although its next step blocks the thread', async (t) => {
  const { ask } = await system.spawn(desk, 'blocking', { worker: 1 })
  const gate = new Int32Array(new SharedArrayBuffer(4))
  const items = ask.blocksAfter(1003, gate)
  for (let n = 0; n < 1002; n++) await items.next()
  t.same(await items.next(), { done: false, value: 1002 })
  Atomics.store(gate, 0, 1)
  Atomics.notify(gate, 0)
  t.same(await items.next(), { done: true, value: undefined })
})

t.test('the death of a thread ends all that its actor has put aside', async (t) => {
  const { ask, tell } = await system.spawn(desk, 'killed')
  void tell.note(1)
  const asks = [ask.note(2), ask.wait()].map(errorOf)
  await ask.seen()
  await system.killWorker(1)
  for (const error of await Promise.all(asks)) t.match(error, { outcome: 'unknown' })
  await eventually(() => events.some((it) => it.type === 'deadLetter' && it.outcome === 'unknown'))
})

t.test('an error or a wait that no reader sees gets a warning', async (t) => {
  const warnings: string[] = []
  t.capture(process, 'emitWarning', (text: unknown) => void warnings.push(String(text)))
  const { ask } = await system.spawn(desk, 'unread', { supervise: 'resume' })
  for await (const _ of ask.count(2, 'throw')) {
    await eventually(async () => (await ask.seen()).includes('finally'))
    break
  }
  await ask.count(1, 'throw')
  const stalled = await ask.count(40)
  await eventually(() => warnings.length === 3)
  t.match(warnings, [/was left before .*planned/, /before anybody read it.*planned/, /for await/])
  await stalled.return()
})

t.test("a pool's job streams, and cannot stash", async (t) => {
  const { ask } = await system.pool(desk, 'pool')
  for await (const item of ask.count(1000)) if (item === 40) break
  t.equal((await ask.seen()).at(-1), 'finally')
  await t.rejects(ask.note(1), /cannot stash/)
})

t.test("an instance in 'on' is refused if it has only methods", async (t) => {
  class Api {
    add() {}
  }
  t.throws(() => actor('api', { on: Object(new Api()) }), /state: \(\) => new Api\(\), on: \{ add/)
})
