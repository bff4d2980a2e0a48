// What `this` means in deferred work, while the actor handles other messages or has restarted.

import { EventEmitter, once } from 'node:events'
import t, { type Test } from 'tap'
import { isAboutSpeed } from '../api/events.ts'
import { type ActorContext, type ActorEvent, actor, PlainSystem } from '../index.ts'

const leaf = actor('leaf', { on: {} })

/** The work with a name calls `probe` when the test says so. */
async function start(t: Test, probe: (context: ActorContext) => unknown) {
  const system = await PlainSystem.start({ workers: 0 })
  t.teardown(() => system.close({ timeout: 0 }))
  const events: ActorEvent[] = []
  system.watch((event) => isAboutSpeed(event) || events.push(event))
  const steps = new EventEmitter()
  const signals = new Map<string, AbortSignal>()
  const work = async (context: ActorContext, name: string) => {
    signals.set(name, context.callerSignal)
    steps.emit('begun')
    await once(steps, name)
    steps.emit('probed', await (async () => probe(context))().catch((error) => error.code))
    context.signal.throwIfAborted()
    return name
  }
  const worker = actor('worker', {
    start() {
      this.spawn(leaf, 'leaf')
    },
    on: {
      promise(_, name: string) {
        return this.defer(work(this, name))
      },
      async afterAwait(_, name: string) {
        await name
        return this.defer(work(this, name))
      },
      callback(_, name: string) {
        return this.defer<string>(async (reply) => reply.resolve(await work(this, name)))
      },
      handler(_, name: string) {
        return work(this, name)
      },
      fail() {
        throw new Error('planned')
      },
    },
  })
  const { ask } = await system.spawn(worker, 'w')
  const answers: Promise<unknown>[] = []
  const begin = (how: Exclude<keyof typeof ask, 'fail'>, name: string) => {
    answers.push(ask[how](name).catch((error) => error.code))
    return once(steps, 'begun')
  }
  const probed = async (name: string) => {
    steps.emit(name)
    return (await once(steps, 'probed'))[0]
  }
  return { ask, events, signals, answers, begin, probed }
}

for (const how of ['promise', 'callback'] as const) {
  t.test(`${how}: each call keeps its own callerSignal`, async (t) => {
    const it = await start(t, (context) => context.callerSignal)
    await it.begin(how, 'first')
    t.equal(await it.probed('first'), it.signals.get('first'))
    for (const name of 'abc') await it.begin(how, name)
    await it.begin('handler', 'd')
    for (const name of 'badc') t.equal(await it.probed(name), it.signals.get(name), name)
    await it.begin(how, 'e')
    t.equal(await it.probed('e'), it.signals.get('e'))
  })

  t.test(`${how}: deferred work cannot stash another message`, async (t) => {
    const it = await start(t, (context) => context.stash())
    await it.begin(how, 'a')
    await it.begin('handler', 'b')
    t.equal(await it.probed('a'), 'ACTOR_INVALID_ARGUMENT')
  })

  t.test(`${how}: after a restart, it finds no new child, and its end is no failure`, async (t) => {
    const it = await start(t, (context) => context.child(leaf, 'leaf')?.id)
    await it.begin(how, 'old')
    await t.rejects(it.ask.fail())
    await it.begin(how, 'new')
    t.same([await it.probed('old'), await it.probed('new')], [undefined, 'leaf'])
    t.same(await Promise.all(it.answers), ['ACTOR_DEAD', 'new'])
    t.match(it.events, [{ handler: 'fail' }])
  })
}

for (const form of ['promise', 'callback', 'afterAwait'] as const)
  t.test(`${form}: the very first call keeps its signal beside a running handler`, async (t) => {
    const it = await start(t, (context) => context.callerSignal)
    await it.begin(form, 'first')
    await it.begin('handler', 'other')
    for (const name of ['first', 'other']) t.equal(await it.probed(name), it.signals.get(name))
  })

t.test("a handler's callback in an older loop keeps the handler's call", async (t) => {
  const system = await PlainSystem.start({ workers: 0 })
  system.watch(() => {})
  t.teardown(() => system.close({ timeout: 0 }))
  const queue = new EventEmitter()
  const ran = once(queue, 'job').then(([job]) => job())
  const queuing = actor('queuing', {
    on: {
      wait() {
        return this.defer(new Promise(() => {}))
      },
      async hasOwnSignal() {
        queue.emit('job', () => this.callerSignal)
        return this.callerSignal === (await ran)
      },
    },
  })
  const { ask, tell } = await system.spawn(queuing, 'q')
  void tell.wait()
  t.equal(await ask.hasOwnSignal(), true)
})
