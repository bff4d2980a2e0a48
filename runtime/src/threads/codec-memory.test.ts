// Bytes that are not in the sender's arena are copied there, into few blocks, and come out unchanged.
import t from 'tap'
import { Arena } from '../arena/arena.ts'
import { createArenaMemory } from '../arena/arena-memory.ts'
import { ForeignArena } from '../arena/foreign-arena.ts'
import { InMemory, Loans, OutMemory } from './codec-memory.ts'

function sender(sizeBytes: number) {
  const memory = createArenaMemory({ sizeBytes, blocksMax: 64 })
  const arena = new Arena(memory)
  return { memory, arena, loans: new Loans(arena) }
}

t.test('a message may have more fields than the arena has blocks', async (t) => {
  const { memory, arena, loans } = sender(8 * 1024 * 1024)
  const lengthOf = (at: number) => (at % 2_000 === 0 ? 300_001 : 1 + (at % 300))
  const fields = Array.from({ length: 10_000 }, (_, at) => Buffer.alloc(lengthOf(at), at))
  t.ok(loans.plan(fields, 0, 1024) > 0)
  const record = new ArrayBuffer(256 * 1024)
  const views = {
    bytes: Buffer.from(record),
    int32: new Int32Array(record),
    float64: new Float64Array(record),
  }
  const out = new OutMemory(views, loans)
  fields.reduce((at, field) => out.putBytes(field, at), 0)
  loans.sent()
  const reader = new InMemory(views, new ForeignArena(memory, 0), true)
  t.ok(fields.every((field) => field.equals(reader.takeBytes(reader.position))))
  arena.sweep()
  t.equal(arena.blockCount, 0)
})

t.test('a message that does not fit leaves no block behind', async (t) => {
  const { arena, loans } = sender(1024 * 1024)
  t.equal(loans.plan([new Uint8Array(600_000), new Uint8Array(600_000)], 0, 0), -1)
  t.equal(arena.blockCount, 0)
})
