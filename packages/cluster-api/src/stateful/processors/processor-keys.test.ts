// Keys that cannot meet are reported once, with their cure, and keys that meet are not. In virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { searchSize } from '@actorlog/assert/long-tests'
import { type Codec, topic } from '@actorlog/client'
import { processor } from '@actorlog/stateful-system'
import t, { containing } from 'tap'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'
import { Processing, until } from '../fixtures/processing.ts'
import { randomOf } from '../fixtures/random.ts'
import { mixed } from '../fixtures/two-inputs.ts'
import { warningsOf } from '../fixtures/warnings.ts'

t.setTimeout(600_000)

const CONFLICT = /^Equal keys do not meet/
const FIRST_SEED = Number(process.env['FIRST_SEED'] ?? 1)

function crc32(key: string): number {
  let crc = -1
  for (const byte of Buffer.from(key)) {
    crc ^= byte
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0)
  }
  return ~crc >>> 0
}

const fnv1a = (key: string) =>
  Buffer.from(key).reduce((hash, byte) => Math.imul(hash ^ byte, 16777619), 0x811c9dc5 | 0)
const javaHash = (key: string) => Buffer.from(key).reduce((sum, it) => (sum * 31 + it) >>> 0, 0)

/** Undefined leaves the choice to the producer. */
const PLACEMENTS: Record<string, (key: string, count: number, at: number) => number | undefined> = {
  murmur2: () => undefined,
  crc32: (key, count) => crc32(key) % count,
  fnv1a: (key, count) => Math.abs(fnv1a(key)) % count,
  custom: (key, count) => javaHash(key) % count,
  'partition 0': () => 0,
  'round robin': (_, count, at) => at % count,
}

const joining = (input: readonly [object | string, object | string], more: object = {}) =>
  processor('paid', {
    input: input as [string, string],
    window: { within: '1h' },
    join() {
      this.send('pairs', { value: '' })
    },
    ...more,
  })

interface Placed {
  readonly placements: readonly [string, string]
  readonly keys: readonly [readonly string[], readonly string[]]
  readonly partitions: number
  readonly processes?: number
  readonly pauseMs?: number
}

/** The warnings, and by the test's own account the keys that lie in different partitions of the two inputs. */
async function placed({ placements, keys, partitions, processes = 1, pauseMs = 0 }: Placed) {
  const names = ['orders', 'payments'] as const
  const topics = [...names, 'pairs'].map((name) => ({ name, partitions }))
  const apart = new Map<string, string>()
  const run = withSystem({ run: [joining(names)], topics, processes }, async (test) => {
    for (const side of [1, 0] as const) {
      const records = keys[side].map((key, at) => {
        const partition = PLACEMENTS[placements[side]]?.(key, partitions, at)
        return { key, value: '', ...(partition !== undefined && { partition }) }
      })
      await test.cluster.producer().sendBatch(names[side], records)
      await sleep(pauseMs)
    }
    await sleep(3000 + pauseMs)
    const [orders, payments] = [await test.records('orders'), await test.records('payments')]
    for (const { key, partition } of orders)
      for (const other of payments)
        if (other.key === key && other.partition !== partition)
          apart.set(`${key}`, `${partition} ${other.partition}`)
  })
  return { warnings: await warningsOf(CONFLICT, run), apart }
}

const ids = (count: number, from = 0) => Array.from({ length: count }, (_, at) => `o-${from + at}`)

t.test('generated inputs get a warning exactly if a key lies in two partitions', async (t) => {
  const names = Object.keys(PLACEMENTS)
  const seen = new Set<boolean>()
  for (let seed = FIRST_SEED; seed < FIRST_SEED + searchSize(16, 200); seed++) {
    const random = randomOf(seed)
    const first = names[random(names.length)] ?? ''
    const placements = [
      first,
      random(3) === 0 ? first : (names[random(names.length)] ?? ''),
    ] as const
    const keys = ids([1, 3, 40, 200][random(4)] ?? 0, random(1000))
    const [partitions, processes] = [2 + random(5), 1 + random(3)]
    const { warnings, apart } = await placed({
      placements,
      keys: [keys, keys],
      partitions,
      processes,
    })
    const what = `seed ${seed}: ${placements}, ${keys.length} keys, ${partitions} partitions`
    seen.add(apart.size > 0)
    t.equal(warnings.length > 0, apart.size > 0, what)
    t.ok(warnings.length <= processes, 'each process warns once')
    for (const warning of warnings) {
      const [, key = '', a, b] =
        /`(.*?)` is in partition (\d) of 'orders', but in partition (\d) of 'payments'/.exec(
          warning,
        ) ?? []
      t.equal(`${a} ${b}`, apart.get(key), warning)
    }
  }
  t.equal(seen.size, 2, 'both outcomes occur')
})

t.test('the warning names both partitioners and the cure', async (t) => {
  const keys = [ids(60), ids(60)] as const
  const { warnings } = await placed({ placements: ['fnv1a', 'crc32'], keys, partitions: 3 })
  t.match(warnings, [
    /'paid'.*'orders' are placed by FNV-1a.*'payments' are placed by CRC32.*keyBy/,
  ])
})

t.test('String() is no cure for keys that are objects', async (t) => {
  const objects = ids(20).map((id) => JSON.stringify({ id }))
  const keys = [objects, objects] as const
  const { warnings } = await placed({ placements: ['murmur2', 'crc32'], keys, partitions: 3 })
  t.match(warnings, [/or add a 'keyBy' that returns a different string for each key/])
})

t.test('partitioners are told apart before any key is in both inputs', async (t) => {
  const keys = [ids(60), ids(60, 100)] as const
  const other = await placed({ placements: ['murmur2', 'custom'], keys, partitions: 3 })
  t.match(other.warnings, [
    /would be in partition \d of 'orders', but is in partition \d of 'payments'/,
  ])
  for (const same of ['crc32', 'fnv1a', 'custom'])
    t.same((await placed({ placements: [same, same], keys, partitions: 3 })).warnings, [], same)
})

t.test('a partner that comes much later, to another process, is found', async (t) => {
  const given = { keys: [ids(3), ids(3)], partitions: 4, processes: 4, pauseMs: 30_000 } as const
  const { warnings, apart } = await placed({ placements: ['murmur2', 'partition 0'], ...given })
  t.same([apart.size > 0, warnings.length], [true, 1])
})

t.test('a producer that changes its partitioner is found, and keyBy cures that', async (t) => {
  const names = ['orders', 'payments'] as const
  const topics = [...names, 'pairs'].map((name) => ({ name, partitions: 4 }))
  const byCrc32 = (key: string) => ({ key, value: '', partition: crc32(key) % 4 })
  const keyBy = (record: { key: unknown }) => String(record.key)
  for (const more of [{}, { keyBy }]) {
    let pairs = 0
    const run = withSystem({ run: [joining(names, more)], topics }, async (test) => {
      const producer = test.cluster.producer()
      for (const name of names) await producer.sendBatch(name, ids(50).map(byCrc32))
      await sleep(60_000)
      await producer.sendBatch('orders', ids(50, 50).map(byCrc32))
      await producer.sendBatch(
        'payments',
        ids(50, 50).map((key) => ({ key, value: '' })),
      )
      await sleep(3000)
      pairs = (await test.records('pairs')).length
    })
    const warnings = await warningsOf(CONFLICT, run)
    t.same([warnings.length, pairs === 100], 'keyBy' in more ? [0, true] : [1, false])
  }
})

const int32: Codec<number> = {
  name: 'int32',
  encode: (value) => Uint8Array.of(0, 0, value >> 8, value),
  decode: (bytes) => Buffer.from(bytes ?? []).readInt32BE(),
}
type Keys = readonly [Codec<never, unknown>, (id: number) => unknown]
const KEYS = {
  text: [codec.string, String],
  raw: [codec.raw, String],
  'JSON string': [codec.json(), String],
  'JSON number': [codec.json(), Number],
  'JSON bigint': [codec.json(), BigInt],
  int32: [int32, Number],
  'JSON { a, b }': [codec.json(), (a) => ({ a, b: 0 })],
  'JSON { b, a }': [codec.json(), (a) => ({ b: 0, a })],
} satisfies Record<string, Keys>
const topicOf = (name: string, [key]: Keys, partitions = 3) =>
  topic(name, { key: key as Codec<unknown>, value: codec.string, partitions })

for (const [left, right, count, shift] of [
  ['text', 'JSON string', 1, 0],
  ['JSON number', 'JSON string', 1, 0],
  ['raw', 'JSON string', 1, 0],
  ['int32', 'text', 1, 0],
  ['JSON { a, b }', 'JSON { b, a }', 1, 0],
  ['int32', 'JSON number', 20, 100],
  ['text', 'JSON number', 20, 0],
  ['JSON bigint', 'JSON number', 20, 0],
  ['JSON string', 'JSON string', 20, 0],
  ['int32', 'int32', 20, 0],
] as const)
  t.test(`${count} keys as ${left} and as ${right} are reported unless they meet`, async (t) => {
    const inputs = [topicOf('orders', KEYS[left]), topicOf('payments', KEYS[right])] as const
    let pairs = 0
    const options = { run: [joining(inputs)], topics: [...inputs, 'pairs'], processes: 2 }
    const run = withSystem(options, async ({ cluster, records }) => {
      for (let id = 42; id < 42 + count; id++) {
        await cluster.producer().send(inputs[0], { key: KEYS[left][1](id), value: '' })
        await cluster.producer().send(inputs[1], { key: KEYS[right][1](id + shift), value: '' })
      }
      await sleep(3000)
      pairs = (await records('pairs')).length
    })
    const warnings = await warningsOf(CONFLICT, run)
    t.equal(warnings.length > 0, pairs === 0)
    for (const warning of warnings) t.match(warning, /'orders'.*'payments'.*same codec/)
  })

for (const [name, other, isReported] of [
  ['digits', (key: unknown) => String(key), true],
  ['numbers', (key: unknown) => Number(key), false],
  ["numbers and 'unknown'", (key: unknown) => (Number(key) % 2 ? Number(key) : 'unknown'), false],
] as const)
  t.test(`new keys that are numbers in one input, and ${name} in the other`, async (t) => {
    const inputs = [topicOf('orders', KEYS.text), topicOf('payments', KEYS.text)] as const
    const keyBy = (it: { topic: string; key: string }) =>
      it.topic === 'orders' ? Number(it.key) : other(it.key)
    const options = {
      run: [joining(inputs, { keyBy })],
      topics: [...inputs, 'pairs'],
      processes: 3,
    }
    const run = withSystem(options, async ({ cluster, records }) => {
      // Each input's records begin in a process of their own.
      for (const [partition, input] of inputs.entries())
        for (let id = 0; id < 12; id++)
          await cluster.producer().send(input, { key: `${id}`, value: '', partition })
      await records('pairs')
    })
    const warnings = await warningsOf(CONFLICT, run)
    t.equal(warnings.length > 0, isReported)
    for (const warning of warnings)
      t.match(
        warning,
        /number \d+ for a record of 'orders', but the string "\d+" .*'payments'.*String\(/,
      )
  })

t.test('the threads of a system give one warning together', async (t) => {
  const processing = await Processing.start()
  t.teardown(() => processing.cluster.close())
  const warnings = await warningsOf(CONFLICT, async () => {
    for (const { name } of [
      await processing.topic('numbers', 4),
      await processing.topic('digits', 4),
    ])
      await processing.producer.sendBatch(
        name,
        ids(40).map((id) => ({ key: id.slice(2), value: '' })),
      )
    await using system = await processing.system({ workers: 2 })
    const job = await system.run(mixed)
    for (let id = 0; id < 40; id++)
      await until(async () => (await job.get(id)) && (await job.get(`${id}`)))
  })
  t.match(warnings, [containing("the processor 'mixed'")])
})

for (const [written, declared, lookedUp, isFound] of [
  ['JSON number', 'JSON number', '42', false],
  ['JSON string', 'JSON string', 42, false],
  ['JSON string', 'JSON string', 42n, false],
  ['text', 'raw', 42, false],
  ['JSON string', 'text', '42', false],
  ['text', 'JSON string', '42', false],
  ['JSON string', 'JSON string', Buffer.from('42'), false],
  ['JSON number', 'JSON number', 42n, true],
  ['text', 'text', '42', true],
  ['int32', 'int32', 42, true],
] as const)
  t.test(
    `a table of ${written} keys, read as ${declared}, with a ${typeof lookedUp}`,
    async (t) => {
      const users = topicOf('users', KEYS[declared])
      const found: boolean[] = []
      const lookup = processor('lookup', {
        input: 'visits',
        tables: { users },
        process() {
          found.push(this.tables.users.get(lookedUp) !== undefined)
          this.tables.users.get(KEYS[declared][1](7))
        },
      })
      const topics = [users, { name: 'visits', partitions: 3 }]
      const run = withSystem({ run: [lookup], topics }, async ({ cluster, advance }) => {
        const producer = cluster.producer()
        await producer.send(topicOf('users', KEYS[written]), {
          key: KEYS[written][1](42),
          value: '',
        })
        for (const partition of [0, 1, 2]) await producer.send('visits', { value: '', partition })
        await advance(0)
      })
      const warnings = await warningsOf(/has no key/, run)
      t.same(found, [isFound, isFound, isFound])
      t.match(
        warnings,
        isFound ? [] : [/^The table 'users' of the processor 'lookup'.*42.*String\(key\)/],
      )
    },
  )
