// The process dies, or power fails, at every call of a log that deletes its oldest records: what is left is a run of
// the batches written without gaps, with everything durable at its end and everything retained at its start.
import {
  type FileCall,
  FileError,
  faultyFiles,
  MemoryFiles,
  type Random,
} from '@actorlog/io-interfaces'
import { endTransactionBatch, RecordBatch } from '@actorlog/records'
import t from 'tap'
import { StorageError } from './index.ts'
import { batch, NOW, open, readBytes, spans, TOPIC_ID } from './log.test.kit.ts'

const MOMENT = { timestamp: 1_000 }
const KEEP_ALL = { isDeleted: false, retentionBytes: -1, retentionMs: -1 }

/** What the next start must find. */
interface Truth {
  readonly batches: Map<number, string>
  /** Records from this offset on must be retained. */
  keptFrom: number
  durable: number
}

/** Drops segments by size, deletes records, and restarts the log past its end; files are removed later. */
function script(files: ReturnType<typeof faultyFiles>, truth: Truth): void {
  const { log } = open(files, { topicId: TOPIC_ID })
  const grow = (count: number): void => {
    for (let at = 0; at < count; at++) {
      const bytes = batch({ valueBytes: 400, timestamp: 1_000 + log.endOffset })
      RecordBatch.setBaseOffset(bytes, 0, log.endOffset)
      truth.batches.set(log.endOffset, Buffer.from(bytes.subarray(61)).toString('hex'))
      log.append(bytes, NOW)
    }
    log.highWatermark = log.endOffset
  }
  const flush = (): void => {
    log.flush()
    truth.durable = log.endOffset
  }
  grow(12)
  flush()
  truth.keptFrom = log.endOffset - 6
  log.retain({ isDeleted: true, retentionBytes: 3_000, retentionMs: -1 }, MOMENT)
  log.removeDropped(3)
  grow(6)
  truth.keptFrom = 14
  log.advanceLogStart(14)
  log.retain(KEEP_ALL, MOMENT)
  log.removeDropped(100)
  grow(3)
  flush()
  truth.keptFrom = log.endOffset
  log.advanceLogStart(log.endOffset)
  log.retain(KEEP_ALL, MOMENT)
  grow(2)
  flush()
  log.removeDropped(100)
  log.close()
}

function run(fault: (call: FileCall) => boolean): { disk: MemoryFiles; truth: Truth } {
  const disk = new MemoryFiles({ powerLoss: true })
  disk.makeFolder('/data')
  disk.syncFolder('/')
  const truth: Truth = { batches: new Map(), keptFrom: 0, durable: 0 }
  try {
    script(
      faultyFiles(disk, (call) => (fault(call) ? { code: 'EIO' } : undefined)),
      truth,
    )
  } catch (error) {
    if (!(error instanceof StorageError) && !(error instanceof FileError)) throw error
  }
  return { disk, truth }
}

function findFault(disk: MemoryFiles, { batches, keptFrom, durable }: Truth): string | undefined {
  const { log } = open(disk, { topicId: TOPIC_ID, recoveryPoint: durable, isContiguous: true })
  const bytes = readBytes(log)
  let next = log.logStartOffset
  let at = 0
  for (const [baseOffset, lastOffset] of spans(bytes)) {
    const size = RecordBatch.sizeBytes(bytes, at)
    const found = Buffer.from(bytes.subarray(at + 61, at + size)).toString('hex')
    if (baseOffset !== next) return `a gap at ${next}`
    if (found !== batches.get(baseOffset)) return `a wrong batch at ${baseOffset}`
    next = lastOffset + 1
    at += size
  }
  if (next < durable) return `it ends at ${next}, but was durable up to ${durable}`
  return log.logStartOffset > keptFrom ? `it begins at ${log.logStartOffset}` : undefined
}

/** A pseudorandom sequence per seed. */
function draws(seed: number): Random {
  let state = (seed + 1) * 48_271
  const below = (bound: number): number => {
    state = (state * 48_271) % 2_147_483_647
    return state % bound
  }
  return {
    below,
    next: () => below(1 << 20) / (1 << 20),
    bytes: (length) => new Uint8Array(length),
  }
}

t.test('a crash at any disk call of retention leaves a contiguous log', async (t) => {
  let calls = 0
  const { disk, truth } = run(() => {
    calls++
    return false
  })
  t.equal(findFault(disk, truth), undefined, 'without any')
  const ends: Record<string, (disk: MemoryFiles, index: number) => void> = {
    'the process dies': () => {},
    'power fails': (disk) => disk.losePower(),
    'power fails, and a part survives': (disk, index) => disk.losePower(draws(index)),
  }
  for (const [name, end] of Object.entries(ends)) {
    for (let index = 0; index < calls; index++) {
      const { disk, truth } = run((call) => call.index >= index)
      end(disk, index)
      const fault = findFault(disk, truth)
      if (fault !== undefined) t.fail(`${name} at call ${index}: ${fault}`)
    }
  }
  t.comment(`${calls * Object.keys(ends).length} crash points`)
})

t.test('a segment that survives a crash keeps its aborted transactions', async (t) => {
  const left: string[] = []
  for (let renames = 0; renames < 4; renames++) {
    const disk = new MemoryFiles()
    let done = 0
    const files = faultyFiles(disk, ({ operation, path }) => {
      const isDropped = operation === 'rename' && !path.endsWith('.tmp')
      return isDropped && done++ >= renames ? { code: 'EIO' } : undefined
    })
    const { log } = open(files)
    log.append(batch({ producerId: 7, transactional: true }), NOW)
    const abort = { type: 'abort', producerId: 7, producerEpoch: 0, coordinatorEpoch: 0 } as const
    const marker = endTransactionBatch({ ...abort, timestamp: 1_000 })
    log.append(marker, { ...NOW, origin: 'coordinator' })
    for (let at = 0; at < 12; at++) log.append(batch({ valueBytes: 400 }), NOW)
    log.highWatermark = log.endOffset
    log.flush()
    const { recoveryPoint } = log
    t.throws(() => log.retain({ ...KEEP_ALL, isDeleted: true, retentionBytes: 100 }, MOMENT))
    const { log: again } = open(disk, { recoveryPoint })
    const aborted = again.abortedTransactions({ fromOffset: 0, toOffset: 2 })
    left.push(`${again.logStartOffset === 0} ${aborted.length}`)
  }
  t.strictSame(left, ['true 1', 'false 0', 'false 0', 'false 0'])
})
