// Cron expressions and skipped ticks, in virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { entity, type TimerSchedule } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const job = entity('job', {
  partitions: 2,
  state: () => ({ ticks: [] as number[] }),
  on: {
    start(_, schedule: TimerSchedule) {
      this.timer('job').every(schedule, 'tick')
    },
    tick(s) {
      s.ticks.push(this.now)
    },
    ticks: (s) => s.ticks,
  },
})

t.test('a cron timer fires at its local time, also after a restart', async (t) => {
  await withSystem({ run: [job] }, async ({ system, advance, restart }) => {
    const ref = system.entity(job, 'report')
    await ref.ask.start({ cron: '30 9 * * MON', timeZone: 'Asia/Kolkata' })
    await advance('7d')
    await restart()
    await advance('14d')
    const times = (await ref.ask.ticks()).map((it) => new Date(it).toUTCString())
    t.match(times, Array(3).fill(/^Mon, .* 04:00:00 GMT$/))
    t.equal(new Set(times).size, 3)
    await t.rejects(ref.ask.start({ cron: 'daily' }), /cron expression 'daily' is not valid/)
  })()
})

t.test("200 entities that skip missed ticks answer at once after a night's downtime", async (t) => {
  await withSystem({}, async ({ system, advance }) => {
    const refs = Array.from({ length: 200 }, (_, at) => system.entity(job, `poll-${at}`))
    const hourly = system.entity(job, 'hourly')
    const running = await system.run(job)
    await hourly.ask.start({ cron: '0 * * * *' })
    await Promise.all(
      refs.map(({ ask }, at) =>
        ask.start({
          ...(at % 2 ? { interval: '10s' } : { cron: '*/10 * * * * *' }),
          skipMissed: true,
        }),
      ),
    )
    await running.close()
    await advance('10h')
    await system.run(job)
    const backAt = Date.now()
    const ticks = await Promise.all(refs.map(({ ask }) => ask.ticks()))
    t.ok(Date.now() - backAt < 2000, `answered after ${Date.now() - backAt} ms`)
    const missed = ticks.map((each) => each.filter((it) => it < backAt - 10_000).length)
    t.same(new Set(missed), new Set([1]))
    t.equal((await hourly.ask.ticks()).length, 10, 'without the option each tick is made up for')
    await sleep(21_000)
    const [first = 0, ...later] = (await refs[1]?.ask.ticks()) ?? []
    t.same(
      later.map((it) => (it - first) % 10_000),
      [0, 0],
      'it keeps to its schedule',
    )
  })()
})
