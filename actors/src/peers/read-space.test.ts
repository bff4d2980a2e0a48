// Lent records outlive their message, and consumers hold only a bounded share of the arena.
import type { Block, Memory } from '@actorlog/runtime'
import t from 'tap'
import { unreadable } from '../partition/reading.ts'
import { type HeldRead, ReadSpace } from './read-space.ts'

const bytes = new Uint8Array(10 * 1024 * 1024)

function space() {
  let holders = 0
  const block: Block = { bytes, retain: () => void holders++, release: () => void holders-- }
  const arena: Memory = { allocate: () => undefined, blockOf: () => block }
  const reads = new ReadSpace()
  const hold = (isForFollower: boolean) => {
    const read: HeldRead = { ...unreadable(0), records: [bytes], isLent: true }
    reads.hold(read, arena, isForFollower)
    return read
  }
  return { hold, holders: () => holders }
}

t.test('beyond their share, the records of consumers are copied', async (t) => {
  const { hold, holders } = space()
  const [first, second] = [hold(false), hold(false)]
  t.same([first.records[0] === bytes, second.records[0] === bytes, holders()], [true, false, 1])
  t.equal(second.records[0]?.length, bytes.length)
  t.ok(hold(true).records[0] === bytes, 'followers are not affected')
  for (const block of first.blocks ?? []) block.release()
  t.equal(holders(), 1)
  t.ok(hold(false).records[0] === bytes, 'released space is used again')
})
