// A region has the batches that a read would return, and keeps them whatever happens to its log afterwards.
import { type FileFault, type Files, faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import t from 'tap'
import type { Log } from './index.ts'
import { batch, CONFIG, FOLDER, filled, NOW, open } from './log.test.kit.ts'
import { LogRegion } from './log-region.ts'

function sendable(files: Files = new MemoryFiles()): Files {
  const openSendable: Files['open'] = (path, mode) =>
    Object.assign(files.open(path, mode), { prefetch: () => true })
  return Object.assign(
    Object.create(null),
    faultyFiles(files, () => undefined),
    { open: openSendable },
  )
}

function chosen(log: Log, offset: number, maxBytes = 1 << 20, upTo = log.endOffset) {
  const failures: string[] = []
  const slice = log.read(offset, { maxBytes, upTo, minOneBatch: true })
  const found = slice?.region({ transferred: () => {}, failed: (code) => failures.push(code) })
  const target = new Uint8Array(slice?.sizeBytes ?? 0)
  const read = slice?.readInto(target)
  if (found === undefined || read === undefined) throw new Error(`no region at ${offset}`)
  return { ...found, failures, read, wanted: target.subarray(0, read.sizeBytes) }
}

function bytesOf(region: LogRegion): Uint8Array | undefined {
  const bytes = new Uint8Array(region.length)
  return region.read(bytes, 0) ? bytes : undefined
}

t.test('from every offset and with any limit, a region equals a read', async (t) => {
  const log = filled(25, sendable())
  const wrong: string[] = []
  for (let offset = 0; offset < log.endOffset; offset++) {
    for (let maxBytes = 1; maxBytes < 1600; maxBytes += 31) {
      const { region, endOffset, read, wanted } = chosen(log, offset, maxBytes)
      const isSame = Buffer.from(wanted).equals(bytesOf(region) ?? new Uint8Array(0))
      if (!isSame || endOffset !== read.endOffset) wrong.push(`${offset}, ${maxBytes}`)
      region.release()
    }
  }
  t.same(wrong, [])
})

t.test(
  'a sequential reader causes two reads for a region, and seldom one of the index',
  async (t) => {
    const reads = { log: 0, index: 0 }
    const counting = faultyFiles(new MemoryFiles(), ({ operation, path }) => {
      if (operation === 'read') reads[path.endsWith('.log') ? 'log' : 'index']++
      return undefined
    })
    const config = { ...CONFIG, segmentBytes: 1 << 20, indexIntervalBytes: 1 }
    const { log } = open(sendable(counting), { config })
    const append = (valueBytes: number) => {
      for (let count = 0; count < 2000; count++) log.append(batch({ valueBytes }), NOW)
    }
    const regions = () => {
      const lengths: number[] = []
      Object.assign(reads, { log: 0, index: 0 })
      for (let offset = 0; offset < 1500; offset += 10) {
        const slice = log.read(offset, { maxBytes: 1100, upTo: log.endOffset, minOneBatch: true })
        lengths.push(slice?.region({ transferred: () => {}, failed: () => {} })?.region.length ?? 0)
      }
      return [...new Set(lengths)]
    }
    append(40)
    t.same(regions(), [10 * batch({ valueBytes: 40 }).length])
    t.ok(reads.log <= 2 * 150 + 1 && reads.index <= 20, JSON.stringify(reads))
    log.truncateTo(0, NOW)
    append(38)
    t.same(regions(), [10 * batch({ valueBytes: 38 }).length])
  },
)

const changes: Record<string, (log: Log, files: Files) => void> = {
  'a truncation and other appends': (log) => {
    log.truncateTo(4, NOW)
    for (let count = 0; count < 9; count++) log.append(batch({ valueBytes: 77 }), NOW)
  },
  'a new start under the same name': (log) => {
    log.truncateFullyAndStartAt(0, NOW)
    for (let count = 0; count < 9; count++) log.append(batch({ valueBytes: 77 }), NOW)
  },
  retention: (log) => {
    log.advanceLogStart(log.endOffset)
    log.retain({ retentionMs: -1, retentionBytes: -1, isDeleted: true }, NOW)
    log.removeDropped(100)
  },
  'a renamed folder': (log, files) => {
    files.rename(FOLDER, '/data/other')
    log.followTo('/data/other')
  },
  'a deleted topic': (log, files) => {
    log.close(false)
    files.removeFolder(FOLDER)
  },
}

for (const [name, change] of Object.entries(changes)) {
  t.test(`a region outlives ${name}`, async (t) => {
    const files = sendable()
    const log = filled(25, files)
    const { region, wanted, failures } = chosen(log, 2)
    change(log, files)
    t.same(bytesOf(region), wanted)
    t.equal(region.transferTo(1, 0), 0)
    t.same(failures, [])
  })
}

t.test('regions that overlap are copied once, and each keeps its own bytes', async (t) => {
  const files = new MemoryFiles()
  const log = filled(25, sendable(files))
  const held = [6, 0, 2, 2, 4, 0, 12].flatMap((offset) =>
    [1, 250, 900].map((max) => chosen(log, offset, max)),
  )
  log.close(false)
  files.removeFolder(FOLDER)
  t.same(
    held.map(({ region }) => bytesOf(region)),
    held.map(({ wanted }) => wanted),
  )
})

t.test('one change of a file copies at most 64 MiB, and further regions end', async (t) => {
  const MIB = 1 << 20
  let readBytes = 0
  const file = Object.assign(new MemoryFiles().open('/file', 'create'), {
    read(target: Uint8Array) {
      readBytes += target.length
      return target.length
    },
  })
  const attached = new Set<LogRegion>()
  const events = { transferred() {}, failed: (code: string) => t.fail(code) }
  const regions = [0, 0, 10, 100, 200, 300].map(
    (at) =>
      new LogRegion(
        { file, position: at * MIB, length: 20 * MIB, baseOffset: 0 },
        attached,
        events,
      ),
  )
  LogRegion.detach(attached)
  t.same([readBytes / MIB, attached.size], [50, 0])
  t.same(
    regions.map((region) => region.read(new Uint8Array(1), 0)),
    [true, true, true, true, false, false],
  )
})

t.test('regions that overlap far into a file read each byte once', async (t) => {
  const reads: number[][] = []
  const file = Object.assign(new MemoryFiles().open('/file', 'create'), {
    read(target: Uint8Array, position: number) {
      reads.push([position, position + target.length])
      return target.length
    },
  })
  const attached = new Set<LogRegion>()
  const events = { transferred() {}, failed: (code: string) => t.fail(code) }
  for (const position of [100, 100, 110, 130])
    new LogRegion({ file, position, length: 20, baseOffset: 0 }, attached, events)
  LogRegion.detach(attached)
  t.same(reads, [
    [100, 120],
    [120, 130],
    [130, 150],
  ])
})

t.test('a transfer continues where the socket was full, and ends with the region', async (t) => {
  const calls: number[][] = []
  const file = Object.assign(new MemoryFiles().open('/file', 'create'), {
    transferTo(socket: number, position: number, length: number) {
      calls.push([socket, position, length])
      return Math.min(length, 30)
    },
  })
  const counts: number[] = []
  const events = {
    transferred: (count: number) => counts.push(count),
    failed: (code: string) => t.fail(code),
  }
  const region = new LogRegion(
    { file, position: 100, length: 50, baseOffset: 0 },
    new Set(),
    events,
  )
  t.same([region.transferTo(7, 0), region.transferTo(7, 30)], [30, 20])
  t.same(calls, [
    [7, 100, 50],
    [7, 130, 20],
  ])
  t.same(counts, [30, 20])
})

t.test('a read error is reported once, and a released region is not read', async (t) => {
  let fault: FileFault | undefined
  const disk = faultyFiles(new MemoryFiles(), (call) =>
    call.operation === 'read' ? fault : undefined,
  )
  const log = filled(5, sendable(disk))
  const [held, released] = [chosen(log, 0), chosen(log, 2)]
  released.region.release()
  fault = { code: 'EIO' }
  t.same([bytesOf(held.region), bytesOf(held.region)], [undefined, undefined])
  log.close(false)
  t.same([held.failures, released.failures], [['EIO'], []])
})

t.test('files that cannot be sent give no region', async (t) => {
  t.throws(() => chosen(filled(5), 0), /no region/)
})

t.test('a region up to the end of the log knows its end offset, even across a gap', async (t) => {
  const log = filled(0, sendable())
  const follow = { leaderEpochLimit: 0, timestamp: 1_000 }
  // Small batches, so that no index entry lies after the gap.
  for (const baseOffset of [0, 1, 10])
    log.appendAsFollower(batch({ baseOffset, leaderEpoch: 0, valueBytes: 1 }), follow)
  for (const offset of [0, 1]) {
    const { region, endOffset } = chosen(log, offset)
    t.equal(endOffset, 11, `from ${offset}`)
    region.release()
  }
})

t.test('a region that damage ends before its bound does not claim to reach it', async (t) => {
  const files = sendable()
  filled(5, files).close()
  // Opened again, the log has to scan for the position of a bound.
  const { log } = open(files)
  const magicAt = 2 * batch({ count: 2 }).length + 16
  files.open(`${FOLDER}/00000000000000000000.log`, 'update').write(Uint8Array.of(77), magicAt)
  const { region, endOffset, wanted } = chosen(log, 0, 1 << 20, 6)
  t.same([bytesOf(region), endOffset], [wanted, 4])
})
