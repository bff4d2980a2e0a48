// zstd reads what release 0.10.0 and other compressors have written, and refuses hostile frames before they cost much.
import { execFileSync } from 'node:child_process'
import { constants, zstdCompressSync } from 'node:zlib'
import * as fc from 'fast-check'
import t, { seededBytes } from 'tap'
import { readRecords } from '../index.ts'
import { CodecFault, type DecompressOptions } from './codec.ts'
import { zstd } from './zstd.ts'

const MIB = 1_048_576

const hex = (text: string): Buffer => Buffer.from(text, 'hex')
const repeated = (bytes: Buffer, times: number): Buffer => Buffer.alloc(bytes.length * times, bytes)

/** A batch of 0.10.0. Its two compressors, WebAssembly on Node 20 and zlib on Node 26, gave these same bytes. */
const STORED = hex(
  '000000000000000000000100ffffffff02534b7a3700040000000b0000018bcfe568000000018bcfe5680bffff' +
    'ffffffffffffffffffffffff0000000c28b52ffda02d2004005c0500b2c71921a035e960f5acaaaaaaaa9bcfef' +
    '0e70f2c6673333336b970094d6ddba5b23c29e14d75c86bb640c73731d3ea95db2655970556515659ca2b24932' +
    '3e4d59041997a4ec718c4751d630c621285b14e3cf93656cdc71b2edf85d9620c6030d60110656a1b5ec8f0122' +
    '2040a391d771fe197ed7105759393c25727ba00de74b66be43be64663bce9764bee37cc9cc77c897cc6cc7f992' +
    'cc779c2f99f90ef99299ed385f421937842d014c000008650100fcff3910024d0000103b00010028800742',
)

const ORDERS = Buffer.from('order;'.repeat(50_000))
/** `ORDERS` from the command line of zstd, by its options. Each has three blocks, and only the last a content size. */
const FOREIGN = {
  none: hex(
    '28b52ffd0458740000306f726465723b0100f7ffc94b114c000008640100fcff3910024d000008720100dc131d' +
      '0801fd5051ba',
  ),
  '--long=31 --no-check': hex(
    '28b52ffd00a8740000306f726465723b0100f7ffc94b114c000008640100fcff3910024d000008720100dc131d' +
      '0801',
  ),
  '-19 --stream-size=300000': hex(
    '28b52ffda4e0930400740000306f726465723b0100f7ffc94b11440000000100fdffc90b10450000000100dd13' +
      '1d0001fd5051ba',
  ),
}

const SKIPPABLE = hex('5f2a4d1803000000aabbcc')
const EMPTY_FRAME = hex('28b52ffd2000010000')
/** No content size, a window of 2 GiB, and 128 KiB of one byte in each block. */
const bomb = (blocks: number): Buffer =>
  Buffer.concat([hex('28b52ffd00a8'), repeated(hex('02001041'), blocks - 1), hex('03001041')])

function outcome(bytes: Uint8Array, maxBytes = MIB, options?: DecompressOptions): Buffer | string {
  const result = zstd.decompress(bytes, maxBytes, options)
  return result instanceof CodecFault ? `${result.reason}: ${result.message}` : Buffer.from(result)
}

function gives(bytes: Uint8Array, content: Buffer, maxBytes = MIB): boolean {
  const result = outcome(bytes, maxBytes)
  return typeof result !== 'string' && result.equals(content)
}

t.test('a batch that 0.10.0 has stored is read', async (t) => {
  const written = Array.from({ length: 12 }, (_, at) => [
    `k${at}`,
    `order-${at};`.repeat(at === 11 ? 30_000 : 3),
  ])
  const text = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString()
  const { records, fault } = readRecords(STORED, 0)
  t.equal(fault, undefined)
  t.same(
    records.map(({ key, value }) => [text(key), text(value)]),
    written,
  )
})

t.test('frames of the command line are read, alone and in a row', async (t) => {
  for (const [options, frame] of Object.entries(FOREIGN)) t.ok(gives(frame, ORDERS), options)
  const row = Object.values(FOREIGN).flatMap((frame) => [SKIPPABLE, frame, EMPTY_FRAME])
  t.ok(gives(Buffer.concat([...row, SKIPPABLE]), repeated(ORDERS, 3)))
  t.match(outcome(Buffer.concat(row), 3 * ORDERS.length - 1), /^too-large/)
})

t.test('no frame is lost, wherever it ends in a chunk of the output', async (t) => {
  const sizes = fc.array(fc.constantFrom(0, 1, 1023, 1024, 1025, 2048), { minLength: 1 })
  const property = fc.property(sizes, fc.boolean(), (lengths, hasSizes) => {
    const parts = lengths.map((length, at) => Buffer.alloc(length, at))
    const unsized = (part: Buffer, at: number) => {
      const block = Buffer.alloc(4, at)
      block.writeUIntLE(part.length * 8 + 3, 0, 3)
      return Buffer.concat([hex('28b52ffd0058'), block])
    }
    const frames = parts.map((part, at) => (hasSizes ? zstd.compress(part) : unsized(part, at)))
    const whole = Buffer.concat(parts)
    return gives(Buffer.concat(frames), whole, whole.length)
  })
  await t.resolves(fc.assert(property, { numRuns: 300 }))
})

t.test('a cut frame, other bytes and a wrong checksum or size are corrupt', async (t) => {
  const frame = FOREIGN['-19 --stream-size=300000']
  for (const whole of [frame, SKIPPABLE])
    for (let length = 1; length < whole.length; length++)
      t.match(outcome(Buffer.concat([frame, whole.subarray(0, length)])), /^corrupt/, `${length}`)
  t.match(outcome(Buffer.concat([frame, seededBytes(MIB)])), /other bytes follow a frame$/)
  t.match(outcome(Buffer.concat([frame.subarray(0, -4), hex('00000000')])), /^corrupt.*checksum/)
  for (const size of ['00', '02']) t.match(outcome(hex(`28b52ffd20${size}09000041`)), /^corrupt/)
})

t.test('the headers alone refuse a size or a window beyond the limit', async (t) => {
  t.match(outcome(hex('28b52ffde0ffffffffffffff7f09000041')), /^too-large/)
  t.match(outcome(repeated(Buffer.from(zstd.compress(ORDERS)), 4)), /^too-large/)
  t.match(outcome(bomb(100), MIB, { isStrict: true }), /window is larger than 128 MiB/)
  t.match(outcome(hex('28b52ffd00ff09000041')), /^corrupt/, 'a window that zstd does not have')
})

t.test('8 MiB of hostile frames take little memory', async (t) => {
  const program = `import { readFileSync } from 'node:fs'
    import { zstd } from ${JSON.stringify(import.meta.url.replace(/\.test(?=\.\w+$)/, ''))}
    const bytes = readFileSync(0)
    const before = process.resourceUsage().maxRSS
    const result = zstd.decompress(bytes, ${MIB})
    console.log(JSON.stringify([result.reason ?? result.length, process.resourceUsage().maxRSS - before]))`
  const hostile = [
    ['a bomb of 256 GiB', bomb(2 * MIB), 'too-large'],
    [
      'frames of one byte, with a window of 2 GiB',
      repeated(hex('28b52ffd00a809000041'), 800_000),
      800_000,
    ],
    ['empty frames', repeated(EMPTY_FRAME, 900_000), 0],
    [
      'empty blocks without a last one',
      Buffer.concat([hex('28b52ffd0058'), Buffer.alloc(8 * MIB)]),
      'corrupt',
    ],
  ] as const
  for (const [name, input, wanted] of hostile) {
    const words = ['--input-type=module', '-e', program]
    const [result, grownKib] = JSON.parse(
      execFileSync(process.execPath, words, { input }).toString(),
    )
    t.equal(result, wanted, name)
    t.ok(grownKib < 64 * 1024, `${name}: ${grownKib} KiB`)
  }
})

t.test('a result holds at most twice its memory, also without a content size', async (t) => {
  const params = { [constants.ZSTD_c_contentSizeFlag]: 0 }
  for (const length of [100_000, 900_000]) {
    const bytes = seededBytes(length)
    const result = zstd.decompress(zstdCompressSync(bytes, { params }), MIB)
    if (result instanceof CodecFault) throw new Error(result.message)
    t.ok(Buffer.from(bytes).equals(result))
    t.ok(result.buffer.byteLength <= 2 * length, `${result.buffer.byteLength} bytes`)
  }
})

t.test('the next borrowed result frees the previous one, and no other memory', async (t) => {
  const read = (bytes: Uint8Array, isBorrowed: boolean) => {
    const result = zstd.decompress(zstd.compress(bytes), MIB, { isBorrowed })
    if (result instanceof CodecFault) throw new Error(result.message)
    return result
  }
  const small = ORDERS.subarray(0, 600)
  const results = [read(ORDERS, false), read(small, true), read(ORDERS, true), read(ORDERS, true)]
  t.same(
    results.map(({ length }) => length),
    [ORDERS.length, 0, 0, ORDERS.length],
  )
})
