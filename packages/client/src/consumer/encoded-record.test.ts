// Text that comes straight from a batch is what the codec makes of the bytes, and a record is a plain object.
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { BatchBuilder } from '@actorlog/records'
import t from 'tap'
import { type Codec, codec } from '../codec.ts'
import { RecordHeaders } from '../record-headers.ts'
import { recordAt } from './delivery.ts'
import { FetchedChunk } from './fetched-chunk.ts'
import { RecordReader } from './record-reader.ts'

type Bytes = Uint8Array | null

function chunkOf(
  parts: readonly (Bytes | string)[],
  headers: { key: string; value: Bytes }[] = [],
) {
  const builder = new BatchBuilder()
  for (const part of parts) builder.append(5, part, part, headers)
  const fields = { topic: 't', partition: 0, from: 0, end: parts.length, aborted: null }
  return new FetchedChunk({ ...fields, bytes: builder.build() })
}

function outcomeOf(read: () => unknown) {
  try {
    return { value: read() }
  } catch (error) {
    return { error: String(error).replace(/.*key: |^\w+: /, '') }
  }
}

const texts = [
  '',
  'a',
  'abcd',
  'abcdé',
  '12',
  '"x"',
  '{"é":[1]}',
  '\ufeff1',
  '\ufffd',
  'x'.repeat(13),
]
const parts = [
  ...texts.map((it) => Buffer.from(it)),
  Buffer.of(0xff),
  Buffer.of(49, 50, 51, 0xc3),
  null,
]
const own: Codec<never, unknown> = { ...codec.string, decode: (bytes) => bytes?.length }

for (const of of [
  codec.string,
  codec.json(),
  codec.nullable(codec.string),
  codec.nullable(own),
  own,
])
  t.test(`${of.name}`, async (t) => {
    const typed = { name: 't', key: of, value: of }
    const [chunk, reader] = [chunkOf(parts), new RecordReader(chunkOf(parts))]
    for (const bytes of parts) {
      const expected = outcomeOf(() => of.decode(bytes))
      chunk.next()
      t.strictSame(
        outcomeOf(() => recordAt(typed, chunk).value),
        expected,
      )
      t.strictSame(
        outcomeOf(() => reader.next()?.decoded(typed).value),
        expected,
      )
    }
  })

t.test('a record has only its own fields', async (t) => {
  const typed = { name: 't', key: codec.string, value: codec.string }
  const headers = [
    { key: 'h', value: Buffer.from('é') },
    { key: 'h2', value: null },
  ]
  const chunk = chunkOf(['a'], headers)
  chunk.next()
  const fields = {
    topic: 't',
    partition: 0,
    offset: 0n,
    timestamp: new Date(5),
    key: 'a',
    value: 'a',
  }
  const expected = { ...fields, headers: new RecordHeaders([]), leaderEpoch: -1 }
  const fetched = new RecordReader(chunkOf(['a'], headers)).next()
  for (const record of [recordAt(typed, chunk), fetched?.decoded(typed)]) {
    t.strictSame(
      Object.getOwnPropertyDescriptors(record),
      Object.getOwnPropertyDescriptors({ ...expected, headers: record?.headers }),
    )
    t.equal(Object.getPrototypeOf(record), Object.prototype)
    t.strictSame([record?.headers.size, record?.headers.get('h')], [2, 'é'])
    t.strictSame(record?.headers.getAll('h2'), [null])
  }
})

t.test('a kept key or value does not keep its fetch', async (t) => {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc')
  const typed = { name: 't', key: codec.string, value: codec.string }
  const usedBytes = () => {
    collect()
    collect()
    const { used_heap_size, external_memory } = getHeapStatistics()
    return used_heap_size + external_memory
  }
  const keep = () => {
    const chunk = chunkOf(['k'.repeat(40), new Uint8Array(500_000)])
    chunk.next()
    return recordAt(typed, chunk)
  }
  const before = usedBytes()
  const kept = Array.from({ length: 40 }, keep)
  t.ok(usedBytes() - before < 10_000_000, 'far less than the 40 MB of the fetches')
  t.equal(kept[39]?.key, 'k'.repeat(40))
})
