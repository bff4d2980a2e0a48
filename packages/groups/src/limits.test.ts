// Client input that does not fit into a record is clamped or rejected.
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { encodeGroupRecord } from './group-record.ts'
import { committing, joining, ShardWorld } from './shard-world.test.kit.ts'

t.test('a huge retention time is clamped', async (t) => {
  const world = new ShardWorld()
  const retentionTimeMs = Number.MAX_SAFE_INTEGER
  const answer = world.ask('offsetCommit', committing({ retentionTimeMs }), { version: 4 })
  t.match(answer, { topics: [{ partitions: [{ errorCode: 0 }] }] })
})

t.test('a client id or instance id that makes the member id too long is rejected', async (t) => {
  const world = new ShardWorld()
  const refused = { errorCode: errorCodes.INVALID_REQUEST }
  t.match(world.ask('joinGroup', joining(), { client: 'x'.repeat(32_767) }), refused)
  const groupInstanceId = 'x'.repeat(32_767)
  t.match(world.ask('joinGroup', joining({ groupInstanceId })), refused)
})

t.test('groups with long names and many offsets are deleted, a batch at a time', async (t) => {
  const world = new ShardWorld()
  const groupsNames = Array.from({ length: 50 }, (_, index) => 'x'.repeat(30_000 + index))
  for (const groupId of groupsNames) world.call('offsetCommit', committing({ groupId }))
  const written = world.effects.length
  const answer = world.ask('deleteGroups', { groupsNames })
  t.ok(answer?.results?.every(({ errorCode }) => errorCode === 0))
  for (const effect of world.effects.slice(written)) {
    const records = effect.type === 'append' ? effect.records : []
    const keys = records.map((record) => encodeGroupRecord(record).key?.length ?? 0)
    t.ok(keys.reduce((sum, length) => sum + length, 0) < 1_000_000)
  }
})

t.test('the longest client id, and the shortest and longest session, are accepted', async (t) => {
  const errorOf = (sessionTimeoutMs: number, length = 1) =>
    new ShardWorld().ask('joinGroup', joining({ sessionTimeoutMs }), { client: 'x'.repeat(length) })
      ?.errorCode
  const { INVALID_REQUEST, INVALID_SESSION_TIMEOUT, MEMBER_ID_REQUIRED } = errorCodes
  t.same([errorOf(6_000, 10_000), errorOf(6_000, 10_001)], [MEMBER_ID_REQUIRED, INVALID_REQUEST])
  t.same([errorOf(5_999), errorOf(6_000)], [INVALID_SESSION_TIMEOUT, MEMBER_ID_REQUIRED])
  t.same([errorOf(1_800_000), errorOf(1_800_001)], [MEMBER_ID_REQUIRED, INVALID_SESSION_TIMEOUT])
})
