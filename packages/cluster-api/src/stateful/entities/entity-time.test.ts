// The order of an entity's messages and timers after a downtime or in a backlog. In virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { type EntityDefinition, entity } from '@actorlog/stateful-system'
import t from 'tap'
import type { System } from '../../actors/system.ts'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const SECOND = 1000

/** Its log has each message with the second of `this.now`, counted from the first. */
function logging(options = {}) {
  const note = (s: { began: number; log: string[] }, now: number, what: string) => {
    s.began ||= now
    s.log.push(`${what}@${Math.round((now - s.began) / SECOND)}`)
  }
  return entity('logging', {
    partitions: 1,
    retry: { backoff: '10s' },
    ...options,
    state: () => ({ began: 0, log: [] as string[] }),
    on: {
      note(s, what: string) {
        note(s, this.now, what)
      },
      limit(s, seconds: number) {
        note(s, this.now, 'limit')
        this.timer('limit').after(seconds * SECOND, 'note', 'expired')
      },
      tick(s, seconds: number) {
        note(s, this.now, 'start')
        this.timer('limit').every(seconds * SECOND, 'note', 'tick')
      },
      cancel(s) {
        note(s, this.now, 'cancel')
        this.timer('limit').cancel()
      },
      slow: (_, seconds: number) => sleep(seconds * SECOND),
      flaky() {
        if (this.attempt < 3) throw new Error('not yet')
      },
      log: (s) => s.log,
    },
  })
}

async function history(system: System, kind: ReturnType<typeof logging>, id: string) {
  const { tell } = system.entity(kind, id)
  await tell.limit(3)
  await sleep(2 * SECOND)
  await tell.limit(3)
  await sleep(4 * SECOND)
  await tell.tick(2)
  await sleep(5 * SECOND)
  await tell.note('between')
  await sleep(2 * SECOND)
  await tell.cancel()
}

const HISTORY =
  'limit@0 limit@2 expired@5 start@6 tick@8 tick@10 between@11 tick@12 cancel@13'.split(' ')

t.test('downtime, a busy entity, retries and spilled messages change no result', async (t) => {
  const logs: Record<string, string[]> = {}
  await withSystem({}, async ({ system }) => {
    const kind = logging({ concurrency: 3 })
    const at = (id: string) => system.entity(kind, id).with({ timeout: '5m' })
    let running = await system.run(kind)
    await history(system, kind, 'on time')
    await at('busy').tell.slow(30)
    await at('retrying').tell.flaky()
    await at('third').tell.slow(30)
    await Promise.all(['busy', 'retrying', 'spilled'].map((id) => history(system, kind, id)))
    for (const id of ['on time', 'busy', 'retrying', 'spilled']) logs[id] = await at(id).ask.log()
    await running.close()
    await history(system, kind, 'down')
    running = await system.run(kind)
    logs['down'] = await at('down').ask.log()
  })()
  for (const [id, log] of Object.entries(logs)) t.same(log, HISTORY, id)
  t.equal(Object.keys(logs).length, 5)
})

t.test('a timer that was set before a downtime waits for what was stored in time', async (t) => {
  let logs: string[][] = []
  await withSystem({}, async ({ system }) => {
    const kind = logging()
    const [timely, late] = [system.entity(kind, 'timely'), system.entity(kind, 'late')]
    const running = await system.run(kind)
    await Promise.all([timely.ask.limit(12), late.ask.limit(12)])
    await running.close()
    await sleep(11 * SECOND)
    await timely.tell.cancel()
    await sleep(2 * SECOND)
    await late.tell.cancel()
    await system.run(kind)
    logs = await Promise.all([timely.ask.log(), late.ask.log()])
  })()
  t.same(logs, [
    ['limit@0', 'cancel@11'],
    ['limit@0', 'expired@12', 'cancel@13'],
  ])
})

t.test('a time limit waits for entities that are behind too', async (t) => {
  type Order = { place(asks: boolean): void; end(status: string): void; status(): string }
  const order: EntityDefinition<Order> = entity('order', {
    partitions: 1,
    state: () => ({ status: 'new' }),
    on: {
      place(_, asks: boolean) {
        this.timer('limit').after('10s', 'end', 'expired')
        if (asks) this.entity(payment, this.id).tell.pay()
      },
      end(s, status: string) {
        if (s.status === 'new') s.status = status
      },
      status: (s) => s.status,
    },
  })
  const payment = entity('payment', {
    partitions: 1,
    on: {
      async pay() {
        await sleep(SECOND)
        this.entity(order, this.id).tell.end('paid')
      },
    },
  })
  let statuses: string[] = []
  await withSystem({}, async ({ system }) => {
    const running = await system.run(order)
    for (const id of ['timely', 'late', 'never']) await system.entity(order, id).ask.place(false)
    await running.close()
    await system.entity(payment, 'timely').tell.pay()
    await system.entity(order, 'asking').tell.place(true)
    await sleep(15 * SECOND)
    await system.entity(payment, 'late').tell.pay()
    await system.run(order)
    await system.run(payment)
    const ids = ['timely', 'asking', 'late', 'never']
    statuses = await Promise.all(ids.map((id) => system.entity(order, id).ask.status()))
  })()
  t.same(statuses, ['paid', 'paid', 'expired', 'expired'])
})

t.test('timers that are slower than their rhythm leave messages their turn', async (t) => {
  const polling = entity('polling', {
    partitions: 1,
    on: {
      start(_, how: 'every' | 'after' | 'spin') {
        if (how === 'every') this.timer('poll').every('1s', 'slow')
        else this.timer('poll').after(0, how === 'after' ? 'again' : 'spin')
      },
      slow: () => sleep(2500),
      async again() {
        await sleep(2500)
        this.timer('poll').after('1s', 'again')
      },
      spin() {
        this.timer('poll').after(0, 'spin')
      },
      stop() {
        this.timer('poll').cancel()
        return Date.now() - this.now
      },
    },
  })
  const waits: number[] = []
  await withSystem({ run: [polling] }, async ({ system }) => {
    for (const how of ['every', 'after', 'spin'] as const) {
      await system.entity(polling, how).ask.start(how)
      await sleep(how === 'spin' ? 100 : 30 * SECOND)
      waits.push(await system.entity(polling, how).ask.stop())
    }
  })()
  t.same(
    waits.map((ms) => ms < 3 * SECOND),
    [true, true, true],
  )
})

t.test('a key that is repeated in time is known, however late that is handled', async (t) => {
  const counter = entity('counter', {
    partitions: 1,
    keepIdempotencyKeys: '5s',
    state: () => ({ n: 0 }),
    on: { add: (s) => ++s.n },
  })
  let count = 0
  await withSystem({}, async ({ system }) => {
    const keyed = system.entity(counter, 'a').with({ idempotencyKey: 'k' })
    const running = await system.run(counter)
    await keyed.ask.add()
    await running.close()
    await keyed.tell.add()
    await sleep(10 * SECOND)
    await system.run(counter)
    count = await system.entity(counter, 'a').ask.add()
  })()
  t.equal(count, 2)
})
