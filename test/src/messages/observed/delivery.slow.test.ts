// What a program can observe of a message's way: order, copies, async contexts, bounds, time limits, errors, fairness.
import { ActorError, isAboutSpeed, transfer } from '@actorlog/runtime/actors'
import { inEachPlacement, outcomeOf, upTo } from './fixtures/placements-suite.ts'
import { mostPerTurn, requests, subject } from './fixtures/subject.ts'
import { loggedCount } from './fixtures/thread-log.ts'

const A = { name: 'subject', id: 'a' }
/** No machine handles so many messages in a time slice, and a busy machine handles fewer. */
const PER_TURN_MAX = 200_000

inEachPlacement({
  async 'tells and asks of all sizes keep their order at a full mailbox'(t, { spawn, logged }) {
    const a = await spawn(subject, 'a', { mailbox: { capacity: 4 } })
    const answered: number[] = []
    await Promise.all(
      upTo(300).map((at) => {
        const padding = Buffer.alloc(at % 70 === 0 ? 400_000 : 0)
        return at % 2
          ? a.tell.log(at, padding)
          : a.ask.log(at, padding).then(() => answered.push(at / 2))
      }),
    )
    t.strictSame(await logged(300), upTo(300))
    t.strictSame(answered, upTo(150))
  },

  async 'the tells of an actor keep their order, and none runs inside the send'(
    t,
    { spawn, logged },
  ) {
    const [a, b] = [await spawn(subject, 'a'), await spawn(subject, 'b')]
    for (const to of [a, b]) {
      t.equal(
        await a.ask.tellAll(
          to,
          upTo(1100).map((at) => ['log', at]),
        ),
        0,
      )
      t.strictSame(await logged(1100), upTo(1100))
    }
    const sends = [a.tell.log(1), b.ask.log(2)]
    t.equal(loggedCount(), 0)
    t.ok(sends.every((each) => each instanceof Promise))
    t.strictSame(await Promise.all(sends), [undefined, undefined])
  },

  async 'idle actors begin in the order of their messages'(t, { spawn, logged }) {
    const refs = await Promise.all(upTo(4).map((at) => spawn(subject, `${at}`)))
    for (const at of [2, 0, 3, 1]) void refs[at]?.tell.log(at)
    t.strictSame(await logged(4), [2, 0, 3, 1])
  },

  async 'an async handler holds up its own actor only'(t, { spawn, logged, open }) {
    const [a, b] = [await spawn(subject, 'a'), await spawn(subject, 'b')]
    void a.tell.hold('gate')
    void a.tell.log('a')
    await b.ask.log('b')
    await open('gate')
    t.strictSame(await logged(4), ['at gate', 'b', 'past gate', 'a'])
    t.equal(await a.ask.thenable(), 'kept')
  },

  async 'stashed messages free the mailbox, and come before it'(t, { spawn, logged }) {
    const a = await spawn(subject, 'a', { mailbox: { capacity: 2 } })
    for (const at of upTo(5)) await a.tell.logWhenReady(at)
    await Promise.all([a.tell.ready(), a.tell.log(5)])
    t.strictSame(await logged(6), upTo(6))
  },

  async 'sender and receiver share no object, also if the message waits'(t, { spawn }) {
    const [a, b] = [
      await spawn(subject, 'a', { mailbox: { capacity: 1 } }),
      await spawn(subject, 'b'),
    ]
    t.strictSame(await a.ask.askChanging(b), [[[1]], [1, 2], { value: 0 }])
    const list = [1]
    const answers = Promise.all([a.ask.clear(list), a.ask.echo(list), b.ask.sum(), b.ask.add(1)])
    list.push(2)
    t.strictSame(await answers, [undefined, [[1]], { value: 0 }, 1])
    t.strictSame(list, [1, 2])
  },

  async 'a copy keeps types and shared parts, and loses classes'(t, { spawn }) {
    const { echo } = (await spawn(subject, 'a')).ask
    const values = [
      Number.NaN,
      2n ** 70n,
      null,
      '\ud800',
      new Set([/x/g]),
      new Map([[1, new Date(3)]]),
      Buffer.from('x'),
      undefined,
    ]
    t.strictSame(await echo(...values), values)
    t.strictSame(await echo(), [])
    t.ok(Object.is((await echo(-0))[0], -0))
    const ring: unknown[] = []
    ring.push(ring)
    const [first, second] = await echo(Object.freeze(ring), ring)
    t.strictSame(
      [first === second, first[0] === first, Object.isFrozen(first)],
      [true, true, false],
    )
    class Point {
      x = 1
    }
    t.equal(Object.getPrototypeOf((await echo(new Point()))[0]), Object.prototype)
  },

  async 'bytes are copied, unless they are shared or transferred'(t, { spawn }) {
    const a = await spawn(subject, 'a')
    const [own, shared] = [new Uint8Array(1), new Uint8Array(new SharedArrayBuffer(1))]
    await Promise.all([a.ask.fill(own), a.ask.fill(shared)])
    t.strictSame([own[0], shared[0]], [0, 7])
    const moved = a.ask.echo(transfer(own))
    t.equal(own.length, 0)
    t.strictSame(await moved, [new Uint8Array(1)])
  },

  async 'a tell throws for a function or a symbol, an ask rejects, and the state stays'(
    t,
    { spawn },
  ) {
    const a = await spawn(subject, 'a')
    const refusal = { code: 'ACTOR_NOT_ENCODABLE' }
    await a.ask.add(1)
    for (const value of [() => {}, Symbol('x'), [{ run() {} }]]) {
      t.throws(() => a.tell.echo(value), refusal)
      await t.rejects(a.ask.echo(value), refusal)
    }
    await t.rejects(a.ask.giveFunction(), refusal)
    await a.tell.giveFunction()
    t.equal(await a.ask.add(1), 2)
  },

  async 'no async context crosses a message, a timer or an answer'(t, { spawn, logged }) {
    const [a, b] = await requests.run('spawn', () =>
      Promise.all([spawn(subject, 'a'), spawn(subject, 'b')]),
    )
    await requests.run('outer', async () => {
      await Promise.all([a.ask.enterRequest(), a.ask.logRequest(), b.tell.logRequest()])
      t.equal(await a.ask.inRequest(b), 'inner')
      t.equal(requests.getStore(), 'outer')
    })
    t.strictSame(await logged(10), Array(10).fill(undefined))
  },

  async 'the promise of a tell waits for room, and the running message counts'(
    t,
    { spawn, logged, open },
  ) {
    const a = await spawn(subject, 'a', { mailbox: { capacity: 2 } })
    const accepted: string[] = []
    const tells = ['1', '2', '3', '4'].map((gate) =>
      a.tell.hold(gate).then(() => accepted.push(gate)),
    )
    await logged(1)
    t.strictSame(accepted, ['1', '2'])
    await open('1')
    await tells[2]
    await logged(2)
    t.strictSame(accepted, ['1', '2', '3'])
    await Promise.all([open('2'), open('3'), open('4'), ...tells])
  },

  async 'a full mailbox that rejects has room again after an answer'(t, { spawn, logged, events }) {
    const a = await spawn(subject, 'a', { mailbox: { capacity: 2, overflow: 'reject' } })
    const sends = [a.tell.log(1), a.ask.log(2), a.tell.log(3), a.ask.log(4)]
    t.strictSame(await Promise.all(sends.map(outcomeOf)), [
      undefined,
      undefined,
      'ACTOR_OVERLOADED',
      'ACTOR_OVERLOADED',
    ])
    await Promise.all([a.ask.log(5), a.ask.log(6)])
    t.strictSame(await logged(4), [1, 2, 5, 6])
    t.strictSame(await events(1), [{ type: 'deadLetter', ...A, message: 'log', reason: 'full' }])
  },

  async 'an ask that is given up before its turn does not run'(t, { spawn, logged, open }) {
    for (const [capacity, outcome] of [
      [9, 'unknown'],
      [1, 'not-written'],
    ] as const) {
      const a = await spawn(subject, outcome, { mailbox: { capacity } })
      const controller = new AbortController()
      const { log } = a.with({ signal: controller.signal }).ask
      void a.tell.hold(outcome)
      const aborted = log('aborted').catch(String)
      t.equal(
        await outcomeOf(a.with({ timeout: 5 }).ask.log('late')),
        `ACTOR_ASK_DEADLINE ${outcome}`,
      )
      controller.abort('enough')
      t.strictSame([await aborted, await log('never').catch(String)], ['enough', 'enough'])
      await open(outcome)
      await a.ask.log('next')
      t.strictSame(await logged(3), [`at ${outcome}`, `past ${outcome}`, 'next'])
    }
  },

  async 'a running handler hears of an abort, but not inside it'(t, { spawn, logged }) {
    const controller = new AbortController()
    const asked = (await spawn(subject, 'a')).with({ signal: controller.signal }).ask.awaitAbort()
    await logged(1)
    controller.abort('enough')
    t.equal(loggedCount(), 0)
    t.equal(await asked.catch(String), 'enough')
    t.strictSame(await logged(1), ['aborted'])
  },

  async 'an error arrives as a copy, after its event'(t, { system, spawn, events }) {
    const a = await spawn(subject, 'a')
    let reports = 0
    t.teardown(system.watch((event) => isAboutSpeed(event) || reports++))
    await a.ask.add(5)
    const error = await a.ask.declined().catch((thrown: unknown) => thrown)
    t.equal(reports, 1)
    t.ok(
      error instanceof ActorError &&
        error.cause instanceof TypeError &&
        error.cause.cause instanceof RangeError,
    )
    t.match(error, {
      code: 'ACTOR_FAILED',
      message: /subject\/a/,
      cause: { message: 'no funds', code: 'FUNDS', missing: [5n], stack: /declined/ },
    })
    void a.tell.declined()
    t.equal(await a.ask.add(1), 1)
    const failed = { type: 'actorFailed', ...A, handler: 'declined', error: 'FUNDS', lostStates: 1 }
    t.strictSame(await events(2), [
      { ...failed, isAsk: true },
      { ...failed, isAsk: false },
    ])
  },

  async 'a thrown value that is no error is the cause'(t, { spawn, events }) {
    const a = await spawn(subject, 'a', { supervise: 'resume' })
    for (const value of ['text', { status: 4 }, undefined])
      t.strictSame(await a.ask.throw(value).catch(({ code, cause }: ActorError) => [code, cause]), [
        'ACTOR_FAILED',
        value,
      ])
    t.equal((await events(3)).length, 3)
  },

  async 'a stop follows the waiting messages, and later messages are refused'(
    t,
    { system, spawn, logged, events },
  ) {
    const a = await spawn(subject, 'a', { mailbox: { capacity: 2 } })
    for (const at of upTo(20)) void a.tell.log(at)
    await system.stop(a)
    t.strictSame(await logged(0), upTo(20))
    let reports = 0
    t.teardown(system.watch((event) => isAboutSpeed(event) || reports++))
    const told = a.tell.log('late')
    t.equal(reports, 0, 'no listener runs inside the tell')
    t.strictSame([await told, await outcomeOf(a.ask.sum())], [undefined, 'ACTOR_DEAD not-written'])
    t.strictSame(await events(1), [{ type: 'deadLetter', ...A, message: 'log', reason: 'stopped' }])
  },

  async 'timers and I/O run beside endless messages'(t, { spawn }) {
    const [a, b, meter] = [
      await spawn(subject, 'a'),
      await spawn(subject, 'b'),
      await spawn(subject, 'meter'),
    ]
    for (const name of ['tellBack', 'tellSelf', 'askForEver', 'tellForEver']) {
      const most = await meter.ask.measure(name, a, b)
      t.ok(most > 0 && most < PER_TURN_MAX, `${name}: ${most} messages in a turn`)
      await Promise.all([a.ask.sum(), b.ask.sum()])
    }
    for (const send of [a.ask.sum, a.tell.sum]) {
      let [count, isMeasured] = [0, false]
      const most = mostPerTurn(() => count).finally(() => {
        isMeasured = true
      })
      while (!isMeasured && ++count < 20 * PER_TURN_MAX) await send()
      t.ok((await most) < PER_TURN_MAX, `the caller's loop: ${await most} messages in a turn`)
    }
  },

  async 'the event loop runs between slow handlers'(t, { spawn }) {
    const [a, meter] = [await spawn(subject, 'a'), await spawn(subject, 'meter')]
    await Promise.all(upTo(2000).map(() => a.ask.sum()))
    const most = await meter.ask.measureSlow(a, 20, 5)
    t.ok(most <= 3, `${most} handlers of 5 ms in a turn`)
  },
})

inEachPlacement(
  {
    async 'a handler that hangs costs the state, also with resume'(t, { spawn, events }) {
      const a = await spawn(subject, 'a', { supervise: 'resume' })
      await a.ask.add(5)
      await t.rejects(a.ask.hold('never'), {
        code: 'ACTOR_FAILED',
        cause: { code: 'ACTOR_HANDLER_TIMEOUT' },
      })
      t.equal(await a.ask.add(1), 1)
      t.strictSame(await events(1), [
        {
          type: 'actorFailed',
          ...A,
          handler: 'hold',
          error: 'ACTOR_HANDLER_TIMEOUT',
          isAsk: true,
          lostStates: 1,
        },
      ])
    },
  },
  { handlerTimeout: 20 },
)
