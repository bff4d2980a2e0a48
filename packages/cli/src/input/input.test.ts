// Text as editors and shells save it, read from files and streams.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { asUtf8, readTextFile } from '@actorlog/user-io/input'
import * as fc from 'fast-check'
import t from 'tap'
import { splitAt, splitLines } from './split.ts'

const text = 'name=größe ✓\nb=2\n'
const wide = (its: string) => Buffer.from(its, 'utf16le')
const forms = {
  plain: Buffer.from(text),
  'byte order mark': Buffer.from(`\ufeff${text}`),
  CRLF: Buffer.from(text.replaceAll('\n', '\r\n')),
  CR: Buffer.from(text.replaceAll('\n', '\r')),
  'UTF-16LE': wide(`\ufeff${text.replaceAll('\n', '\r\n')}`),
  'UTF-16BE': wide(`\ufeff${text}`).swap16(),
}

function chunked(bytes: Buffer, size: number): AsyncIterable<Buffer> {
  const count = Math.ceil(bytes.length / size)
  return Readable.from(
    Array.from({ length: count }, (_, at) => bytes.subarray(at * size, (at + 1) * size)),
  )
}

async function all(pieces: AsyncIterable<Buffer[]>, encoding: BufferEncoding = 'utf8') {
  const found: string[] = []
  for await (const some of pieces) found.push(...some.map((it) => it.toString(encoding)))
  return found
}

t.test('every form of a text is the same text, in a file and in a stream', async (t) => {
  const path = join(t.testdir(), 'file')
  for (const [name, bytes] of Object.entries(forms)) {
    writeFileSync(path, bytes)
    t.equal(readTextFile(path), text, name)
    for (const size of [1, 3, 100]) {
      const lines = splitLines(asUtf8(chunked(bytes, size), 'input'))
      t.same(await all(lines), ['name=größe ✓', 'b=2'], `${name}, by ${size}`)
    }
  }
})

t.test('a file that is no such text is refused, and the error says why', async (t) => {
  const path = join(t.testdir(), 'file')
  for (const [bytes, message] of [
    [Buffer.from('a=1\r\n# für\n', 'latin1'), /line 2 is not UTF-8/],
    [wide('\ufeffa\ud800b'), /not valid UTF-16/],
    [wide(text), /zero byte.*UTF-16 without a byte order mark/],
    [Buffer.from('\xff\xfe\0\0a\0\0\0', 'latin1'), /UTF-32/],
    [Buffer.from('PK\x03\x04\0\0'), /not a text file/],
    [Buffer.alloc(17 * 2 ** 20, 'a'), /larger than 16 MiB/],
  ] as const) {
    writeFileSync(path, bytes)
    t.throws(() => readTextFile(path), { code: 'USAGE', message })
  }
})

t.test('a stream without a byte order mark keeps its bytes', async (t) => {
  const byte = fc.constantFrom(0, 0x0a, 0x41, 0xbb, 0xbf, 0xef, 0xfe, 0xff)
  const unmarked = fc
    .array(byte, { maxLength: 12 })
    .map((it) => Buffer.from(it))
    .filter((it) => !/^(efbbbf|fffe|feff|0000feff)/.test(it.toString('hex')))
  const property = fc.property(unmarked, fc.integer({ min: 1, max: 5 }), async (bytes, size) =>
    bytes.equals(await buffer(asUtf8(chunked(bytes, size), 'input'))),
  )
  const examples: [Buffer<ArrayBuffer>, number][] = [[Buffer.from('A\0B\0C\0D\0'), 5]]
  await t.resolves(fc.assert(property, { numRuns: 500, examples }))
})

t.test('pieces do not depend on how the input is cut into chunks', async (t) => {
  const letters = (minLength: number, maxLength: number) =>
    fc.string({ unit: fc.constantFrom('a', 'b', '\r'), minLength, maxLength })
  const property = fc.property(
    letters(0, 30),
    letters(1, 3),
    fc.integer({ min: 1, max: 7 }),
    async (input, delimiter, size) => {
      const expected = input.split(delimiter)
      if (expected.at(-1) === '') expected.pop()
      const found = await all(splitAt(chunked(Buffer.from(input), size), Buffer.from(delimiter)))
      return JSON.stringify(found) === JSON.stringify(expected)
    },
  )
  await t.resolves(fc.assert(property, { numRuns: 500 }))
})

t.test('a line without an end is refused after 64 MiB', async (t) => {
  const chunk = Buffer.alloc(64 * 1024, 'x')
  let count = 0
  async function* endless() {
    yield Buffer.from('first\n')
    for (; ; count += 1) yield chunk
  }
  await t.rejects(all(splitLines(endless())), { exitCode: 2, message: /^line 2: no record ends/ })
  t.equal(count, 1024)
})
