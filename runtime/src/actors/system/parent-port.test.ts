// `parentPort` belongs to handlers and their libraries: the system neither reads it nor needs it.
import { on, once } from 'node:events'
import type { Worker } from 'node:worker_threads'
import t from 'tap'
import { viewer } from '../fixtures/thread-view.ts'
import { PlainSystem, type Ref } from '../index.ts'

t.test("parentPort carries the user's messages both ways, and nothing else", async (t) => {
  const started = once(process, 'worker')
  const starting = PlainSystem.start({ workers: 1 })
  const [worker] = (await started) as [Worker]
  const posted = on(worker, 'message')
  await using system = await starting
  const ref: Ref = await system.spawn(viewer, 'a')
  const notes = [{ type: 'ready' }, { type: 'event' }, { type: 'peerFailed', thread: 1 }, null]
  for (const note of notes) {
    await ref.ask['post'](note)
    t.same((await posted.next()).value, [note])
  }
  worker.postMessage('for the handler')
  t.equal(await ref.ask['receive'](), 'for the handler')
})

t.test('a thread whose parentPort is closed goes on, and its death is noticed', async (t) => {
  await using system = await PlainSystem.start({ workers: 1 })
  const ref: Ref = await system.spawn(viewer, 'a')
  for (const method of ['removeAllListeners', 'unref', 'close'] as const) {
    await ref.ask['use'](method)
    t.equal((await ref.ask['look']()).hasWorkerData, false, method)
  }
  await t.rejects(ref.ask['fail'](), { code: 'ACTOR_DEAD', message: /code 3/ })
})
