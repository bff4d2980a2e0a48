// Delivery on a leader: acquisition, acknowledgements, locks, sessions, and what a new leader knows.
import { errorCodes } from '@actorlog/protocol'
import { endTransactionBatch } from '@actorlog/records'
import * as fc from 'fast-check'
import t from 'tap'
import { resetTimestamp } from './offset-reset.ts'
import { ackErrorOf, acquiredOf, KEY, type Reply, ShareWorld } from './share-world.test.kit.ts'

const [ACCEPT, RELEASE, REJECT, RENEW] = [1, 2, 3, 4]
const { INVALID_RECORD_STATE, INVALID_REQUEST, COORDINATOR_NOT_AVAILABLE } = errorCodes
const strictly = (maxRecords: number) => ({ maxRecords, shareAcquireMode: 1 })

function worldWith(batches: number[], settings: ConstructorParameters<typeof ShareWorld>[0] = {}) {
  const world = new ShareWorld(settings)
  for (const count of batches) world.produce(count)
  return world
}

t.test('members get different records: whole batches, or exactly their limit', async (t) => {
  const world = worldWith([10, 10, 10, 10])
  t.equal(world.fetch('a', { maxRecords: 11 }), '0-19#1')
  t.equal(world.fetch('b', strictly(3)), '20-22#1')
  t.equal(world.fetch('c', { batchSize: 5 }), '23-29#1 30-39#1')
  t.equal(world.fetch('a'), '')
})

t.test('only released records come again, also from a new leader', async (t) => {
  const world = worldWith([10])
  world.fetch('a')
  t.equal(
    world.acknowledge('a', [0, 1, ACCEPT], [2, 3, RELEASE], [4, 4, REJECT], [7, 9, ACCEPT]),
    0,
  )
  t.equal(world.fetch('b'), '2-3#2')
  world.state.failover()
  world.failover()
  t.equal(world.fetch('b'), '2-3#2 5-6#1')
})

t.test('one type for each offset', async (t) => {
  const world = worldWith([4])
  world.fetch('a')
  const acknowledgementBatches = [{ firstOffset: 0, lastOffset: 3, acknowledgeTypes: [1, 2, 2, 0] }]
  const partitions = [{ partitionIndex: 0, partitionMaxBytes: 0, acknowledgementBatches }]
  t.equal(world.fetch('a', { topics: [{ topicId: KEY.topicId, partitions }] }), '1-2#2')
})

t.test('invalid acknowledgements change nothing', async (t) => {
  const world = worldWith([5, 5])
  world.fetch('a', { maxRecords: 5 })
  world.fetch('b')
  t.equal(world.acknowledge('a', [0, 4, ACCEPT], [5, 5, ACCEPT]), INVALID_RECORD_STATE)
  t.equal(world.acknowledge('a', [0, 2, ACCEPT], [2, 4, ACCEPT]), INVALID_RECORD_STATE)
  t.equal(world.acknowledge('a', [3, 4, ACCEPT], [0, 1, ACCEPT]), INVALID_REQUEST)
  t.equal(world.acknowledge('a', [0, 4, 5]), INVALID_REQUEST)
  t.equal(world.acknowledge('b', [5, 10, ACCEPT]), INVALID_REQUEST)
  t.equal(ackErrorOf(world.send('a', { maxRecords: 0 }, [[0, 4, RENEW]])), INVALID_REQUEST)
  world.after(30_000)
  t.equal(world.fetch('c'), '0-9#2')
})

t.test('a lock runs out unless it is renewed', async (t) => {
  const world = worldWith([2])
  world.fetch('a')
  world.after(20_000)
  t.equal(world.acknowledge('a', [1, 1, RENEW]), 0)
  const waiting = world.send('b', { maxWaitMs: 60_000 })
  world.after(9_999)
  t.equal(acquiredOf(waiting), 'waiting')
  world.after(1)
  t.equal(acquiredOf(waiting), '0-0#2')
  t.equal(world.acknowledge('a', [0, 0, ACCEPT]), INVALID_RECORD_STATE)
  world.settings = { ...world.settings, mayRenew: false }
  t.equal(world.acknowledge('a', [1, 1, RENEW]), INVALID_RECORD_STATE)
  t.equal(world.acknowledge('a', [1, 1, ACCEPT]), 0)
})

t.test(
  'records that keep failing come in smaller parts, and are archived at the limit',
  async (t) => {
    const world = worldWith([4])
    const seen = []
    for (let turn = 0; turn < 7; turn++) {
      seen.push(world.fetch('a'))
      world.after(30_000)
    }
    t.same(seen, ['0-3#1', '0-3#2', '0-3#3', '0-1#4', '0-0#5', '1-1#5', '2-3#4'])
  },
)

t.test('the window of locks is bounded, and opens when its start is accepted', async (t) => {
  const world = worldWith([60, 60, 60], { recordLocksMax: 100 })
  t.equal(world.fetch('a'), '0-119#1')
  const waiting = world.send('b', { maxWaitMs: 500 })
  world.acknowledge('a', [1, 119, ACCEPT])
  t.equal(acquiredOf(waiting), 'waiting')
  world.acknowledge('a', [0, 0, ACCEPT])
  t.equal(acquiredOf(waiting), '120-179#1')
})

t.test(
  'an acknowledgement is confirmed only when written; after a failure the lock remains',
  async (t) => {
    const world = worldWith([3])
    world.fetch('a')
    world.holdsWrites = true
    const replies = [world.sendAcks('a', [0, 0, ACCEPT]), world.sendAcks('a', [1, 1, ACCEPT])]
    world.after(30_000)
    t.equal(world.fetch('b'), '2-2#2')
    t.same(replies.map(ackErrorOf), [undefined, undefined])
    world.endWrite(COORDINATOR_NOT_AVAILABLE)
    world.endWrite()
    t.same(replies.map(ackErrorOf), [COORDINATOR_NOT_AVAILABLE, 0])
    world.after(0)
    t.equal(world.fetch('b'), '0-0#2')
  },
)

t.test('a leader that was replaced cannot acknowledge', async (t) => {
  const world = worldWith([3])
  world.fetch('a')
  world.state.call({ api: 'read', ...KEY, leaderEpoch: 1 })
  t.equal(world.acknowledge('a', [0, 2, ACCEPT]), errorCodes.NOT_LEADER_OR_FOLLOWER)
})

t.test('a new session sees offsets that were altered while another stayed open', async (t) => {
  const world = worldWith([3])
  world.fetch('a')
  world.acknowledge('a', [0, 2, ACCEPT])
  world.state.call({ api: 'initialize', ...KEY, stateEpoch: 3, startOffset: 1 })
  t.equal(world.fetch('b'), '1-2#1')
})

t.test('closing a session or its connection releases its records', async (t) => {
  const world = worldWith([3])
  world.fetch('a')
  t.equal(ackErrorOf(world.send('a', { shareSessionEpoch: -1 }, [[0, 0, ACCEPT]])), 0)
  t.same([...world.manager.partitions], [], 'nothing is kept for a group without sessions')
  t.equal(world.fetch('bb'), '1-2#2')
  world.perform(world.manager.connectionClosed(2, world.time))
  t.equal(world.fetch('c'), '1-2#3')
})

t.test('ShareAcknowledge keeps its session open, unless its epoch is -1', async (t) => {
  const world = worldWith([3])
  world.fetch('a')
  const accept = (shareSessionEpoch: number, offset: number) => {
    const batch = { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [ACCEPT] }
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: [batch] }]
    const topics = [{ topicId: KEY.topicId, partitions }]
    const request = {
      groupId: KEY.groupId,
      memberId: 'a',
      shareSessionEpoch,
      isRenewAck: false,
      topics,
    }
    const reply: Reply = {}
    world.perform(world.manager.acknowledge(request, reply, world.time))
    return ackErrorOf(reply)
  }
  t.equal(accept(1, 0), 0)
  t.equal(world.fetch('b'), '')
  t.equal(accept(1, 1), errorCodes.INVALID_SHARE_SESSION_EPOCH)
  t.equal(accept(-1, 1), 0)
  t.equal(world.fetch('b'), '2-2#2')
  t.equal(accept(2, 2), errorCodes.SHARE_SESSION_NOT_FOUND)
})

t.test('only an error about leadership comes with the current leader', async (t) => {
  const none = { leaderId: 0, leaderEpoch: 0 }
  const leader = { leaderId: 1, leaderEpoch: 4 }
  for (const [errorCode, currentLeader] of [
    [errorCodes.NONE, none],
    [errorCodes.KAFKA_STORAGE_ERROR, none],
    [errorCodes.NOT_LEADER_OR_FOLLOWER, leader],
    [errorCodes.FENCED_LEADER_EPOCH, leader],
  ] as const) {
    const world = worldWith([1])
    world.leaderEpoch = 4
    world.readErrorCode = errorCode
    t.match(world.send('a').response?.responses, [{ partitions: [{ errorCode, currentLeader }] }])
  }
})

t.test('errors of sessions', async (t) => {
  const world = worldWith([])
  const errorOf = (...sent: Parameters<typeof world.send>) =>
    world.send(...sent).response?.errorCode
  t.equal(errorOf('x', { shareSessionEpoch: 1 }), errorCodes.SHARE_SESSION_NOT_FOUND)
  t.equal(errorOf('y', {}, [[0, 0, ACCEPT]]), INVALID_REQUEST)
  t.equal(errorOf('z', { isRenewAck: true }), INVALID_REQUEST)
  t.equal(errorOf('m'.repeat(37)), INVALID_REQUEST)
  for (const member of 'abc') world.fetch(member)
  t.equal(errorOf('a', { shareSessionEpoch: 7 }), errorCodes.INVALID_SHARE_SESSION_EPOCH)
  const fourth = world.send('d', { maxWaitMs: 100 })
  t.equal(fourth.response, undefined)
  world.after(100)
  t.equal(fourth.response?.errorCode, errorCodes.SHARE_SESSION_LIMIT_REACHED)
})

t.test('a fetch waits for records, and for minBytes until its time is up', async (t) => {
  const world = worldWith([])
  const first = world.send('a', { maxWaitMs: 500 })
  world.produce(1)
  t.equal(acquiredOf(first), '0-0#1')
  const second = world.send('a', { maxWaitMs: 500, minBytes: 200 })
  world.produce(1)
  t.equal(acquiredOf(second), 'waiting')
  world.produce(20)
  t.equal(acquiredOf(second), '1-21#1')
  const third = world.send('a', { maxWaitMs: 500, minBytes: 200 })
  world.produce(1)
  world.after(500)
  t.equal(acquiredOf(third), '22-22#1')
})

t.test('a fetch for few records does not wait if the log has its minBytes', async (t) => {
  const world = worldWith(Array.from({ length: 100 }, () => 100))
  const sizeBytes = world.batches.reduce((sum, batch) => sum + batch.length, 0)
  const send = (minBytes: number) => world.send('a', { ...strictly(1), maxWaitMs: 500, minBytes })
  t.equal(acquiredOf(send(50_000)), '0-0#1')
  t.equal(acquiredOf(send(sizeBytes)), '1-1#1')
  t.equal(acquiredOf(send(sizeBytes + 1)), 'waiting')
})

t.test('a fetch that can take nothing is answered without a wait, as in Kafka', async (t) => {
  for (const [limits, acquired] of [
    [{ maxBytes: 0 }, ''],
    [{ maxRecords: 0 }, ''],
    [{ topics: [] }, ''],
    [{ maxBytes: 1 }, '0-1#1'],
    [{ maxRecords: 1 }, '0-1#1'],
  ] as const) {
    const reply = worldWith([2, 2]).send('a', { maxWaitMs: 500, ...limits })
    t.equal(acquiredOf(reply), acquired, JSON.stringify(limits))
  }
})

t.test('the end of the log at the first fetch stays the start for the next leader', async (t) => {
  const world = worldWith([5], { autoOffsetReset: 'latest' })
  t.equal(world.fetch('a'), '')
  world.produce(2)
  world.failover()
  t.equal(world.fetch('a'), '5-6#1')
  t.equal(resetTimestamp('by_duration:P1DT2H3M4.5S', 100_000_000), 100_000_000 - 93_784_500)
})

t.test('compacted and deleted records are passed', async (t) => {
  const world = worldWith([2, 5000, 2, 2, 2])
  world.batches.splice(1, 1)
  t.equal(world.fetch('a', { maxRecords: 4 }), '0-1#1 5002-5003#1')
  world.logStart = 5005
  world.acknowledge('a', [0, 1, RELEASE])
  t.equal(world.fetch('a'), '5005-5007#1')
  t.equal(world.acknowledge('a', [5002, 5003, ACCEPT], [5005, 5007, ACCEPT]), 0)
  t.match(world.state.call({ api: 'summary', ...KEY }), {
    startOffset: 5005,
    deliveryCompleteCount: 3,
  })
})

t.test('read_committed skips aborted records; markers are acquired, as in Kafka', async (t) => {
  for (const [readCommitted, acquired] of [
    [true, '2-5#1'],
    [false, '0-5#1'],
  ] as const) {
    const world = worldWith([], { readCommitted })
    const producer = { producerId: 7, producerEpoch: 0 }
    for (const type of ['abort', 'commit'] as const) {
      world.produce(2, { ...producer, transactional: true })
      world.append(endTransactionBatch({ type, ...producer, coordinatorEpoch: 0, timestamp: 0 }))
    }
    world.aborted = [{ producerId: 7, firstOffset: 0 }]
    t.equal(world.fetch('a'), acquired)
  }
})

t.test(
  'whatever happens: one holder at a time, nothing after an accept, nothing lost',
  async (t) => {
    const step = fc.tuple(fc.nat(9), fc.constantFrom('a', 'b', 'c'), fc.integer({ min: 1, max: 7 }))
    const property = fc.property(fc.array(step, { maxLength: 80, size: 'max' }), (steps) => {
      const world = worldWith([5], { deliveryCountLimit: 1000, recordLocksMax: 12 })
      world.fetch('a', { maxRecords: 1, maxBytes: 0 })
      const holders = new Map<number, string>()
      const sent: { offset: number; reply: ReturnType<typeof world.sendAcks> }[] = []
      const accepted = () =>
        new Set(sent.filter(({ reply }) => ackErrorOf(reply) === 0).map((it) => it.offset))
      const fetch = (member: string, count: number) => {
        const ranges = world.fetch(member, { maxRecords: count, shareAcquireMode: count % 2 })
        for (const [, first, last] of ranges.matchAll(/(\d+)-(\d+)/g)) {
          for (let offset = Number(first); offset <= Number(last); offset++) {
            if (holders.has(offset) || accepted().has(offset)) throw new Error(`${offset} again`)
            holders.set(offset, member)
          }
        }
      }
      const acknowledge = (offset: number, member: string, type: number) => {
        holders.delete(offset)
        const reply = world.sendAcks(member, [offset, offset, type])
        if (type === ACCEPT) sent.push({ offset, reply })
      }
      for (const [kind, member, count] of steps) {
        world.holdsWrites = count > 3 && world.state.log.length > 1
        const own = [...holders].filter(([, holder]) => holder === member)
        const [offset] = own[count % own.length] ?? []
        if (kind <= 1) fetch(member, count)
        else if (kind === 2) world.produce(count)
        else if (kind <= 5 && offset !== undefined)
          acknowledge(offset, member, kind === 5 ? RELEASE : ACCEPT)
        else if (kind <= 7) world.endWrite(count === 1 ? COORDINATOR_NOT_AVAILABLE : 0)
        else {
          holders.clear()
          if (kind === 8) world.after(30_000)
          else world.failover()
          world.state.failover()
        }
      }
      const unconfirmed = new Set(sent.map(({ offset }) => offset))
      world.holdsWrites = false
      world.failover()
      holders.clear()
      for (fetch('a', 6); holders.size > 0; fetch('a', 6)) {
        for (const offset of [...holders.keys()]) acknowledge(offset, 'a', ACCEPT)
      }
      return new Set([...accepted(), ...unconfirmed]).size === world.logEnd
    })
    await t.resolves(fc.assert(property, { numRuns: 300 }))
  },
)
