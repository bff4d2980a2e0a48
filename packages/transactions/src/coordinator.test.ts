// The coordinator against Kafka's tables of InitProducerId and EndTxn, and across failures of its log and its markers.
import { errorCodes, errorOf } from '@actorlog/protocol'
import t from 'tap'
import type { Markers, TransactionCall, TransactionEffect } from './call.ts'
import { TransactionCoordinator } from './coordinator.ts'
import { listTransactions } from './listing.ts'
import {
  decodeTransactionRecord,
  encodeTransactionRecord,
  type Transaction,
  type TransactionRecord,
} from './transaction.ts'
import { EPOCH_MAX } from './transitions.ts'

const orders = [{ topic: 'orders', partitions: [0, 1] }]

/** A coordinator with a log and partitions that answer immediately unless they are held. */
class World {
  readonly log: TransactionRecord[] = []
  readonly markers: Markers[] = []
  readonly replies: string[] = []
  readonly heldWrites: number[] = []
  holdsWrites = false
  holdsMarkers = false
  readonly time = { now: 0, timestamp: 1_000_000 }
  coordinator!: TransactionCoordinator<null>
  #nextId = 100
  readonly #featureLevel: number

  constructor(featureLevel = 2, stored?: Partial<Transaction>) {
    this.#featureLevel = featureLevel
    this.failOver()
    if (stored === undefined) return
    this.init()
    this.log.push({ transactionalId: 'a', transaction: { ...this.state, ...stored } })
    this.failOver()
  }

  get state(): Transaction {
    return this.coordinator.transactions.get('a') as Transaction
  }

  failOver(): void {
    this.coordinator = new TransactionCoordinator({
      timeoutMsMax: 900_000,
      idExpirationMs: 50_000,
      concurrentWaitMs: 100,
      retryMs: 20,
      featureLevel: this.#featureLevel,
    })
    for (const record of this.log) {
      const bytes = encodeTransactionRecord(record, this.#featureLevel)
      this.coordinator.replay(decodeTransactionRecord(bytes) as TransactionRecord)
    }
    this.run(this.coordinator.loaded(this.time))
  }

  /** Performs the effects; returns the replies that they led to. */
  run(effects: TransactionEffect<null>[]): string {
    const { coordinator, time } = this
    const from = this.replies.length
    for (const effect of effects) {
      if (effect.type === 'reply') {
        const { errorCode, producerId, producerEpoch } = effect.response
        this.replies.push(errorCode ? errorOf(errorCode).name : `${producerId}/${producerEpoch}`)
      } else if (effect.type === 'append') {
        this.log.push(...effect.records)
        if (this.holdsWrites) this.heldWrites.push(effect.write)
        else this.run(coordinator.written(effect.write, time))
      } else if (effect.type === 'writeMarkers') {
        this.markers.push(effect.markers)
        if (!this.holdsMarkers)
          this.run(coordinator.markersWritten('a', effect.markers.topics, time))
      } else if (effect.type === 'allocateProducerId') {
        this.run(coordinator.producerIdAllocated(this.#nextId++, time))
      }
    }
    return this.replies.slice(from).join()
  }

  pass(ms: number): string {
    this.time.now += ms
    this.time.timestamp += ms
    return this.run(this.coordinator.timerFired(this.time))
  }

  call(call: object, producerId: number, producerEpoch: number): string {
    const whole = { transactionalId: 'a', producerId, producerEpoch, ...call } as TransactionCall
    return this.run(this.coordinator.call(whole, null, this.time))
  }

  init(id = -1, epoch = -1, timeoutMs = 10_000): string {
    return this.call({ api: 'initProducerId', timeoutMs }, id, epoch)
  }

  add(id: number, epoch: number, topics = orders): string {
    return this.call({ api: 'addPartitions', topics, transactionVersion: 0 }, id, epoch)
  }

  verify(id: number, epoch: number, topics = orders): string {
    return this.call({ api: 'verifyPartitions', topics }, id, epoch)
  }

  end(id: number, epoch: number, committed: boolean, transactionVersion = 2): string {
    return this.call({ api: 'endTransaction', committed, transactionVersion }, id, epoch)
  }
}

t.test('InitProducerId bumps the epoch, and recognizes its own retry', async (t) => {
  const world = new World()
  t.equal(world.init(-1, -1, 0), 'INVALID_TRANSACTION_TIMEOUT')
  t.equal(world.init(-1, -1, 900_001), 'INVALID_TRANSACTION_TIMEOUT')
  t.equal(world.init(), '100/0')
  t.equal(world.init(), '100/1')
  t.equal(world.init(100, 0), 'PRODUCER_FENCED')
  t.equal(world.init(100, 1), '100/2')
  t.equal(world.init(100, 1), '100/2')
  t.equal(world.init(7, 2), 'PRODUCER_FENCED')
})

for (const level of [0, 2]) {
  t.test(`a new producer aborts and fences the old one, at level ${level}`, async (t) => {
    const world = new World(level, { state: 'Ongoing', topics: orders })
    t.equal(world.init(), 'CONCURRENT_TRANSACTIONS')
    t.match(world.markers, [{ producerEpoch: 1, committed: false, topics: orders }])
    t.equal(world.init(), '100/2')
    t.equal(world.add(100, 0), 'PRODUCER_FENCED')
    t.equal(world.end(100, 0, true, level), 'PRODUCER_FENCED')
    t.equal(world.add(99, 2), 'INVALID_PRODUCER_ID_MAPPING')
  })
}

t.test('EndTxn in every state', async (t) => {
  const [invalid, fenced] = ['INVALID_TXN_STATE', 'PRODUCER_FENCED']
  // Commit and abort: by the old protocol, by the new one, and by the new one with the previous epoch.
  const table = {
    Empty: [invalid, invalid, invalid, '100/6', fenced, fenced],
    Ongoing: ['100/5', '100/5', '100/6', '100/6', fenced, fenced],
    CompleteCommit: ['100/5', invalid, invalid, '100/6', '100/5', invalid],
    CompleteAbort: [invalid, '100/5', invalid, '100/6', invalid, '100/5'],
  }
  for (const [state, expected] of Object.entries(table)) {
    const answers = expected.map((_, at) => {
      const world = new World(2, {
        state: state as 'Empty',
        producerEpoch: 5,
        transactionVersion: 2,
      })
      return world.end(100, at < 4 ? 5 : 4, at % 2 === 0, at < 2 ? 0 : 2)
    })
    t.same(answers, expected, state)
  }
})

t.test(
  'a fenced producer does not get the epoch of a successor with the old protocol',
  async (t) => {
    const world = new World(2, {})
    t.equal(world.init(), '100/1')
    world.add(100, 1)
    world.end(100, 1, false, 0)
    t.equal(world.end(100, 0, false), 'PRODUCER_FENCED')
  },
)

t.test('verification', async (t) => {
  const world = new World(2, {})
  t.equal(world.verify(100, 0), 'TRANSACTION_ABORTABLE')
  world.add(100, 0)
  t.equal(world.verify(100, 0), '100/0')
  t.equal(world.verify(100, 0, [{ topic: 'orders', partitions: [2] }]), 'TRANSACTION_ABORTABLE')
  const records = world.log.length
  world.add(100, 0)
  t.equal(world.log.length, records, 'known partitions are not written again')
  world.holdsMarkers = true
  world.end(100, 0, true, 0)
  t.equal(world.verify(100, 0), 'CONCURRENT_TRANSACTIONS')
})

t.test('the next transaction waits for the markers of the last, but not for long', async (t) => {
  const world = new World(2, { state: 'Ongoing', topics: orders })
  world.holdsMarkers = true
  t.equal(world.end(100, 0, true), '100/1')
  t.equal(world.add(100, 1), '')
  t.equal(world.pass(100), 'CONCURRENT_TRANSACTIONS')
  world.add(100, 1)
  const first = [{ topic: 'orders', partitions: [0] }]
  t.equal(world.run(world.coordinator.markersWritten('a', first, world.time)), '')
  world.holdsMarkers = false
  t.equal(world.pass(20), '100/1')
  t.same(world.markers[1]?.topics, [{ topic: 'orders', partitions: [1] }])
})

t.test('a partition waits for the slow write of another one, but not for ever', async (t) => {
  const world = new World(2, {})
  world.holdsWrites = true
  const add = (index: number) => world.add(100, 0, [{ topic: 'orders', partitions: [index] }])
  const replicate = () =>
    world.run(world.coordinator.written(world.heldWrites.shift() ?? -1, world.time))
  for (const index of [0, 1, 2]) add(index)
  t.same([world.pass(200), replicate()], ['', '100/0'])
  add(3)
  t.same([world.pass(999), world.pass(1)], ['', 'CONCURRENT_TRANSACTIONS'])
  t.equal(replicate(), '100/0,100/0')
})

t.test('partitions that are added during a write share the next one', async (t) => {
  const world = new World(2, {})
  world.holdsWrites = true
  for (const index of [0, 1, 2, 3]) world.add(100, 0, [{ topic: 'orders', partitions: [index] }])
  const replicate = () =>
    world.run(world.coordinator.written(world.heldWrites.shift() ?? -1, world.time))
  t.same([replicate(), replicate()], ['100/0', '100/0,100/0,100/0'])
  t.same(world.log.at(-1)?.transaction?.topics, [{ topic: 'orders', partitions: [0, 1, 2, 3] }])
  t.same(world.heldWrites, [])
})

t.test('the record of a completed transaction waits briefly for another one', async (t) => {
  const world = new World(2, { state: 'Ongoing', topics: orders })
  const states = () => world.log.splice(0).map(({ transaction }) => transaction?.state)
  states()
  world.end(100, 0, true)
  world.pass(19)
  t.same([world.state.state, states()], ['CompleteCommit', ['PrepareCommit']])
  world.holdsWrites = true
  world.add(100, 1)
  t.same([states(), world.heldWrites.length], [['CompleteCommit', 'Ongoing'], 1])
  world.holdsWrites = false
  world.run(world.coordinator.written(world.heldWrites[0] ?? -1, world.time))
  world.end(100, 1, false)
  world.pass(20)
  t.same(states(), ['PrepareAbort', 'CompleteAbort'])
})

t.test('if that record is lost, the same markers are written again', async (t) => {
  const world = new World(2, { state: 'Ongoing', topics: orders })
  world.end(100, 0, true)
  world.failOver()
  t.same(world.markers, [world.markers[0], world.markers[0]])
  t.equal(world.end(100, 0, true), '100/1')
  world.pass(20)
  world.failOver()
  t.equal(world.markers.length, 2)
})

t.test('a new coordinator finishes what was prepared', async (t) => {
  for (const committed of [true, false]) {
    const world = new World(2, { state: 'Ongoing', topics: orders })
    world.holdsMarkers = true
    world.end(100, 0, committed)
    world.holdsMarkers = false
    world.failOver()
    t.same(world.markers[1], world.markers[0])
    t.equal(world.state.state, committed ? 'CompleteCommit' : 'CompleteAbort')
    t.equal(world.end(100, 0, committed), '100/1')
  }
})

t.test('a decision that may be in the log is written again, and cannot be reversed', async (t) => {
  for (const mayBeInLog of [true, false]) {
    const world = new World(2, { state: 'Ongoing', topics: orders })
    world.holdsWrites = true
    t.equal(world.end(100, 0, true), '')
    const why = { errorCode: errorCodes.REQUEST_TIMED_OUT, mayBeInLog }
    const effects = world.coordinator.writeFailed(world.heldWrites[0] ?? -1, why, world.time)
    t.equal(world.run(effects), 'COORDINATOR_NOT_AVAILABLE')
    t.same(world.markers, [])
    world.holdsWrites = false
    t.equal(world.end(100, 0, false) + world.pass(20), mayBeInLog ? 'INVALID_TXN_STATE' : '100/1')
    t.match(world.markers, [{ committed: mayBeInLog }])
  }
})

// Kafka 4.3.1 checks for an exhausted epoch before it looks for a retry, and answers UNKNOWN_SERVER_ERROR. A retry
// bumps nothing, so it is safe to answer it as at any other epoch.
t.test(
  'a retry gets the last epoch again, but never the one that is kept for markers',
  async (t) => {
    const world = new World(2, { producerEpoch: EPOCH_MAX - 1 })
    t.equal(world.init(100, EPOCH_MAX - 1), '100/32766')
    t.equal(world.init(100, EPOCH_MAX - 1), '100/32766')
    t.equal(world.init(100, EPOCH_MAX - 2), 'PRODUCER_FENCED')
    const beyond = new World(2, { producerEpoch: EPOCH_MAX + 1 })
    t.equal(beyond.init(100, EPOCH_MAX), 'PRODUCER_FENCED')
    t.equal(beyond.init(), '101/0')
  },
)

t.test('an exhausted epoch leads to a new producer id', async (t) => {
  const idle = new World(2, { producerEpoch: EPOCH_MAX })
  t.equal(idle.init(100, EPOCH_MAX), '101/0')
  t.equal(idle.init(100, EPOCH_MAX), '101/0')
  const busy = new World(2, { producerEpoch: EPOCH_MAX, state: 'Ongoing', topics: orders })
  busy.holdsMarkers = true
  t.equal(busy.end(100, EPOCH_MAX, true), '101/0')
  busy.holdsMarkers = false
  busy.failOver()
  t.match(busy.markers[1], { producerId: 100, producerEpoch: 32_767 })
  t.equal(busy.end(100, EPOCH_MAX, true), '101/0')
  t.equal(busy.add(101, 0), '101/0')
  for (const level of [0, 2]) {
    const fenced = new World(level, { producerEpoch: EPOCH_MAX, state: 'Ongoing', topics: orders })
    fenced.init()
    t.equal(fenced.init(), level === 0 ? '101/0' : '101/1')
  }
})

t.test('transactions time out, and idle ids expire', async (t) => {
  const world = new World(2, {})
  const check = (ms: number) => {
    world.pass(ms)
    world.run(world.coordinator.removeExpired(world.time))
    world.run(world.coordinator.abortTimedOut(world.time))
    return world.state?.state
  }
  world.add(100, 0)
  t.equal(check(10_000), 'Ongoing')
  t.equal(check(60_000), 'CompleteAbort')
  t.equal(world.end(100, 0, true), 'INVALID_TXN_STATE')
  t.equal(check(49_999), 'CompleteAbort')
  t.equal(check(1), undefined)
  world.failOver()
  t.equal(world.add(100, 1), 'INVALID_PRODUCER_ID_MAPPING')
})

t.test('waiting clients learn that the coordinator has moved', async (t) => {
  const world = new World(2, {})
  world.holdsWrites = true
  world.add(100, 0)
  world.end(100, 0, true)
  t.equal(world.run(world.coordinator.unload()), 'NOT_COORDINATOR,NOT_COORDINATOR')
  t.equal(world.init(), 'NOT_COORDINATOR')
})

t.test('lists are filtered', async (t) => {
  const { coordinator } = new World(2, { state: 'Ongoing', startTimestamp: 10 })
  const all = { states: [], producerIds: [], durationMs: -1 }
  const count = (filter: object) =>
    listTransactions(coordinator.transactions, { ...all, ...filter }, 20).length
  t.equal(count({ states: ['Ongoing'], producerIds: [100], durationMs: 9 }), 1)
  const none = [{ states: ['x'] }, { producerIds: [1] }, { durationMs: 10 }]
  t.same(none.map(count), [0, 0, 0])
})

t.test('partitions that their leaders add and verify one by one cost linear work', async (t) => {
  const workFor = (count: number): number => {
    const world = new World()
    world.init()
    world.holdsWrites = true
    const partitions = Array.from({ length: count }, (_, partition) => partition)
    const one = (partition: number) => [{ topic: 'orders', partitions: [partition] }]
    const adds = t.capture(Set.prototype, 'add', Set.prototype.add)
    for (const partition of [...partitions, 1]) world.add(100, 0, one(partition))
    for (const write of world.heldWrites) world.run(world.coordinator.written(write, world.time))
    const verified = partitions.map((partition) => world.verify(100, 0, one(partition)))
    adds.restore()
    t.same(new Set(verified), new Set(['100/0']))
    t.same(world.log.at(-1)?.transaction?.topics, [{ topic: 'orders', partitions }])
    return adds().length
  }
  const [few, many] = [workFor(40), workFor(400)]
  t.ok(many <= 12 * few, `${few} and ${many}`)
})
