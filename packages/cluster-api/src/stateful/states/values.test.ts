// Temporal values, errors and consumed records on their ways between threads, and in what shows them.
// biome-ignore-all lint/suspicious/noExplicitAny: one loop calls every kind.
import { deepStrictEqual, notDeepStrictEqual } from 'node:assert'
import { format } from 'node:util'
import { eventually } from '@actorlog/assert/eventually'
import { codec, topic } from '@actorlog/client'
import { RefusalError } from '@actorlog/runtime/actors'
import { actor, entity, processor, workflow } from '@actorlog/stateful-system'
import t, { containing } from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { withSystem } from '../../test/with-system.ts'
import { flow, lot, plain, plainPlaces, storedPlaces } from '../fixtures/value-places.ts'
import { verdictOf } from '../fixtures/value-samples.ts'

const TIMES =
  'Instant ZonedDateTime PlainDate PlainDateTime PlainTime PlainYearMonth PlainMonthDay Duration'.split(
    ' ',
  )
const NAMES = [...TIMES, 'Map', 'RecordHeaders', 'TypeError', 'RefusalError']
const closes = Temporal.Instant.from('2027-01-08T12:00:00.123456789Z')

t.test('on worker threads', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  await using system = await System.start({ workers: 1, cluster, askTimeout: '2m' })
  const places = { ...(await plainPlaces(system)), ...(await storedPlaces(system, cluster)) }
  const refs: any[] = [await system.spawn(plain, 'other'), system.entity(lot, 'other')]
  const allEqual = NAMES.map(() => 'equal')

  await t.test('each place keeps them', async (t) => {
    for (const [name, place] of Object.entries(places))
      t.same(await Promise.all(NAMES.map(place)), allEqual, name)
  })

  await t.test('so does the field of a thrown error', async (t) => {
    for (const ref of refs) {
      const verdict = (name: string) => ref.ask.refuse(name).catch((it: any) => verdictOf(name, it))
      t.same(await Promise.all(NAMES.map(verdict)), allEqual)
    }
    for (const name of NAMES) {
      await system.workflow(flow, name).start({ way: 'thrown', name })
      t.equal(await system.workflow(flow, name).result(), 'equal', name)
    }
  })

  await t.test('a consumed record is an ordinary value', async (t) => {
    const sent = ['north', 'south'].map((tenant) => ({ value: 'bid', headers: { tenant } }))
    await cluster.admin.createTopics({ name: 'bids', partitions: 1 })
    await cluster.producer().sendAll('bids', sent)
    const read = async () => {
      await using consumer = cluster.consumer({ topics: 'bids', from: 'earliest' })
      const records = []
      for await (const record of consumer) if (records.push(record) === 2) break
      return records as any[]
    }
    const [[north, south], [again]] = [await read(), await read()]
    deepStrictEqual(north, again)
    notDeepStrictEqual(north, { ...north, headers: south.headers })
    for (const ref of refs) {
      const echo = await ref.ask.echo(north)
      deepStrictEqual(echo, north)
      t.equal(echo.headers.get('tenant'), 'north')
    }
    t.match(format(north), containing("[ 'tenant', 'north' ]"))
    t.match(JSON.stringify(structuredClone({ ...north.headers })), containing('tenant'))
  })

  await t.test('consumed bytes travel and are stored as plain ones', async (t) => {
    await cluster.admin.createTopics({ name: 'bytes', partitions: 1 })
    await cluster.producer().send('bytes', { key: 'k', value: 'v', headers: { h: 'h' } })
    await using consumer = cluster.consumer({ topics: 'bytes', from: 'earliest' })
    const { value: record } = await consumer[Symbol.asyncIterator]().next()
    const consumed = [record.key, record.value, record.headers.getAll('h')[0]]
    const expected = ['k', 'v', 'h'].map((text) => new TextEncoder().encode(text))
    const copies: Record<string, Uint8Array[]> = { clone: structuredClone(consumed) }
    const own: any = await system.spawn(plain, 'own', { worker: 0 })
    for (const [at, ref] of [...refs, own].entries()) {
      copies[`message ${at}`] = await ref.ask.echo(consumed)
      await ref.ask.take(consumed)
      copies[`state ${at}`] = await ref.ask.kept()
    }
    const keeper = processor('bytes', {
      input: topic('bytes', { key: codec.string, value: codec.bytes }),
      state: (): any => ({ kept: null }),
      process(state, { value, headers }) {
        state.kept = [record.key, value, headers.getAll('h')[0]]
      },
    })
    await using local = await System.start({ workers: 0, cluster })
    const job = await local.run(keeper)
    copies['processor'] = await eventually(async () => (await job.get('k'))?.kept)
    for (const [way, copy] of Object.entries(copies)) {
      deepStrictEqual(copy, expected)
      t.ok(
        copy.every((it) => Object.getPrototypeOf(it) === Uint8Array.prototype),
        way,
      )
    }
  })

  await t.test('an error in a message keeps its cycles, and no field refuses it', async (t) => {
    const error = Object.assign(new Error('password=hunter2'), {
      response: { status: 500, json() {}, error: {} },
      pending: Promise.resolve(),
      from: refs[0],
    })
    error.response.error = error
    const echo = await refs[0].ask.echo(error)
    t.same([echo.message, echo.response.status], ['password=hunter2', 500])
    t.same([typeof echo.response.json, typeof echo.pending], ['string', 'string'])
    t.ok(echo.response.error === echo && echo.from === refs[0])
  })
})

t.test('a workflow tolerates a failure with Promise.allSettled', async (t) => {
  const decline = () => Promise.reject(new RefusalError('declined'))
  const outage = Object.assign(new Error('refused'), { code: 'ECONNREFUSED', password: 'hunter2' })
  const notify = workflow('notify', {
    partitions: 1,
    async run() {
      const [mail] = await this.step('mail', () =>
        Promise.allSettled([Promise.reject(new TypeError('fetch failed', { cause: outage }))]),
      )
      const { cause } = Object(mail).reason
      await this.step('note', () => cause.password)
      await this.receive('go')
      return [cause, ...(await Promise.allSettled([this.step('pay', decline)]))]
    },
  })
  await withSystem({ run: [notify] }, async ({ system, restart, advance }) => {
    await system.workflow(notify, 'a').start()
    await advance('1m')
    await restart()
    await system.workflow(notify, 'a').signal('go')
    t.match(await system.workflow(notify, 'a').result(), [
      { code: 'ECONNREFUSED', password: '[redacted]' },
      { reason: { code: 'ACTOR_REFUSED', message: 'declined' } },
    ])
  })()
})

t.test(
  'states may share a Temporal value, and each gets its own error with its fields',
  async (t) => {
    const failure = Object.assign(new Error('none yet'), { code: 7 })
    const on = { read: (it: any) => [`${it.closes}`, it.failure?.code] }
    const shared = entity('shared', { partitions: 1, state: () => ({ closes }), on })
    const copied = actor('copied', {
      journal: 'j',
      constants: 'copy',
      state: () => ({ closes, failure }),
      on,
    })
    await withSystem({ run: [shared] }, async ({ system }) => {
      t.same(await system.entity(shared, 'a').ask.read(), [`${closes}`, undefined])
      t.same(await (await system.spawn(copied, 'a')).ask.read(), [`${closes}`, 7])
    })()
  },
)

t.test('a durable actor notices a Temporal value that apply has not set', async (t) => {
  const stray: any = actor('stray', {
    journal: 'j',
    state: () => ({ closes: new Temporal.Instant(0n) }),
    apply() {},
    on: { extend: (it: any) => void Object.assign(it, { closes }) },
  })
  await withSystem({}, async ({ system }) => {
    const ref: any = await system.spawn(stray, 'a')
    await t.rejects(ref.ask.extend(), /was changed outside 'apply'/)
  })()
})

t.test('this.log shows a Temporal value', async (t) => {
  const lines: string[] = []
  t.capture(console, 'log', (...values) => void lines.push(format(...values)))
  const logging = workflow('logging', {
    partitions: 1,
    async run() {
      this.log('closes', { closes })
    },
  })
  await withSystem({ run: [logging] }, async ({ system }) => {
    await system.workflow(logging, 'a').start()
    await system.workflow(logging, 'a').result()
  })()
  t.same(lines, [`closes { closes: Temporal.Instant ${closes} }`])
})
