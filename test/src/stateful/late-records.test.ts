// By default no record vanishes: a wrong time closes no window, and a late record is a dead letter. In virtual time.

import { processor } from '@actorlog/stateful-system'
import { runSystemTest, type TestSystem } from '@actorlog/with-system'
import t from 'tap'
import { DAY, EVENING, jsonTopic, warningsOf } from './fixtures/chain-parts.ts'

t.setTimeout(240_000)

/** Each value is the second of its record. */
const [Views, Others] = [jsonTopic<number>('views'), jsonTopic<number>('others')]
const Results = jsonTopic<string>('results')
const DeadLetters = jsonTopic<number>('counter-dead-letters')
const options = { topics: [Views, Others, Results], now: EVENING, brokers: 1 }
const timestamp = ({ value }: { value: number }) => DAY + value * 1000

function counting(more = {}) {
  return processor('counter', {
    input: Views,
    timestamp,
    window: { size: '1m' },
    state: () => ({ seconds: [] as number[] }),
    process: ({ seconds }, { value }) => seconds.push(value),
    closed({ seconds }, { key }) {
      this.send(Results, { key, value: seconds.join(' ') })
    },
    ...more,
  })
}

async function send({ cluster, advance }: TestSystem, seconds: number[], topic = Views) {
  const records = seconds.map((value) => ({ key: 'k', value, headers: { own: 'header' } }))
  await cluster.producer().sendAll(topic, records)
  await advance('25s')
}

async function valuesOf<Value>(
  { records }: TestSystem,
  topic: ReturnType<typeof jsonTopic<Value>>,
) {
  return (await records(topic)).map(({ value }) => value)
}

t.test('one record of the year 2099 closes no window of only a size', (t) => {
  warningsOf(t)
  return runSystemTest({ ...options, run: [counting()] }, async (test) => {
    await send(test, [0, 10, (Date.UTC(2099, 0) - DAY) / 1000, 20, 70, 130])
    t.same(await valuesOf(test, Results), ['0 10 20', '70'])
  })
})

const passing = processor('pass', {
  input: Views,
  timestamp,
  process(_, { key, value }) {
    this.send(Others, { key, value })
  },
})
const KINDS = {
  'tumbling windows': [{}, ['10', '70']],
  'hopping windows': [{ window: { size: '2m', advance: '1m' } }, ['10', '10 70 59', '70']],
  sessions: [{ window: { gap: '5s' }, merge() {} }, ['10', '70']],
  'a new key': [{ keyBy: () => 'all' }, ['10', '70']],
  'no state': [{ state: undefined, closed: undefined, process() {} }, []],
  'a chain': [{ input: { topic: Others, filledBy: passing }, timestamp: undefined }, ['10', '70']],
} as const
for (const [name, [more, results]] of Object.entries(KINDS))
  t.test(`a late record is a dead letter, with ${name}`, (t) => {
    warningsOf(t)
    const run = [passing, counting(more)]
    return runSystemTest({ ...options, run }, async (test) => {
      for (const seconds of [[10, 70], [59], [300]]) await send(test, seconds)
      t.same(await valuesOf(test, Results), results)
      const [letter, ...others] = await test.records(DeadLetters)
      t.same([letter?.key, letter?.value, others], ['k', 59, []])
      t.equal(letter?.headers.get('dead-letter.reason'), 'late')
      t.equal(letter?.headers.get('dead-letter.topic'), name === 'a chain' ? 'others' : 'views')
      t.equal(letter?.headers.get('own'), name === 'a chain' ? undefined : 'header')
      t.match(letter?.headers.get('dead-letter.error'), RegExp(`time is ${DAY + 59_000}, and the`))
    })
  })

t.test('the records of a source that is 25 s behind the others are kept', (t) => {
  warningsOf(t)
  return runSystemTest(
    { ...options, run: [counting({ input: [Views, Others] })] },
    async (test) => {
      await send(test, [10, 70])
      await send(test, [20, 30, 80, 130], Others)
      t.same(await valuesOf(test, Results), ['10', '70 80'])
      t.same(await valuesOf(test, DeadLetters), [20, 30])
    },
  )
})

t.test('a late record is kept once, though its key fails after it', (t) => {
  warningsOf(t)
  let failures = 3
  const process = (_: unknown, { value }: { value: number }) => {
    if (value === 80 && failures-- > 0) throw new Error('not yet')
  }
  return runSystemTest({ ...options, run: [counting({ process })] }, async (test) => {
    await send(test, [70, 1, 2, 80, 3])
    t.same(await valuesOf(test, DeadLetters), [1, 2, 3])
  })
})

t.test('a late record waits while its dead letter cannot be written', (t) => {
  warningsOf(t)
  const compacted = jsonTopic(DeadLetters.name, 1, { 'cleanup.policy': 'compact' })
  const topics = [...options.topics, compacted]
  return runSystemTest({ ...options, topics, run: [counting()] }, async (test) => {
    await send(test, [70, 1])
    t.match(test.events[0], {
      error: { message: /is late, and its dead letter cannot be written/ },
    })
    await test.cluster.admin.deleteTopics([compacted.name])
    await test.advance('1m')
    t.same(await valuesOf(test, DeadLetters), [1])
  })
})

t.test('a flood of late records makes few events', async (t) => {
  const warnings = warningsOf(t)
  await runSystemTest({ ...options, run: [counting()] }, async (test) => {
    await send(test, [70, ...Array(5000).fill(1)])
    t.equal((await test.records(DeadLetters)).length, 5000)
    t.same(test.events, [])
  })
  await new Promise(setImmediate)
  t.ok(warnings.length <= 5, `${warnings.length} warnings`)
  t.match(warnings[0], /late records? of views-0.* keeps such records in 'counter-dead-letters'/)
})

for (const hasUnmatched of [true, false])
  t.test(
    `a partner that comes after its time, ${hasUnmatched ? 'with' : 'without'} 'unmatched'`,
    (t) => {
      warningsOf(t)
      const paid = processor('counter', {
        input: [Views, Others],
        timestamp,
        keyBy: ({ value }) => (value < 60 ? 'first' : 'second'),
        window: { within: '1m' },
        join({ key, value }, payment) {
          this.send(Results, { key, value: `${value} is paid at ${payment.value}` })
        },
        ...(hasUnmatched && {
          unmatched(this: { send(...args: unknown[]): void }, { value }: { value: number }) {
            this.send(Results, { key: 'k', value: `${value} is unpaid` })
          },
        }),
      })
      return runSystemTest({ ...options, run: [paid] }, async (test) => {
        await send(test, [0, 100])
        await send(test, [50, 90], Others)
        const first = hasUnmatched ? '0 is unpaid' : '0 is paid at 50'
        t.same(await valuesOf(test, Results), [first, '100 is paid at 90'])
        if (hasUnmatched) t.same(await valuesOf(test, DeadLetters), [50])
      })
    },
  )

t.test('a record that is late for one partner still joins the others', (t) => {
  warningsOf(t)
  const paid = processor('counter', {
    input: [Views, Others],
    timestamp,
    window: { within: '1m' },
    join({ key, value }, payment) {
      this.send(Results, { key, value: `${value} is paid at ${payment.value}` })
    },
    unmatched({ key, value }) {
      this.send(Results, { key, value: `${value} is unpaid` })
    },
  })
  return runSystemTest({ ...options, run: [paid] }, async (test) => {
    await send(test, [0, 100])
    await send(test, [50], Others)
    t.same(await valuesOf(test, Results), ['0 is unpaid', '100 is paid at 50'])
    t.same(await valuesOf(test, DeadLetters), [50])
  })
})
