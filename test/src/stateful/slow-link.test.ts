// Processors, entities and workflows whose brokers are far away, in round trips of virtual time.
import { Client, type ClientDoors, fenceAndMark, readUpTo } from '@actorlog/client'
import type { Socket } from '@actorlog/io-interfaces'
import {
  entity,
  entityFailures,
  listEntityIds,
  listWorkflowRuns,
  processor,
  StatefulSystem,
  workflow,
} from '@actorlog/stateful-system'
import { runSystemTest } from '@actorlog/with-system'
import t from 'tap'

t.setTimeout(240_000)

const ROUND_TRIP_MS = 1200
const VALUE = 'x'.repeat(100)

interface Far {
  readonly system: StatefulSystem
  /** That of the system. */
  readonly client: Client
  /** Beside the brokers. */
  readonly near: Client
  /** A request waits for the whole round trip before it leaves. */
  readonly link: { roundTripMs: number }
  readonly warnings: string[]
  /** The names of those that the system has sent. */
  readonly requests: string[]
  /** The round trips that `work` takes. */
  roundTrips(work: () => Promise<unknown>): Promise<number>
}

function farDoors(doors: ClientDoors, link: Far['link']): ClientDoors {
  const delayed = (socket: Socket): Socket => {
    const write = socket.write.bind(socket)
    const destroy = socket.destroy.bind(socket)
    const waiting: Uint8Array[] = []
    return Object.assign(socket, {
      write(parts: readonly Uint8Array[]) {
        waiting.push(Buffer.concat(parts))
        doors.timer(link.roundTripMs, () => waiting.length > 0 && write(waiting.splice(0, 1)))
      },
      destroy() {
        waiting.length = 0
        destroy()
      },
    })
  }
  const connect: ClientDoors['sockets']['connect'] = (to, events) =>
    doors.sockets.connect(to, {
      failed: (code) => events.failed(code),
      connected: (socket) => events.connected(delayed(socket)),
    })
  return { ...doors, sockets: { connect } }
}

function far(roundTripMs: number, body: (far: Far) => Promise<void>, brokers = 1): Promise<void> {
  const topics = ['in', 'out'].map((name) => ({ name, partitions: 1 }))
  return runSystemTest({ topics, brokers }, async ({ cluster: near }) => {
    const link = { roundTripMs }
    const doors = farDoors(near.doors, link)
    const requests: string[] = []
    const onRequest = (api: string): void => void requests.push(api)
    const cluster = await Client.connect(near.connection.bootstrap, { doors, onRequest })
    const system = await StatefulSystem.start({ workers: 0, cluster, askTimeout: '2m' })
    const roundTrips = async (work: () => Promise<unknown>): Promise<number> => {
      const beganAt = doors.clock.now()
      await work()
      return Math.round((doors.clock.now() - beganAt) / link.roundTripMs)
    }
    await body({ system, client: cluster, near, link, warnings, requests, roundTrips })
  })
}

const warnings: string[] = []
const { emitWarning } = process
t.beforeEach(() => {
  warnings.length = 0
  process.emitWarning = (warning: string | Error) => void warnings.push(String(warning))
})
t.afterEach(() => {
  process.emitWarning = emitWarning
})

/** Resolves when so many records are committed to `out`. */
async function outputs(near: Client, count: number): Promise<void> {
  let read = 0
  const from = { topics: 'out', from: 'earliest', isolation: 'read_committed' } as const
  for await (const batch of near.consumer(from).batches()) {
    read += batch.records.length
    if (read === count) break
  }
}

/** Resolves with the round trips from the first handled record until all are committed. */
async function copy(it: Far, count: number, handle: () => void): Promise<number> {
  const records = Array.from({ length: count }, (_, at) => ({ key: `k-${at}`, value: VALUE }))
  await it.near.producer().sendAll('in', records)
  let began = (): void => {}
  const first = new Promise<void>((resolve) => {
    began = resolve
  })
  await it.system.run(
    processor('copy', {
      input: 'in',
      process(_state, { key, value }) {
        began()
        this.send('out', { key, value })
        return handle()
      },
    }),
  )
  await first
  return it.roundTrips(() => outputs(it.near, count))
}

t.test('the commits of a processor grow on a slow link', (t) =>
  far(ROUND_TRIP_MS, async (it) => {
    const roundTrips = await copy(it, 10_000, () => {})
    t.ok(roundTrips <= 14, `${roundTrips} round trips`)
    t.same(it.warnings, [])
  }),
)

t.test('a processor looks its input up once for a backlog of ten fetches', (t) =>
  far(1, async ({ near, system, requests }) => {
    const value = 'x'.repeat(10_000)
    await near.producer().sendAll('in', new Array(1000).fill({ value }))
    await new Promise<void>((resolve, reject) => {
      const reader = processor('reader', {
        input: 'in',
        process(_state, { offset }) {
          if (offset === 200n) requests.length = 0
          if (offset === 999n) resolve()
        },
      })
      system.run(reader).catch(reject)
    })
    t.ok(requests.includes('Fetch'))
    t.equal(requests.filter((api) => api === 'Metadata').length, 0)
  }),
)

t.test('the commits of a join stay large and are not aborted', (t) =>
  far(ROUND_TRIP_MS, async (it) => {
    const { near, system } = it
    await near.admin.createTopics({ name: 'left', partitions: 1 })
    const recordsOf = (length: number) =>
      Array.from({ length }, (_, at) => ({ key: `k-${at % 1000}`, value: VALUE }))
    await near.producer().sendAll('left', recordsOf(1000))
    await near.producer().sendAll('in', recordsOf(1))
    const join = processor('join', {
      input: ['left', 'in'],
      window: { within: '1d' },
      join(_left, { key, value }) {
        this.send('out', { key, value })
      },
    })
    await system.run(join)
    await outputs(near, 1)
    await near.producer().sendBatch('in', recordsOf(30_000))
    const roundTrips = await it.roundTrips(() => outputs(near, 1 + 30_000))
    t.ok(roundTrips <= 11, `${roundTrips} round trips`)
    t.same(it.warnings, [])
  }),
)

t.test('a join does not store the records of one key and time again with each commit', (t) =>
  far(1, async ({ near, system }) => {
    await near.admin.createTopics({ name: 'left', partitions: 1 })
    const join = processor('join', {
      input: ['left', 'in'],
      window: { within: '1d' },
      join(_left, { key }) {
        this.send('out', { key, value: '' })
      },
    })
    await system.run(join)
    const [writer, timestamp] = [near.producer(), new Date(near.doors.clock.timestamp())]
    await writer.send('left', { key: 'k', value: '', timestamp })
    for (let count = 1; count <= 20; count++) {
      await writer.send('in', { key: 'k', value: VALUE, timestamp })
      await outputs(near, count)
    }
    const topic = 'join-changelog'
    const [end] = await near.admin.listOffsets([{ topic, partition: 0 }], 'latest')
    let copies = 0
    const each = ({ value }: { value: Uint8Array | null }): void => {
      copies +=
        Buffer.from(value ?? [])
          .toString('latin1')
          .split(VALUE).length - 1
    }
    await readUpTo(near, { topic, partition: 0, from: 0n, end: end?.offset ?? 0n, each })
    t.ok(copies >= 20 && copies <= 30, `${copies} copies of 20 records`)
  }),
)

t.test('a new processor commits its first output within 40 round trips', (t) =>
  far(ROUND_TRIP_MS, async (it) => {
    const roundTrips = await it.roundTrips(() => copy(it, 1, () => {}))
    t.ok(roundTrips <= 40, `${roundTrips} round trips`)
  }),
)

t.test('a take-over asks for the end of its partition while it fences', (t) =>
  far(ROUND_TRIP_MS, async ({ client, requests, roundTrips }) => {
    const places = [{ topic: 'in', partition: 0 }]
    const mark = () => fenceAndMark(client.producer({ transactionalId: 'owner' }), places)
    await mark()
    requests.length = 0
    // ListOffsets and DescribeTransactions leave beside InitProducerId.
    t.equal(await roundTrips(mark), requests.length - 2, requests.join())
    t.ok(requests.indexOf('ListOffsets') < requests.indexOf('InitProducerId'))
  }),
)

t.test('100 idle partitions of a processor cost 100 fetches a second', (t) =>
  far(1, async ({ near, system, requests }) => {
    const pause = (ms: number) => new Promise<void>((resolve) => near.doors.timer(ms, resolve))
    await near.admin.createTopics({ name: 'wide', partitions: 100 })
    await system.run(processor('idle', { input: 'wide', process() {} }))
    await pause(3000)
    requests.length = 0
    await pause(5000)
    const fetches = requests.filter((api) => api === 'Fetch').length
    t.ok(fetches >= 400 && fetches <= 500, `${fetches} fetches in 5 s`)
  }),
)

t.test('the first call to a new kind of entity is answered within the default 30 s', (t) =>
  far(ROUND_TRIP_MS, async ({ system, roundTrips }) => {
    const counter = entity('counter', { on: { one: () => 1 } })
    await system.run(counter)
    const taken = await roundTrips(() => system.entity(counter, 'c').ask.one())
    t.ok(taken * ROUND_TRIP_MS < 30_000, `${taken} round trips`)
  }),
)

t.test('a workflow without running steps closes in time', (t) =>
  far(2000, async ({ system, warnings }) => {
    const one = workflow('one', {
      run() {
        return this.step('only', () => 1)
      },
    })
    await system.run(one)
    const ref = system.workflow(one, 'run')
    await ref.start()
    t.equal(await ref.result(), 1)
    await system.close()
    t.same(warnings, [])
  }),
)

t.test('a processor keeps its pace when the link becomes slow', (t) =>
  far(1, async (it) => {
    const roundTrips = await copy(it, 1500, () => {
      it.link.roundTripMs = ROUND_TRIP_MS
    })
    t.ok(roundTrips <= 20, `${roundTrips} round trips`)
  }),
)

t.test('slow handlers go on during the commits of a slow link', (t) =>
  far(ROUND_TRIP_MS, async (it) => {
    const roundTrips = await copy(it, 600, () => new Promise((done) => setTimeout(done, 20)))
    t.ok(roundTrips <= 10 + 5, `${roundTrips} round trips, of which the handlers take 10`)
  }),
)

t.test('a processor that stays behind says why, once', (t) =>
  far(3000, async (it) => {
    await copy(it, 80_000, () => {})
    t.match(it.warnings, [/^Partition 0 of the processor 'copy' has had a backlog .* far away/])
  }),
)

t.test('a call to an entity takes less than three round trips', (t) =>
  far(ROUND_TRIP_MS, async ({ system, roundTrips }) => {
    const on = { add: (state: { count: number }) => ++state.count }
    const counter = entity('counter', { partitions: 1, state: () => ({ count: 0 }), on })
    await system.run(counter)
    const { ask } = system.entity(counter, 'c')
    await ask.add()
    const taken = await roundTrips(async () => {
      for (let count = 2; count <= 31; count++) t.equal(await ask.add(), count)
    })
    t.ok(taken < 3 * 30, `${taken} round trips`)
  }),
)

t.test('a quick step of a workflow takes one round trip', (t) =>
  far(ROUND_TRIP_MS, async ({ system, roundTrips }) => {
    const steps = workflow('steps', {
      partitions: 1,
      async run(count: number) {
        let sum = 0
        for (let at = 0; at < count; at++) sum += await this.step(`step-${at}`, () => 1)
        return sum
      },
    })
    await system.run(steps)
    const run = async (count: number): Promise<void> => {
      const ref = system.workflow(steps, `run-${count}`)
      await ref.start(count)
      t.equal(await ref.result(), count)
    }
    await run(1)
    const taken = await roundTrips(() => run(20))
    t.ok(taken <= 20 + 12, `${taken} round trips`)
  }),
)

t.test('states, ids and runs are listed in a few round trips, whatever their partitions', (t) =>
  far(
    1,
    async ({ system, near, client, link, roundTrips }) => {
      const keys = Array.from({ length: 48 }, (_, at) => `k-${at}`)
      await near.admin.createTopics({ name: 'wide', partitions: 12 })
      const state = () => ({ count: 0 })
      const counts = processor('counts', { input: 'wide', state, process: (it) => it.count++ })
      const counter = entity('counter', { partitions: 12, state, on: { add: (it) => ++it.count } })
      const one = workflow('one', { partitions: 12, run: () => 1 })
      const [job] = await Promise.all([system.run(counts), system.run(counter), system.run(one)])
      await near.producer().sendAll(
        'wide',
        keys.map((key) => ({ key, value: '' })),
      )
      await Promise.all(keys.map((id) => system.entity(counter, id).ask.add()))
      await Promise.all(keys.map((id) => system.workflow(one, id).start()))
      for (const key of keys) while ((await job.get(key)) === undefined);
      link.roundTripMs = 100
      const lists = {
        async states() {
          let count = 0
          for await (const { state } of job.states()) count += state.count
          t.equal(count, 48)
        },
        ids: async () => t.same((await listEntityIds(client, 'counter')).ids, keys.toSorted()),
        failures: async () =>
          t.same((await entityFailures.list(client, 'counter', { limit: 9 })).blocked, []),
        runs: async () => t.equal((await listWorkflowRuns(client, 'one', { limit: 9 })).total, 48),
      }
      for (const [name, list] of Object.entries(lists)) {
        const taken = await roundTrips(list)
        t.ok(taken < 20, `${name}: ${taken} round trips`)
      }
    },
    3,
  ),
)

/** `route` looks up a table that `tidy` fills. Resolves with the round trips from each order to its lookup. */
async function lookingUp({ system, near, link }: Far) {
  const { clock } = near.doors
  await near.admin.createTopics(['signups', 'customers'].map((name) => ({ name, partitions: 3 })))
  const tidy = processor('tidy', {
    input: 'signups',
    process(_state, { key, value }) {
      this.send('customers', { key, value })
    },
  })
  const waiting = new Map<string, (found: unknown) => void>()
  const route = processor('route', {
    input: 'in',
    // The checks for idle sources would count among the requests.
    idleTimeout: '1h',
    tables: { customers: { topic: 'customers', filledBy: tidy } },
    process(_state, { key, offset }) {
      waiting.get(`${offset}`)?.(this.tables.customers.get(key))
    },
  })
  await Promise.all([system.run(tidy), system.run(route)])
  const producer = near.producer()
  const signUp = (key: string) => producer.send('signups', { key, value: 'north' })
  let orders = 0
  const order = async (key: string) => {
    const sentAt = clock.now()
    const found = new Promise((resolve) => waiting.set(`${orders++}`, resolve))
    await producer.send('in', { key, value: '' })
    return { found: String(await found), taken: (clock.now() - sentAt) / link.roundTripMs }
  }
  const pause = (ms: number) => new Promise<void>((resolve) => near.doors.timer(ms, resolve))
  await signUp('ada')
  await order('ada')
  await pause(1000)
  return { signUp, order, pause }
}

t.test('a lookup costs two round trips while its filler has nothing to do', (t) =>
  far(
    100,
    async (it) => {
      const { order, pause } = await lookingUp(it)
      await order('ada')
      await pause(1000)
      it.requests.length = 0
      const { found, taken } = await order('ada')
      t.equal(found, 'north')
      t.ok(taken < 4.5, `${taken} round trips, with the record's fetch and the check of its topic`)
      const count = (api: string) => it.requests.filter((each) => each === api).length
      // The input's end and the three leaders; the input's topic, the table's, and the three replicas.
      t.same(['ListOffsets', 'Metadata', 'OffsetFetch'].map(count), [4, 5, 0])
    },
    3,
  ),
)

t.test('a stream of lookups waits for a busy filler only once', (t) =>
  far(
    100,
    async (it) => {
      const { signUp, order, pause } = await lookingUp(it)
      const orders = []
      for (let at = 0; at < 31; at++) {
        await signUp(`c-${at}`)
        orders.push(order(`c-${at}`))
        await pause(200)
      }
      const all = await Promise.all(orders)
      t.same(new Set(all.map(({ found }) => found)), new Set(['north']))
      const median = all.map(({ taken }) => taken).sort((a, b) => a - b)[15] ?? 0
      t.ok(median < 11, `${median} round trips`)
    },
    3,
  ),
)
