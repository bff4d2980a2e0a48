// Simulated disks: one without faults passes the suite for files; then calls that fail, lie or are misplaced, damage at
// rest, and process restarts.
import type { DiskCall, DiskFate } from '@actorlog/chaos/world'
import { filePlace, isOfQuorum } from '@actorlog/chaos/world'
import { type Files, filesSuite } from '@actorlog/io-interfaces'
import * as fc from 'fast-check'
import t from 'tap'
import { TestKernel } from '../testing/test-kernel.ts'
import { openDisks } from './index.ts'

t.test('a disk without faults passes the suite for files', async () => {
  for (const { run } of filesSuite) {
    const files = openDisks(new TestKernel(), 1).door(1)
    files.makeFolder('/data')
    run(files, '/data')
  }
})

t.test("files are classified by Kafka's naming scheme", async (t) => {
  const kindOf = (path: string) => {
    const { fileClass, topic, partition } = filePlace(path)
    return topic === undefined ? fileClass : `${fileClass} of ${topic}-${partition}`
  }
  const segment = '00000000000000000042'
  t.same(
    [
      `/d/or-ders-7/${segment}.log`,
      `d/t-0/${segment}.timeindex`,
      `d/t-0/${segment}.log.deleted`,
      `d/t-0/leader-epoch-checkpoint.tmp`,
      `d/__cluster_metadata-0/${segment}.log`,
      `d/__cluster_metadata-0/${segment}-0000000003.checkpoint`,
      'd/__cluster_metadata-0/quorum-state',
      'd/recovery-point-offset-checkpoint',
      'd/meta.properties',
      'd/t-0.0123456789abcdef0123456789abcdef-delete/leader-epoch-checkpoint',
      'd/.lock',
    ].map(kindOf),
    [
      'log of or-ders-7',
      'timeindex of t-0',
      'log of t-0',
      'checkpoint of t-0',
      'metadataLog of __cluster_metadata-0',
      'metadataLog of __cluster_metadata-0',
      'quorumState of __cluster_metadata-0',
      'checkpoint',
      'metaProperties',
      'checkpoint',
      'other',
    ],
  )
})

t.test(
  "a disk reports the worst harm done by faults, and whether the quorum's data was affected",
  async (t) => {
    const segment = '00000000000000000000.log'
    const harmOf = (path: string, fate: DiskFate) => {
      const { disks, files } = fated(({ operation }) => (operation === 'write' ? fate : undefined))
      files.makeFolder(path.slice(0, path.lastIndexOf('/')))
      try {
        write(files, path, 'abcd')
      } catch {}
      return [disks.harm(1), disks.isQuorumForgetful(1)]
    }
    const [own, quorum] = [`/d/orders-0/${segment}`, `/d/__cluster_metadata-0/${segment}`]
    t.same(harmOf(quorum, { type: 'fail', code: 'EIO' }), ['refused', false], 'nothing is lost')
    t.same(harmOf(own, { type: 'lie' }), ['synced', false])
    t.same(harmOf(quorum, { type: 'lie' }), ['synced', true])
    const { disks, kernel } = fated(() => undefined)
    disks.losePower(1, 'nothing', kernel.random('x'))
    t.same([disks.harm(1), disks.isQuorumForgetful(1)], ['unsynced', false])
    disks.wipe(1)
    t.same([disks.harm(1), disks.isQuorumForgetful(1)], ['synced', true])
    t.ok(isOfQuorum('/broker-1/__cluster_metadata-0'), 'the folder itself counts, too')
  },
)

/** Disks whose calls have the fates returned by `fate`. */
function fated(fate: (call: DiskCall) => DiskFate | undefined) {
  const kernel = new TestKernel()
  const occupied: [number, number][] = []
  const disks = openDisks(kernel, 2, { occupy: (broker, ms) => occupied.push([broker, ms]) })
  const removal = disks.calls.add(fate)
  const files = disks.door(1)
  const text = (path = '/a') => Buffer.from(disks.read(1, path) ?? []).toString()
  return { kernel, occupied, disks, removal, files, text }
}

function write(files: Files, path: string, text: string, position = 0): void {
  const file = files.open(path, 'create')
  file.writeAll([Buffer.from(text)], position)
  file.close()
}

t.test('each fate changes a disk call as documented', async (t) => {
  t.test('a failed call has an error code, and may write a part of its data', async (t) => {
    const seen: string[] = []
    const { files, text, kernel } = fated(({ operation, index, path, sizeBytes }) => {
      seen.push(`${index} ${operation} ${path} ${sizeBytes}`)
      if (operation === 'write') return { type: 'fail', code: 'ENOSPC', writtenBytes: 2 }
      return operation === 'list' ? { type: 'fail', code: 'EIO' } : undefined
    })
    t.throws(() => write(files, '/a', 'abcd'), { code: 'ENOSPC', operation: 'write' })
    t.throws(() => files.list('/'), { code: 'EIO' })
    t.equal(text(), 'ab')
    t.same(seen, ['0 open /a 0', '1 write /a 4', '2 list / 0'])
    t.equal(kernel.notes.length, 2, 'fates are part of the event hash')
  })

  t.test('a read is as large as what is left of the file', async (t) => {
    const sizes: number[] = []
    const { files } = fated(({ operation, sizeBytes }) => {
      if (operation === 'read') sizes.push(sizeBytes)
      return undefined
    })
    write(files, '/a', 'abcd')
    const file = files.open('/a', 'read')
    for (const position of [0, 3, 9]) file.read(Buffer.alloc(100), position)
    file.read(Buffer.alloc(2), 0)
    t.same(sizes, [4, 1, 0, 2])
  })

  t.test('a slow call occupies the broker, and then succeeds', async (t) => {
    const { files, text, occupied } = fated(({ operation }) =>
      operation === 'write' ? { type: 'slow', ms: 30 } : undefined,
    )
    write(files, '/a', 'abcd')
    t.equal(text(), 'abcd')
    t.same(occupied, [[1, 30]])
  })

  t.test('a sync that lies makes nothing durable', async (t) => {
    const { files, text, disks, kernel, removal } = fated(({ operation }) =>
      operation === 'sync' ? { type: 'lie' } : undefined,
    )
    write(files, '/a', 'old')
    files.open('/a', 'update').sync()
    files.syncFolder('/')
    disks.losePower(1, 'nothing', kernel.random('x'))
    t.equal(text(), '')
    removal()
    const file = disks.door(1).open('/a', 'update')
    file.write(Buffer.from('new'), 0)
    file.sync()
    disks.losePower(1, 'nothing', kernel.random('x'))
    t.equal(text(), 'new')
  })

  t.test('a write that lies is visible until power fails, even if synced', async (t) => {
    const { files, text, disks, kernel, removal } = fated(({ operation }) =>
      operation === 'write' ? { type: 'lie' } : undefined,
    )
    write(files, '/a', 'abcd')
    removal()
    write(files, '/a', 'XY', 3)
    files.open('/a', 'update').sync()
    files.syncFolder('/')
    t.equal(text(), 'abcXY')
    disks.leave(1)
    t.equal(text(), 'abcXY', 'a killed process keeps its page cache')
    disks.losePower(1, 'subset', kernel.random('x'))
    t.equal(text(), '\0\0\0XY')
  })

  t.test('a failed sync discards what it should have kept', async (t) => {
    const { files, text, removal } = fated(({ operation }) =>
      operation === 'sync' ? { type: 'forget' } : undefined,
    )
    write(files, '/a', 'abcd')
    t.throws(() => files.open('/a', 'update').sync(), { code: 'EIO', operation: 'sync' })
    removal()
    files.open('/a', 'update').sync()
    t.equal(text(), '')
  })

  t.test('writes and reads are misplaced within their file', async (t) => {
    const { files, text, removal, disks } = fated(({ operation }) =>
      operation === 'write' ? { type: 'misplace', byBytes: -4 } : undefined,
    )
    removal()
    write(files, '/a', 'abcdefgh')
    const stray = disks.calls.add(() => ({ type: 'misplace', byBytes: -4 }))
    write(files, '/a', 'XY', 5)
    stray()
    t.equal(text(), 'aXYdefgh')
    const target = new Uint8Array(2)
    disks.calls.add(() => ({ type: 'misplace', byBytes: 100 }))
    files.open('/a', 'read').read(target, 0)
    t.equal(Buffer.from(target).toString(), 'gh', 'never past the end')
  })

  t.test('a stale read returns an older version', async (t) => {
    const { files } = fated(({ operation }) =>
      operation === 'read' ? { type: 'stale', ago: 1 } : undefined,
    )
    write(files, '/a', 'old')
    write(files, '/a', 'new')
    const target = new Uint8Array(3)
    files.open('/a', 'read').read(target, 0)
    t.equal(Buffer.from(target).toString(), 'old')
  })
})

t.test('damage at rest stays within its range', async () => {
  const aDamage = fc.oneof(
    fc.record({ type: fc.constant('flipBits' as const), count: fc.integer({ min: 1, max: 40 }) }),
    fc.record({
      type: fc.constant('zeroTail' as const),
      sizeBytes: fc.integer({ min: 1, max: 90 }),
    }),
    fc.record({
      type: fc.constant('cutTail' as const),
      sizeBytes: fc.integer({ min: 1, max: 90 }),
    }),
    fc.record({
      type: fc.constant('copyChunk' as const),
      chunkBytes: fc.integer({ min: 1, max: 30 }),
    }),
  )
  await fc.assert(
    fc.property(
      fc.nat(100),
      fc.nat(120),
      aDamage,
      fc.nat(999),
      (fromByte, toByte, damage, seed) => {
        const kernel = new TestKernel(seed)
        const disks = openDisks(kernel, 1)
        const content = Uint8Array.from({ length: 100 }, (_, at) => at + 1)
        const files = disks.door(1)
        for (const path of ['/a', '/b']) files.open(path, 'create').write(content, 0)
        const place = { broker: 1, path: '/a', fromByte, toByte }
        const what = disks.damage(place, damage, kernel.random('damage'))
        const found = disks.read(1, '/a') as Uint8Array
        const isSame = (a: Uint8Array, b: Uint8Array) => Buffer.compare(a, b) === 0
        if (what === undefined && !isSame(found, content)) throw new Error('an unreported change')
        if (what !== undefined && isSame(found, content)) throw new Error(`no effect: ${what}`)
        found.forEach((byte, at) => {
          const isInside = fromByte <= at && at < toByte
          if (!isInside && byte !== content[at]) throw new Error(`byte ${at} is outside`)
        })
        if (found.length < Math.min(100, fromByte)) throw new Error('too much was cut off')
        if (!isSame(disks.read(1, '/b') as Uint8Array, content)) throw new Error('another file')
      },
    ),
    { numRuns: 200 },
  )
})

t.test('files are listed and removed, and a full disk gets its space back', async (t) => {
  const { disks, files, kernel } = fated(() => undefined)
  files.makeFolder('/d/t-0')
  write(files, '/d/t-0/00000000000000000000.log', 'ab')
  write(files, '/d/meta.properties', 'x')
  t.same(disks.files(1), [
    { path: '/d/meta.properties', fileClass: 'metaProperties' },
    { path: '/d/t-0/00000000000000000000.log', fileClass: 'log' },
  ])
  disks.setCapacity(1, 4)
  t.throws(() => write(files, '/d/more', '123'), { code: 'ENOSPC' })
  disks.setCapacity(1, undefined)
  write(files, '/d/more', '123')
  const place = { broker: 1, path: '/d/more' }
  t.match(disks.damage(place, { type: 'remove' }, kernel.random('x')), /removed/)
  t.equal(disks.damage(place, { type: 'remove' }, kernel.random('x')), undefined)
})

t.test('a stopped broker loses access to its files, and the next one finds them all', async (t) => {
  const { disks, files, text } = fated(() => undefined)
  write(files, '/a', 'abc')
  const open = files.open('/a', 'update')
  files.lock('/')
  t.notOk(disks.wipe(1), 'not while the broker runs')
  disks.snapshot(1)
  disks.leave(1)
  t.throws(() => files.exists('/a'), { code: 'EIO' })
  t.throws(() => open.write(Buffer.from('x'), 0), { code: 'EIO' })
  const next = disks.door(1)
  next.lock('/')
  write(next, '/a', 'more', 3)
  t.equal(text(), 'abcmore')
  t.notOk(disks.restore(1))
  disks.leave(1)
  t.ok(disks.restore(1))
  t.equal(text(), 'abc')
  t.ok(disks.wipe(1))
  t.same(disks.files(1), [])
  t.notOk(disks.restore(2), 'no snapshot exists')
})
