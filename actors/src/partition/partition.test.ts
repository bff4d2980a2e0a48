// One replica: durability of appends, wake-ups of waiting fetches, and retention.
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { MemoryFiles } from '@actorlog/io-interfaces'
import type { BrokerImage } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { BatchBuilder, endTransactionBatch } from '@actorlog/records'
import t from 'tap'
import { FETCH, IMAGE, ME, OTHER } from '../api/fixtures/small-cluster.ts'
import type { PushedRecords } from '../protocols/fetch-protocol.ts'
import { ALONE, batch, LED, read, replica } from './partition.test.kit.ts'

t.test('nothing is synced unless configured', async (t) => {
  const { kit, append, log, syncs } = replica(ALONE)
  t.equal(append(1).length, 1)
  t.equal(append(-1).length, 1)
  kit.endTurn()
  kit.advance(100_000)
  t.equal(log.recoveryPoint, 0)
  t.equal(syncs(), 0)
})

t.test('flush.messages: the append that reaches it is durable before its response', async (t) => {
  const { append, log } = replica(ALONE, { 'flush.messages': '2' })
  t.match(append(1), [{ errorCode: 0 }])
  t.equal(log.recoveryPoint, 0)
  t.match(append(1), [{ errorCode: 0 }])
  t.equal(log.recoveryPoint, 2)
})

t.test('flush.ms 0: one sync per turn, followed by all responses', async (t) => {
  for (const acks of [1, -1]) {
    const { kit, append, log, syncs } = replica(ALONE, { 'flush.ms': '0' })
    const answers = [append(acks), append(acks), append(acks)]
    t.same(answers, [[], [], []])
    t.equal(syncs(), 0)
    kit.endTurn()
    t.equal(log.recoveryPoint, 3)
    for (const [baseOffset, answer] of answers.entries()) {
      t.match(answer, [{ errorCode: 0, baseOffset }])
    }
    const before = syncs()
    kit.endTurn()
    t.equal(syncs(), before)
  }
})

t.test('flush.ms 0: a failed sync fails all pending appends', async (t) => {
  const { kit, append, failed, breakDisk } = replica(ALONE, { 'flush.ms': '0' })
  const answers = [append(1), append(1)]
  breakDisk()
  kit.endTurn()
  const refused = [{ errorCode: errorCodes.KAFKA_STORAGE_ERROR, baseOffset: -1 }]
  for (const answer of answers) t.match(answer, refused)
  t.equal(failed.length, 1)
})

t.test('flush.ms: records are synced after that time, and responses do not wait', async (t) => {
  const { kit, append, log } = replica(ALONE, { 'flush.ms': '100' })
  t.equal(append(1).length, 1)
  kit.advance(60)
  t.equal(append(1).length, 1)
  t.equal(log.recoveryPoint, 0)
  kit.advance(40)
  t.equal(log.recoveryPoint, 2)
  append(1)
  kit.advance(99)
  t.equal(log.recoveryPoint, 2)
  kit.advance(1)
  t.equal(log.recoveryPoint, 3)
})

t.test('a replica that the leader does not know yet has to retry', async (t) => {
  const { kit } = replica(ALONE)
  const { replies } = kit.ask({ type: 'fetch', ...read(OTHER, 0) })
  t.match(replies, [{ errorCode: errorCodes.UNKNOWN_LEADER_EPOCH }])
  kit.tell({
    type: 'metadataChanged',
    partition: { ...LED, partitionEpoch: 9 },
    topicConfigChanged: false,
  })
  t.match(kit.ask({ type: 'fetch', ...read(OTHER, 0) }).replies, [{ errorCode: 0 }])
})

t.test('a fetch with too small a limit learns that there are records', async (t) => {
  const { kit, append } = replica(ALONE)
  append(1)
  const reads = (fetchOffset: number, maxBytes: number, minOneBatch = false) => {
    const fetch = { ...read(-1, fetchOffset), maxBytes, minOneBatch }
    const [found] = kit.ask({ type: 'fetch', ...fetch }).replies
    return [(found?.sizeBytes ?? 0) > 0, found?.isWithheld]
  }
  t.same(reads(0, 0), [false, true])
  t.same(reads(0, 20), [false, true])
  t.same(reads(0, 20, true), [true, false])
  t.same(reads(0, 1000), [true, false])
  t.same(reads(1, 0), [false, false], 'no records')
})

t.test('an offset below the log start is out of range in any epoch', async (t) => {
  const { kit, append } = replica({ ...ALONE, leaderEpoch: 3 })
  append(1)
  append(1)
  kit.tell({ type: 'metadataChanged', partition: ALONE, topicConfigChanged: false })
  append(1)
  const reads = (fetchOffset: number) =>
    kit.ask({ type: 'fetch', ...read(-1, fetchOffset), lastFetchedEpoch: 4 }).replies
  t.match(reads(0), [{ errorCode: 0, divergingEpoch: { epoch: 3, endOffset: 2 } }])
  kit.ask({ type: 'deleteRecords', offset: 1, timeoutMs: 0 })
  t.match(reads(0), [{ errorCode: errorCodes.OFFSET_OUT_OF_RANGE, logStartOffset: 1 }])
})

t.test('a fetch returns the aborted transactions that overlap its records', async (t) => {
  const { kit, log } = replica(ALONE)
  const moment = { leaderEpoch: ALONE.leaderEpoch, timestamp: 0, origin: 'coordinator' } as const
  for (let baseSequence = 0; baseSequence < 3; baseSequence++) {
    const builder = new BatchBuilder()
    builder.append(0, null, new Uint8Array(10))
    const producer = { producerId: 7, producerEpoch: 0 }
    log.append(builder.build({ ...producer, baseSequence, transactional: true }), moment)
    const end = { type: 'abort', ...producer, coordinatorEpoch: 0, timestamp: 0 } as const
    log.append(endTransactionBatch(end), moment)
  }
  log.highWatermark = 6
  const reads = (maxBytes: number) => {
    const fetch = { ...read(-1, 2), maxBytes, readCommitted: true }
    return kit.ask({ type: 'fetch', ...fetch }).replies[0]?.abortedTransactions
  }
  t.same(reads(1), [{ producerId: 7, firstOffset: 2 }])
  t.same(reads(1000)?.length, 2)
})

t.test('a fetch that ends at a segment boundary learns that more follows', async (t) => {
  const { kit, append } = replica(ALONE, { 'internal.segment.bytes': '200' })
  for (let count = 0; count < 3; count++) append(1)
  const readsTo = (offset: number) =>
    kit.ask({ type: 'fetch', ...read(-1, offset) }).replies[0]?.endsSegment
  t.same([0, 1, 2, 3].map(readsTo), [true, true, false, false])
})

t.test('a fetch learns whether its limit has left records behind', async (t) => {
  const { kit, append } = replica(ALONE)
  for (let count = 0; count < 2; count++) append(1)
  const isAtLimit = (offset: number, maxBytes: number) =>
    kit.ask({ type: 'fetch', ...read(-1, offset), maxBytes }).replies[0]?.isAtLimit
  t.same(
    [isAtLimit(0, 0), isAtLimit(0, 1000), isAtLimit(1, 0), isAtLimit(2, 0)],
    [true, false, false, false],
  )
})

t.test('a rejected or timed-out append gets the same response as in Apache Kafka', async (t) => {
  const alone = replica({ ...LED, isr: [ME] }, { 'min.insync.replicas': '2' })
  t.match(alone.append(-1), [
    { errorCode: errorCodes.NOT_ENOUGH_REPLICAS, baseOffset: -1, logStartOffset: 0 },
  ])
  const { kit, append } = replica(LED)
  append(1)
  const late = append(-1)
  kit.advance(1250)
  t.match(late, [{ errorCode: errorCodes.REQUEST_TIMED_OUT, baseOffset: 1, logStartOffset: 0 }])
})

t.test('pending appends survive a new epoch of the same leader', async (t) => {
  const { kit, append } = replica(LED)
  const written = append(-1)
  const { replies: deleted } = kit.ask({ type: 'deleteRecords', offset: 0, timeoutMs: 1000 })
  // For example, at the end of a reassignment that removed a replica.
  const next = { ...LED, leaderEpoch: LED.leaderEpoch + 1, partitionEpoch: LED.partitionEpoch + 1 }
  kit.tell({ type: 'metadataChanged', partition: next, topicConfigChanged: false })
  t.same([written, deleted], [[], []])
  kit.ask({ type: 'fetch', ...read(OTHER, 1) })
  t.match([written, deleted], [[{ errorCode: 0, baseOffset: 0 }], [{ errorCode: 0 }]])
  const late = append(-1)
  kit.advance(1250)
  t.match(late, [{ errorCode: errorCodes.REQUEST_TIMED_OUT }])
  const lost = append(-1)
  const elsewhere = { ...next, leader: OTHER, leaderEpoch: 9, partitionEpoch: 99 }
  kit.tell({ type: 'metadataChanged', partition: elsewhere, topicConfigChanged: false })
  t.match(lost, [{ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER }])
})

t.test('a waiting reader is woken once when there are new records', async (t) => {
  const { kit, append, wokenBy } = replica(LED)
  const appends = () => wokenBy(() => append(1))
  const follows = (offset: number) =>
    wokenBy(() => kit.ask({ type: 'fetch', ...read(OTHER, offset) }))
  const consumes = (offset: number, minBytes = 1) =>
    wokenBy(() => kit.ask({ type: 'fetch', ...read(-1, offset, minBytes) }))
  t.same(appends(), [], 'no reader yet')
  t.same(follows(1), [], 'no reader waits for the high watermark')
  t.same(appends(), ['end'], 'a follower waits')
  t.same(appends(), [])
  t.same(consumes(1), [])
  t.same(appends(), [], 'a consumer waits for the high watermark')
  t.same(follows(4), ['highWatermark'])
  t.same(follows(4), [])
  t.same(consumes(0, 100_000), [])
  t.same(consumes(0, 10), [])
  t.same(appends(), ['end'], 'the follower again')
  t.same(consumes(0, 100_000), [])
  t.same(follows(5), ['highWatermark'], 'a consumer waits for more bytes')
})

t.test('a follower that has caught up is sent the next append, and told of one more', async (t) => {
  const { kit, append } = replica(LED)
  const pushedFrom = () => {
    kit.takeEffects()
    append(1)
    return kit
      .toldTo(FETCH)
      .map((told) => (told['pushed'] as PushedRecords | undefined)?.baseOffset)
  }
  const follows = (offset: number) =>
    kit.ask({ type: 'fetch', ...read(OTHER, offset), watchesEnd: true }).replies
  follows(0)
  t.same([pushedFrom(), pushedFrom(), pushedFrom()], [[0], [undefined], []])
  t.match(follows(0), [{ caughtUpOffset: 3 }])
  kit.tell({ type: 'acknowledge', ...read(OTHER, 3), currentLeaderEpoch: LED.leaderEpoch })
  t.same(pushedFrom(), [3])
})

t.test('an acknowledgement counts only in its leader epoch', async (t) => {
  const { kit, append } = replica(LED)
  const replies = append(-1)
  const acknowledge = (currentLeaderEpoch: number) =>
    kit.tell({ type: 'acknowledge', ...read(OTHER, 1), currentLeaderEpoch })
  acknowledge(LED.leaderEpoch - 1)
  t.same(replies, [])
  acknowledge(LED.leaderEpoch)
  t.match(replies, [{ errorCode: 0 }])
})

t.test('requests that wait at a removed replica are answered', async (t) => {
  const { kit, log, wokenBy, syncs } = replica(LED)
  kit.ask({ type: 'fetch', ...read(-1, 0) })
  t.same(
    wokenBy(() => kit.tell({ type: 'remove', errorCode: 3 })),
    ['all'],
  )
  t.throws(() => log.removeDropped(1), { code: 'OFFLINE' }, 'its files are closed')
  t.equal(syncs(), 0, 'a deleted log is not synced')
})

t.test('retention drops old segments, and removes their files after a delay', async (t) => {
  const { kit, log, append, wokenBy } = replica(ALONE, {
    'message.timestamp.type': 'LogAppendTime',
    'retention.ms': '50',
    'file.delete.delay.ms': '100',
  })
  append(1)
  kit.ask({ type: 'fetch', ...read(-1, 1) })
  const retains = () => kit.ask({ type: 'retain', expiresProducers: true }).replies
  kit.advance(50)
  t.same(retains(), [{ logStartOffset: 0 }], 'not old enough')
  kit.advance(1)
  t.same(wokenBy(retains), ['all'], 'readers are woken')
  t.match(log, { logStartOffset: 1, endOffset: 1 })
  t.equal(log.droppedFiles, 3)
  kit.advance(99)
  t.equal(log.droppedFiles, 3)
  kit.advance(1)
  t.equal(log.droppedFiles, 0)
  t.match(append(1), [{ baseOffset: 1 }])
})

t.test(
  'dropped files are not checked in a busy loop after the clock has been set back',
  async (t) => {
    const { kit, log, append } = replica(ALONE, {
      'retention.ms': '0',
      'file.delete.delay.ms': '0',
    })
    append(1)
    kit.advance(1)
    kit.ask({ type: 'retain', expiresProducers: true })
    t.equal(log.droppedFiles, 3)
    const start = kit.clock.timestamp()
    Object.assign(kit.clock, { timestamp: () => start - 1000 + kit.clock.now() })
    let looks = 0
    const removeDropped = log.removeDropped.bind(log)
    Object.assign(log, {
      removeDropped: (count: number, timestamp: number) => {
        t.ok(++looks < 20, 'a busy loop')
        return removeDropped(count, looks < 20 ? timestamp : undefined)
      },
    })
    kit.advance(900)
    t.equal(log.droppedFiles, 3)
    kit.advance(200)
    t.equal(log.droppedFiles, 0)
  },
)

t.test('changed topic configs apply from the next append on', async (t) => {
  const { kit, log, append, configure } = replica(ALONE)
  const bases = () => log.segments().map(({ baseOffset }) => baseOffset)
  append(1)
  append(1)
  t.same(bases(), [0])
  configure({ 'internal.segment.bytes': '400' })
  append(1)
  t.same(bases(), [0, 2])
  append(1)
  t.same(bases(), [0, 2])
  configure({ 'min.insync.replicas': '2', 'flush.messages': '1' })
  t.match(append(-1), [{ errorCode: 0 }], 'there is only one replica')
  t.equal(log.recoveryPoint, 5)
  configure({ 'retention.ms': '-1', 'retention.bytes': '200' })
  t.same(kit.ask({ type: 'retain', expiresProducers: true }).replies, [{ logStartOffset: 2 }])
})

t.test('a lookup by time fails at a compressed record above the limit', async (t) => {
  const { kit, log, configure, failed } = replica(ALONE)
  for (const [timestamp, codec] of [
    [10, 'none'],
    [20, 'gzip'],
  ] as const) {
    const builder = new BatchBuilder()
    builder.append(timestamp, null, new Uint8Array(10))
    builder.append(timestamp + 1, null, new Uint8Array(1_000))
    builder.append(timestamp + 2, null, new Uint8Array(10))
    log.append(builder.build({ codec }), { leaderEpoch: ALONE.leaderEpoch, timestamp })
  }
  log.highWatermark = log.endOffset
  const search = { apiVersion: 7, currentLeaderEpoch: -1, readCommitted: false, replicaId: -1 }
  const find = (timestamp: number) => kit.ask({ type: 'findOffset', ...search, timestamp }).replies
  t.match(find(22), [{ errorCode: 0, offset: 5 }])
  configure({ 'max.decompressed.message.bytes': '100' }, { ...NO_LAYERS, kafkaVersion: '4.4' })
  t.match(find(12), [{ errorCode: 0, offset: 2 }], 'an uncompressed record has no limit')
  t.match(find(20), [{ errorCode: 0, offset: 3 }], 'the search ends before the large record')
  const [isRefused, newest] = [[{ errorCode: errorCodes.INVALID_RECORD, offset: -1 }], -3]
  for (const timestamp of [21, 22, newest]) t.match(find(timestamp), isRefused)
  t.same(failed, [], 'its disk has not failed')
})

t.test('corrupt records fail their readers, and the replica stays online', async (t) => {
  const { kit, log, files, append, failed } = replica(ALONE)
  for (let count = 0; count < 3; count++) append(1)
  const file = files.open('/orders-0/00000000000000000000.log', 'update')
  file.write(Uint8Array.of(255), log.sizeBytes / 3 + 8)
  const isCorrupt = [{ errorCode: errorCodes.CORRUPT_MESSAGE }]
  for (const borrows of [true, false]) {
    const from = (offset: number) =>
      kit.ask({ type: 'fetch', ...read(-1, offset), borrows, maxBytes: 1 }).replies
    t.match(from(0), [{ errorCode: 0, sizeBytes: log.sizeBytes / 3 }])
    t.match(from(1), isCorrupt)
    t.match(from(2), [{ errorCode: 0, sizeBytes: log.sizeBytes / 3 }])
  }
  const later = new BatchBuilder()
  later.append(5, null, null)
  log.append(later.build(), { leaderEpoch: ALONE.leaderEpoch, timestamp: 5 })
  const search = { apiVersion: 7, currentLeaderEpoch: -1, readCommitted: false, replicaId: -1 }
  t.match(kit.ask({ type: 'findOffset', ...search, timestamp: 5 }).replies, isCorrupt)
  t.match(append(1), [{ errorCode: 0, baseOffset: 4 }])
  t.same(failed, [], 'its disk has not failed')
})

t.test('a batch that is too large after recompression is rejected', async (t) => {
  const topic = { 'compression.type': 'uncompressed', 'max.message.bytes': '1000' }
  const { kit, log } = replica(ALONE, topic)
  for (const [valueBytes, errorCode] of [
    [900, errorCodes.NONE],
    [5000, errorCodes.MESSAGE_TOO_LARGE],
  ] as const) {
    const builder = new BatchBuilder()
    builder.append(0, null, new Uint8Array(valueBytes))
    const records = builder.build({ codec: 'gzip' })
    const request = { acks: 1, timeoutMs: 1000, zstdAllowed: true, origin: 'client' } as const
    t.match(kit.ask({ type: 'append', records, ...request }).replies, [{ errorCode }])
  }
  t.equal(log.endOffset, 1)
})

t.test('DeleteRecords waits until the followers have deleted the records, too', async (t) => {
  const { kit, log, append, configure, wokenBy } = replica(LED)
  for (let count = 0; count < 5; count++) append(1)
  const fetches = (fetchOffset: number, logStartOffset: number) =>
    kit.ask({ type: 'fetch', ...read(OTHER, fetchOffset), logStartOffset })
  const deletes = (offset: number) =>
    kit.ask({ type: 'deleteRecords', offset, timeoutMs: 1000 }).replies
  fetches(4, 0)
  t.match(deletes(5), [{ errorCode: errorCodes.OFFSET_OUT_OF_RANGE, lowWatermark: -1 }])
  fetches(5, 0)
  let replies: readonly object[] = []
  const work = () => {
    replies = deletes(3)
  }
  t.same(wokenBy(work), ['all'], 'waiting followers are woken')
  t.equal(log.logStartOffset, 3)
  t.same(replies, [])
  fetches(5, 3)
  t.same(replies, [{ errorCode: 0, lowWatermark: 3 }])
  const late = deletes(-1)
  kit.advance(1250)
  t.match(late, [{ errorCode: errorCodes.REQUEST_TIMED_OUT }])
  t.match(kit.ask({ type: 'fetch', ...read(-1, 2) }).replies, [
    { errorCode: errorCodes.OFFSET_OUT_OF_RANGE, logStartOffset: 5 },
  ])
  t.same(deletes(2), [{ errorCode: 0, lowWatermark: 3 }], 'already deleted')
  configure({ 'cleanup.policy': 'compact' })
  t.match(deletes(5), [{ errorCode: errorCodes.POLICY_VIOLATION }])
})

t.test(
  'a leader redirects consumers to the replica in their rack once that has their records',
  async (t) => {
    const other = IMAGE.brokers.get(OTHER) as BrokerImage
    const image = { ...IMAGE, brokers: IMAGE.brokers.set(OTHER, { ...other, rack: 'blue' }) }
    const selector = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
    const fixed = new Map([['replica.selector.class', selector]])
    const settings = new BrokerSettings({ ...NO_LAYERS, fixed })
    const { kit, append } = replica(LED, {}, { image, settings })
    append(1)
    const from = (rack: string) => kit.ask({ type: 'fetch', ...read(-1, 0), rack }).replies
    t.match(from('blue'), [{ preferredReadReplica: -1 }], 'its offset is not known yet')
    kit.ask({ type: 'fetch', ...read(OTHER, 1) })
    t.match(from('blue'), [{ preferredReadReplica: OTHER, sizeBytes: 0, errorCode: 0 }])
    t.match(from('red'), [{ preferredReadReplica: -1 }], 'the leader itself')
    t.match(from('green'), [{ preferredReadReplica: -1 }])
  },
)

t.test('a replica with a new disk rejoins the ISR without new writes', async (t) => {
  const other = IMAGE.brokers.get(OTHER) as BrokerImage
  const withOther = (fenced: boolean) => IMAGE.brokers.set(OTHER, { ...other, fenced })
  const image = { ...IMAGE, brokers: withOther(true) }
  const alone = { ...LED, isr: [ME] }
  const { kit, report } = replica(alone, {}, { image })
  kit.ask({ type: 'fetch', ...read(OTHER, 0), brokerEpoch: other.epoch })
  Object.assign(image, { brokers: withOther(false) })
  t.equal(report().hasProposal, false, 'its directory is not known yet')
  const partition = { ...alone, partitionEpoch: alone.partitionEpoch + 1 }
  kit.tell({ type: 'metadataChanged', partition, topicConfigChanged: false })
  t.equal(report().hasProposal, true)
})

t.test('a follower that read up to a gap at the end of the log has caught up', async (t) => {
  const disk = new MemoryFiles()
  disk.makeFolder('/orders-0')
  // Its disk has lost the records in between.
  disk.open('/orders-0/00000000000000000000.log', 'create').write(batch(), 0)
  disk.open('/orders-0/00000000000000000010.log', 'create').close()
  const { kit, log } = replica(LED, {}, {}, disk)
  t.equal(log.endOffset, 10)
  const fetch = (offset: number) => kit.ask({ type: 'fetch', ...read(OTHER, offset) }).replies
  t.match(fetch(0), [{ sizeBytes: log.sizeBytes }])
  t.equal(log.highWatermark, 0)
  t.match(fetch(1), [{ errorCode: 0, sizeBytes: 0 }])
  t.equal(log.highWatermark, 10)
})
