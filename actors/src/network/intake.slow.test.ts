// Receive buffers of a connection: which frames are copied, and that every block is released.
import type { Block, Memory } from '@actorlog/runtime'
import * as fc from 'fast-check'
import t from 'tap'
import { Intake, SCRATCH_BYTES } from './intake.ts'
import { Nursery } from './nursery.ts'

const KIB = 1024
const MIB = 1024 * KIB
const ARENA_BYTES = 64 * MIB

/** An arena that tracks how many bytes are held. */
class CountedMemory implements Memory {
  heldBytes = 0

  allocate(sizeBytes: number, shareMax = 1): Block | undefined {
    if (this.heldBytes + sizeBytes > ARENA_BYTES * shareMax) return undefined
    let holders = 1
    this.heldBytes += sizeBytes
    return {
      bytes: new Uint8Array(sizeBytes),
      retain: () => void holders++,
      release: () => {
        if (--holders === 0) this.heldBytes -= sizeBytes
      },
    }
  }

  blockOf(): undefined {
    return undefined
  }
}

/** A connection and the frames sent to it; every byte of a frame is its number. */
function connection(arena = new CountedMemory(), keepsRecords = false) {
  const scratch = new Uint8Array(SCRATCH_BYTES)
  const held: { bytes: Uint8Array; mark: number }[] = []
  let expected = 0
  let inPlaceBytes = 0
  let wrong = 0
  const intake: Intake = new Intake({
    arena,
    scratch,
    frameBytesMax: 100 * MIB,
    arrived: () => {
      const { frames, block } = intake.take()
      for (const frame of frames) {
        const mark = expected++ & 0xff
        if (frame[0] !== mark || frame.at(-1) !== mark) wrong++
        if (block === undefined) continue
        if (keepsRecords) block.retain()
        inPlaceBytes += frame.length
        held.push({ bytes: frame, mark })
      }
      return true
    },
  })
  const send = (sizes: readonly number[], readMax = 64 * KIB): void => {
    const bytes = stream(sizes, expected)
    for (let at = 0; at < bytes.length;) {
      const target = intake.buffer()
      if (target.length === 0) throw new Error('the read buffer is empty')
      const length = Math.min(target.length, readMax, bytes.length - at)
      target.set(bytes.subarray(at, at + length))
      intake.received(length)
      at += length
    }
  }
  /** `wrong` counts frames that were, or have become, different from what was sent. */
  const state = () => ({
    wrong:
      wrong + held.filter(({ bytes, mark }) => bytes[0] !== mark || bytes.at(-1) !== mark).length,
    expected,
    inPlaceBytes,
    isShared: intake.buffer().buffer === scratch.buffer,
  })
  return { intake, send, state, arena }
}

function stream(sizes: readonly number[], first: number): Uint8Array {
  const bytes = new Uint8Array(sizes.reduce((sum, size) => sum + 4 + size, 0))
  let at = 0
  for (const [i, size] of sizes.entries()) {
    new DataView(bytes.buffer).setInt32(at, size)
    bytes.fill((first + i) & 0xff, at + 4, at + 4 + size)
    at += 4 + size
  }
  return bytes
}

const many = (count: number, size: number): number[] => new Array(count).fill(size)

t.test('a quiet connection holds no memory', async (t) => {
  const { send, state, arena } = connection()
  send(many(200, 900), 700)
  t.match(state(), { expected: 200, inPlaceBytes: 0, isShared: true })
  t.equal(arena.heldBytes, 0)
})

t.test('large frames are not copied', async (t) => {
  for (const size of [20 * KIB, 128 * KIB, 512 * KIB]) {
    const { intake, send, state } = connection()
    send(many(Math.ceil((16 * MIB) / size), size))
    t.ok(state().inPlaceBytes / (16 * MIB) > 0.95, `frames of ${size}`)
    t.equal(state().wrong, 0)
    intake.close()
  }
})

t.test('a connection that returns to small frames releases its memory', async (t) => {
  const { send, state, arena } = connection()
  send(many(10, 100 * KIB))
  t.equal(state().isShared, false)
  send(many(10_000, 900))
  t.equal(state().isShared, true)
  t.equal(arena.heldBytes, 0)
})

t.test(
  'connections leave a part of the arena free, and read frames even without space in it',
  async (t) => {
    const arena = new CountedMemory()
    const connections = Array.from({ length: 40 }, () => connection(arena))
    for (const { send } of connections) send(many(40, 300 * KIB))
    t.ok(arena.heldBytes <= 32 * MIB)
    for (const { state } of connections) t.equal(state().expected, 40)
    for (const { intake } of connections) intake.close()
    t.equal(arena.heldBytes, 0)
  },
)

t.test('records kept for slow followers leave space for new ones', async (t) => {
  const arena = new CountedMemory()
  const { send, state } = connection(arena, true)
  send(many(200, MIB))
  t.equal(state().expected, 200)
  t.ok(arena.heldBytes > 16 * MIB)
  t.ok(arena.heldBytes < ARENA_BYTES / 2)
})

t.test('copied batches leave that space free, too', async (t) => {
  const arena = new CountedMemory()
  const nursery = new Nursery(arena)
  const batch = new Uint8Array(110 * KIB).fill(7)
  for (let i = 0; i < 1000; i++) t.same(nursery.keep(batch).bytes.subarray(-1), [7])
  t.ok(arena.heldBytes > 16 * MIB)
  t.ok(arena.heldBytes < ARENA_BYTES / 2)
})

t.test('a busy connection is notified once, and reads in large chunks meanwhile', async (t) => {
  const sizes = many(300, 2 * KIB)
  const bytes = stream(sizes, 0)
  const arena = { allocate: () => undefined, blockOf: () => undefined }
  const scratch = new Uint8Array(SCRATCH_BYTES)
  let told = 0
  const arrived = () => told++ >= 0
  const intake = new Intake({ arena, scratch, frameBytesMax: MIB, arrived })
  let reads = 0
  for (let at = 0; at < bytes.length; reads++) {
    const target = intake.buffer()
    const length = Math.min(target.length, 20 * KIB, bytes.length - at)
    target.set(bytes.subarray(at, at + length))
    intake.received(length)
    at += length
  }
  t.ok(reads < 50, `${reads} reads`)
  t.equal(told, 1)
  t.equal(intake.take().frames.length, sizes.length)
  intake.buffer()[0] = 0
  intake.received(1)
  t.equal(told, 2, 'later frames notify again')
})

t.test('every frame arrives intact, whatever the sizes of frames and reads', async (t) => {
  const size = fc.oneof(fc.nat({ max: 3000 }), fc.nat({ max: 700 * KIB })).map((n) => n + 1)
  const sizes = fc.array(size, { maxLength: 30 })
  await fc.assert(
    fc.property(sizes, fc.integer({ min: 500, max: 300 * KIB }), (frames, readMax) => {
      const { intake, send, state, arena } = connection()
      send(frames, readMax)
      intake.close()
      const { expected, wrong } = state()
      return expected === frames.length && wrong === 0 && arena.heldBytes === 0
    }),
    { numRuns: 100 },
  )
  t.pass('held')
})
