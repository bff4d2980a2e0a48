// The ticks of schedules: across the changes of the clocks, after a downtime, and for bad input.

import type { TimerSchedule } from '@actorlog/stateful-engine/handlers'
import { decodeValue } from '@actorlog/stateful-engine/state'
import t from 'tap'
import { decodeTimer, encodeTimer, type StoredTimer } from './records.ts'
import { firstDelayMs, nextTick, repetitionOf } from './ticks.ts'

function timerOf(schedule: TimerSchedule, from: string): StoredTimer {
  const repetition = repetitionOf(schedule)
  const dueAt = Date.parse(from) + firstDelayMs(repetition, Date.parse(from))
  return { ...repetition, dueAt, message: 'tick', args: [], serial: 1, trace: null }
}

function ticks(cron: string, from: string, count: number): string[] {
  const timer = timerOf({ cron, timeZone: 'Europe/Berlin' }, from)
  const times = [timer.dueAt]
  for (let dueAt = timer.dueAt; times.length < count; times.push(dueAt))
    dueAt = nextTick({ ...timer, dueAt }, 0, dueAt) ?? 0
  return times.map((it) => new Date(it).toISOString().slice(5, 16))
}

t.test('a fixed time fires once on the days when the clocks change', async (t) => {
  t.same(ticks('30 2 * * *', '2027-03-27T00:00Z', 3), ['03-27T01:30', '03-28T01:00', '03-29T00:30'])
  t.same(ticks('30 2 * * *', '2027-10-30T12:00Z', 2), ['10-31T00:30', '11-01T01:30'])
  t.same(ticks('30 2,14 * * *', '2027-03-28T00:00Z', 2), ['03-28T01:00', '03-28T12:30'])
  t.same(ticks('30 2,14 * * *', '2027-10-31T00:00Z', 2), ['10-31T00:30', '10-31T13:30'])
  t.same(ticks('30 2 * * *', '2027-10-31T01:10Z', 1), ['11-01T01:30'], 'set in the repeated hour')
})

t.test('an hourly time keeps its pace when the clocks change', async (t) => {
  t.same(ticks('30 * * * *', '2027-03-28T00:00Z', 2), ['03-28T00:30', '03-28T01:30'])
  t.same(ticks('30 * * * *', '2027-10-31T00:00Z', 3), ['10-31T00:30', '10-31T01:30', '10-31T02:30'])
})

t.test(
  'missed ticks are made up for unless they are skipped, or the handler took them',
  async (t) => {
    const from = '2027-01-01T00:00Z'
    const minutes = (schedule: TimerSchedule, busy: number, now: number) => {
      const next = nextTick(timerOf(schedule, from), busy * 60_000, Date.parse(from) + now * 60_000)
      return ((next ?? 0) - Date.parse(from)) / 60_000
    }
    for (const schedule of [{ interval: '10m' }, { cron: '*/10 * * * *' }] as const) {
      t.equal(minutes(schedule, 0, 95), 20)
      t.equal(minutes(schedule, 25, 95), 40)
      t.equal(minutes({ ...schedule, skipMissed: true }, 0, 95), 100)
      t.equal(minutes({ ...schedule, skipMissed: true }, 0, 10), 20)
      t.equal(minutes({ ...schedule, skipMissed: true }, 0, 5), 20, 'the clock was set back')
    }
  },
)

t.test('a schedule that is not valid is refused with its cause', async (t) => {
  const cases: [object, RegExp][] = [
    [{}, /either an 'interval' or a 'cron'/],
    [{ cron: '* * * * *', interval: 5 }, /either/],
    [{ cron: '* * * * *', timezone: 'UTC' }, /timezone/],
    [{ cron: '* * * * *', timeZone: 'Mars/Olympus' }, /time zone 'Mars\/Olympus' is unknown/],
    [{ cron: '* * * * *', timeZone: '' }, /'timeZone' takes/],
    [{ cron: '* * *' }, /five or six/],
    [{ cron: '61 * * * *' }, /not valid.*61/],
    [{ cron: '@reboot' }, /not valid/],
    [{ cron: '2030-01-01T00:00:00' }, /'cron' takes/],
    [{ cron: 5 }, /'cron' takes/],
    [{ cron: '0 0 30 2 *' }, /matches no date/],
    [{ interval: 0 }, /at least 1 ms/],
    [{ interval: '1s', timeZone: 'UTC' }, /goes with 'cron'/],
    [{ interval: '1s', skipMissed: 'yes' }, /true or false/],
  ]
  for (const [schedule, message] of cases)
    t.throws(() => timerOf(schedule, '2027-01-01'), { code: 'ACTOR_INVALID_ARGUMENT', message })
})

t.test('a release without cron finds no handler for such a timer', async (t) => {
  const timer = timerOf({ cron: '@daily' }, '2027-01-01')
  t.same(decodeTimer(encodeTimer(timer)), timer)
  t.match(decodeValue<StoredTimer>(encodeTimer(timer)).message, /^tick .*needs a newer actorlog/)
})
