// Whatever the code of a stored kind or a consumer throws fails its call, and the next call is handled.

import { eventually } from '@actorlog/assert/eventually'
import { ODD_ERRORS, throwOdd } from '@actorlog/assert/odd-errors'
import { topic } from '@actorlog/client'
import { codeOf, interceptor } from '@actorlog/runtime/actors'
import { actor, entity, processor, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'
import { RecordingSdk } from '../fixtures/recording-sdk.ts'

const NAMES = Object.keys(ODD_ERRORS)
const outcomeOf = (asked: Promise<unknown>) => asked.then(() => 'resolved', codeOf)
const on = {
  ping: () => 'answers',
  now: (_: unknown, name: string) => throwOdd(name),
  later: (_: unknown, name: string) => Promise.resolve(name).then(throwOdd),
  intercepted: (_: unknown, _name: string) => 'answers',
  result: (_: unknown, name: string) => ({
    get field() {
      return throwOdd(name)
    },
  }),
}
const odd = interceptor('odd', {
  around: (call, next) => (call.message === 'intercepted' ? throwOdd(`${call.args[0]}`) : next()),
})

const warnings = t.capture(process, 'emitWarning')
// Spans read the errors too.
const sdk = new RecordingSdk()
t.teardown(() => sdk.unregister())
await using cluster = await Cluster.start()
await using system = await System.start({ workers: 0, cluster, interceptors: [odd] })

async function deadLetterKeys(topics: string): Promise<string[]> {
  const keys: string[] = []
  for await (const { key, headers } of cluster.consumer({ topics, from: 'earliest' })) {
    if (headers.get('dead-letter.error') !== undefined) keys.push(`${key}`)
    if (keys.length === NAMES.length) break
  }
  return keys.sort()
}

await t.test('a durable actor and an entity', async (t) => {
  const state = () => ({})
  const kind = entity('odd', { partitions: 1, retry: { attempts: 1 }, state, on })
  await system.run(kind)
  const durable = await system.spawn(actor('journaled', { journal: 'odd', state, on }), 'a')
  for (const name of NAMES) {
    const ref = system.entity(kind, name)
    for (const { ask } of [durable, ref]) {
      for (const way of ['now', 'later', 'intercepted'] as const)
        t.equal(await outcomeOf(ask[way](name)), 'ACTOR_FAILED', `${way}: ${name}`)
      t.match(await outcomeOf(ask.result(name)), /^ACTOR_(FAILED|NOT_ENCODABLE)$/, name)
      t.equal(await ask.ping(), 'answers')
    }
    await ref.tell.now(name)
  }
  t.same(await deadLetterKeys('entity.odd.dead-letters'), NAMES.toSorted())
})

await t.test("a workflow's step, handler, condition and function", async (t) => {
  const flow = workflow('odd-flow', {
    partitions: 1,
    async run(name: string) {
      this.on('update', () => throwOdd(name))
      const retry = { attempts: 2, backoff: 1, if: () => throwOdd(name) }
      const failed = () => 'failed'
      const step = await this.step('step', () => throwOdd(name), { retry }).catch(failed)
      const condition = await this.condition('test', () => throwOdd(name)).catch(failed)
      await this.receive('end')
      if (step === 'failed' && condition === 'failed') throwOdd(name)
    },
  })
  await system.run(flow)
  const attempt = async (name: string) => {
    const run = system.workflow(flow, name)
    await run.start(name)
    t.equal(await outcomeOf(run.ask('update')), 'ACTOR_FAILED', name)
    await run.signal('end')
    t.equal(await outcomeOf(run.result()), 'ACTOR_FAILED', name)
  }
  await Promise.all(NAMES.map(attempt))
})

await t.test('a processor, consumer.run and a codec', async (t) => {
  const input = topic('names', { key: codec.string, value: codec.string, partitions: 1 })
  const producer = cluster.producer()
  for (const name of NAMES) await producer.send(input, { key: name, value: name })
  await system.run(
    processor('odd-count', {
      input,
      retry: { attempts: 1 },
      process: (_, { value }) => throwOdd(`${value}`),
    }),
  )
  t.same(await deadLetterKeys('odd-count-dead-letters'), NAMES.toSorted())

  const throwing = {
    name: 'odd',
    encode: throwOdd,
    decode: (bytes: Uint8Array) => throwOdd(`${Buffer.from(bytes)}`),
  }
  const undecodable = topic('names', { key: codec.string, value: throwing })
  for (const [at, topics] of [input, undecodable].entries()) {
    const consumer = cluster.consumer({ topics, from: 'earliest' })
    const running = consumer.run(({ value }) => throwOdd(`${value}`), { deadLetter: `dead-${at}` })
    t.same(await deadLetterKeys(`dead-${at}`), NAMES.toSorted())
    await Promise.all([consumer.close(), running])
  }
  for (const value of NAMES)
    t.equal(
      await outcomeOf(producer.send(undecodable, { key: 'a', value })),
      'INVALID_RECORD',
      value,
    )
})

await t.test('each dead letter of the entity has its warning', async (t) => {
  const count = () =>
    warnings.calls.filter(({ args }) => /to odd\/.* is a dead letter/.test(`${args[0]}`)).length
  await eventually(() => count() >= NAMES.length)
  t.equal(count(), NAMES.length)
})

await t.test("withSystem adds it to a failed test, and passes on the test's own", async (t) => {
  const kind = entity('tested', { partitions: 1, retry: { attempts: 1 }, on })
  const failing = withSystem({ run: [kind] }, async ({ system }) => {
    for (const name of NAMES)
      t.equal(await outcomeOf(system.entity(kind, 'a').ask.now(name)), 'ACTOR_FAILED')
    throw new Error('wrong')
  })
  await t.rejects(failing(), { message: /^wrong\nBefore the test failed, handlers had thrown/ })
  for (const name of NAMES) {
    const thrown = ODD_ERRORS[name]?.()
    const passedOn = withSystem({}, () => Promise.reject(thrown))()
    t.ok(
      await passedOn.then(
        () => false,
        (error) => error === thrown,
      ),
      name,
    )
  }
})
