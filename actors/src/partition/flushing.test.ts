// Syncs run in the background: the replica serves meanwhile, and nothing vouches for a record before its sync.
import { FileError, faultyFiles, MemoryFiles, syncNow } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { ALONE, batch, FOLLOWED, news, read, replica } from './partition.test.kit.ts'

/** A replica whose syncs end when the test says so. */
function slow(partition = ALONE, config: Record<string, string> = { 'flush.ms': '0' }) {
  const inFlight: ((code?: string) => void)[] = []
  const made = replica(partition, config, {}, new MemoryFiles(), (files, paths, done) => {
    inFlight.push((code) =>
      code === undefined ? syncNow(files, paths, done) : done(new FileError(code, 'sync', '')),
    )
  })
  /** Ends the flush that is running, with all its steps. */
  const finish = (code?: string): void => {
    while (inFlight.length > 0) inFlight.shift()?.(code)
  }
  return { ...made, finish }
}

for (const config of [{ 'flush.ms': '0' }, { 'flush.messages': '1' }]) {
  for (const acks of [1, -1]) {
    t.test(
      `${Object.keys(config)}, acks ${acks}: each answer waits for its own sync`,
      async (t) => {
        const { kit, append, finish } = slow(ALONE, config)
        const visible = () => kit.ask({ type: 'fetch', ...read(-1, 0) }).replies[0]?.highWatermark
        const first = append(acks)
        kit.endTurn()
        const second = append(acks)
        kit.endTurn()
        t.same([first.length, second.length, visible()], [0, 0, 0])
        finish()
        t.same([first.length, second.length, visible()], [1, 0, 1])
        kit.endTurn()
        finish()
        t.match([first, second], [[{ errorCode: 0 }], [{ errorCode: 0, baseOffset: 1 }]])
        t.equal(visible(), 2)
      },
    )

    t.test(`${Object.keys(config)}, acks ${acks}: a failed sync refuses all`, async (t) => {
      const { kit, append, finish, failed, log } = slow(ALONE, config)
      const first = append(acks)
      kit.endTurn()
      const second = append(acks)
      finish('EIO')
      kit.endTurn()
      finish()
      for (const answer of [first, second])
        t.match(answer, [{ errorCode: errorCodes.KAFKA_STORAGE_ERROR }])
      t.same([failed.length, log.recoveryPoint, log.highWatermark], [1, 0, 0])
    })
  }
}

t.test('a follower tells no position that is not durable', async (t) => {
  const { kit, finish } = slow(FOLLOWED)
  const followed = kit.ask({ type: 'follow', ...news([batch()]) }).replies
  kit.endTurn()
  const position = kit.ask({ type: 'position' }).replies
  t.same([followed, position], [[], []])
  finish()
  t.match([followed, position], [[{ fetchOffset: 1 }], [{ fetchOffset: 1 }]])
})

t.test('a deposed leader fetches nothing, so cuts nothing, while an answer waits', async (t) => {
  const { kit, append, finish, log } = slow()
  const answer = append(1)
  kit.endTurn()
  const { leaderEpoch, partitionEpoch } = FOLLOWED
  const partition = {
    ...FOLLOWED,
    leaderEpoch: leaderEpoch + 1,
    partitionEpoch: partitionEpoch + 1,
  }
  kit.tell({ type: 'metadataChanged', partition, topicConfigChanged: false })
  const position = kit.ask({ type: 'position' }).replies
  const divergingEpoch = { epoch: leaderEpoch, endOffset: 0 }
  const asked = { fetchOffset: 1, lastFetchedEpoch: leaderEpoch }
  kit.ask({ type: 'follow', ...news([]), asked, divergingEpoch })
  t.same([answer, position, log.endOffset], [[], [], 1], 'a response of the old epoch is ignored')
  finish()
  t.match([answer, position, log.recoveryPoint], [[{ errorCode: 0 }], [{ fetchOffset: 1 }], 1])
})

t.test('after a kill, records that were never synced are not committed', async (t) => {
  const files = new MemoryFiles()
  replica(ALONE, {}, {}, files).append(1)
  const { kit, log } = replica(ALONE, { 'flush.ms': '0' }, {}, files, syncNow, false)
  t.same([log.endOffset, log.highWatermark], [1, 0])
  kit.endTurn()
  t.same([log.recoveryPoint, log.highWatermark], [1, 1])
})

t.test('a replica gives up its log only when no sync is in flight', async (t) => {
  const { kit, append, finish } = slow()
  const answer = append(1)
  kit.endTurn()
  const closed = kit.ask({ type: 'close' }).replies
  t.same(closed, [])
  finish()
  t.match([answer, closed], [[{ errorCode: 0 }], [{ endOffset: 1 }]])
})

t.test(
  'on a quick disk an answer waits for a sync in place, and a failed one refuses it',
  async (t) => {
    let inBackground = 0
    const background: typeof syncNow = (...call) => {
      inBackground++
      syncNow(...call)
    }
    let isFailing = false
    const disk = faultyFiles(new MemoryFiles(), ({ operation }) =>
      isFailing && operation === 'sync' ? { code: 'EIO' } : undefined,
    )
    const clock = { now: () => 0 }
    const { kit, append, syncs } = replica(
      ALONE,
      { 'flush.ms': '0' },
      {},
      disk,
      background,
      true,
      clock,
    )
    const answered = () => {
      const answer = append(1)
      kit.endTurn()
      return answer
    }
    for (let count = 0; count < 10; count++) answered()
    const before = syncs()
    t.match(answered(), [{ errorCode: 0, baseOffset: 10 }])
    t.same([inBackground, syncs() - before], [8, 1])
    isFailing = true
    t.match(answered(), [{ errorCode: errorCodes.KAFKA_STORAGE_ERROR }])
  },
)
