// Copies between shared and plain memory.
import t from 'tap'
import { copyInto } from './copy-into.ts'

t.test('it writes what `set` writes, at any alignment', async (t) => {
  const memory = new Uint8Array(new SharedArrayBuffer(2000))
  for (let at = 0; at < memory.length; at++) memory[at] = at % 251
  for (const length of [0, 1, 511, 512, 1500]) {
    for (const offset of [0, 3, 8]) {
      const source = memory.subarray(5, 5 + length)
      const [actual, expected] = [new Uint8Array(1600).subarray(1), new Uint8Array(1599)]
      copyInto(actual, offset, source)
      expected.set(source, offset)
      t.equal(Buffer.compare(actual, expected), 0, `${length} bytes at ${offset}`)
    }
  }
})

t.test('a source that does not fit is an error', async (t) => {
  for (const length of [10, 1000]) {
    t.throws(() => copyInto(new Uint8Array(length), 1, new Uint8Array(length)), RangeError)
  }
})
