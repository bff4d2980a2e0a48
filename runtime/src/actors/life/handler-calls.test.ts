// The context that a handler is called in, and the limit on the wait for it.
import { rejects } from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import t from 'tap'
import { type ActorError, actor, PlainSystem } from '../index.ts'

const never = () => new Promise<never>(() => {})

t.test("no handler or hook sees another caller's context", async (t) => {
  const request = new AsyncLocalStorage<string>()
  t.teardown(() => request.disable())
  await using system = await request.run('starter', () => PlainSystem.start({ workers: 0 }))
  const audit = actor('audit', {
    state: () => ({ atStart: request.getStore() }),
    on: {
      who: ({ atStart }) => [atStart, request.getStore()],
      enter: (_, user: string) => request.enterWith(user),
    },
  })
  const seen = await Promise.all(
    ['ada', 'bob'].map((user) =>
      request.run(user, async () => {
        const ref = await system.spawn(audit, user)
        ref.tell.enter(user)
        return ref.ask.who()
      }),
    ),
  )
  t.strictSame(seen.flat(), Array(4).fill(undefined))
})

t.test('a handler or hook that never settles fails its actor', async (t) => {
  await using system = await PlainSystem.start({ workers: 0, handlerTimeout: '20ms' })
  const failed: string[] = []
  system.watch((event) => event.type === 'actorFailed' && failed.push(event.handler))
  const isTimeout = (error: ActorError) =>
    (error.cause as ActorError).code === 'ACTOR_HANDLER_TIMEOUT'
  const stuck = actor('stuck', {
    supervise: 'resume',
    state: () => ({ n: 0 }),
    stop: never,
    on: { add: (s) => ++s.n, hang: never },
  })
  const ref = await system.spawn(stuck, 'a')
  await ref.ask.add()
  await rejects(ref.ask.hang(), isTimeout)
  t.equal(await ref.ask.add(), 1, 'the handler may still use the old state, so there is a new one')
  await rejects(system.spawn(actor('s', { state: never, on: {} }), 'a'), isTimeout)
  await rejects(system.spawn(actor('s', { start: never, on: {} }), 'a'), isTimeout)
  t.same(failed, ['hang', 'stop', 'start', 'start'])
})

t.test('a module that never finishes loading fails the spawn', async () => {
  await using system = await PlainSystem.start({ workers: 1, handlerTimeout: 20, askTimeout: 20 })
  const module = 'data:text/javascript,await new Promise(() => {})'
  await rejects(system.spawn(actor('stuck', { module, on: {} }), 'a'), {
    code: 'ACTOR_HANDLER_TIMEOUT',
    message: /^'import data:/,
  })
})
