// The share coordinator: fencing, snapshots, pruning, failed writes, and how state batches combine.
import { errorCodes } from '@actorlog/protocol'
import * as fc from 'fast-check'
import t from 'tap'
import { CoordinatorWorld, KEY } from './share-world.test.kit.ts'
import { combineBatches } from './state-batches.ts'
import { parseCoordinatorKey, type StateCall } from './state-calls.ts'

const batch = (firstOffset: number, lastOffset: number, deliveryState = 2, deliveryCount = 1) => ({
  firstOffset,
  lastOffset,
  deliveryState,
  deliveryCount,
})
const read = (leaderEpoch = 0): StateCall => ({ api: 'read', ...KEY, leaderEpoch })
const write = (startOffset: number, changes = {}): StateCall => ({
  api: 'write',
  ...KEY,
  stateEpoch: 2,
  leaderEpoch: 0,
  startOffset,
  deliveryCompleteCount: 1,
  stateBatches: [batch(startOffset + 1, startOffset + 1)],
  ...changes,
})

function initialized(): CoordinatorWorld {
  const world = new CoordinatorWorld()
  world.call({ api: 'initialize', ...KEY, stateEpoch: 2, startOffset: -1 })
  return world
}

t.test('older leaders and older state are fenced, also after a fail-over', async (t) => {
  t.equal(new CoordinatorWorld().call(read()).errorCode, errorCodes.INVALID_REQUEST)
  const world = initialized()
  t.match(world.call(read(4)), { errorCode: 0, stateEpoch: 2, startOffset: -1 })
  world.call({ api: 'initialize', ...KEY, stateEpoch: 3, startOffset: 9 })
  world.failover()
  t.equal(
    world.call(write(0, { leaderEpoch: 3, stateEpoch: 3 })).errorCode,
    errorCodes.FENCED_LEADER_EPOCH,
  )
  t.equal(world.call(write(0, { leaderEpoch: 4 })).errorCode, errorCodes.FENCED_STATE_EPOCH)
  t.equal(world.call(read(4)).startOffset, 9)
})

t.test('late duplicates do not move the start offset back', async (t) => {
  const world = initialized()
  world.call(write(10))
  world.call(write(0))
  world.call({ api: 'initialize', ...KEY, stateEpoch: 2, startOffset: -1 })
  t.match(world.call(read()), { startOffset: 10, stateBatches: { length: 1, 0: batch(11, 11) } })
})

t.test('the log is pruned up to the oldest snapshot, and still restores the state', async (t) => {
  const world = initialized()
  const idle = { ...KEY, groupId: 'idle' }
  world.call({ api: 'initialize', ...idle, stateEpoch: 2, startOffset: 7 })
  for (let start = 0; start < 5; start++) world.call(write(start))
  t.same(world.log.map(({ type }) => type[5]).join(''), 'SSUUUSU')
  world.perform(world.coordinator.prune())
  t.equal(world.logStart, 1)
  world.timestamp += 1000
  world.perform(world.coordinator.snapshotColdPartitions(world.timestamp))
  world.perform(world.coordinator.prune())
  t.equal(world.logStart, 7)
  const before = world.call(read())
  world.failover()
  t.same(world.call(read()), before)
  t.equal(world.call({ api: 'summary', ...idle }).startOffset, 7)
  t.same(
    world.coordinator.snapshotColdPartitions(world.timestamp + 5000),
    [],
    'an idle shard writes nothing',
  )
  world.partitionCount = 0
  world.perform(world.coordinator.snapshotColdPartitions(world.timestamp))
  t.same([...world.coordinator.partitions], [], 'deleted topics are forgotten')
})

t.test(
  'a failed write is undone; one that may be in the log is not revealed until it is replicated',
  async (t) => {
    const world = initialized()
    world.failure = { errorCode: errorCodes.NOT_ENOUGH_REPLICAS, isInLog: false }
    t.equal(world.call(write(5)).errorCode, errorCodes.COORDINATOR_NOT_AVAILABLE)
    t.equal(world.call(read()).startOffset, -1)
    world.failure = { errorCode: errorCodes.REQUEST_TIMED_OUT, isInLog: true }
    world.call(write(5))
    t.equal(world.call(read()).errorCode, errorCodes.COORDINATOR_NOT_AVAILABLE)
    world.failure = undefined
    t.equal(world.call(read()).startOffset, 5)
  },
)

t.test('calls that arrive during an append share the next one', async (t) => {
  const { coordinator } = initialized()
  coordinator.call(write(0), [], 0)
  t.same(
    [1, 2].flatMap((start) => coordinator.call(write(start), [], 0)),
    [],
  )
  t.match(coordinator.written(2, 0), [
    { type: 'reply' },
    { type: 'append', records: { length: 2 } },
  ])
  t.same(
    coordinator.unload().map((it) => it.type === 'reply' && it.result.errorCode),
    [16, 16],
  )
})

t.test(
  'combined batches have, for each offset, the highest count and then the highest state',
  async (t) => {
    const any = fc
      .tuple(fc.nat(30), fc.nat(8), fc.constantFrom(0, 2, 4), fc.nat(3))
      .map(([first, more, state, count]) => batch(first, first + more, state, count))
    const property = fc.property(fc.array(any), fc.nat(10), (batches, start) => {
      const combined = combineBatches(batches, start)
      const ranks = (list: typeof batches, offset: number) =>
        list
          .filter((it) => it.firstOffset <= offset && offset <= it.lastOffset)
          .map((it) => it.deliveryCount * 10 + it.deliveryState)
      return [...Array(40).keys()].every((offset) => {
        const given = offset < start ? [] : ranks(batches, offset)
        return (
          String(ranks(combined, offset)) === (given.length === 0 ? '' : String(Math.max(...given)))
        )
      })
    })
    await t.resolves(fc.assert(property, { numRuns: 300 }))
  },
)

t.test('keys of FindCoordinator', async (t) => {
  t.same(parseCoordinatorKey(`a:b:${KEY.topicId}:3`), {
    groupId: 'a:b',
    topicId: KEY.topicId,
    partition: 3,
  })
  for (const key of ['', 'a:1', `:${KEY.topicId}:1`, 'a:topic:1', `a:${KEY.topicId}:x`]) {
    t.equal(parseCoordinatorKey(key), undefined, key)
  }
})
