// Entities through stops, new code and rollbacks, and the options of single handlers. In virtual time.

import { throws } from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { inspect } from 'node:util'
import { eventually } from '@actorlog/assert/eventually'
import { topic } from '@actorlog/client'
import type { ActorEvent } from '@actorlog/runtime/actors'
import {
  describeEntityKind,
  type EntityDefinition,
  entity,
  entityFailures,
} from '@actorlog/stateful-system'
import t from 'tap'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

type Log = { log: string[] }
type Messages = { add(text: string): void; bonus(): void; later(): void; log(): string[] }

function release(more: object, options: object = {}): EntityDefinition<Messages> {
  return entity('account', {
    partitions: 1,
    concurrency: 1,
    state: (): Log => ({ log: [] }),
    on: { add: (s: Log, text: string) => void s.log.push(text), log: (s: Log) => s.log, ...more },
    ...options,
  }) as EntityDefinition<never>
}

const NEWER = {
  bonus: (s: Log) => void s.log.push('bonus'),
  later(this: { every(ms: number, name: string): void }) {
    this.every(10_000, 'bonus')
  },
}

function described(events: readonly ActorEvent[]): string[] {
  return events.flatMap((it) =>
    'error' in it ? `${it.type} ${it.id}: ${Object(it.error).message}` : [],
  )
}

t.test(
  'a message for a missing handler waits in its order, and holds no other entity',
  async (t) => {
    const [old, young] = [release({}), release(NEWER)]
    const seen: unknown[] = []
    await withSystem({}, async ({ system, cluster, events }) => {
      const at = (id: string) => system.entity(young, id).with({ timeout: '5m' })
      let running = await system.run(young)
      await at('timer').ask.later()
      await running.close()
      running = await system.run(old)
      await at('tell').tell.add('before')
      await at('tell').tell.bonus()
      await at('tell').tell.add('after')
      const asked = at('ask').ask.bonus()
      await sleep(11_000)
      await at('other').ask.add('free')
      const { held, waiting, deadLetters } = await describeEntityKind(cluster, 'account')
      seen.push({ held, waiting, deadLetters }, described(events))
      await running.close()
      await system.run(young)
      await asked
      for (const id of ['tell', 'ask', 'timer']) seen.push(await at(id).ask.log())
    })()
    const why =
      "waits for other code, for 3600 s at most: The entity 'account' has no handler 'bonus'."
    t.same(seen, [
      { held: 3, waiting: 4, deadLetters: 0 },
      ['tell', 'ask', 'timer'].map((id) => `actorFailed ${id}: account/${id} ${why}`),
      ['before', 'bonus', 'after'],
      ['bonus'],
      ['bonus'],
    ])
  },
)

t.test('the wait for a handler ends, for all messages at once and across owners', async (t) => {
  const [old, young] = [release({}, { waitForHandler: '20s' }), release(NEWER)]
  let seen: unknown[] = []
  await withSystem({}, async ({ system, cluster }) => {
    const one = system.entity(young, 'a').with({ timeout: '5m' })
    let running = await system.run(young)
    await one.ask.later()
    await running.close()
    for (let count = 0; count < 3; count++) await one.tell.bonus()
    const refused = one.ask.bonus().catch((error) => [error.outcome, error.cause.message])
    running = await system.run(old)
    const began = Date.now()
    await sleep(15_000)
    await running.close()
    await system.run(old)
    await refused
    const waitedS = Math.round((Date.now() - began) / 1000)
    await one.ask.log()
    const { deadLetters, timers } = await describeEntityKind(cluster, 'account')
    seen = [await refused, waitedS, deadLetters, timers]
  })()
  t.same(seen, [['not-written', "The entity 'account' has no handler 'bonus'."], 20, 4, 0])
})

t.test('a newer state holds up its entity alone, until that code is back', async (t) => {
  const [old, young] = [release({}), release({}, { version: 2, migrate: (s: Log) => s })]
  const seen: unknown[] = []
  await withSystem({}, async ({ system, events }) => {
    const at = (id: string) => system.entity(old, id)
    let running = await system.run(young)
    await at('canary').ask.add('new')
    await running.close()
    running = await system.run(old)
    await at('canary').tell.add('held')
    await at('other').ask.add('free')
    await running.close()
    seen.push(described(events))
    await system.run(young)
    seen.push(await at('canary').ask.log(), await at('other').ask.log())
  })()
  t.match(seen, [[/account\/canary was stored with version 2/], ['new', 'held'], ['free']])
})

t.test('a message in a newer format waits too', async (t) => {
  const kind = release({}, { waitForHandler: '5s' })
  const seen: unknown[] = []
  await withSystem({ run: [kind] }, async ({ system, cluster, events, records }) => {
    await system.entity(kind, 'a').ask.add('before')
    await cluster
      .producer()
      .send('entity.account.inbox', { key: 'a', value: Uint8Array.of(0xff, 17, 0x30) })
    const began = Date.now()
    seen.push(await system.entity(kind, 'a').ask.log(), Math.round((Date.now() - began) / 1000))
    const letters = topic('entity.account.dead-letters', { key: codec.string, value: codec.bytes })
    seen.push((await records(letters)).map(({ key }) => key))
    seen.push(events.map(({ type }) => type))
  })()
  t.same(seen, [['before'], 5, ['a'], ['actorFailed', 'deadLetter']])
})

t.test('a stop finishes an ask that had to wait in the store before it began', async (t) => {
  const calls: string[] = []
  const kind: EntityDefinition<{ order(): void; work(name: string): void }> = entity('worker', {
    partitions: 1,
    concurrency: 1,
    on: {
      async order() {
        calls.push('order')
        await sleep(1000)
        await this.entity(kind, 'asked').ask.work('for the order')
      },
      async work(_, name: string) {
        calls.push(name)
        await sleep(1000)
      },
    },
  })
  let atStop: string[] = []
  await withSystem({}, async ({ system }) => {
    const running = await system.run(kind)
    await system.entity(kind, 'asker').tell.order()
    for (const name of ['first', 'second']) await system.entity(kind, 'asked').tell.work(name)
    await eventually(() => calls.includes('first'), { intervalMs: 100 })
    await running.close()
    atStop = [...calls]
    await system.run(kind)
    await system.entity(kind, 'asked').ask.work('later')
  })()
  t.same(atStop, ['order', 'first', 'second', 'for the order'])
  t.same(calls, [...atStop, 'later'])
})

t.test('a stop finishes running handlers and what they ask, and begins nothing else', async (t) => {
  const calls: string[] = []
  type Worker = { work(name: string): void; rate(): void }
  const worker: EntityDefinition<Worker> = entity('worker', {
    partitions: 3,
    on: {
      async work(_, name: string): Promise<void> {
        calls.push(name)
        await sleep(2000)
        for (const id of 'xyz') await this.entity(worker, id).ask.rate()
      },
      rate: () => sleep(100),
    },
  })
  let atStop: string[] = []
  await withSystem({}, async ({ system }) => {
    const running = await system.run(worker)
    await system.entity(worker, 'a').tell.work('first')
    await system.entity(worker, 'a').tell.work('second')
    await sleep(1000)
    await running.close()
    atStop = [...calls]
    await system.run(worker)
    await system.entity(worker, 'a').ask.rate()
  })()
  t.same([atStop, calls], [['first'], ['first', 'second']])
})

t.test('a changed default changes nothing that was set, and reading stores nothing', async (t) => {
  const plan = (n: number) =>
    entity('plan', {
      partitions: 1,
      state: () => ({ quota: n, limits: { daily: n }, tags: new Set([n]) }),
      on: {
        top: (s) => void Object.assign(s, { quota: 100 }),
        async nested(s) {
          await sleep(1)
          s.limits.daily = 100
        },
        tag: (s) => void s.tags.add(100),
        look: (s) => inspect(s.limits) + structuredClone(s.limits).daily,
        all: (s) => [s.quota, s.limits.daily, ...s.tags],
      },
    })
  const seen: unknown[] = []
  await withSystem({}, async ({ system }) => {
    const names = ['top', 'nested', 'tag', 'look'] as const
    const running = await system.run(plan(100))
    for (const name of names) seen.push(await system.entity(plan(100), name).ask[name]())
    await running.close()
    await system.run(plan(10))
    for (const name of names) seen.push(`${await system.entity(plan(10), name).ask.all()}`)
  })()
  t.same(seen.slice(3), ['{ daily: 100 }100', ...Array(3).fill('100,100,100'), '10,10,10'])
})

t.test('each handler has its own retries, and some errors have none', async (t) => {
  const attempts: string[] = []
  function fail(this: { id: string; attempt: number }, _: object, status: number): void {
    attempts.push(`${this.id}${this.attempt}`)
    throw Object.assign(new Error('refused'), { status })
  }
  const charging = entity('charging', {
    partitions: 1,
    retry: { attempts: 2, if: (error) => error.status >= 500 },
    handlers: { patient: { retry: { attempts: 4 } } },
    on: { plain: fail, patient: fail, ping() {} },
  })
  await withSystem({ run: [charging] }, async ({ system }) => {
    const cases = [
      ['a', 'plain', 503],
      ['b', 'patient', 503],
      ['c', 'patient', 402],
    ] as const
    for (const [id, name, status] of cases) {
      await system.entity(charging, id).tell[name](status)
      await system.entity(charging, id).ask.ping()
    }
  })()
  t.equal(attempts.join(' '), 'a1 a2 b1 b2 b3 b4 c1')
  const on = { add() {} }
  throws(() => entity('a', { on, handlers: { ad: {} } as object }), /no option 'ad'/)
  throws(() => entity('a', { on, retry: { if: true } as object }), /takes a function/)
})

t.test('a read-only handler answers from what is committed, beside a busy one', async (t) => {
  const order = entity('order', {
    partitions: 1,
    state: () => ({ status: 'new' }),
    handlers: Object.fromEntries(
      ['status', 'slowly', 'writes', 'sends'].map((name) => [name, { readOnly: true }]),
    ),
    on: {
      set: (s, status: string) => void Object.assign(s, { status }),
      async charge(s) {
        s.status = 'paid'
        await sleep(20_000)
      },
      status: (s) => s.status,
      slowly: (s) => sleep(100, s.status),
      writes: (s) => void Object.assign(s, { status: 'wrong' }),
      sends() {
        this.send('topic', { value: 'v' })
      },
    },
  })
  const seen: unknown[] = []
  await withSystem({ run: [order] }, async ({ system }) => {
    const { ask, tell } = system.entity(order, 'a')
    tell.set('placed')
    seen.push(await ask.status())
    const charged = ask.charge()
    seen.push(...(await Promise.all([ask.status(), ask.slowly(), ask.slowly()])))
    for (const name of ['writes', 'sends'] as const) seen.push(await ask[name]().catch(String))
    await charged
    seen.push(await ask.status())
  })()
  t.match(seen, [...Array(4).fill('placed'), /has changed the state/, /cannot tell, send/, 'paid'])
})

t.test('foreign records and a throwing migration stay with their key', async (t) => {
  const migrate = (s: Log) => {
    if (s.log[0] === 'bad') throw new Error('cannot migrate')
    return s
  }
  const deep = `${'['.repeat(50_000)}${']'.repeat(50_000)}`
  const values = [
    null,
    'null',
    '{"timer":"t","serial":1}',
    '{"message":"add","args":[],"chain":[null]}',
    '{"probe":{"id":"a"},"visited":[]}',
    `{"message":"add","args":[],"idempotencyKey":"${'€'.repeat(900)}"}`,
    `{"message":"add","args":${deep},"idempotencyKey":"k"}`,
    Uint8Array.of(0xff, 15, 1, 2),
  ]
  let seen: unknown[] = []
  await withSystem({}, async ({ system, cluster, events }) => {
    const at = (id: string) => system.entity(release({}), id)
    const running = await system.run(release({}))
    await at('bad').ask.add('bad')
    await running.close()
    await system.run(release({}, { version: 2, migrate, retry: { attempts: 1 } }))
    for (const value of values)
      await cluster.producer().send('entity.account.inbox', { key: 'a', value })
    const failure = await at('bad').ask.log().catch(String)
    seen = [failure, await at('a').ask.log(), events.map(({ type }) => type)]
  })()
  t.match(seen[0], /account\/bad failed in 'log': cannot migrate/)
  t.same(seen.slice(1), [[], values.map(() => 'deadLetter')])
})

t.test('a skip that comes during an attempt makes that attempt the last', async (t) => {
  let attempts = 0
  const bonus = async () => {
    attempts++
    await sleep(10_000)
    throw new Error('timed out')
  }
  const slow = release({ bonus }, { retry: { attempts: 5, backoff: 1 } })
  const seen: unknown[] = []
  await withSystem({}, async ({ system, cluster }) => {
    await system.run(slow)
    const one = system.entity(slow, 'a').with({ timeout: '5m' })
    await one.tell.bonus()
    await sleep(15_000)
    seen.push(await entityFailures.settle(cluster, 'account', 'skip', { id: 'a' }))
    await one.ask.log()
    seen.push(attempts, (await describeEntityKind(cluster, 'account')).deadLetters)
  })()
  t.same(seen, [{ deadLetters: 0, blocked: 1, isRunning: true }, 2, 1])
})

t.test('a newer state keeps the messages for a missing handler too, without a limit', async (t) => {
  const old = release({}, { waitForHandler: '5s' })
  const young = release(NEWER, { version: 2, migrate: (s: Log) => s })
  let log: string[] = []
  await withSystem({}, async ({ system }) => {
    const one = system.entity(young, 'a')
    let running = await system.run(young)
    await one.ask.add('new')
    await running.close()
    running = await system.run(old)
    await one.tell.bonus()
    await sleep(10_000)
    await running.close()
    await system.run(young)
    log = await one.ask.log()
  })()
  t.same(log, ['new', 'bonus'])
})
