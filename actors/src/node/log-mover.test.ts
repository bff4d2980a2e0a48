// Failed moves of logs between directories do not affect later ones.
import { FileError, MemoryFiles } from '@actorlog/io-interfaces'
import { ActorKit } from '@actorlog/runtime/testing'
import { type Relocation, StorageError } from '@actorlog/storage'
import t from 'tap'
import { LogMoverActor, type LogMoverProps, type LogMoverProtocol, type Move } from './log-mover.ts'

function viewOf(bytesPerSecond: number): LogMoverProps['view'] {
  return { settings: { number: () => bytesPerSecond }, thread: { index: 0, count: 1 } } as never
}

t.test('a log that cannot be moved does not block the others', async (t) => {
  const kit = new ActorKit<LogMoverProtocol>(new LogMoverActor({ view: viewOf(1e9) }) as never)
  const seen: string[] = []
  const moveOf = (name: string, settle: () => void): Move => ({
    relocation: { missingBytes: 0 } as Relocation,
    isOver: false,
    settle,
    failed: (error) => void seen.push(`${name}: ${error.message}`),
  })
  const errors = [new StorageError('OFFLINE', '/a/t-0'), new FileError('EIO', 'write', '/b/t-1')]
  for (const [index, error] of errors.entries()) {
    const move = moveOf(`t-${index}`, () => {
      throw error
    })
    kit.tell({ type: 'begin', move })
  }
  kit.tell({ type: 'begin', move: moveOf('t-2', () => void seen.push('t-2 is there')) })
  kit.advance(1)
  kit.advance(1)
  t.same(seen, [`t-0: ${errors[0]?.message}`, `t-1: ${errors[1]?.message}`, 't-2 is there'])
})

t.test(
  'a sync of a copy that was canceled meanwhile may fail without marking the disk as failed',
  async (t) => {
    let synced: (error: FileError) => void = () => t.fail('nothing was synced')
    const files = new MemoryFiles()
    files.syncInBackground = (_paths, done) => {
      synced = done
    }
    const mover = new LogMoverActor({ view: viewOf(1e9) })
    const kit = new ActorKit<LogMoverProtocol>(mover as never, { files })
    const relocation = {
      missingBytes: 1e9,
      step: () => true,
      takeUnsynced: () => ['/b/t-0.future'],
    }
    const failures: Error[] = []
    const move = {
      relocation: relocation as unknown as Relocation,
      isOver: false,
      settle: () => t.fail('the move was canceled'),
      failed: (error: Error) => void failures.push(error),
    }
    kit.tell({ type: 'begin', move })
    move.isOver = true
    synced(new FileError('ENOENT', 'sync', '/b/t-0.future'))
    t.same(failures, [])
    move.isOver = false
    kit.tell({ type: 'begin', move })
    move.isOver = true
    const broken = new FileError('EIO', 'sync', '/b/t-0.future')
    synced(broken)
    t.same(failures, [broken], 'a disk error is still reported')
  },
)

t.test('at a low rate, even a small log takes time', async (t) => {
  const files = new MemoryFiles()
  files.syncInBackground = (_paths, done) => done(undefined)
  const kit = new ActorKit<LogMoverProtocol>(new LogMoverActor({ view: viewOf(1_000) }) as never, {
    files,
  })
  const relocation = {
    missingBytes: 180,
    step: (sizeBytes: number) => {
      relocation.missingBytes -= sizeBytes
      return true
    },
    takeUnsynced: () => [],
  }
  let isThere = false
  const move: Move = {
    relocation: relocation as unknown as Relocation,
    isOver: false,
    settle: () => {
      isThere = true
    },
    failed: (error) => t.fail(error.message),
  }
  kit.tell({ type: 'begin', move })
  t.equal(relocation.missingBytes, 80)
  kit.advance(90)
  t.notOk(isThere, '100 bytes take 100 ms')
  kit.advance(20)
  t.ok(isThere, 'the remaining 80 bytes take a single step')
})

t.test('many small logs move no faster than their rate', async (t) => {
  const kit = new ActorKit<LogMoverProtocol>(new LogMoverActor({ view: viewOf(1_000) }) as never)
  let count = 0
  const move: Move = {
    relocation: { missingBytes: 100 } as Relocation,
    isOver: false,
    settle: () => void count++,
    failed: (error) => t.fail(error.message),
  }
  for (let log = 0; log < 5; log++) kit.tell({ type: 'begin', move })
  t.equal(count, 1)
  kit.advance(90)
  t.equal(count, 1)
  for (let tenth = 0; tenth < 5; tenth++) kit.advance(110)
  t.equal(count, 5)
})
