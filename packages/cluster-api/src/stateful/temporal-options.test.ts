// Each option for a duration takes a Temporal.Duration, and each for a Date an Instant or a ZonedDateTime.
import { compileScenario, fault, faults, scenario } from '@actorlog/chaos/scenario'
import { type CallOptions, type Duration, topic } from '@actorlog/client'
import type { FaultSpec } from '@actorlog/fault-injector'
import { clockFaults, linkFaults } from '@actorlog/fault-injector'
import { actor, entity, processor, workflow } from '@actorlog/stateful-system'
import t, { containing } from 'tap'
import { System } from '../actors/system.ts'
import { Cluster } from '../cluster/cluster.ts'
import { codec } from '../schemas/codec.ts'
import { withSystem } from '../test/with-system.ts'
import { failing } from './fixtures/failing.ts'

t.setTimeout(300_000)

const START = Date.UTC(2020, 0, 1)
const MONTH = Temporal.Duration.from('P1M')
/** With digits that no option holds. */
const seconds = (count: number) =>
  Temporal.Duration.from({ seconds: count, nanoseconds: Math.sign(count) })
const instant = (ms: number) => Temporal.Instant.fromEpochMilliseconds(ms).add({ nanoseconds: 999 })
const zoned = (ms: number) => instant(ms).toZonedDateTimeISO('Asia/Kolkata')
const times = topic('times', { key: codec.string, value: codec.json<number>(), partitions: 1 })

type How = 'after' | 'every'

t.test('timers of actors and entities', async (t) => {
  const lot = entity('lot', {
    state: () => ({ rings: 0 }),
    on: {
      set(_, how: How, delay: number) {
        this[how](seconds(delay), 'ring')
      },
      ring: (state) => void state.rings++,
      rings: (state) => state.rings,
      schedule(_, interval: number) {
        this.timer('tick').every({ interval: seconds(interval) }, 'ring')
      },
    },
    partitions: 1,
    grace: seconds(5),
    waitForHandler: seconds(3600),
    keepIdempotencyKeys: seconds(86_400),
    sessionTimeout: seconds(10),
    transactionTimeout: seconds(10),
    stopTimeout: seconds(10),
    retry: { backoff: seconds(1) },
  })
  await withSystem({ run: [lot] }, async ({ system, advance }) => {
    const bell = actor('bell', {
      state: () => ({ rings: 0 }),
      on: {
        set(_, how: How, delay: number) {
          this[how](seconds(delay), 'ring')
        },
        ring: (state) => void state.rings++,
        rings: (state) => state.rings,
      },
    })
    const refs = []
    for (const [how, delay] of [
      ['after', 60],
      ['after', 600],
      ['after', -60],
      ['every', 60],
    ] as const)
      for (const ref of [
        await system.spawn(bell, `${how}${delay}`),
        system.entity(lot, `${how}${delay}`),
      ]) {
        await ref.with({ timeout: seconds(5) }).ask.set(how, delay)
        refs.push(ref)
      }
    await system.entity(lot, 'scheduled').ask.schedule(60)
    refs.push(system.entity(lot, 'scheduled'))
    await advance(seconds(150))
    t.same(await Promise.all(refs.map((ref) => ref.ask.rings())), [1, 1, 0, 0, 1, 1, 2, 2, 2])
  })()
})

t.test('the waits of a workflow', async (t) => {
  const forms = { duration: () => seconds(60), instant, zoned }
  type Form = keyof typeof forms
  const nap = workflow('nap', {
    partitions: 1,
    stepTimeout: seconds(60),
    keep: seconds(86_400),
    async run(form: Form) {
      const began = this.now
      await this.step('work', () => {}, { timeout: seconds(5), retry: { backoff: seconds(1) } })
      await this.sleep('nap', forms[form](began + 60_000))
      await this.receive('never', { timeout: forms[form](began + 120_000) })
      await this.condition('never', () => false, { timeout: forms[form](began + 180_000) })
      return Math.round((this.now - began) / 10_000) * 10
    },
  })
  await withSystem(
    { run: [nap], now: zoned(START + 5000) },
    async ({ system, advance, restart }) => {
      t.equal(Math.floor(Date.now() / 5000), (START + 5000) / 5000)
      const names: Form[] = ['duration', 'instant', 'zoned']
      for (const form of names) await system.workflow(nap, form).start(form)
      await advance(seconds(200))
      await restart({ downFor: seconds(1) })
      for (const form of names)
        t.equal(
          await system
            .workflow(nap, form)
            .with({ timeout: seconds(60) })
            .result(),
          180,
          form,
        )
    },
  )()
})

t.test('the times of a processor', async (t) => {
  const closed: number[][] = []
  const windows = processor('windows', {
    input: times,
    timestamp: ({ value }) => (value % 2 === 0 ? instant : zoned)(START + value * 1000),
    window: { size: seconds(10), advance: seconds(10), grace: seconds(1) },
    idleTimeout: seconds(5),
    maxClockSkew: seconds(3600),
    state: () => ({ count: 0 }),
    process: (state) => void state.count++,
    closed: ({ count }, { start, end }) => void closed.push([start - START, end - START, count]),
  })
  await withSystem({ run: [windows], topics: [times] }, async ({ cluster, advance }) => {
    for (const value of [1, 10, 2, 11, 30])
      await cluster.producer().send(times, { key: 'a', value })
    await advance(seconds(2))
  })()
  t.same(closed, [
    [0, 10_000, 2],
    [10_000, 20_000, 2],
  ])
})

t.test('the timestamp of an output', async (t) => {
  const copies = topic('copies', { key: codec.string, value: codec.json<number>(), partitions: 1 })
  const copier = processor('copier', {
    input: times,
    process(_, { key, value }) {
      this.send(copies, { key, value, timestamp: instant(START + value) })
    },
  })
  const lot = entity('lot', {
    partitions: 1,
    on: {
      copy(_, value: number) {
        this.send(copies, { key: 'a', value, timestamp: zoned(START + value) })
      },
    },
  })
  await withSystem({ run: [copier, lot], topics: [times, copies] }, async (test) => {
    await test.system.entity(lot, 'a').ask.copy(1)
    await test.cluster.producer().send(times, { key: 'a', value: 2 })
    await test.advance(seconds(2))
    t.same(
      (await test.records(copies)).map(({ timestamp }) => +timestamp - START),
      [1, 2],
    )
  })()
})

t.test('the times of the client', async (t) => {
  await withSystem({ topics: [times] }, async ({ cluster }) => {
    const producer = cluster.producer({ linger: seconds(0), deliveryTimeout: seconds(60) })
    const place = { topic: 'times', partition: 0 }
    for (const [value, form] of [instant, zoned].entries()) {
      const record = { key: 'a', value, timestamp: form(START + value) }
      t.equal(
        +(await producer.send(times, record, { timeout: seconds(5) })).timestamp,
        START + value,
      )
    }
    for (const form of [instant, zoned]) {
      t.match(await cluster.admin.listOffsets([place], form(START + 1)), [{ offset: 1n }])
      await using consumer = cluster.consumer({
        topics: times,
        from: form(START + 1),
        maxWait: seconds(1),
      })
      const values = []
      for await (const { value } of consumer) {
        if (values.push(value) === 2) break
        consumer.seek(place, form(START))
      }
      t.same(values, [1, 0])
    }
  })()
})

t.test(
  'what has no fixed length, or no zone, is refused by the forms that are taken',
  async (t) => {
    const noMonths = { message: containing('a Temporal.Duration without months or years') }
    const noInstant = { message: containing('a Temporal.Instant or a Temporal.ZonedDateTime') }
    const day = Temporal.PlainDate.from('2020-01-02') as never
    const nap = workflow('nap', {
      partitions: 1,
      run(isDay: boolean) {
        return this.sleep('nap', isDay ? day : MONTH.negated())
      },
    })
    t.throws(() => entity('lot', { on: { ping() {} }, grace: MONTH }), noMonths)
    t.throws(
      () => actor('bell', { on: { ping() {} }, supervise: { backoff: seconds(-1) } }),
      noMonths,
    )
    await t.rejects(
      Promise.try(() => withSystem({ now: day }, async () => {})()),
      noInstant,
    )
    await withSystem({ topics: [times], run: [nap] }, async ({ cluster, system }) => {
      const send = (more: object, options?: CallOptions) =>
        cluster.producer().send(times, { key: 'a', value: 1, ...more }, options)
      await t.rejects(send({}, { timeout: MONTH }), {
        code: 'INVALID_ARGUMENT',
        hint: noMonths.message,
      })
      await t.rejects(send({ timestamp: day }), noInstant)
      await t.rejects(cluster.admin.listOffsets([{ topic: 'times', partition: 0 }], day), noInstant)
      t.throws(() => cluster.consumer({ topics: times, from: day }), {
        code: 'INVALID_ARGUMENT',
        hint: noInstant.message,
      })
      for (const isDay of [true, false]) {
        const run = system.workflow(nap, `${isDay}`)
        await run.start(isDay)
        await t.rejects(run.result(), isDay ? noInstant : noMonths)
      }
    })()
  },
)

t.test('a duration in the place of an options object is refused', async (t) => {
  await using cluster = await Cluster.start()
  await using system = await System.start({ workers: 0 })
  const ref = await system.spawn(failing, 'a')
  t.same(await cluster.admin.listTopics(new AbortController()), [])
  for (const wrong of [seconds(5), new Date(), AbortSignal.abort()] as never[]) {
    t.throws(() => ref.with(wrong), { code: 'ACTOR_INVALID_ARGUMENT' })
    await t.rejects(cluster.admin.listTopics(wrong), { code: 'INVALID_ARGUMENT' })
    await t.rejects(cluster.chaos.pause(1, wrong), { code: 'INVALID_ARGUMENT' })
  }
})

t.test('durations reach worker threads', async (t) => {
  await using started = await Cluster.start({ brokers: 1, port: 'auto' })
  const options = { requestTimeout: seconds(60), timeout: seconds(60) }
  await using cluster = await Cluster.connect(started.bootstrapServers, options)
  const limits = {
    askTimeout: seconds(60),
    handlerTimeout: seconds(60),
    blockedTimeout: seconds(60),
  }
  await using system = await System.start({ workers: 1, cluster, ...limits })
  const supervise = { backoff: seconds(0), maxBackoff: seconds(1), resetAfter: seconds(1) }
  const own = await system.spawn(failing, 'own')
  const refs = [
    own,
    await system.spawn(failing, 'given', { supervise }),
    await system.pool(failing, 'pool', { supervise, jobTimeout: seconds(60) }),
  ]
  for (const ref of refs) {
    await t.rejects(ref.ask.fail(), { code: 'ACTOR_FAILED' })
    t.equal(await ref.ask.ping(), 'pong')
  }
  const brief = Temporal.Duration.from('PT0.01S')
  await t.rejects(own.with({ timeout: brief }).ask.hang(), { code: 'ACTOR_ASK_DEADLINE' })
  await system.stop(own, { timeout: brief })
  await system.close({ timeout: seconds(60) })
})

t.test('scenarios and live faults', async (t) => {
  const planOf = (time: (count: number) => Duration) => {
    const delay = fault('delay', undefined, { ms: time(1) })
    const list = faults()
      .at(time(5), delay, { for: time(3) })
      .every(time(8), fault('kill'), { from: time(1), until: time(20) })
    const words = scenario({ time: time(30), heal: { within: time(40) }, faults: list })
    return compileScenario(words, { seed: '1' })
  }
  t.strictSame(
    planOf(seconds),
    planOf((count) => `${count}s`),
  )
  const paramsOf = ({ params }: FaultSpec) => params
  const { skew } = clockFaults(1, paramsOf)
  t.same(
    ([seconds(-2), '-2s', -2000] as const).map((by) => skew(by)),
    Array(3).fill({ ms: 2000, isBehind: true }),
  )
  t.same(skew(seconds(2)), { ms: 2000, isBehind: false })
  t.throws(() => skew(MONTH), { code: 'INVALID_ARGUMENT' })
  t.same(linkFaults(1, 2, paramsOf).delay(seconds(2), { jitter: seconds(1) }), {
    ms: 2000,
    jitterMs: 1000,
  })
})
