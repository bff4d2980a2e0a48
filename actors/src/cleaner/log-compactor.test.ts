// The compactor over real logs in memory: the dirtiest log goes first, in small steps, and a disturbance ends only its
// own round.
import { BrokerSettings, NO_LAYERS, topicConfig } from '@actorlog/config'
import { limitOpenFiles, MemoryFiles } from '@actorlog/io-interfaces'
import { BatchBuilder } from '@actorlog/records'
import type { ActorRef } from '@actorlog/runtime'
import { ActorKit } from '@actorlog/runtime/testing'
import { Log, type LogConfig } from '@actorlog/storage'
import t from 'tap'
import { clean, NOT_CLEANED } from '../partition/compacting.ts'
import type { ReplicaLog } from '../partition/replica-log.ts'
import type { CleaningOrder } from '../protocols/cleaning-protocol.ts'
import { LogCompactorActor } from './log-compactor.ts'

const BACKOFF = 15_000
const CONFIG: LogConfig = {
  segmentBytes: 100_000,
  segmentMs: 1e12,
  rollJitterMs: 0,
  segmentIndexBytes: 1 << 20,
  indexIntervalBytes: 4096,
  producerIdExpirationMs: 1e12,
}

/** A broker with one compacted topic; partition `index` has `segments[index]` segments with the same keys. */
function broker(segments: readonly number[], settings: Readonly<Record<string, string>> = {}) {
  const files = limitOpenFiles(new MemoryFiles(), 50)
  const logs = segments.map((count, index) => logOf(files, `/data/t-${index}`, count))
  const refs: ActorRef<never>[] = []
  let config = topicConfig(new Map([['cleanup.policy', 'compact']]), NO_LAYERS)
  const limitRecords = (bytes: number): void => {
    config = { ...config, maxDecompressedMessageBytes: bytes }
    for (const log of logs) log.config = { ...CONFIG, inflatedRecordBytesMax: bytes }
  }
  const warnings: string[] = []
  const actor = new LogCompactorActor({
    view: {
      timing: 'default',
      thread: { index: 0, count: 1 },
      image: { topics: new Map([['id', { id: 'id', name: 't', partitions: segments }]]) } as never,
      partition: (_id, index) => refs[index],
      settings: new BrokerSettings({ ...NO_LAYERS, fixed: new Map(Object.entries(settings)) }),
      topicConfig: () => config,
    },
    log: ({ level, message }) => void warnings.push(`${level} ${message}`),
  })
  const kit = new ActorKit(actor as never, { files })
  for (const _ of segments) refs.push(kit.probe())
  /** Answers as the replicas do, and returns their orders as `partition order`. */
  const serve = (refuse?: CleaningOrder['order'], before = (_order: string) => {}): string[] => {
    const seen: string[] = []
    for (;;) {
      const [asked] = kit.takeEffects().filter((effect) => effect.type === 'asked')
      if (asked === undefined) return seen
      const index = refs.indexOf(asked.to as never)
      const order = asked.message as unknown as CleaningOrder
      seen.push(`${index} ${order.order}`)
      before(order.order)
      const replica = { log: logs[index], config } as unknown as ReplicaLog
      const isRefused = order.order === refuse
      kit.answer(asked, isRefused ? NOT_CLEANED : clean(order, replica, { timestamp: 1_000 }))
    }
  }
  return { files, kit, logs, serve, limitRecords, warnings }
}

function logOf(
  files: MemoryFiles | ReturnType<typeof limitOpenFiles>,
  folder: string,
  count: number,
): Log {
  const { log } = Log.open(files, { folder, config: CONFIG, timestamp: 1_000 })
  for (let segment = 0; segment < count; segment++) appendSegment(log)
  log.highWatermark = log.endOffset
  return log
}

function appendSegment(log: Log, codec: 'none' | 'gzip' = 'none'): void {
  const builder = new BatchBuilder()
  for (let index = 0; index < 40; index++) {
    builder.append(1_000, new Uint8Array([index]), new Uint8Array(2_000))
  }
  log.append(builder.build({ codec }), { leaderEpoch: 0, timestamp: 1_000 })
  log.roll(1_000)
}

t.test('log.cleaner.backoff.ms=0 does not monopolize the thread', async (t) => {
  const { kit, serve } = broker([0], { 'log.cleaner.backoff.ms': '0' })
  kit.advance(0)
  t.same(serve(), [])
  kit.advance(100)
  t.same(serve(), ['0 look'])
})

t.test('the dirtiest log is compacted first, with a pause after each step', async (t) => {
  const { kit, logs, serve } = broker([1, 3])
  t.same(serve(), [], 'not immediately')
  kit.advance(BACKOFF)
  t.same(serve(), ['1 look', '0 look', '1 begin'])
  const orders: string[] = []
  let steps = 0
  while (orders.at(-1) !== '0 finish' && steps < 100) {
    kit.advance(1)
    steps++
    orders.push(...serve())
  }
  const look = ['1 look', '0 look']
  t.same(orders.slice(0, 7), ['1 swap', '1 swap', '1 swap', '1 finish', ...look, '0 begin'])
  t.same(orders.slice(7), ['0 swap', '0 finish', ...look], 'then one last look')
  t.ok(steps > 5, `${steps} steps`)
  t.same(
    logs[1]?.segments().map(({ sizeBytes }) => sizeBytes > 0),
    [false, false, true, false],
  )
  t.equal(kit.counted.get('compaction.rounds'), 2)
})

t.test('a log that changed during its round is retried after the backoff', async (t) => {
  const { files, kit, serve } = broker([2])
  kit.advance(BACKOFF)
  serve()
  for (let step = 0; step < 20; step++) {
    kit.advance(1)
    if (serve('swap').includes('0 swap')) break
  }
  t.notOk(
    files.list('/data/t-0').files.some((name) => name.endsWith('.cleaned')),
    'tidy',
  )
  kit.advance(100)
  t.same(serve(), [])
  kit.advance(BACKOFF)
  t.same(serve(), ['0 look', '0 begin'])
})

t.test('a log truncated between look and begin is inspected again', async (t) => {
  const { kit, logs, serve } = broker([3])
  const log = logs[0] as Log
  const cut = (order: string): void => {
    if (order !== 'begin') return
    log.truncateTo(40, { timestamp: 1_000 })
    // Not replicated yet, so it may be truncated, too.
    for (let segment = 0; segment < 3; segment++) appendSegment(log)
  }
  kit.advance(BACKOFF)
  t.same(serve(undefined, cut), ['0 look', '0 begin'])
  for (let step = 0; step < 20; step++) {
    kit.advance(1)
    serve()
  }
  const sizes = log.segments().map(({ sizeBytes }) => sizeBytes > 0)
  t.same(sizes, [true, true, true, true, false], 'replicated records are kept')
})

t.test('a log truncated during its round is not corrupt', async (t) => {
  const { kit, logs, serve } = broker([3])
  const log = logs[0] as Log
  kit.advance(BACKOFF)
  t.same(serve(), ['0 look', '0 begin'])
  log.truncateTo(50, { timestamp: 1_000 })
  kit.advance(1)
  for (let segment = 0; segment < 3; segment++) appendSegment(log)
  log.highWatermark = log.endOffset
  kit.advance(BACKOFF)
  t.same(serve(), ['0 look', '0 begin'], 'it is retried')
})

t.test('a corrupt log is not retried, and the others are compacted', async (t) => {
  const { files, kit, serve, warnings } = broker([2, 1])
  files.open(`/data/t-0/${'0'.repeat(20)}.log`, 'update').write(new Uint8Array([9]), 500)
  kit.advance(BACKOFF)
  t.same(serve(), ['1 look', '0 look', '1 begin'], 'both are fully dirty: the first one wins')
  for (let step = 0; step < 20; step++) {
    kit.advance(1)
    serve()
  }
  t.equal(kit.counted.get('compaction.uncleanable'), 1)
  kit.advance(BACKOFF)
  t.same(serve(), ['1 look'])
  t.same(warnings, ['warn /data/t-0 is not compacted any more: a batch cannot be read (CORRUPT)'])
})

t.test('a compressed record above the limit stops compaction until that is raised', async (t) => {
  const { kit, logs, serve, limitRecords, warnings } = broker([0])
  const log = logs[0] as Log
  const roundsWith = (bytes: number): number => {
    limitRecords(bytes)
    for (let step = 0; step < 20; step++) {
      kit.advance(BACKOFF)
      serve()
    }
    return kit.counted.get('compaction.rounds') ?? 0
  }
  const append = (codec: 'none' | 'gzip'): void => {
    for (let segment = 0; segment < 3; segment++) appendSegment(log, codec)
    log.highWatermark = log.endOffset
  }
  append('gzip')
  t.equal(roundsWith(1_000), 0)
  t.equal(kit.counted.get('compaction.uncleanable'), 1, 'it is not retried under the same limit')
  t.same(warnings, [
    'warn /data/t-0 is not compacted any more: a compressed record has more than 1000 bytes; raise max.decompressed.message.bytes',
  ])
  t.equal(roundsWith(3_000), 1)
  append('none')
  t.equal(roundsWith(1_000), 1, 'the record may also be in the clean part')
  t.equal(roundsWith(3_000), 2)
})

t.test('no config value can break a round', async (t) => {
  const settings = [
    { 'log.cleaner.io.buffer.load.factor': '0' },
    { 'log.cleaner.io.buffer.load.factor': '-1' },
    { 'log.cleaner.io.buffer.load.factor': '1e300' },
    { 'log.cleaner.io.buffer.size': '0' },
    { 'log.cleaner.io.buffer.size': '200' },
    { 'log.cleaner.dedupe.buffer.size': '9223372036854775807' },
    { 'log.cleaner.io.max.bytes.per.second': '-1' },
  ]
  for (const setting of settings) {
    const { kit, logs, serve } = broker([3], setting)
    kit.advance(BACKOFF)
    serve()
    for (let step = 0; step < 20; step++) {
      kit.advance(1)
      serve()
    }
    const sizes = logs[0]?.segments().map(({ sizeBytes }) => sizeBytes > 0)
    t.same(sizes, [false, false, true, false], JSON.stringify(setting))
  }
})
