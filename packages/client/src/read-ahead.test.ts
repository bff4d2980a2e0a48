// Records of bytes are made some at a time: what one costs, and that no loop can tell.
import { deepStrictEqual } from 'node:assert/strict'
import { createHook } from 'node:async_hooks'
import { BatchBuilder, RecordBatch } from '@actorlog/records'
import t from 'tap'
import { codec } from './codec.ts'
import { clientWorld } from './testing/client-world.ts'
import { bytesOf, take, textOf } from './testing/reading.ts'
import { topic } from './topic.ts'

const place = { topic: 'orders', partition: 0 }
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at)
const offsetsOf = (records: readonly { offset: bigint }[]) => records.map((it) => Number(it.offset))

function batchOf(deltas: readonly number[]) {
  const builder = new BatchBuilder()
  for (const delta of deltas) {
    const headers = [{ key: 'h', value: bytesOf(`h${delta}`) }]
    builder.appendAt(delta, 1000 + delta, bytesOf(`k${delta}`), bytesOf(`v${delta}`), headers)
  }
  return builder.build()
}

async function worldWith(...batches: Uint8Array[]) {
  const made = await clientWorld()
  made.cluster.createTopic('orders')
  for (const batch of batches) made.cluster.log('orders').put(batch)
  const consumer = made.client.consumer({ topics: 'orders', from: 'earliest' })
  const loop = consumer[Symbol.asyncIterator]()
  const next = async () => (await made.until(loop.next())).value
  return { ...made, consumer, loop, next }
}

t.test('a record costs one promise, and defines no property on its key or value', async (t) => {
  const { loop, next, end } = await worldWith(batchOf(range(0, 131)))
  await next()
  // Each record has one offset.
  const offsets = t.capture(globalThis, 'BigInt', BigInt)
  const defined = t.capture(Reflect, 'defineProperty', Reflect.defineProperty)
  let promises = 0
  const hook = createHook({ init: () => void promises++ })
  const made = new Map<number, number>()
  for (const offset of range(1, 131)) {
    hook.enable()
    const asked = loop.next()
    hook.disable()
    const count = offsets().length
    if (count > 0) made.set(offset, count)
    await asked
  }
  t.equal(promises, 130)
  t.equal(defined().filter(({ args }) => ArrayBuffer.isView(args[0])).length, 0)
  t.strictSame(
    [...made],
    [
      [65, 65],
      [130, 1],
    ],
    'made with the first of every 65',
  )
  await end()
})

t.test('records and positions are those of batches, also around gaps', async (t) => {
  const batches = [batchOf(range(0, 100)), batchOf([0]), batchOf([0, 2, 3, 70, 200])]
  const { client, consumer, next, until, end } = await worldWith(...batches)
  const other = client.consumer({ topics: 'orders', from: 'earliest' })
  const { records } = (await until(other.batches()[Symbol.asyncIterator]().next())).value
  t.strictSame(offsetsOf(records), [...range(0, 102), 103, 104, 171, 301])
  for (const expected of records) {
    const record = await next()
    deepStrictEqual(
      { ...record, headers: [...record.headers] },
      { ...expected, headers: [...expected.headers] },
    )
    deepStrictEqual(consumer.position(place), expected.offset + 1n)
  }
  await end()
})

t.test('a seek drops what was read ahead', async (t) => {
  const { consumer, next, end } = await worldWith(batchOf(range(0, 100)))
  await next()
  consumer.seek(place, 50n)
  t.strictSame(offsetsOf([await next(), await next()]), [50, 51])
  await end()
})

t.test('the next reader gets what a loop has left', async (t) => {
  for (const isWaiting of [false, true]) {
    const { consumer, loop, next, until, end } = await worldWith(batchOf(range(0, 100)))
    await next()
    await next()
    consumer.pause()
    // It then holds no record to give back.
    if (isWaiting) void loop.next()
    await loop.return?.()
    consumer.resume()
    const { value } = await until(consumer.batches()[Symbol.asyncIterator]().next())
    t.strictSame(offsetsOf(value.records), range(isWaiting ? 2 : 1, 100))
    await end()
  }
})

t.test('an unreadable record fails after all before it, and again in the next loop', async (t) => {
  // The sizes of a header's value and of the record's value.
  for (const [text, why] of [
    ['h7', /header is truncated/],
    ['v7', /value is cut off/],
  ] as const) {
    const batch = batchOf(range(0, 10))
    batch[Buffer.from(batch).indexOf(text) - 1] = 0x7e
    RecordBatch.updateCrc(batch, 0)
    const { consumer, next, until, end } = await worldWith(batch)
    for (const offset of range(0, 7)) t.equal((await next()).offset, BigInt(offset))
    await t.rejects(next(), { code: 'CORRUPT_MESSAGE', message: why })
    t.equal(consumer.position(place), 7n)
    await t.rejects(until(take(consumer, 1)), { code: 'CORRUPT_MESSAGE', message: why })
    await end()
  }
})

t.test('no record is delivered empty after its memory was transferred', async (t) => {
  // Large enough for a buffer of its own, which the connection does not use again.
  const { consumer, next, until, end } = await worldWith(batchOf(range(0, 5000)))
  const { value } = await next()
  structuredClone(value, { transfer: [value.buffer] })
  await t.rejects(next(), { code: 'CORRUPT_MESSAGE', message: /offset 1: .* transferred/ })
  t.equal(consumer.position(place), 1n)
  await until(consumer.close())
  await end()
})

t.test("the application's codec decodes a record only in its turn", async (t) => {
  const { client, until, end } = await worldWith(batchOf(range(0, 10)))
  const seen: string[] = []
  const decode = (bytes: Uint8Array | null) => {
    seen.push(textOf(bytes))
    return bytes
  }
  const topics = topic('orders', { key: codec.raw, value: { ...codec.bytes, decode } })
  await until(take(client.consumer({ topics, from: 'earliest' }), 2))
  t.strictSame(seen, ['v0', 'v1'])
  await end()
})
