// What comes first when a handler leaves timers, children and messages for several threads.
import { PlainSystem } from '@actorlog/runtime/actors'
import t from 'tap'
import { ordered } from './fixtures/orders.ts'
import { collectEvents, inEachPlacement, upTo } from './fixtures/placements-suite.ts'
import { observer } from './fixtures/thread-log.ts'

inEachPlacement({
  async 'a tell comes before an earlier timer without a delay'(t, { spawn, logged }) {
    await (await spawn(ordered, 'a')).ask.setTimerAndTell()
    t.strictSame(await logged(2), ['tell', 'timer'])
  },

  async "a watcher gets the error of a child's first start"(t, { spawn, logged, events }) {
    await (await spawn(ordered, 'a')).ask.watchUnstartable()
    t.strictSame(await logged(1), ['failed: planned'])
    await events(1)
  },

  async 'an async handler that need not wait ends before its child starts'(t, { spawn, events }) {
    t.equal(await (await spawn(ordered, 'a')).ask.spawnUnstartable(), 'answer')
    await events(2)
  },
})

t.test('a tell to another thread leaves before a local handler blocks this thread', async (t) => {
  await using system = await PlainSystem.start({ workers: 1, blockedTimeout: '1m' })
  const spawn = (id: string, worker: number) => system.spawn(ordered, id, { worker })
  const [sender, local, remote] = [await spawn('s', 1), await spawn('l', 1), await spawn('r', 0)]
  const { take } = (await system.spawn(observer, 'observer')).ask
  // Only warm code gets that far within one slice.
  let inTime = 0
  do await sender.ask.tellBoth(local, remote, new Int32Array(new SharedArrayBuffer(4)))
  while ((await take(1))[0] === true && ++inTime < 300)
  t.equal(inTime, 300)
})

t.test('a thread that keeps answering does not count as blocked', async (t) => {
  await using system = await PlainSystem.start({ workers: 1, blockedTimeout: '2s' })
  const events = collectEvents(system)
  const { ask } = await system.spawn(ordered, 'a')
  await Promise.all([...upTo(70).map(() => ask.wait()), ask.answerSlowly(50)])
  t.strictSame(await events(0), [])
})
