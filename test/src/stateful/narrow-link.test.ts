// Processors, entities and workflows with a backlog behind a link of little bandwidth, in virtual time.
import { Client, type ClientDoors } from '@actorlog/client'
import type { Socket } from '@actorlog/io-interfaces'
import { entity, processor, StatefulSystem, workflow } from '@actorlog/stateful-system'
import { runSystemTest } from '@actorlog/with-system'
import t from 'tap'

t.setTimeout(240_000)

const VALUE = 'x'.repeat(10_000)
const FETCH = 1
const PACKET_BYTES = 1500
const NARROW = { bytesPerMs: 100, delayMs: 0 }
const WAITS_FOR_INPUT = /has waited for its input .* little bandwidth.*'batchBytes'/

/** The responses of all connections share one queue. */
interface Link {
  bytesPerMs: number
  delayMs: number
  /** How long the broker takes for the nth fetch, as with a slow disk. */
  fetchMs?: (count: number) => number
  /** Each connection has a queue of its own instead, and an equal share of the bandwidth, as with TCP. */
  isFair?: boolean
}

interface Stage {
  readonly system: StatefulSystem
  /** Beside the brokers. */
  readonly near: Client
  /** Resolves with the seconds until `isDone`, or with `limit`. */
  seconds(limit: number, isDone: () => boolean): Promise<number>
}

function doorsBehind(doors: ClientDoors, link: Link): ClientDoors {
  let [freeAt, fetches] = [0, 0]
  /** Each passes one packet of a connection, and returns whether another waits. */
  const turns: (() => boolean)[] = []
  const nextTurn = (): void => {
    doors.timer(PACKET_BYTES / link.bytesPerMs, () => {
      const [turn] = turns
      if (turn?.()) turns.push(turn)
      if (turns.shift() && turns.length > 0) nextTurn()
    })
  }
  const queued = (socket: Socket): Socket => {
    const start = socket.start.bind(socket)
    const memory = new Uint8Array(65_536)
    const waiting: Uint8Array[] = []
    let isClosed = false
    const startQueued: Socket['start'] = (receiver, events) => {
      const pass = (): void => {
        for (let bytes = waiting.shift(); bytes?.length && !isClosed;) {
          const buffer = receiver.buffer()
          const part = bytes.subarray(0, buffer.length)
          buffer.set(part)
          bytes = bytes.subarray(part.length)
          receiver.received(part.length)
        }
      }
      const received = (length: number): void => {
        if (link.isFair) {
          const wasIdle = waiting.length === 0
          for (let at = 0; at < length; at += PACKET_BYTES)
            waiting.push(memory.slice(at, Math.min(length, at + PACKET_BYTES)))
          const turn = (): boolean => {
            pass()
            return waiting.length > 0 && !isClosed
          }
          if (wasIdle && turns.push(turn) === 1) nextTurn()
          return
        }
        const now = doors.clock.now()
        waiting.push(memory.slice(0, length))
        freeAt = Math.max(freeAt, now) + length / link.bytesPerMs
        doors.timer(freeAt - now + link.delayMs, pass)
      }
      const closed = (code?: string): void => {
        isClosed = true
        events.closed(code)
      }
      start({ buffer: () => memory, received }, { drained: () => events.drained(), closed })
    }
    const write = socket.write.bind(socket)
    const writeLate: Socket['write'] = (parts) => {
      const request = Buffer.concat(parts)
      if (link.fetchMs === undefined || request.readInt16BE(4) !== FETCH) return write(parts)
      doors.timer(link.fetchMs(++fetches), () => isClosed || write([request]))
    }
    return Object.assign(socket, { start: startQueued, write: writeLate })
  }
  const connect: ClientDoors['sockets']['connect'] = (to, events) =>
    doors.sockets.connect(to, {
      failed: (code) => events.failed(code),
      connected: (socket) => events.connected(queued(socket)),
    })
  return { ...doors, sockets: { connect } }
}

function behind(link: Link, partitions: number, body: (it: Stage) => Promise<void>): Promise<void> {
  return runSystemTest({ topics: [{ name: 'in', partitions }] }, async ({ cluster: near }) => {
    const doors = doorsBehind(near.doors, link)
    const cluster = await Client.connect(near.connection.bootstrap, { doors })
    const system = await StatefulSystem.start({ workers: 0, cluster })
    const seconds = async (limit: number, isDone: () => boolean): Promise<number> => {
      let passed = 0
      for (; passed < limit && !isDone(); passed++)
        await new Promise<void>((resolve) => doors.timer(1000, resolve))
      return passed
    }
    await body({ system, near, seconds })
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

/** Resolves with the seconds that a processor takes for so many records of 10 kB. */
async function read(it: Stage, count: number, each = (_seen: number): void => {}): Promise<number> {
  const records = Array.from({ length: count }, (_, at) => ({ key: `k-${at}`, value: VALUE }))
  await it.near.producer().sendAll('in', records)
  const seen = new Set<string>()
  const process = (_state: unknown, { key }: { key: unknown }): void =>
    each(seen.add(String(key)).size)
  await it.system.run(processor('reader', { input: 'in', process }))
  return it.seconds(400, () => seen.size === count)
}

// The link needs 100 s for 1,000 records, and 10 s for the first fetch of each partition, which may be in vain.
for (const partitions of [1, 8]) {
  t.test(`a processor reads ${partitions} partitions at 100 kB/s, and says why it is slow`, (t) =>
    behind(NARROW, partitions, async (it) => {
      const seconds = await read(it, 1000)
      t.ok(seconds <= 200, `${seconds} s`)
      t.match(
        warnings.filter((text) => text.includes('its input')),
        [WAITS_FOR_INPUT],
      )
    }),
  )
}

t.test('so it does on a link that its connections share fairly', (t) =>
  behind({ ...NARROW, isFair: true }, 8, async (it) => {
    const seconds = await read(it, 1000)
    t.ok(seconds <= 250, `${seconds} s`)
    t.match(warnings.join(), WAITS_FOR_INPUT)
  }),
)

for (const [partitions, rate] of [
  [8, 100_000],
  [6, 50_000],
] as const) {
  t.test(`${partitions} partitions under one quota abort no transaction`, (t) =>
    behind({ bytesPerMs: Number.POSITIVE_INFINITY, delayMs: 6 }, partitions, async (it) => {
      const { near, system } = it
      const records = Array.from({ length: 1000 }, (_, at) => ({ key: `k-${at}`, value: '' }))
      await near.producer().sendAll('in', records)
      await near.admin.alterQuotas({ clientId: null }, { producer_byte_rate: rate })
      const keys: string[] = []
      await system.run(
        processor('copy', {
          input: 'in',
          process(_, { key }) {
            keys.push(String(key))
            this.send('out', { key, value: VALUE })
          },
        }),
      )
      await it.seconds(400, () => new Set(keys).size === records.length)
      t.equal(keys.length, records.length, 'each record is handled once')
      t.notMatch(warnings.join(), /far away/)
    }),
  )
}

t.test('a processor that cannot get past a batch says why', (t) =>
  behind(NARROW, 1, async ({ near, system, seconds }) => {
    const producer = near.producer({ batchBytes: 1_000_000 })
    await producer.sendAll('in', new Array(1000).fill({ value: VALUE }))
    await system.run(processor('reader', { input: 'in', process() {} }))
    // Its commits wait behind those batches, and may be reported first.
    const ofInput = (): string[] => warnings.filter((text) => text.includes('its input'))
    await seconds(90, () => ofInput().length > 0)
    t.match(ofInput(), [WAITS_FOR_INPUT])
  }),
)

t.test('entities work off their inbox at 100 kB/s', (t) =>
  behind(NARROW, 1, async ({ near, system, seconds }) => {
    const seen = new Set<number>()
    const on = { take: (_state: unknown, at: number, _text: string) => void seen.add(at) }
    const sink = entity('sink', { on })
    const caller = await StatefulSystem.start({ workers: 0, cluster: near })
    await Promise.all(
      Array.from({ length: 1000 }, (_, at) => caller.entity(sink, `e-${at}`).tell.take(at, VALUE)),
    )
    await system.run(sink)
    const taken = await seconds(400, () => seen.size === 1000)
    t.ok(taken <= 200, `${taken} s`)
  }),
)

t.test('workflows are restored and go on at 100 kB/s', (t) =>
  behind(NARROW, 1, async ({ near, system, seconds }) => {
    const seen = new Set<number>()
    const waiter = workflow('waiter', {
      async run({ at }: { at: number; text: string }) {
        await this.sleep('pause', '1m')
        await this.step('note', () => void seen.add(at))
      },
    })
    const former = await StatefulSystem.start({ workers: 0, cluster: near })
    const running = await former.run(waiter)
    await Promise.all(
      Array.from({ length: 1000 }, (_, at) =>
        former.workflow(waiter, `run-${at}`).start({ at, text: VALUE }),
      ),
    )
    await running.close()
    await system.run(waiter)
    const taken = await seconds(400, () => seen.size === 1000)
    t.ok(taken <= 300, `${taken} s`)
  }),
)

t.test('fetches grow again when the link becomes wide', (t) => {
  const link = { bytesPerMs: 100, delayMs: 500 }
  return behind(link, 8, async (it) => {
    let widenedAt = 0
    const { clock } = it.near.doors
    await read(it, 4000, (seen) => {
      if (seen !== 400) return
      link.bytesPerMs = Number.POSITIVE_INFINITY
      widenedAt = clock.now()
    })
    // One batch at a time would take 150 s.
    const seconds = (clock.now() - widenedAt) / 1000
    t.ok(widenedAt > 0 && seconds <= 20, `${seconds} s`)
  })
})

// No other response waits for such a fetch, so a smaller fetch would only get less in the same time.
for (const [name, fetchMs, limit] of [
  ['takes 4 s for each fetch', () => 4000, 21 * 4 + 4],
  ['stalls once, and then takes 1.5 s', (count: number) => (count === 2 ? 8000 : 1500), 45],
] as const) {
  t.test(`fetches stay large if a broker ${name}`, (t) =>
    behind({ bytesPerMs: Number.POSITIVE_INFINITY, delayMs: 0, fetchMs }, 1, async (it) => {
      const seconds = await read(it, 2000)
      t.ok(seconds <= limit, `${seconds} s for 20 fetches`)
      t.notMatch(warnings.join(), WAITS_FOR_INPUT)
    }),
  )
}

t.test('fetches stay large when a wide link becomes long', (t) => {
  const link = { bytesPerMs: Number.POSITIVE_INFINITY, delayMs: 0 }
  return behind(link, 1, async (it) => {
    const seconds = await read(it, 2000, () => {
      link.delayMs = 4000
    })
    t.ok(seconds <= 21 * 4, `${seconds} s for 20 fetches`)
    t.notMatch(warnings.join(), WAITS_FOR_INPUT)
  })
})
