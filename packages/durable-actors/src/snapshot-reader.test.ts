// A read through the index gives what a read of the whole partition gives, and passes few records.
import { equal } from 'node:assert/strict'
import type { Client } from '@actorlog/client'
import type { RawRecord, RecoveredPartition } from '@actorlog/stateful-engine/cluster'
import * as fc from 'fast-check'
import t from 'tap'
import { KeyOffsets } from './key-offsets.ts'
import { Ownership } from './ownership.ts'
import { INDEXED, keysOf, textOf } from './records.ts'
import { SnapshotReader } from './snapshot-reader.ts'

const KINDS = ['snapshot', 'fallback', 'owner', 'topic', 'last', 'spans'] as const
const ownership = new Ownership('this', 'key', 'no')
const { signal } = new AbortController()

/** A partition of snapshots, with one thread that reads it. */
class Log {
  records: RawRecord[] = []
  end = 0n
  passed = 0
  #time = 0
  readonly #admin = { listOffsets: async () => [{ offset: this.end }] }
  readonly #reader = new SnapshotReader({ admin: this.#admin } as unknown as Client, 1)

  write(key: Buffer, text: string | null): void {
    const value = text === null ? null : Buffer.from(text)
    const timestamp = new Date(this.#time++)
    this.records.push({ key, value, timestamp, offset: this.end++ } as unknown as RawRecord)
  }

  /** Returns the offset of a new marker. */
  mark(): bigint {
    return this.end++
  }

  compact(): void {
    const latest = new Map(this.records.map((record) => [`${record.key}`, record]))
    this.records = this.records.filter((it) => latest.get(`${it.key}`) === it && it.value !== null)
  }

  truncate(count: number): void {
    this.end = BigInt(Math.max(0, Number(this.end) - count))
    this.records = this.records.filter(({ offset }) => offset < this.end)
  }

  read(id: string, marker: bigint): ReturnType<SnapshotReader['read']> {
    const partition: RecoveredPartition = {
      topic: { name: 'snapshots', id: 'id', partitions: 1 },
      partition: 0,
      end: marker,
      read: async (from, each, { skip, end = marker } = {}) => {
        if (end > this.end) throw new Error('The read would wait for ever.')
        for (const record of this.records) {
          const { offset } = record
          if (offset < from || offset >= end || (skip?.(offset) ?? offset) > offset) continue
          this.passed++
          each(record)
          // Lets other reads go on in between.
          await undefined
        }
      },
    }
    return this.#reader.read(partition, { keys: keysOf('a', id), ownership, signal })
  }
}

t.test('a read passes as many records with 3,000 actors as with 300', async (t) => {
  const passed = async (actors: number): Promise<number[]> => {
    const log = new Log()
    const spawn = async (id: string): Promise<number> => {
      const keys = keysOf('a', id)
      log.passed = 0
      log.write(keys.owner, '["this","key"]')
      await log.read(id, log.mark())
      log.write(keys.topic, 'id')
      return log.passed
    }
    log.write(INDEXED, 'id')
    for (let i = 0; i < actors; i++) log.write(keysOf('a', `${i}`).topic, 'id')
    await spawn('first')
    return [await spawn('new'), await spawn('7')]
  }
  t.same(await passed(300), [4, 5])
  t.same(await passed(3000), [4, 5])
})

t.test('writes of others, compaction and truncation never give a stale value', async (t) => {
  const id = fc.constantFrom('x', 'y', 'owner')
  const write = fc.record({
    id,
    kind: fc.constantFrom(...KINDS),
    system: fc.constantFrom('this', 'this', 'other', null),
  })
  const round = fc.record({
    compacts: fc.boolean(),
    lost: fc.constantFrom(0, 0, 0, 1, 3, 8),
    spawns: fc.array(fc.record({ id, writes: fc.array(write, { maxLength: 4 }) }), {
      maxLength: 4,
    }),
    order: fc.constantFrom('together', 'last first'),
  })
  const holds = fc.property(fc.array(round), async (rounds) => {
    const log = new Log()
    for (const { compacts, lost, spawns, order } of rounds) {
      if (compacts) log.compact()
      log.truncate(lost)
      const checks = spawns.map(({ id, writes }) => {
        for (const { id, kind, system } of writes)
          log.write(keysOf('a', id)[kind], system && JSON.stringify([system, `${log.end}`]))
        const marker = log.mark()
        return () => check(log, id, marker)
      })
      if (order === 'together') await Promise.all(checks.map((each) => each()))
      else for (const each of checks.reverse()) await each()
    }
  })
  await fc.assert(holds, { numRuns: 500 })
  t.pass()
})

async function check(log: Log, id: string, marker: bigint): Promise<void> {
  const keys = keysOf('a', id)
  const all = (key: Buffer): (string | undefined)[] =>
    log.records
      .filter((record) => record.offset < marker && key.equals(record.key ?? Buffer.of()))
      .map(({ value }) => textOf(value))
  const values = await log.read(id, marker)
  for (const kind of KINDS) equal(textOf(values.get(keys[kind])), all(keys[kind]).at(-1))
  equal(
    values.hadOtherOwner,
    all(keys.owner).some((claim) => ownership.isOfOtherSystem(claim)),
  )
}

t.test('a full index stops at its last record', async (t) => {
  const index = new KeyOffsets(1000)
  const marks = Array.from({ length: 100 }, (_, i) => ({
    offset: BigInt(i),
    timestamp: 0,
    key: `${i}`,
  }))
  for (const [i, mark] of marks.entries()) index.add(mark, marks[i - 1], [mark.key])
  t.equal(index.last?.offset, 12n)
  t.same(index.offsetsOf(['13', '12', '0']), [0n, 12n])
})
