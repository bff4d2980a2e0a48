// Records that are written before their transaction arrive as if each had been sent, less those that were withdrawn.
import { partitionOfKey } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { clientWorld } from '../testing/client-world.ts'
import { recordWriterOf, sendWritten } from '../transactions/transactional-producer.ts'
import { NO_HEADERS } from './given-record.ts'

const PARTITIONS = 3
const TEXTS = ['a', '', 'größer', '配送😀', 'x'.repeat(300), `${'é'.repeat(40)}\ud800`]
const textOf = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString()

async function worldWith(isKnown: boolean) {
  const world = await clientWorld()
  world.cluster.createTopic('out', PARTITIONS)
  world.cluster.createTopic('known')
  world.cluster.intercept = ({ api }) =>
    api === 'AddPartitionsToTxn' || api === 'EndTxn'
      ? { answer: { throttleTimeMs: 0, errorCode: errorCodes.NONE } }
      : undefined
  const producer = world.client.producer({ transactionalId: 'id' })
  const first = { partition: 0, key: 'first', value: '' }
  await world.until(producer.transaction((it) => it.send(isKnown ? 'out' : 'known', first)))
  const writer = recordWriterOf(producer)
  const commit = () => world.until(producer.transaction((it) => sendWritten(it, writer, 'out')))
  return { ...world, writer, commit }
}

for (const isKnown of [true, false])
  for (const withdrawsEvery of [0, 7])
    t.test(
      `partitions ${isKnown ? 'known' : 'unknown'}, withdrawn: ${withdrawsEvery}`,
      async (t) => {
        const { cluster, writer, commit, end } = await worldWith(isKnown)
        const topic = writer.topic('out')
        topic.batchBytes = 1000
        const expected = Array.from({ length: PARTITIONS }, (): unknown[] => [])
        let last = 0
        for (let at = 0; at < 200; at++) {
          const [key, value] = [
            `${TEXTS[at % 6]}${at}`,
            at % 11 === 0 ? null : (TEXTS[at % 5] ?? ''),
          ]
          const given = at % 4 === 0 ? 1 : undefined
          const bytes = Buffer.from(value ?? '')
          const place = topic.write(at, key, value && at % 2 ? bytes : value, NO_HEADERS, given)
          bytes.fill(0)
          if (withdrawsEvery > 0 && at % withdrawsEvery === 0) {
            writer.withdraw(place)
            writer.withdraw(place)
            continue
          }
          last = given ?? partitionOfKey(Buffer.from(key), PARTITIONS)
          expected[last]?.push([at, textOf(Buffer.from(key)), value])
        }
        t.equal(writer.count, expected.flat().length)
        t.not(await commit(), undefined)
        const stored = expected.map((_, partition) =>
          cluster
            .log('out', partition)
            .records()
            .map(({ timestamp, key, value }) => [timestamp, textOf(key), textOf(value)])
            .filter(([, key]) => key !== 'first'),
        )
        t.strictSame(stored, expected)
        await end()
      },
    )

t.test('the result is the place of the last record', async (t) => {
  const { writer, commit, end } = await worldWith(true)
  const topic = writer.topic('out')
  topic.batchBytes = 200
  for (let at = 0; at < 50; at++) topic.write(at, null, 'value', NO_HEADERS, 2)
  t.match(await commit(), { partition: 2, offset: 49n })
  await end()
})

t.test('a record that cannot be copied moves no place, and leaves no empty batch', async (t) => {
  const { cluster, writer, commit, end } = await worldWith(true)
  const topic = writer.topic('out')
  const gone = new Uint8Array(100)
  structuredClone(gone, { transfer: [gone.buffer] })
  for (const partition of [1, 2])
    t.throws(() => topic.write(1, 'k', gone, NO_HEADERS, partition), TypeError)
  t.throws(() => topic.add({ value: gone }), { message: 'out value: its memory was transferred' })
  writer.withdraw(topic.write(1, 'k', 'failed', NO_HEADERS, 1))
  topic.write(1, 'k', 'good', NO_HEADERS, 1)
  await commit()
  t.strictSame([cluster.log('out', 1).values(), cluster.log('out', 2).values()], [['good'], []])
  await end()
})

t.test('a codec may reuse its memory, but not give text', async (t) => {
  const { cluster, client, until, end } = await worldWith(true)
  const memory = Buffer.alloc(1)
  const letter = { name: 'letter', encode: (it: string) => memory.fill(it), decode: String }
  const records = ['ab', 'cd'].map(([key = '', value = '']) => ({ key, value }))
  const producer = client.producer()
  await until(producer.sendBatch({ name: 'known', key: letter, value: letter }, records))
  const stored = cluster.log('known').records()
  t.strictSame(
    stored.map(({ key, value }) => ({ key: textOf(key), value: textOf(value) })),
    records,
  )
  const hex = { ...letter, encode: (it: string) => it as never }
  const refused = producer.send(
    { name: 'known', key: letter, value: hex },
    { key: 'a', value: 'ff' },
  )
  await t.rejects(until(refused), { code: 'INVALID_RECORD' })
  await end()
})

t.test('a withdrawn record is neither a topic to send nor an extreme', async (t) => {
  const { writer, commit, end } = await worldWith(true)
  writer.withdraw(writer.topic('known').write(1, 'k', 'v', NO_HEADERS, 0))
  writer.withdraw(writer.topic('out').write(9, null, 'x'.repeat(100), NO_HEADERS, 0))
  writer
    .topic('out')
    .add({ key: 'k', value: 'vv', partition: 0, headers: { h: 'é' }, timestamp: 5 })
  writer.now = 1
  writer.topic('out').add({ key: 'k', value: 'v', partition: 0 })
  t.strictSame(writer.topics, ['out'])
  await commit()
  t.match(writer.extremesOf('out'), [
    { largestBytes: 6, hasKeyless: false, timestampMin: 5, timestampMax: 5 },
  ])
  await end()
})
