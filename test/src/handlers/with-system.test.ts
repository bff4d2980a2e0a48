// The registry of `withSystem`, and the errors of handlers in that of a failed test.
import assert from 'node:assert/strict'
import { codec, topic } from 'actorlog'
import { actor, entity, processor, RefusalError, workflow } from 'actorlog/actors'
import { withSystem } from 'actorlog/test'
import t from 'tap'

t.setTimeout(300_000)

const schemaOf = (type: string) => ({
  type: 'record',
  name: 'R',
  fields: [{ name: 'speed', type }],
})
const topicOf = (name: string, options: Parameters<typeof codec.avro>[0]) =>
  topic(name, { key: codec.string, value: codec.avro<{ speed: unknown }>(options), partitions: 1 })
const ONE = { key: 'car', value: { speed: 21 } }

t.test('each run has a new registry, with the rules of a real one', async (t) => {
  const body = withSystem({ topics: ['speeds'] }, async ({ cluster, records }) => {
    const send = (options: Parameters<typeof topicOf>[1], value: { speed: unknown } = ONE.value) =>
      cluster.producer().send(topicOf('speeds', options), { key: 'car', value })
    await t.rejects(send({}), { code: 'SUBJECT_NOT_FOUND' })
    await codec.avro({ schema: schemaOf('double'), subject: 'speeds-value' }).prepareEncode?.()
    await send({ registry: 'http://localhost:1' })
    await t.rejects(send({ schema: schemaOf('string') }, { speed: '' }), {
      code: 'INCOMPATIBLE_SCHEMA',
    })
    t.match(await records(topicOf('speeds', {})), [ONE])
  })
  await body()
  await body()
})

t.test('a processor with Avro gives its result under faults', async (t) => {
  const schema = schemaOf('double')
  const [input, output] = [topicOf('in', { schema }), topicOf('out', { schema })]
  const double = processor('double', {
    input,
    process(_, { key, value }) {
      this.send(output, { key, value: { speed: Number(value.speed) * 2 } })
    },
  })
  const options = { run: [double], topics: [input, output], faults: true, seeds: 1 }
  await withSystem(options, async ({ cluster, records }) => {
    await cluster.producer().send(input, ONE)
    t.match(await records(output), [{ value: { speed: 42 } }])
  })()
  t.throws(
    () => input.value.encode(ONE.value),
    { message: /not looked up yet/ },
    'its ids stay inside',
  )
})

t.test("a failed test's error has those of all kinds of handlers, each once", async (t) => {
  const throwing = (error: Error) => (): never => {
    throw error
  }
  const input = topic('in', { key: codec.string, value: codec.string, partitions: 1 })
  const plain = actor('plain', { on: { go: throwing(new Error('no fuel')) } })
  const car = entity('car', {
    partitions: 1,
    on: { go: throwing(new TypeError('no wheels')), stop: throwing(new RefusalError('no brakes')) },
  })
  const job = processor('job', { input, process: throwing(new Error('no price')) })
  const flow = workflow('flow', {
    partitions: 1,
    retry: { attempts: 100 },
    run() {
      return this.step('pay', throwing(new Error('no bank')))
    },
  })
  const body = withSystem({ run: [car, job, flow], topics: [input] }, async (test) => {
    const { system, cluster, advance } = test
    const ref = await system.spawn(plain, 'p')
    for (const cause of [
      () => ref.tell.go(),
      () => system.entity(car, 'a').tell.go(),
      () => system.entity(car, 'b').tell.stop(),
      () => cluster.producer().send(input, { key: 'k', value: '' }),
      () => system.workflow(flow, 'f').start(),
    ]) {
      await cause()
      await advance('1s')
    }
    assert.deepEqual([], ['OFFLINE'], 'nothing is offline')
  })
  const error = await body().catch((it) => it)
  t.match(error, { code: 'ERR_ASSERTION', expected: ['OFFLINE'] }, "it is still the test's own")
  const lines: string[] = error.message.split('\n')
  t.strictSame(
    lines
      .slice(lines.indexOf('Before the test failed, handlers had thrown:') + 1)
      .filter((it) => !it.startsWith('    [at ')),
    [
      "  plain/p in 'go': no fuel",
      "  car/a in 'go': no wheels",
      "  car/b in 'stop': no brakes",
      "  job/k in 'process': no price",
      "  workflow.flow/f in 'pay': no bank",
    ],
  )
  t.match(error.stack, /no wheels\n {4}\[at .*with-system\.test/)
})
