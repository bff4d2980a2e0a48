// Whatever a handler or a hook throws fails its call, and the actor goes on.

import { eventually } from '@actorlog/assert/eventually'
import { ODD_ERRORS, throwOdd } from '@actorlog/assert/odd-errors'
import { withoutCredentials } from '@actorlog/io-node/credentials'
import t from 'tap'
import { isAboutSpeed } from '../api/events.ts'
import { oddThrower } from '../fixtures/odd-thrower.ts'
import { type ActorEvent, actor, codeOf, PlainSystem, type Ref } from '../index.ts'
import { partsOfError } from './error-parts.ts'
import { packThrown, unpackThrown } from './thrown.ts'

const NAMES = Object.keys(ODD_ERRORS)
const outcomeOf = (asked: Promise<unknown>) => asked.catch(codeOf)

for (const workers of [0, 1]) {
  await t.test(`with ${workers} workers`, async (t) => {
    await using system = await PlainSystem.start({ workers })
    const events: ActorEvent[] = []
    system.watch((event) => isAboutSpeed(event) || events.push(event))
    const ref: Ref = await system.spawn(oddThrower, 'a', { supervise: 'resume' })
    const pool: Ref = await system.pool(oddThrower, 'pool', { size: 1, supervise: 'resume' })
    const reported = async (act: () => Promise<unknown>) => {
      events.length = 0
      await act()
      await eventually(() => events.length > 0, { intervalMs: 1 })
      return events[0]?.type
    }

    for (const name of NAMES)
      await t.test(name, async (t) => {
        for (const target of [ref, pool]) {
          for (const way of ['now', 'later', 'afterSignal', 'deferred'])
            t.equal(await outcomeOf(target.ask[way](name)), 'ACTOR_FAILED', way)
          t.equal(await outcomeOf(Array.fromAsync(target.ask.stream(name))), 'ACTOR_FAILED')
          t.equal(await outcomeOf(target.ask.result(name)), 'ACTOR_NOT_ENCODABLE')
          t.equal(await target.ask.ping(), 'answers')
        }
        for (const way of workers === 0 ? ['now', 'timer'] : ['now', 'timer', 'stray'])
          t.equal(await reported(() => ref.tell[way](name)), 'actorFailed', way)
        t.equal(await ref.ask.ping(), 'answers')

        const restarting: Ref = await system.spawn(oddThrower, name)
        t.equal(await outcomeOf(restarting.ask.now(name)), 'ACTOR_FAILED')
        await restarting.ask.atStop(name)
        t.equal(await reported(() => system.stop(restarting)), 'actorFailed', 'stop')
        const started = system.spawn(oddThrower, `start ${name}`, { supervise: 'stop' })
        t.equal(await outcomeOf(started), 'ACTOR_FAILED', 'start')
      })

    await t.test('a getter that throws costs no other field', async (t) => {
      const { cause } = await ref.ask.getter().catch((error: Error) => error)
      t.type(cause, Error)
      t.strictSame(
        { ...cause, message: cause.message },
        {
          message: 'no',
          code: 'E_ODD',
          lazy: '[Getter]',
          response: { status: 400, body: '[Getter]' },
        },
      )
    })
  })
}

await t.test('without a listener, each is a warning', async (t) => {
  const warnings = t.capture(process, 'emitWarning')
  await using system = await PlainSystem.start({ workers: 0 })
  const ref: Ref = await system.spawn(oddThrower, 'a', { supervise: 'resume' })
  for (const name of NAMES) await ref.tell.now(name)
  t.equal(await ref.ask.ping(), 'answers')
  await system.close()
  t.equal(
    warnings.args().filter(([text]) => /failed in 'now'/.test(`${text}`)).length,
    NAMES.length,
  )
})

await t.test('a decider may throw one too', async (t) => {
  for (const name of NAMES) {
    await using system = await PlainSystem.start({ workers: 0 })
    system.watch(() => {})
    const now = () => throwOdd(name)
    const deciding = actor('deciding', {
      supervise: { decide: now },
      on: { now, ping: () => 'answers' },
    })
    const ref: Ref = await system.spawn(deciding, name)
    t.equal(await outcomeOf(ref.ask.now(name)), 'ACTOR_FAILED')
    t.equal(await ref.ask.ping(), 'answers')
  }
})

t.test('a thrown error keeps what only its class holds', async (t) => {
  class Missing extends Error {
    get status() {
      return 404
    }
  }
  for (const error of [new Missing('no'), withoutCredentials(new Missing('no'))])
    t.equal(Object(unpackThrown(packThrown(error))).status, 404)
})

t.test('no other getter of a thrown error is called', async (t) => {
  const called: string[] = []
  class Failed extends Error {
    get body() {
      return called.push('body')
    }
  }
  for (const error of [new Failed('no'), withoutCredentials(new Failed('no'))])
    t.notOk('body' in Object(unpackThrown(packThrown(error))))
  t.same(called, [])
})

t.test("a getter's promise is left out, and its rejection is handled", async (t) => {
  class Failed extends Error {
    get status() {
      return Promise.reject(new Error('no JSON'))
    }
  }
  t.notOk('status' in Object(unpackThrown(packThrown(new Failed('no')))))
  t.notOk(partsOfError(new Failed('no'))[1].some(([key]) => key === 'status'))
})
