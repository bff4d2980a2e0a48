// What a message carries, judged by structuredClone: to one actor and to a pool, on threads and without them.
import { deepStrictEqual, rejects } from 'node:assert/strict'
import { createSecretKey } from 'node:crypto'
import { once } from 'node:events'
import { BlockList } from 'node:net'
import { MessageChannel } from 'node:worker_threads'
import { searchSize } from '@actorlog/assert/long-tests'
import * as fc from 'fast-check'
import t from 'tap'
import { jobs } from '../fixtures/jobs.ts'
import { PlainSystem, type Ref, transfer } from '../index.ts'

const VIEWS = [Uint8Array, Uint8ClampedArray, Int16Array, Float32Array, BigInt64Array, DataView]
// Around each size at which a value takes another way.
const size = fc.oneof(
  fc.nat(300),
  fc.integer({ min: 16_376, max: 16_392 }),
  fc.integer({ min: 20_000, max: 300_000 }),
)

class Point {
  x: unknown
  constructor(x: unknown) {
    this.x = x
  }
  get twice() {
    return [this.x, this.x]
  }
}

const { value: anyValue } = fc.letrec((tie) => ({
  leaf: fc.oneof(
    fc.anything({
      maxDepth: 1,
      withBigInt: true,
      withBoxedValues: true,
      withDate: true,
      withSparseArray: true,
      withTypedArray: true,
      withNullPrototype: true,
      stringUnit: 'binary',
    }),
    fc
      .tuple(size, fc.constantFrom('a', 'é', '€', '\ud800'))
      .map(([n, c]) => `${'x'.repeat(n)}${c}`),
    fc.tuple(size, fc.constantFrom(...VIEWS, undefined)).map(([n, View]) => {
      const { buffer } = Uint8Array.from({ length: n - (n % 8) }, (_, i) => i % 101)
      return View === undefined ? buffer : new (View as Uint8ArrayConstructor)(buffer)
    }),
    size.map((n) => Array.from({ length: n >> 5 }, (_, id) => ({ id, name: `item ${id}` }))),
    fc.constantFrom(
      /a+/giu,
      2 ** 31,
      -1,
      2n ** 70n,
      -(2n ** 70_000n),
      Object.setPrototypeOf(new Map([[1, 2]]), null),
      Object(1n),
      JSON.parse('{"__proto__":1}'),
    ),
  ),
  value: fc.oneof(
    { maxDepth: 3 },
    tie('leaf'),
    fc.array(tie('value'), { maxLength: 4 }),
    fc.dictionary(fc.string(), tie('value'), { maxKeys: 4 }),
    fc.array(fc.tuple(tie('value'), tie('value')), { maxLength: 2 }).map((all) => new Map(all)),
    fc.array(tie('value'), { maxLength: 3 }).map((all) => new Set(all)),
    size.map((n) => new Uint8Array(n + 2)).map((all) => [all.subarray(1), all.buffer]),
    tie('value').map((x) => new Point(x)),
    tie('value').map((x) => [x, { again: x }]),
    tie('value').map((x) => Object.assign([1], { named: x })),
    tie('value').map((cause) => new RangeError('too far', { cause: [cause] })),
    tie('value').map((x) => {
      const cycle: unknown[] = [x]
      return Object.assign(cycle, { 1: new Map([[cycle, cycle]]) })
    }),
  ),
}))

/** A value as a tree that shows classes, the order of keys, and which objects are the same. */
function describe(value: unknown, seen = new Map<object, number>()): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (seen.has(value)) return { same: seen.get(value) }
  seen.set(value, seen.size)
  const inner = (each: unknown) => describe(each, seen)
  // `structuredClone` gives each object a prototype.
  const kind = Object.getPrototypeOf(value)?.constructor?.name ?? 'Object'
  if (value instanceof ArrayBuffer) return [kind, Buffer.from(value).toString('latin1')]
  if (ArrayBuffer.isView(value))
    return [kind, value.byteOffset, value.byteLength, inner(value.buffer)]
  if (value instanceof Map || value instanceof Set) return [kind, [...value].map(inner)]
  if (value instanceof Error) return [kind, value.message, value.stack, inner(value.cause)]
  const content =
    value.valueOf === Object.prototype.valueOf || typeof value.valueOf !== 'function'
      ? undefined
      : value.valueOf()
  const fields = Reflect.ownKeys(value).map((key) => [key, inner(Reflect.get(value, key))])
  return [kind, value instanceof RegExp ? `${value}` : content, fields]
}

for (const workers of [2, 0]) {
  t.test(`with ${workers} workers`, async (t) => {
    await using system = await PlainSystem.start({ workers })
    const one: Ref = await system.spawn(jobs, 'one', { worker: 1 })
    const other: Ref = await system.spawn(jobs, 'other', { worker: 2 })
    const pool: Ref = await system.pool(jobs, 'pool', { size: 2 })
    const echoes = (value: unknown) =>
      Promise.all([
        one.ask.echo(value),
        pool.ask.echo(value),
        one.ask.forward(other, 'echo', value),
        other.ask.forward(pool, 'echo', value),
      ])

    await t.test('generated values arrive as structuredClone returns them', async (t) => {
      let compared = 0
      const property = fc.property(anyValue, async (value) => {
        const expected = describe(structuredClone(value))
        for (const echo of await echoes(value)) deepStrictEqual(describe(echo), expected)
        compared++
      })
      const numRuns = searchSize(60, 3000)
      await fc.assert(property, { numRuns, endOnFailure: true })
      t.equal(compared, numRuns)
    })

    await t.test('an object without a prototype stays one', async (t) => {
      const echoed = await echoes(Object.create(null))
      t.strictSame(echoed.map(Object.getPrototypeOf), [null, null, null, null])
    })

    await t.test('messages of all sizes keep their order, and are copied when sent', async (t) => {
      const ref: Ref = await system.spawn(jobs, 'ordered', { mailbox: { capacity: 8 } })
      const sizes = await fc.sample(size, { numRuns: 200 })
      const bytes = new Uint8Array(300_000)
      for (const [index, length] of sizes.entries())
        void ref.tell.note(bytes.fill(index).subarray(0, length))
      deepStrictEqual(
        await ref.ask.seen(),
        sizes.map((length, index) => new Uint8Array(length).fill(index)),
      )
      const echoed = sizes.map((length, index) =>
        pool.ask.echo(bytes.fill(index).subarray(0, length)),
      )
      const isRight = (echo: Uint8Array, index: number) =>
        echo.length === sizes[index] && echo.every((byte) => byte === index)
      t.ok((await Promise.all(echoed)).every(isRight))
    })

    await t.test('a Buffer stays a Buffer, and a part of a buffer arrives alone', async (t) => {
      for (const length of [3, 100_000]) {
        for (const [buffer, part] of await echoes([
          Buffer.alloc(length + 5, 'ab').subarray(5),
          new Int16Array(length + 5).fill(7).subarray(5),
        ])) {
          t.ok(Buffer.isBuffer(buffer) && buffer.equals(Buffer.alloc(length, 'ba')))
          t.same([part.byteOffset, part.buffer.byteLength, part[0]], [0, 2 * length, 7])
        }
      }
    })

    await t.test('shared memory stays shared', async (t) => {
      const words = new Int32Array(new SharedArrayBuffer(16))
      for (const ref of [one, pool]) await ref.ask.increment(words.subarray(2))
      t.same([...words], [0, 0, 2, 0])
      for (const memory of await echoes(words.buffer)) Atomics.add(new Int32Array(memory), 0, 1)
      t.equal(words[0], 4)
    })

    await t.test("the platform's own classes arrive", async (t) => {
      const WebAssembly = Reflect.get(globalThis, 'WebAssembly')
      const list = new BlockList()
      list.addAddress('10.0.0.1')
      const sent = new Point({
        blob: new Blob(['text']),
        key: createSecretKey(Buffer.from('secret')),
        list,
        module: new WebAssembly.Module(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0)),
        resizable: Reflect.construct(ArrayBuffer, [2, { maxByteLength: 8 }]),
        ref: one,
      })
      for (const { x } of await echoes(sent)) {
        t.same([await x.blob.text(), `${x.key.export()}`], ['text', 'secret'])
        t.ok(x.list.check('10.0.0.1') && x.module instanceof WebAssembly.Module)
        t.same([x.resizable.maxByteLength, x.ref === one], [8, true])
      }
    })

    await t.test('callers and handlers transfer buffers and ports', async (t) => {
      for (const ref of [one, pool]) {
        const bytes = Uint8Array.of(1, 2, 3)
        const echo = ref.ask.echo({ nested: transfer({ bytes }, [bytes]) })
        t.equal(bytes.length, 0, 'at once')
        deepStrictEqual(await echo, { nested: { bytes: Uint8Array.of(1, 2, 3) } })
        await rejects(ref.ask.echo(bytes), { message: /^arguments\[0\] is a detached buffer/ })
        const { port1, port2 } = new MessageChannel()
        await ref.ask.greet(transfer(port2))
        t.same(await once(port1, 'message'), ['hello'])
        port1.close()
      }
      deepStrictEqual(await one.ask.giveAway(Uint8Array.of(4)), Uint8Array.of(4))
      t.equal(await one.ask.lengthOfGiven(), 0)
      const small = Buffer.from('pooled')
      t.same([`${await one.ask.echo(transfer(small))}`, `${small}`], ['pooled', 'pooled'])
    })

    await t.test('a mark counts wherever it stands, and outlasts a refusal', async (t) => {
      const { port1, port2 } = new MessageChannel()
      const mark = transfer({}, [port2])
      await t.rejects(
        pool.ask.greet(port2, mark, () => {}),
        { message: /is a function/ },
      )
      await pool.ask.greet(port2, mark)
      t.same(await once(port1, 'message'), ['hello'])
      port1.close()
    })

    await t.test('a port whose message is not handled is closed', async (t) => {
      const ref: Ref = await system.spawn(jobs, 'stopped')
      await system.stop(ref)
      const { port1, port2 } = new MessageChannel()
      const closed = once(
        port1.on('message', () => {}),
        'close',
      )
      await t.rejects(ref.ask.greet(transfer(port2)), { code: 'ACTOR_DEAD' })
      await closed
    })

    await t.test('what cannot arrive is refused by its name and place', async (t) => {
      const { port1 } = new MessageChannel()
      const refused: [unknown, RegExp][] = [
        [{ a: [() => {}] }, /^arguments\[0\]\.a\[0\] is a function, which cannot be sent\.$/],
        [new Point(Symbol('s')), /\.x is a symbol/],
        [new Map([[1, Promise.resolve()]]), /an instance of Promise.*Await it/],
        [new WeakMap(), /an instance of WeakMap/],
        [new Map().keys(), /an instance of (Map )?Iterator/],
        [new Intl.Collator(), /an instance of Collator/],
        [new Proxy(new Map(), {}), /a Proxy of an instance of Map/],
        [{ port: port1 }, /\.port is an instance of MessagePort.*transfer\(\)/],
        [new ReadableStream(), /an instance of ReadableStream.*transfer\(\)/],
        [transfer({}), /transfer\(\) cannot be moved/],
      ]
      for (const [value, message] of refused)
        await t.rejects(pool.ask.echo(value), { code: 'ACTOR_NOT_ENCODABLE', message })
      const input = transfer(new Int32Array(1))
      await t.rejects(system.spawn(jobs, 'a', { input }), { message: /cannot be used in 'input'/ })
      t.equal(input.length, 1)
    })
  })
}

t.test('an instance that arrives without its data gives one warning', async (t) => {
  await using system = await PlainSystem.start({ workers: 0 })
  const ref: Ref = await system.spawn(jobs, 'a')
  const warnings = t.capture(process, 'emitWarning', () => {})
  class Hidden {
    #amount = 1
    get amount() {
      return this.#amount
    }
  }
  t.same(await ref.ask.echo([new Hidden(), new Hidden()]), [{}, {}])
  t.match(warnings.args(), [[/instance of Hidden .* arrives as \{\}/, 'ActorWarning']])
})
