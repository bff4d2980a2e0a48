// `actorlog/actors` from Jest's context.
const { threadId } = require('node:worker_threads')
const { System } = require('actorlog/actors')
const { counter } = require('./counter.js')

test('an actor answers from a worker thread', async () => {
  const system = await System.start({ workers: 1 })
  const ref = await system.spawn(counter, 'cart-42')
  ref.tell.add(2n)
  const answer = await ref.ask.get().finally(() => system.close())
  expect(answer).toEqual({ n: 2n, at: new Date(0), threadId: expect.any(Number) })
  expect(answer.threadId).not.toBe(threadId)
}, 60_000)
