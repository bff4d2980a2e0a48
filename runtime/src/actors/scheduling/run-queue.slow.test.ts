// Orders and shares that programs rely on when their actors have one thread.
import t from 'tap'
import { nodeActorDoors } from '../../threads/node-actor-doors.ts'
import { actor, PlainSystem } from '../index.ts'
import { RunQueue } from './run-queue.ts'

const doorsWith = (now: () => number) => ({
  ...nodeActorDoors(),
  clock: { now, timestamp: () => 0 },
})

t.test('frames leave after each round, and before the tasks that it has queued', async (t) => {
  const log: string[] = []
  let now = 0
  const queue = new RunQueue(
    doorsWith(() => ++now / 100),
    () => log.push('flush'),
  )
  const run = () => {
    queue.add({ run: () => log.push('second') })
    queue.readClock()
  }
  queue.runAfter(() => queue.add({ run }))
  t.same(log, ['flush', 'second', 'flush'])
})

t.test('a turn that has waited for an answer gets no time of the new slice', async (t) => {
  let now = 300
  const queue = new RunQueue(
    doorsWith(() => (now += 0.01)),
    () => {},
  )
  queue.runAfter(() => {})
  t.same([queue.hasSpareTimeFor(300), queue.hasSpareTimeFor(0)], [true, false])
})

for (const how of ['plain', 'async', 'deferred'] as const)
  t.test(`${how} handlers get whole turns beside an actor that uses up each slice`, async (t) => {
    let now = 0
    t.capture(performance, 'now', () => ++now / 10_000)
    await using system = await PlainSystem.start({ workers: 0 })
    let [handled, steps] = [0, 0]
    const both = actor('both', {
      on: {
        plain: () => handled++,
        async: async () => handled++,
        deferred() {
          return this.defer(Promise.resolve(handled++))
        },
        step() {
          now += 50_000
          steps++
          if (handled < 200) void this.self.tell.step()
        },
      },
    })
    const [quick, busy] = [await system.spawn(both, 'quick'), await system.spawn(both, 'busy')]
    const asks = Array.from({ length: 200 }, () => quick.ask[how]())
    await Promise.all([...asks, busy.tell.step()])
    t.ok(steps <= 2, `${steps} steps`)
  })

t.test("a child's start and a handler's reactions come before later messages", async (t) => {
  await using system = await PlainSystem.start({ workers: 0 })
  const log: string[] = []
  const child = actor('child', { start: () => log.push('start'), on: {} })
  const parent = actor('parent', {
    on: {
      spawn() {
        this.spawn(child, 'c')
      },
      first() {
        void Promise.resolve().then(() => log.push('reaction'))
        void this.self.tell.second()
      },
      second: () => log.push('second'),
    },
  })
  const { ask, tell } = await system.spawn(parent, 'p')
  await ask.spawn()
  t.same(log, ['start'])
  void tell.first()
  await system.close()
  t.same(log, ['start', 'reaction', 'second'])
})

t.test('endless jobs let the event loop run under a clock that stands still', async (t) => {
  t.capture(performance, 'now', () => 1)
  await using system = await PlainSystem.start({ workers: 0 })
  const pool = await system.pool(actor('member', { on: { async job() {} } }), 'p')
  let [jobs, hasTurned] = [0, false]
  const loop = async () => {
    while (!hasTurned && jobs < 100_000) {
      if (++jobs === 100)
        setImmediate(() => {
          hasTurned = true
        })
      await pool.ask.job()
    }
  }
  await Promise.all([loop(), loop(), loop()])
  t.ok(hasTurned)
})
