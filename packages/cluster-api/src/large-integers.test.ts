// Integers beyond 2^53 in `codec.json()`, as a time in nanoseconds or a 64-bit id.
import { spawnSync } from 'node:child_process'
import { topic } from '@actorlog/client'
import { processor, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import * as v from 'valibot'
import { System } from './actors/system.ts'
import { Cluster } from './cluster/cluster.ts'
import { codec } from './schemas/codec.ts'

const DIGITS = '1767225600123456789'
const bytes = Buffer.from(
  `{"id":${DIGITS},"at":[{"ns":${DIGITS}}],"round":1700000000000000000,"n":1}`,
)
const shaped = (id: unknown, ns: unknown, round: unknown) => ({ id, at: [{ ns }], round, n: 1 })
const [exact, rounded] = [BigInt(DIGITS), Number(DIGITS)]
const HINT = /Cannot mix BigInt.*largeIntegers: 'number'/

t.test('the option chooses the type', async (t) => {
  t.strictSame(codec.json().decode(bytes), shaped(exact, exact, 1.7e18))
  const read = (largeIntegers: 'number' | 'bigint' | 'string') =>
    codec.json({ largeIntegers }).decode(bytes)
  t.strictSame(read('number'), shaped(rounded, rounded, 1.7e18))
  t.strictSame(read('bigint'), shaped(exact, exact, 1700000000000000000n))
  t.strictSame(read('string'), shaped(DIGITS, DIGITS, '1700000000000000000'))
  t.strictSame(
    codec.json(v.object({ id: v.string() }), { largeIntegers: 'string' }).decode(bytes),
    { id: DIGITS },
  )
  const decimals = Buffer.from('[9007199254740993.0,9007199254740993.5,5.0]')
  t.strictSame(codec.json({ largeIntegers: 'bigint' }).decode(decimals), [
    9007199254740993n,
    9007199254740994,
    5,
  ])
  t.throws(() => read('text' as never), { message: /'number', 'bigint' or 'string'/ })
  t.throws(() => codec.json(v.any(), { bigint: true } as never), { message: /no option 'bigint'/ })
})

t.test('without an option, a number that is not exact gets one warning', async (t) => {
  const warningsFor = (options: string, ...texts: string[]) => {
    const program = `import { codec } from ${JSON.stringify(new URL('../../actorlog/src/index.ts', import.meta.url).href)}
      for (const text of process.argv.slice(1)) codec.json(${options}).decode(Buffer.from(text))`
    const words = ['--input-type=module', '-e', program, ...texts]
    const { status, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' })
    return [status, stderr.match(/ACTORLOG_ROUNDED_INTEGER/g)?.length ?? 0]
  }
  const id = '{"id":1669859068457630200}'
  t.same(warningsFor('', id, id), [0, 1])
  t.same(warningsFor('', String(bytes), '[1700000000000000000.5]'), [0, 0])
  t.same(warningsFor("{ largeIntegers: 'number' }", id), [0, 0])
})

t.test('a schema gets a number where it expects one, unless that changes the digits', async (t) => {
  const schema = v.object({
    id: v.bigint(),
    at: v.array(v.object({ ns: v.number() })),
    round: v.number(),
    n: v.number(),
  })
  t.strictSame(codec.json(v.object({ round: v.number() })).decode(bytes), { round: 1.7e18 })
  t.throws(
    () => codec.json(schema).decode(bytes),
    /integer beyond 2\^53 in 'at.0.ns' would be rounded/,
  )
  const computing = v.pipe(
    v.any(),
    v.transform((it) => it.id / 1e6),
  )
  t.equal(codec.json(computing, { largeIntegers: 'number' }).decode(bytes), rounded / 1e6)
  t.throws(() => codec.json(v.object({ id: v.number(), n: v.string() })).decode(bytes), {
    code: 'INVALID_RECORD',
    message: /n: Invalid type/,
  })
})

t.test(
  'in a union too, an integer that the schema takes as a bigint keeps its digits',
  async (t) => {
    const coerced = v.pipe(
      v.any(),
      v.transform((it) => BigInt(it)),
    )
    for (const id of [v.bigint(), coerced])
      for (const length of [1, 100]) {
        const list = v.array(v.object({ id, ns: v.number() }))
        const schema = v.union([v.object({ list }), v.object({ other: v.string() })])
        const items = Array(length).fill(`{"id":${DIGITS},"ns":1700000000000000000}`)
        t.strictSame(codec.json(schema).decode(Buffer.from(`{"list":[${items}]}`)), {
          list: Array(length).fill({ id: exact, ns: 1.7e18 }),
        })
      }
  },
)

t.test('a handler that fails on the bigint is told of the option', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  const events = topic('events', {
    key: codec.string,
    value: codec.json<{ id: number }>(),
    partitions: 1,
  })
  await cluster.admin.createTopics(events)
  await cluster.producer().send('events', { key: 'a', value: bytes })
  const consumer = cluster.consumer({ topics: events, group: 'g' })
  await t.rejects(
    consumer.run(({ value }) => void (value.id / 1e6), { retry: { attempts: 1 } }),
    { message: HINT },
  )

  await using system = await System.start({ workers: 0, cluster })
  const failure = new Promise((resolve) => system.watch((it) => 'error' in it && resolve(it.error)))
  await system.run(
    processor('millis', { input: events, process: (_, { value }) => void (value.id / 1e6) }),
  )
  t.match(await failure, { message: HINT })

  const inStep = workflow('in-step', {
    async run() {
      const divide = () => (codec.json().decode(Buffer.from(DIGITS)) as number) / 1e6
      return await this.step('divide', divide, { retry: { attempts: 1 } })
    },
  })
  await system.run(inStep)
  const run = system.workflow(inStep, 'a')
  await run.start()
  await t.rejects(run.result(), { message: HINT })
})

t.test('so is a handler that has the bigint from a registry', async (t) => {
  // In a process of its own, since no other codec may have given a bigint.
  const program = `import { Cluster, codec, topic } from '${new URL('../../actorlog/src/index.ts', import.meta.url)}'
    const cluster = await Cluster.start({ brokers: 1, schemaRegistry: true })
    const value = codec.json({ registry: cluster.schemaRegistryUrl, schema: { type: 'object' } })
    const events = topic('events', { value, partitions: 1 })
    await cluster.admin.createTopics(events)
    await cluster.producer().send(events, { value: { id: ${DIGITS}n } })
    await cluster
      .consumer({ topics: events, group: 'g', from: 'earliest' })
      .run(({ value }) => process.exit(value.id / 1e6), { retry: { attempts: 1 } })
      .catch((error) => console.log(error.message))
    await cluster.close()`
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program])
  t.match(String(stdout), HINT, String(stderr))
})

t.test('so is a program that ends with it', async (t) => {
  const program = `import { codec } from '${import.meta.resolve('@actorlog/client')}'
    codec.json().decode(Buffer.from('${DIGITS}')) / 1e6`
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program])
  t.equal(status, 1)
  t.match(String(stderr), HINT)
})
