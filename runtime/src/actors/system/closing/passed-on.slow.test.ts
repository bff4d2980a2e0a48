// `close` finishes the work that accepted messages pass on, but no work that returns to a definition. Its default time
// is shortened here.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { crawler, first, type Plan, second, third } from '../../fixtures/stages.ts'
import { type ActorEvent, PlainSystem, type Ref } from '../../index.ts'

t.setTimeout(300_000)

const STEP_MS = 1500
const COUNT = 20
/** Together they take twice the time of a step. */
const MAIL_MS = (2 * STEP_MS) / COUNT

async function start(t: Test, workers: number) {
  const path = join(t.testdir(), 'lines')
  writeFileSync(path, '')
  const system = await PlainSystem.start({ workers })
  Object.defineProperty(system, 'defaultCloseTimeoutMs', { value: STEP_MS })
  const events: ActorEvent[] = []
  system.watch((event) => event.type === 'closeTimedOut' && events.push(event))
  const [a, b, c, loop] = await Promise.all([
    system.spawn(first, 'a'),
    system.spawn(second, 'b'),
    system.spawn(third, 'c'),
    system.spawn(crawler, 'loop'),
  ])
  const mail: Plan = { takesMs: MAIL_MS, path }
  const count = () => readFileSync(path, 'utf8').split('\n').length - 1
  return {
    system,
    events,
    a: a as Ref,
    b: b as Ref,
    c: c as Ref,
    loop: loop as Ref,
    mail,
    path,
    count,
  }
}

type Stages = Awaited<ReturnType<typeof start>>
const tellAll = (to: Ref, plan: Plan) =>
  Promise.all(Array.from({ length: COUNT }, () => to.tell.work(plan)))

const FINISHED: Record<string, (it: Stages) => Promise<unknown>> = {
  'a pipeline': ({ a, b, c, mail }) =>
    tellAll(a, { takesMs: 1, to: b, next: { to: c, next: mail } }),
  async 'a handler that runs already, and fans out'({ a, b, c, mail }) {
    await a.tell.work({ takesMs: 300, to: b, copies: COUNT, next: { to: c, next: mail } })
    await b.ask.work({ takesMs: 50 })
  },
  async 'a handler that waits for many answers'({ a, b, mail }) {
    await a.tell.work({ takesMs: 100 })
    await a.tell.work({ takesMs: 200, asks: true, to: b, copies: COUNT, next: mail })
  },
  async 'a handler that runs already, and then waits for many answers'({ a, b, mail }) {
    await a.tell.work({ takesMs: 300, asks: true, to: b, copies: COUNT, next: mail })
    await b.ask.work({ takesMs: 50 })
  },
  async 'a handler that asks one actor, and then waits for many answers of another'(it) {
    const { a, b, c, mail } = it
    await a.tell.work({ takesMs: 100 })
    await a.tell.work({ takesMs: 200, asksFirst: c, asks: true, to: b, copies: COUNT, next: mail })
  },
  async 'a handler that waits for many answers of an actor that reports back'({ a, b, mail }) {
    const report = { to: a, next: {} }
    const asking = { takesMs: 200, asks: true, to: b }
    await a.tell.work({ ...asking, next: report })
    await a.tell.work({ ...asking, copies: COUNT, next: { ...mail, ...report } })
  },
  'deferred work': ({ a, b, mail }) =>
    tellAll(a, { isDeferred: true, takesMs: 300, to: b, next: mail }),
  'a pool': async ({ system, a, mail }) =>
    tellAll(a, {
      takesMs: 1,
      to: await system.pool(third, 'pool', { size: 1, mailbox: { capacity: COUNT } }),
      next: mail,
    }),
  'a stage that reports back': ({ a, b, mail }) =>
    tellAll(a, { takesMs: 1, to: b, next: { ...mail, to: a, next: {} } }),
}

t.jobs = 4
for (const workers of [0, 2]) {
  for (const [name, begin] of Object.entries(FINISHED))
    t.test(`finished: ${name}, with ${workers} workers`, async (t) => {
      const it = await start(t, workers)
      await begin(it)
      await it.system.close()
      t.same([it.count(), it.events], [COUNT, []])
    })

  t.test(`a crawler ends, and holds up no pipeline, with ${workers} workers`, async (t) => {
    const { system, events, a, b, c, loop, mail, count } = await start(t, workers)
    await loop.tell.work({ takesMs: 50, to: loop, copies: 5 })
    await c.tell.work({ takesMs: 50, isDeferred: true, to: c })
    await tellAll(a, { takesMs: 1, to: b, next: mail })
    await system.close()
    t.equal(count(), COUNT)
    t.match(events, [{ type: 'closeTimedOut', timeoutMs: STEP_MS }])
  })

  t.test(`a loop through two definitions ends, with ${workers} workers`, async (t) => {
    const { system, events, a, b } = await start(t, workers)
    const there = { takesMs: 20, to: b, copies: 2, next: {} }
    there.next = { takesMs: 20, to: a, next: there }
    await a.tell.work(there)
    await system.close()
    t.match(events, [{ type: 'closeTimedOut' }])
  })

  t.test(`a given timeout stays a hard limit, with ${workers} workers`, async (t) => {
    const { system, events, a, b, mail, count } = await start(t, workers)
    await tellAll(a, { takesMs: 1, to: b, next: mail })
    await system.close({ timeout: 500 })
    t.ok(count() < COUNT)
    t.match(events, [{ type: 'closeTimedOut', timeoutMs: 500 }])
  })
}
