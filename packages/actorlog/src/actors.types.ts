// The types that durable actors and processors infer; this file is only compiled.
import { expectTypeOf } from 'expect-type'
import { actor, entity, processor, System } from './actors.ts'
import { Cluster, codec, topic } from './index.ts'

const Clicks = topic('clicks', { key: codec.string, value: codec.json<{ at: number }>() })
const Totals = topic('totals', { key: codec.string, value: codec.json<number>() })

const account = actor('account', {
  journal: 'accounts',
  state: () => ({ balance: 0 }),
  apply: (s, event: { amount: number }) => {
    s.balance += event.amount
  },
  on: {
    deposit(s, amount: number) {
      this.persist({ amount })
      // @ts-expect-error not an event of `apply`
      this.persist({ amount: 'all' })
      return s.balance
    },
  },
})

const counts = processor('counts', {
  input: Clicks,
  window: { size: '1m' },
  timestamp: ({ value }) => value.at,
  state: () => ({ n: 0 }),
  process(state, record) {
    expectTypeOf(record.value).toEqualTypeOf<{ at: number }>()
    state.n++
  },
  closed(state, { key }) {
    this.send(Totals, { key, value: state.n })
    // @ts-expect-error the topic takes numbers
    this.send(Totals, { key, value: 'many' })
  },
})

const Regions = topic('regions', { key: codec.string, value: codec.nullable(codec.json<number>()) })

const byRegion = processor('by-region', {
  input: [Clicks, Totals],
  tables: { regions: Regions, since: { topic: Clicks, timestamp: ({ value }) => value.at } },
  keyBy({ key }) {
    // @ts-expect-error the table's keys are text
    this.tables.since.get(1)
    return this.tables.regions.get(key) ?? 0
  },
  window: { gap: '1m' },
  state: () => ({ n: 0 }),
  process(_, { key, inputKey, value }) {
    expectTypeOf(key).toEqualTypeOf<number>()
    expectTypeOf(inputKey).toEqualTypeOf<string>()
    expectTypeOf(value).toEqualTypeOf<number | { at: number }>()
    expectTypeOf(this.tables.since.get('a')).toEqualTypeOf<{ at: number } | undefined>()
  },
  merge(earlier, later) {
    earlier.n += later.n
  },
  closed(_, { key }) {
    expectTypeOf(key).toEqualTypeOf<number>()
  },
})

const wallet = entity('wallet', { on: { add: (_, amount: number) => amount } })

processor('limits', {
  input: [Clicks, Totals, 'raw'],
  state: () => ({ n: 0 }),
  process(_, record) {
    if (record.topic === Clicks.name) expectTypeOf(record.value).toEqualTypeOf<{ at: number }>()
    else if (record.topic === 'totals') expectTypeOf(record.value).toEqualTypeOf<number>()
    else expectTypeOf(record.value).toEqualTypeOf<Uint8Array | null>()
    // @ts-expect-error no such input
    if (record.topic === 'total') return undefined
    // @ts-expect-error no such handler
    this.after('1m', 'remnd', 1)
    // @ts-expect-error the handler takes a number
    this.timer('a').every('1m', 'remind', 'one')
    // @ts-expect-error a string is no number
    void this.entity(wallet, 'a').tell.add('2')
    // @ts-expect-error an ask cannot be part of the commit
    void this.entity(wallet, 'a').ask
    return this.after('1m', 'remind', 1)
  },
  on: {
    remind(state, n: number) {
      expectTypeOf(state).toEqualTypeOf<{ n: number }>()
      // @ts-expect-error the argument is missing
      this.after('1m', 'remind')
      this.after('1m', 'remind', n + 1)
    },
    stop() {
      return this.now
    },
  },
})

processor('joined', {
  input: [Clicks, Totals],
  window: { within: '1m' },
  join(click, total) {
    this.send(Totals, { key: click.key, value: click.value.at + total.value })
  },
  unmatched(record) {
    if (record.topic === Totals.name) expectTypeOf(record.value).toEqualTypeOf<number>()
  },
})

processor('declared', {
  input: [Clicks, { topic: Totals, filledBy: [counts, 'other'] }],
  window: { within: '1m' },
  join(click, total) {
    expectTypeOf(click.value).toEqualTypeOf<{ at: number }>()
    expectTypeOf(total.value).toEqualTypeOf<number>()
  },
  unmatched(record) {
    if (record.topic === Totals.name) expectTypeOf(record.value).toEqualTypeOf<number>()
  },
})

processor('declared-alone', {
  input: { topic: Totals, filledBy: counts },
  process(_, { key, value }) {
    expectTypeOf(key).toEqualTypeOf<string>()
    expectTypeOf(value).toEqualTypeOf<number>()
  },
})

export async function check(): Promise<void> {
  await using system = await System.start({ cluster: await Cluster.connect('kafka:9092') })
  const ref = await system.spawn(account, 'a')
  expectTypeOf(ref.ask.deposit(1)).toEqualTypeOf<Promise<number>>()
  // @ts-expect-error a string is no number
  ref.tell.deposit('2')
  const job = await system.run(counts)
  expectTypeOf((await job.get('home'))[0]?.state).toEqualTypeOf<{ n: number } | undefined>()
  for await (const { key, state } of system.processor(byRegion).states()) {
    expectTypeOf(key).toEqualTypeOf<number>()
    expectTypeOf(state[0]?.state).toEqualTypeOf<{ n: number } | undefined>()
  }
  // @ts-expect-error the new keys are numbers
  await system.processor(byRegion).get('north')
  // @ts-expect-error an actor is no processor
  await system.run(account)
}
