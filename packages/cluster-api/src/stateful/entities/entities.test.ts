// Entities as their users see them. Kills and pauses of whole processes are in test/compatibility/entities.

import { rejects, throws } from 'node:assert/strict'
import { eventually } from '@actorlog/assert/eventually'
import { Client } from '@actorlog/client'
import { type ActorEvent, isAboutSpeed } from '@actorlog/runtime/actors'
import { type EntityDefinition, entity, readEntity } from '@actorlog/stateful-system'
import t, { containing } from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { account } from '../fixtures/bank.ts'

const cluster = await Cluster.start({ brokers: 1 })
const system = await System.start({ workers: 0, cluster })
const events: ActorEvent[] = []
system.watch((event) => isAboutSpeed(event) || events.push(event))
t.teardown(async () => {
  await system.close()
  await cluster.close()
})

async function first(topics: string) {
  await using consumer = cluster.consumer({ topics, from: 'earliest', isolation: 'read_committed' })
  return (await consumer[Symbol.asyncIterator]().next()).value
}

function gate() {
  let open = () => {}
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  return { open, opened }
}

t.test('the bank, on a worker thread, called by a system that does not run it', async (t) => {
  await using owner = await System.start({ workers: 1, cluster })
  owner.watch(() => {})
  const ada = system.entity(account, 'ada')
  await ada.tell.credit(10)
  await owner.run(account)
  const once = ada.with({ idempotencyKey: 'req-17' })
  await Promise.all([once.ask.transfer('bob', 4), once.ask.transfer('bob', 4)])
  await rejects(ada.ask.transfer('bob', 7), {
    code: 'ACTOR_FAILED',
    outcome: 'not-written',
    message: /no funds/,
  })
  await rejects(once.ask.transfer('bob', 5), { code: 'ACTOR_INVALID_ARGUMENT' })
  await ada.ask.creditLater('30d', 1000)
  await ada.ask.creditLater(300, 1)
  await owner.killWorker(1)
  await once.ask.transfer('bob', 4)
  await eventually(async () => (await ada.ask.balance()) === 7)
  t.equal(await system.entity(account, 'bob').ask.balance(), 4)
  t.equal(String((await first('transfers')).value), '4')
})

t.test("a new owner does not wait for its predecessor's open transaction", async (t) => {
  const kind = entity('heir', { partitions: 1, on: { ping: () => 'pong' } })
  await system.entity(kind, 'a').tell.ping()
  const dead = cluster.producer({ transactionalId: 'entity.heir/0', transactionTimeout: '15m' })
  const open = await dead.transaction()
  const offsets = [{ topic: 'entity.heir.inbox', partition: 0, offset: 1n }]
  await open.sendOffsets({ group: 'entity.heir', offsets })
  await system.run(kind)
  t.equal(await system.entity(kind, 'a').ask.ping(), 'pong')
  await rejects(open.commit(), { code: 'PRODUCER_FENCED' })
})

t.test('a throw undoes all, and a tell that keeps failing is a dead letter', async (t) => {
  let attempts = 0
  const flaky = entity('flaky', {
    partitions: 1,
    retry: { attempts: 2, backoff: 1 },
    state: () => ({ log: [] as unknown[] }),
    on: {
      add: (s, item) => s.log.push(item),
      log: (s) => s.log,
      fail(s, args: number[]) {
        attempts += args.splice(0).length
        s.log.push('undone')
        this.entity(flaky, this.id).tell.add('told')
        this.after(0, 'add', 'timer')
        throw Object.assign(new RangeError('never'), { status: 402 })
      },
      send(s, topic, record) {
        s.log.push('undone')
        this.send(topic, record)
      },
      keep: (s) => s.log.push(new URL('http://localhost')),
      grow: (s) => s.log.push('x'.repeat(1_000_000)),
      unsendable: (s) => s.log.push('undone') && (() => {}),
    },
  })
  await system.run(flaky)
  const one = system.entity(flaky, 'ü')
  one.tell.fail([1])
  const values = [
    1n,
    new Map([[new Date(5), undefined]]),
    -0,
    'é😀',
    Buffer.from('b'),
    { a: [null] },
  ]
  for (const value of values) one.tell.add(value)
  t.strictSame(await one.ask.log(), values)
  t.equal(attempts, 2, 'each attempt has fresh arguments')
  const { key, value, headers } = await first('entity.flaky.dead-letters')
  t.same([String(key), String(value)], ['ü', '{"message":"fail","args":[[1]]}'])
  t.equal(headers.get('dead-letter.error'), 'never')
  await eventually(() => events.some(({ type }) => type === 'deadLetter'))
  t.match(events.splice(0), [
    { type: 'actorFailed', id: 'ü', handler: 'fail', error: { cause: { status: 402 } } },
    { name: 'flaky', id: 'ü', reason: 'failed', error: { status: 402 } },
  ])
  const { cause } = await one.ask.fail([]).then(
    () => ({}),
    (error) => error,
  )
  t.ok(cause instanceof RangeError)

  const config = { 'cleanup.policy': 'compact', 'max.message.bytes': 1000 }
  await cluster.admin.createTopics({ name: 'picky', partitions: 1, config })
  await rejects(one.ask.send('picky', { value: 'v' }), /needs a key/)
  await rejects(one.ask.send('picky', { key: 'k', value: 'v', partition: 1 }), /no partition 1/)
  await rejects(one.ask.send('picky', { key: 'k', value: 'v'.repeat(1000) }), /max.message.bytes/)
  await rejects(one.ask.send('picky', { key: 'k', value: 'v', headers: { n: 1 } }), /header n/)
  await rejects(one.ask.send('picky', { key: 'k', value: 'v', timestamp: 2 ** 50 }), /timestamp/)
  await rejects(one.ask.send('no good', { value: 'v' }), { code: 'ACTOR_FAILED' })
  await rejects(one.ask.keep(), /instance of URL/)
  await rejects(one.ask.grow(), /the limit is 1000000/)
  await rejects(one.ask.unsendable(), /structuredClone/)
  await cluster.producer().send('entity.flaky.inbox', { key: 'ü', value: 'garbage' })
  t.strictSame(await one.ask.log(), values)
  await eventually(() => events.splice(0).some(({ type }) => type === 'deadLetter'))
})

t.test(
  'a slow handler holds only its entity, and its messages move with the partition',
  async (t) => {
    const gates = [gate(), gate()]
    const signals: AbortSignal[] = []
    const slow = entity('slow', {
      stopTimeout: 0,
      partitions: 1,
      state: () => ({ log: '' }),
      on: {
        add: (s, text) => (s.log += text),
        async wait(s) {
          s.log += 'w'
          await gates[signals.push(this.signal) - 1]?.opened
        },
      },
    })
    const running = await system.run(slow)
    system.entity(slow, 'a').tell.wait()
    const behind = system.entity(slow, 'a').ask.add('1')
    t.equal(await system.entity(slow, 'b').ask.add('2'), '2')
    await running.close()
    t.ok(signals[0]?.aborted)
    await system.run(slow)
    for (const { open } of gates) open()
    t.equal(await behind, 'w1')
    t.equal(await system.entity(slow, 'b').ask.add('3'), '23')
  },
)

t.test('an ask from a handler is applied once, and refused if it would deadlock', async (t) => {
  let attempts = 0
  let arrived = 0
  const all = gate()
  type Peer = {
    add(): number
    twice(): void
    chain(ids: string[]): unknown
    meet(id: string): unknown
  }
  const peer: EntityDefinition<Peer> = entity('peer', {
    partitions: 2,
    retry: { backoff: 1 },
    state: () => ({ n: 0 }),
    on: {
      add: (s) => ++s.n,
      async twice() {
        await this.entity(peer, 'counter').ask.add()
        await this.entity(peer, 'counter').ask.add()
        if (++attempts === 1) throw new Error('again')
      },
      chain(_, [next, ...rest]: string[]): unknown {
        return (
          next &&
          this.entity(peer, next)
            .ask.chain(rest)
            .catch((error) => error.message)
        )
      },
      async meet(_, other: string): Promise<unknown> {
        if (++arrived === 3) all.open()
        await all.opened
        return await this.entity(peer, other)
          .ask.add()
          .catch((error) => error.code)
      },
    },
  })
  await system.run(peer)
  const at = (id: string) => system.entity(peer, id)
  at('a').tell.twice()
  await at('a').ask.add()
  t.same([attempts, await at('counter').ask.add()], [2, 3])
  t.match(await at('a').ask.chain(['a']), containing('peer/a → peer/a'))
  t.match(await at('a').ask.chain(['b', 'c', 'b']), containing('peer/b → peer/c → peer/b'))
  t.equal(await at('a').ask.chain(['b', 'c']), undefined)
  const met = await Promise.all([
    at('x').ask.meet('y'),
    at('y').ask.meet('z'),
    at('z').ask.meet('x'),
  ])
  t.ok(met.includes('ACTOR_DEADLOCK'))
  const counts = await Promise.all(['y', 'z', 'x'].map((id) => at(id).ask.add()))
  t.same(
    counts,
    met.map((result) => (result === 'ACTOR_DEADLOCK' ? 1 : 2)),
    'a refused ask is not handled',
  )
})

t.test('a refusal of a repeated ask holds for the first one, which still waits', async (t) => {
  let run = 0
  let outcome = ''
  const again = gate()
  type Peer = { add(): number; first(): void; second(): void }
  const peer: EntityDefinition<Peer> = entity('repeater', {
    stopTimeout: 0,
    partitions: 1,
    state: () => ({ n: 0 }),
    on: {
      add: (s) => ++s.n,
      async first() {
        if (run === 1) await again.opened
        outcome = await this.entity(peer, 'y')
          .ask.add()
          .then(String, (error) => `${error.code} ${error.outcome}`)
      },
      async second() {
        if (run === 0) await gate().opened
        await this.entity(peer, 'x').ask.add()
      },
    },
  })
  const waitFor = (id: string) =>
    eventually(async () => (await readEntity(client, 'repeater', id)).waiting === 2)
  await using client = await Client.connect(
    cluster.connection.bootstrap,
    cluster.connection.options,
  )
  const running = await system.run(peer)
  await system.entity(peer, 'y').tell.second()
  await system.entity(peer, 'x').tell.first()
  await waitFor('y')
  await running.close()
  run++
  await system.run(peer)
  await waitFor('x')
  again.open()
  await eventually(() => outcome)
  t.equal(outcome, 'ACTOR_DEADLOCK not-written')
  t.equal(await system.entity(peer, 'y').ask.add(), 1)
})

t.test('asks that are repeated in another order get their own answers', async (t) => {
  let asks: number[] = []
  let interrupted: ReturnType<typeof gate> | undefined
  let fails = 0
  type Peer = { take(n: number): string; all(): string[] }
  const peer: EntityDefinition<Peer> = entity('reordered', {
    stopTimeout: 0,
    partitions: 1,
    retry: { backoff: 1 },
    state: () => ({ calls: 0 }),
    on: {
      take(s, n: number) {
        if (fails-- > 0) throw new Error('not now')
        return `${n} as call ${++s.calls}`
      },
      async all(): Promise<string[]> {
        const answers: string[] = []
        for (const n of asks) answers.push(await this.entity(peer, `${this.id}'s`).ask.take(n))
        if (interrupted === undefined) return answers
        interrupted.open()
        return await new Promise(() => {})
      },
    },
  })
  let running = await system.run(peer)
  const again = async (id: string, before: number[], after: number[]) => {
    asks = before
    interrupted = gate()
    const answers = system.entity(peer, id).ask.all()
    await interrupted.opened
    await running.close()
    asks = after
    interrupted = undefined
    running = await system.run(peer)
    return await answers
  }
  t.same(await again('a', [5, 700], [700, 5]), ['700 as call 2', '5 as call 1'])
  t.same(await again('b', [5], [5, 700]), ['5 as call 1', '700 as call 2'], 'after half of them')
  await t.rejects(again('c', [5], [6]), /The ask 'take' to reordered\/c's has other arguments/)

  fails = 1
  const orders = [[5], [700, 5]]
  const retrying = entity('retrying', {
    partitions: 1,
    retry: { backoff: 1 },
    state: () => ({ answers: [] as string[] }),
    on: {
      async all(s) {
        for (const n of orders.shift() ?? [])
          s.answers.push(await this.entity(peer, 'd').ask.take(n))
      },
      answers: (s) => s.answers,
    },
  })
  await system.run(retrying)
  await system.entity(retrying, 'a').tell.all()
  const answers = await system.entity(retrying, 'a').ask.answers()
  t.same(answers, ['700 as call 1', '5 as call 2'], 'if the first was not applied')
})

t.test('a backlog of handlers that block their thread does not hold up the commit', async (t) => {
  let blocked = 0
  let isAnswered = false
  const heavy = entity('heavy', {
    partitions: 1,
    on: {
      work() {
        if (isAnswered) return
        blocked++
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)
      },
    },
  })
  const one = system.entity(heavy, 'a')
  const answer = one.ask.work()
  await Promise.all(Array.from({ length: 20 }, () => one.tell.work()))
  await system.run(heavy)
  await answer
  isAnswered = true
  t.ok(blocked <= 4, `${blocked} ran before the first answer`)
})

t.test('timers are replaced, repeated and cancelled, and go with the state', async (t) => {
  const held = gate()
  const clock = entity('clock', {
    partitions: 1,
    state: () => ({ log: '' }),
    on: {
      add: (s, text) => (s.log += text),
      start() {
        this.timer('named').after(0, 'add', 'replaced')
        this.timer('named').after(1, 'add', 'n')
        this.after(0, 'add', 'cancelled').cancel()
        this.timer('tick').every(5, 'tick')
      },
      tick(s) {
        s.log += 't'
        if (s.log === 'nttt') this.timer('tick').cancel()
      },
      set() {
        this.timer('due').after(20, 'add', 'due')
      },
      async remove() {
        await held.opened
        this.delete()
      },
      wrong() {
        // @ts-expect-error as in JavaScript
        this.after(1, 'nothing')
      },
    },
  })
  await system.run(clock)
  const at = (id: string) => system.entity(clock, id)
  at('a').tell.start()
  at('b').tell.add('old')
  at('b').tell.set()
  at('b').tell.remove()
  await eventually(async () => (await at('a').ask.add('')) === 'nttt')
  await at('c').ask.set()
  await eventually(async () => (await at('c').ask.add('')) === 'due')
  held.open()
  t.equal(await at('b').ask.add(''), '', 'a timer that was due behind the deletion')
  t.equal(await at('a').ask.add(''), 'nttt')
  await rejects(at('a').ask.wrong(), /no handler 'nothing'/)
})

t.test('a state gains fields and migrates, and waits under other code', async (t) => {
  const on = { get: (s: object) => s, set: (s: object) => void Object.assign(s, { n: 1 }) }
  const call = async (options: object, message: 'get' | 'set' = 'get') => {
    const shape = entity('shape', { partitions: 1, state: () => ({ n: 0 }), on, ...options })
    await using _ = await system.run(shape)
    return await system.entity(shape, 'a').ask[message]()
  }
  const refusal = async (options: object) => {
    const shape = entity('shape', { on, ...options })
    await using _ = await system.run(shape)
    events.length = 0
    await system.entity(shape, 'a').tell.get()
    await eventually(() => events.length > 0)
    return events.splice(0)[0]
  }
  await call({}, 'set')
  t.same(await call({ state: () => ({ n: 0, added: 7 }) }), { n: 1, added: 7 })
  t.match(await refusal({ version: 2 }), { error: { message: /needs 'migrate'/ } })
  const next = { version: 2, migrate: (s: { n: number }) => ({ n: s.n * 10 }) }
  t.same([await call(next), await call(next)], [{ n: 10 }, { n: 10 }])
  t.match(await refusal({}), { error: { message: /stored with version 2/ } })
})

t.test('a key is forgotten after its time, and a call without an answer is unknown', async (t) => {
  const state = () => ({ n: 0 })
  const brief = entity('brief', {
    partitions: 1,
    keepIdempotencyKeys: 50,
    state,
    on: { add: (s) => ++s.n },
  })
  const one = system.entity(brief, 'a')
  await system.entity(brief, 'other').tell.add()
  await rejects(one.with({ timeout: 1 }).ask.add(), {
    code: 'ACTOR_ASK_DEADLINE',
    outcome: 'unknown',
  })
  await system.run(brief)
  const keyed = one.with({ idempotencyKey: 'k' })
  t.equal(await keyed.ask.add(), 2)
  await eventually(async () => (await keyed.ask.add()) === 3)
})

t.test('added partitions move no entity, or are refused', async (t) => {
  const grown = entity('grown', {
    partitions: 1,
    state: () => ({ n: 0 }),
    on: { add: (s) => ++s.n },
  })
  const ids = ['a', 'b', 'c', 'd']
  const round = async () => {
    await using own = await System.start({ workers: 0, cluster })
    await own.run(grown)
    return await Promise.all(ids.map((id) => own.entity(grown, id).ask.add()))
  }
  await round()
  await cluster.admin.createPartitions('entity.grown.inbox', 3)
  t.same(await round(), [2, 2, 2, 2])
  for (const topic of ['changelog', 'replies'])
    await cluster.admin.createPartitions(`entity.grown.${topic}`, 3)
  await using _ = await system.run(grown)
  const refused = () =>
    new Set(
      events.flatMap((each) =>
        'error' in each && /spread over 1/.test(`${each.error}`) ? [each.id] : [],
      ),
    )
  await eventually(() => refused().size === 3)
})

t.test('what is wrong with a definition or a call is said at once', async () => {
  throws(() => entity('a b', { on: {} }), /name/)
  throws(() => entity('a', { on: {}, partitions: 0 }), /'partitions'/)
  throws(() => system.entity(account, ''), /not empty/)
  throws(() => system.entity(account, 'é'.repeat(257)), /514 bytes; the limit is 512/)
  throws(() => system.entity(account, '\ud800'), /surrogate/)
  throws(
    () => system.entity(account, 'a').with({ idempotencyKey: 'k'.repeat(257) }),
    /limit is 256/,
  )
  const large = system.entity(account, 'a').ask.transfer('x'.repeat(1_000_000), 1)
  await rejects(large, { code: 'ACTOR_NOT_ENCODABLE', outcome: 'not-written' })
})
