// Share groups in one shard: membership, the assignor, and the state at the share coordinator.
import { errorCodes } from '@actorlog/protocol'
import * as fc from 'fast-check'
import t from 'tap'
import { committing, joining, ShardWorld, TOPIC_ID } from '../shard-world.test.kit.ts'
import { assignSimple } from './simple-assignor.ts'

const groupId = 'workers'

function heartbeat(world: ShardWorld, memberId: string, memberEpoch: number, topics = ['orders']) {
  const subscribedTopicNames = memberEpoch === 0 ? topics : null
  return world.ask('shareGroupHeartbeat', {
    groupId,
    memberId,
    memberEpoch,
    rackId: null,
    subscribedTopicNames,
  })
}

/** Answers the newest request to the share coordinator, and returns its calls. */
function answerState(world: ShardWorld, errorCode = 0) {
  const effect = world.effects.findLast((it) => it.type === 'callShareCoordinator')
  if (effect === undefined) return []
  world.shareStateAnswered(
    effect.request,
    effect.calls.map(() => errorCode),
  )
  return effect.calls
}

/** A group whose member `a` has all partitions, at epoch 3. */
function stable(): ShardWorld {
  const world = new ShardWorld()
  heartbeat(world, 'a', 0)
  answerState(world)
  heartbeat(world, 'a', 2)
  return world
}

const described = (world: ShardWorld) =>
  world.ask('shareGroupDescribe', { groupIds: [groupId], includeAuthorizedOperations: false })
    ?.groups[0]

t.test('partitions are assigned only once they have state', async (t) => {
  const world = new ShardWorld()
  t.match(heartbeat(world, 'a', 0), { errorCode: 0, memberEpoch: 2 })
  t.equal(answerState(world, errorCodes.COORDINATOR_NOT_AVAILABLE).length, 8)
  t.match(heartbeat(world, 'a', 2), { memberEpoch: 2, assignment: null })
  t.match(answerState(world)[7], {
    api: 'initialize',
    partition: 7,
    stateEpoch: 2,
    startOffset: -1,
  })
  const topicPartitions = [{ topicId: TOPIC_ID, partitions: [0, 1, 2, 3, 4, 5, 6, 7] }]
  t.same(heartbeat(world, 'a', 2)?.assignment, { topicPartitions })
  t.same(heartbeat(world, 'a', 2)?.assignment, { topicPartitions }, 'again after a lost response')
  const written = world.log.length
  t.match(heartbeat(world, 'a', 3), { memberEpoch: 3, assignment: null })
  t.equal(world.log.length, written)
})

t.test('added partitions get state and a member', async (t) => {
  const world = stable()
  heartbeat(world, 'a', 3)
  world.partitionCount = 9
  world.after(1000)
  heartbeat(world, 'a', 3)
  t.match(answerState(world), { length: 1, 0: { partition: 8 } })
  world.after(1000)
  t.equal(heartbeat(world, 'a', 4)?.assignment?.topicPartitions[0]?.partitions.length, 9)
})

t.test('members survive a fail-over, and are removed when their session ends', async (t) => {
  const world = stable()
  const before = described(world)
  world.failover()
  t.same(described(world), before)
  world.after(45_000)
  t.match(described(world), { groupState: 'Empty', groupEpoch: 4 })
  t.equal(heartbeat(world, 'a', 3)?.errorCode, errorCodes.UNKNOWN_MEMBER_ID)
})

t.test('wrong epochs, full groups and other types of group are refused', async (t) => {
  const world = stable()
  t.equal(heartbeat(world, 'a', 9)?.errorCode, errorCodes.FENCED_MEMBER_EPOCH)
  t.equal(
    world.ask('joinGroup', joining({ groupId }))?.errorCode,
    errorCodes.INCONSISTENT_GROUP_PROTOCOL,
  )
  const commit = world.ask('offsetCommit', committing({ groupId }))
  t.equal(commit?.topics[0]?.partitions[0]?.errorCode, errorCodes.GROUP_ID_NOT_FOUND)
  const small = new ShardWorld({ shareMembersMax: 1 })
  heartbeat(small, 'a', 0)
  t.equal(heartbeat(small, 'b', 0)?.errorCode, errorCodes.GROUP_MAX_SIZE_REACHED)
  const classic = new ShardWorld()
  classic.ask('offsetCommit', committing({ groupId }))
  t.equal(heartbeat(classic, 'a', 0)?.errorCode, errorCodes.GROUP_ID_NOT_FOUND)
})

t.test('a group is deleted only after its state', async (t) => {
  const world = stable()
  const remove = (stateError: number) => {
    const waiter = world.call('deleteGroups', { groupsNames: [groupId] })
    answerState(world, stateError)
    return world.replyTo<'deleteGroups'>(waiter)?.results[0]?.errorCode
  }
  t.equal(remove(0), errorCodes.NON_EMPTY_GROUP)
  heartbeat(world, 'a', -1)
  t.equal(remove(errorCodes.COORDINATOR_NOT_AVAILABLE), errorCodes.COORDINATOR_NOT_AVAILABLE)
  world.failover()
  t.equal(described(world)?.groupState, 'Empty')
  t.equal(remove(0), 0)
  t.match(answerState(world), { length: 8, 0: { api: 'delete' } })
  t.same([...world.coordinator.records()], [])
})

t.test('a deletion waits for the initialization in flight', async (t) => {
  const world = new ShardWorld()
  heartbeat(world, 'a', 0)
  heartbeat(world, 'a', -1)
  const waiter = world.call('deleteGroups', { groupsNames: [groupId] })
  t.equal(answerState(world)[0]?.api, 'initialize')
  t.equal(answerState(world)[0]?.api, 'delete')
  t.equal(world.replyTo<'deleteGroups'>(waiter)?.results[0]?.errorCode, 0)
})

t.test('altered offsets get a newer state epoch, and are not initialized again', async (t) => {
  const world = stable()
  const topics = [{ topicName: 'orders', partitions: [{ partitionIndex: 1, startOffset: 5 }] }]
  t.equal(
    world.ask('alterShareGroupOffsets', { groupId, topics })?.errorCode,
    errorCodes.NON_EMPTY_GROUP,
  )
  heartbeat(world, 'a', -1)
  world.call('alterShareGroupOffsets', { groupId, topics })
  t.match(answerState(world), [{ partition: 1, startOffset: 5, stateEpoch: 4 }])
  const fresh = new ShardWorld()
  fresh.call('alterShareGroupOffsets', { groupId, topics })
  answerState(fresh)
  heartbeat(fresh, 'a', 0)
  t.same(
    answerState(fresh).map(({ partition }) => partition),
    [0, 2, 3, 4, 5, 6, 7],
  )
})

t.test('a waiting caller is answered when the shard moves', async (t) => {
  const world = stable()
  heartbeat(world, 'a', -1)
  const waiters = [1, 2].map(() =>
    world.call('deleteShareGroupOffsets', { groupId, topics: [{ topicName: 'orders' }] }),
  )
  world.unload()
  t.match(world.replies.get(waiters[0] ?? ''), {
    responses: [{ errorCode: errorCodes.NOT_COORDINATOR }],
  })
  t.match(world.replies.get(waiters[1] ?? ''), { errorCode: errorCodes.NOT_COORDINATOR })
})

t.test(
  'the assignor leaves out no partition and no member, is balanced, and is stable',
  async (t) => {
    const count = fc.integer({ min: 1, max: 20 })
    const property = fc.property(count, count, count, (partitionCount, before, after) => {
      const topics = [{ topicId: TOPIC_ID, partitions: [...Array(partitionCount).keys()] }]
      const assign = (length: number, old = new Map()) =>
        assignSimple(
          Array.from({ length }, (_, at) => ({
            id: `m${at}`,
            topicIds: new Set([TOPIC_ID]),
            target: old.get(`m${at}`) ?? [],
          })),
          topics,
        )
      const targets = assign(after, assign(before))
      const own = [...targets.values()].map((target) => target[0]?.partitions ?? [])
      const sizes = own.map(({ length }) => length)
      const isBalanced = Math.min(...sizes) >= 1 && Math.max(...sizes) - Math.min(...sizes) <= 1
      const isKept =
        after > partitionCount ||
        String(
          [...assign(after, targets).values()].map((it) => it[0]?.partitions.length).sort(),
        ) === String(sizes.toSorted())
      return isBalanced && isKept && new Set(own.flat()).size === partitionCount
    })
    await t.resolves(fc.assert(property, { numRuns: 300 }))
    const members = ['a', 'b'].map((id, at) => ({
      id,
      topicIds: new Set([TOPIC_ID]),
      target: [{ topicId: TOPIC_ID, partitions: [1 - at] }],
    }))
    t.same(
      assignSimple(members, [{ topicId: TOPIC_ID, partitions: [0, 1] }]).get('a'),
      members[0]?.target,
    )
  },
)

t.test('with 4.4, an added partition starts at its first record', async (t) => {
  const world = new ShardWorld({ kafkaVersion: '4.4' })
  heartbeat(world, 'a', 0)
  t.equal(answerState(world).filter((it) => 'startOffset' in it && it.startOffset === -1).length, 8)
  world.partitionCount = 9
  heartbeat(world, 'a', 2)
  t.match(answerState(world), [{ partition: 8, startOffset: 0 }])
})
