// A later processor waits for all that an earlier one may still send. In virtual time, with the default `idleTimeout`.
import { setTimeout as sleep } from 'node:timers/promises'
import { topic } from '@actorlog/client'
import { type ProcessorDefinition, processor } from '@actorlog/stateful-system'
import t from 'tap'
import type { System } from '../../actors/system.ts'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const text = (name: string, partitions = 1) =>
  topic(name, { key: codec.string, value: codec.string, partitions })
const [a, b, c, other] = [text('a'), text('b'), text('c'), text('other')]
const topics = [a, b, c, other]
const BASE = Date.UTC(2019, 11, 31, 23)
const at = (second: number, key = 'k') => ({
  key,
  value: `${second}`,
  timestamp: BASE + second * 1000,
})

const from = (topic: typeof a, filledBy: string) => ({ topic, filledBy })
const passing = (name: string, input: typeof a | ReturnType<typeof from>, output: typeof a) =>
  processor(name, {
    input,
    process(_, { key, value }) {
      this.send(output, { key, value })
    },
  })

for (const input of [b, c])
  for (const more of [{}, { keyBy: () => 'k' }])
    t.test(
      `a join waits for a processor that is down (${input.name}, ${Object.keys(more)})`,
      async (t) => {
        const [joined, late]: [string[], string[]] = [[], []]
        const first = passing('first', a, b)
        const pairs = processor('pairs', {
          input: [other, from(input, input === b ? 'first' : 'second')],
          window: { within: 100 },
          ...more,
          join: (left) => joined.push(left.value),
          late: (record) => late.push(record.value),
        })
        await withSystem({ topics }, async ({ system, cluster }) => {
          await using producer = cluster.producer()
          await system.run(pairs)
          await system.run(passing('second', from(b, 'first'), c))
          // The checks of the processors have phases of their own.
          await sleep(1500)
          let job = await system.run(first)
          for (let second = 0; second < 30; second++) {
            if (second === 12) await job.close()
            if (second === 29) job = await system.run(first)
            await Promise.all([a, other].map((each) => producer.send(each, at(second))))
            await sleep(1000)
          }
          await sleep(10_000)
        })()
        t.same({ joined: joined.length, late }, { joined: 30, late: [] })
      },
    )

/** What a window of a second without grace gets behind a processor. Between two records, each has time to catch up. */
async function behind(
  run: (system: System) => Promise<unknown>,
  records: [typeof a, number, string?][],
) {
  const [taken, late]: [string[], string[]] = [[], []]
  const later = processor('later', {
    input: from(b, 'earlier'),
    window: { size: '1s' },
    state: () => ({}),
    process: (_, { value }) => taken.push(value),
    closed() {},
    late: ({ value }) => late.push(value),
  })
  await withSystem({ topics }, async ({ system, cluster }) => {
    await using producer = cluster.producer()
    await run(system)
    await system.run(later)
    for (const [input, second, key] of records) {
      await producer.send(input, at(second, key))
      await sleep(20_000)
    }
  })()
  return { taken, late }
}

/** The record of second 85 comes after that of second 101. */
function behindDisorder(earlier: ProcessorDefinition) {
  return behind(
    (system) => system.run(earlier),
    [
      [a, 1],
      [a, 101],
      [a, 85],
      [a, 201],
    ],
  )
}

for (const window of [
  { size: '10s', grace: '30s' },
  { gap: '5s', grace: '30s' },
] as const)
  t.test(
    `a window that a record opens within its grace is waited for (${Object.keys(window)})`,
    async (t) => {
      const earlier = processor('earlier', {
        input: a,
        window,
        state: () => ({ last: '' }),
        process: (state, { value }) => Object.assign(state, { last: value }),
        ...('gap' in window && { merge() {} }),
        closed({ last }, { key }) {
          this.send(b, { key, value: last })
        },
      })
      t.same(await behindDisorder(earlier), { taken: ['1', '85', '101'], late: [] })
    },
  )

t.test(
  'a record without a partner that is out of order within the grace is waited for',
  async (t) => {
    const earlier = processor('earlier', {
      input: [a, other],
      window: { within: '1s', grace: '30s' },
      join() {},
      unmatched({ key, value }) {
        this.send(b, { key, value })
      },
    })
    t.same(await behindDisorder(earlier), { taken: ['1', '85', '101'], late: [] })
  },
)

t.test('a window waits for a slow partition of a processor further up the chain', async (t) => {
  const split = text('split', 2)
  const late: string[] = []
  let count = 0
  const first = processor('first', {
    input: split,
    async process(_, { key, value }) {
      if (value === '12') await sleep(25_000)
      this.send(b, { key, value })
    },
  })
  const last = processor('last', {
    input: from(c, 'third'),
    window: { size: '1s' },
    state: () => ({}),
    process: () => count++,
    closed() {},
    late: ({ value }) => late.push(value),
  })
  await withSystem({ topics: [split, ...topics] }, async ({ system, cluster }) => {
    await using producer = cluster.producer()
    const send = (...seconds: number[]) =>
      producer.sendAll(
        split,
        seconds.map((second, partition) => ({ ...at(second), partition })),
      )
    await send(1, 2)
    await system.run(first)
    // So each checks just before it would have heard that the one before it waits.
    for (const each of [
      passing('second', from(b, 'first'), other),
      passing('third', from(other, 'second'), c),
      last,
    ]) {
      await system.run(each)
      await sleep(3000)
    }
    await sleep(28_000)
    await send(20, 12)
    await sleep(35_000)
  })()
  t.same({ count, late }, { count: 4, late: [] })
})
