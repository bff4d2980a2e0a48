// Offsets in transactions on a live shard: they follow the order of the log, also when writes fail or time out.
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { txnOffsetCommitRefused } from './28-txn-offset-commit.ts'
import { committing, fetching, ShardWorld, stableGroup } from './shard-world.test.kit.ts'

const producer = { producerId: 9, producerEpoch: 0 }

function send(world: ShardWorld, offset: number, member: object = {}): number | undefined {
  const request = { ...committing({ offset }), transactionalId: 'a', ...producer, ...member }
  return world.ask('txnOffsetCommit', request)?.topics[0]?.partitions[0]?.errorCode
}

function end(world: ShardWorld, committed: boolean): void {
  world.call('writeTxnMarker', {
    ...producer,
    committed,
    coordinatorEpoch: 0,
    transactionVersion: 0,
  })
}

function stableOffset(world: ShardWorld): number | string | undefined {
  const response = world.ask('offsetFetch', fetching(undefined, { requireStable: true }))
  const found = response?.groups?.[0]?.topics[0]?.partitions[0]
  return found?.errorCode === errorCodes.UNSTABLE_OFFSET_COMMIT
    ? 'unstable'
    : found?.committedOffset
}

t.test('offsets are unstable until the marker, which commits or drops them', async (t) => {
  const world = new ShardWorld()
  t.equal(send(world, 5), 0)
  t.equal(stableOffset(world), 'unstable')
  end(world, true)
  t.equal(stableOffset(world), 5)
  send(world, 6)
  end(world, false)
  t.equal(stableOffset(world), 5)
})

t.test('the later record wins, whichever is in the transaction', async (t) => {
  const world = new ShardWorld()
  send(world, 5)
  world.call('offsetCommit', committing({ offset: 6 }))
  end(world, true)
  t.equal(stableOffset(world), 6)
  world.isReplicating = false
  world.call('offsetCommit', committing({ offset: 7 }))
  world.fail(errorCodes.REQUEST_TIMED_OUT, true)
  send(world, 8)
  world.fail(errorCodes.REQUEST_TIMED_OUT, true)
  world.isReplicating = true
  end(world, true)
  t.equal(stableOffset(world), 8)
})

t.test('what is not in the log has no effect', async (t) => {
  const world = new ShardWorld()
  send(world, 5)
  world.isReplicating = false
  send(world, 6)
  world.fail(errorCodes.INVALID_PRODUCER_EPOCH)
  end(world, false)
  world.fail(errorCodes.TRANSACTION_COORDINATOR_FENCED)
  world.topicsDeleted('orders')
  world.fail(errorCodes.NOT_ENOUGH_REPLICAS)
  t.equal(stableOffset(world), 'unstable')
  world.isReplicating = true
  end(world, true)
  t.equal(stableOffset(world), 5)
})

t.test('a marker does not end the offsets written after it', async (t) => {
  const world = new ShardWorld()
  world.isReplicating = false
  send(world, 5)
  end(world, true)
  send(world, 6)
  world.replicate()
  world.isReplicating = true
  t.equal(stableOffset(world), 'unstable')
  end(world, false)
  t.equal(stableOffset(world), 5)
})

t.test('a member that is named has to be current', async (t) => {
  const world = new ShardWorld()
  t.equal(send(world, 5, { generationIdOrMemberEpoch: 1 }), errorCodes.ILLEGAL_GENERATION)
  stableGroup(world, 'anna')
  t.equal(send(world, 5), 0)
  const stranger = { memberId: 'x', generationIdOrMemberEpoch: 1 }
  t.equal(send(world, 5, stranger), errorCodes.UNKNOWN_MEMBER_ID)
})

t.test('a client before version 2 is not told that the coordinator is loading', async (t) => {
  const request = { ...committing(), transactionalId: 'a', ...producer }
  const told = (version: number, refusal: number) =>
    txnOffsetCommitRefused(request, version, refusal).topics[0]?.partitions[0]?.errorCode
  const { COORDINATOR_LOAD_IN_PROGRESS: LOADING, NOT_COORDINATOR } = errorCodes
  t.equal(told(1, LOADING), errorCodes.COORDINATOR_NOT_AVAILABLE)
  t.same([told(2, LOADING), told(1, NOT_COORDINATOR)], [LOADING, NOT_COORDINATOR])
})
