// Processors, entities and workflows whose brokers are far away, in round trips of virtual time.
import { Client, type ClientDoors } from '@actorlog/client'
import type { Socket } from '@actorlog/ports'
import { runSystemTest } from '@actorlog/simulator/system-test'
import { entity, processor, System, workflow } from '@actorlog/streams'
import t from 'tap'

t.setTimeout(240_000)

const ROUND_TRIP_MS = 1200
const VALUE = 'x'.repeat(100)

interface Far {
  readonly system: System
  /** Beside the brokers. */
  readonly near: Client
  /** A request waits for the whole round trip before it leaves. */
  readonly link: { roundTripMs: number }
  readonly warnings: string[]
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

function far(roundTripMs: number, body: (far: Far) => Promise<void>): Promise<void> {
  const topics = ['in', 'out'].map((name) => ({ name, partitions: 1 }))
  return runSystemTest({ topics }, async ({ cluster: near }) => {
    const link = { roundTripMs }
    const doors = farDoors(near.doors, link)
    const cluster = await Client.connect(near.connection.bootstrap, { doors })
    const system = await System.start({ workers: 0, cluster, askTimeout: '2m' })
    const roundTrips = async (work: () => Promise<unknown>): Promise<number> => {
      const beganAt = doors.clock.now()
      await work()
      return Math.round((doors.clock.now() - beganAt) / link.roundTripMs)
    }
    await body({ system, near, link, warnings, roundTrips })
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
  return it.roundTrips(async () => {
    let read = 0
    const from = { topics: 'out', from: 'earliest', isolation: 'read_committed' } as const
    for await (const batch of it.near.consumer(from).batches()) {
      read += batch.records.length
      if (read === count) break
    }
  })
}

t.test('the commits of a processor grow on a slow link', (t) =>
  far(ROUND_TRIP_MS, async (it) => {
    const roundTrips = await copy(it, 10_000, () => {})
    t.ok(roundTrips <= 14, `${roundTrips} round trips`)
    t.same(it.warnings, [])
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
