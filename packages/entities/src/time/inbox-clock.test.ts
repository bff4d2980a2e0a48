// The times of records whose leader or sender has a wrong clock.
import { setImmediate } from 'node:timers/promises'
import type { Input, Task } from '@actorlog/stateful-engine/program'
import t from 'tap'
import { InboxClock } from './inbox-clock.ts'

const NOW = 1e12
const HOUR = 3_600_000
const input = { topic: { name: 'inbox', partitions: 4 }, hasReachedTime: () => true }

function clockWith(leaderAheadMs: number) {
  const producer = {
    send: async () => ({ timestamp: new Date(NOW + leaderAheadMs) }),
    close: async () => {},
  }
  const doors = { clock: { now: () => 0, timestamp: () => NOW } }
  const task = { partition: 3, client: { doors, producer: () => producer }, wake() {} }
  const clock = new InboxClock(task as unknown as Task, false)
  const timeOf = (stamp: number, timestampType?: 'LogAppendTime') => {
    const record = { timestampMs: stamp, rare: timestampType && { timestampType } }
    return clock.timeOf(record, input as unknown as Input, NOW - 2 * HOUR, NOW)
  }
  return { clock, timeOf }
}

t.test("the leader's clock is measured before a record is believed to be old", async (t) => {
  for (const aheadMs of [0, HOUR, -HOUR]) {
    const { timeOf } = clockWith(aheadMs)
    t.equal(timeOf(NOW + aheadMs - 5000, 'LogAppendTime'), undefined)
    await setImmediate()
    t.equal(timeOf(NOW + aheadMs - 5000, 'LogAppendTime'), NOW - 5000)
  }
  t.equal(clockWith(0).timeOf(NOW - 20, 'LogAppendTime'), NOW - 20, 'not for a recent one')
})

t.test("a sender's time counts as far as it can be true", async (t) => {
  const { clock, timeOf } = clockWith(0)
  const stamps = [NOW - HOUR, NOW - 3 * HOUR, NOW + HOUR, -1]
  t.same(
    stamps.map((stamp) => (NOW - (timeOf(stamp) ?? 0)) / HOUR),
    [1, 2, 2, 2],
  )
  clock.idle(input as unknown as Input, NOW - 500)
  t.equal(timeOf(NOW - HOUR), NOW - 500, 'it was not there a moment ago')
})
