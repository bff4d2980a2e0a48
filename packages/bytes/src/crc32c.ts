// CRC-32C (Castagnoli), the checksum of record batches, by Node's zlib. Plain slicing-by-8 takes the inputs that are so
// small that the native call would cost more than the checksum, and all inputs on Bun and Deno, which lack that call.

type Checksum = (bytes: Uint8Array, initial: number) => number

/** Below this size the plain loop is faster than the native call, which needs an extra view. */
const TINY = 192

const POLYNOMIAL = 0x82f6_3b78
/** Eight tables of 256 checksums: table n is for a byte that is followed by n others. */
const SUMS: Int32Array = makeSums()

/** CRC-32C of `bytes` in [start, end) without native code; `initial` is the sum of the bytes before these. */
export function crc32cPortable(
  bytes: Uint8Array,
  initial = 0,
  start = 0,
  end: number = bytes.length,
): number {
  let crc = ~initial
  let at = start
  for (; at + 8 <= end; at += 8) {
    crc ^=
      (bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24)
    crc =
      (SUMS[0x700 + (crc & 255)] as number) ^
      (SUMS[0x600 + ((crc >>> 8) & 255)] as number) ^
      (SUMS[0x500 + ((crc >>> 16) & 255)] as number) ^
      (SUMS[0x400 + (crc >>> 24)] as number) ^
      (SUMS[0x300 + (bytes[at + 4] as number)] as number) ^
      (SUMS[0x200 + (bytes[at + 5] as number)] as number) ^
      (SUMS[0x100 + (bytes[at + 6] as number)] as number) ^
      (SUMS[bytes[at + 7] as number] as number)
  }
  for (; at < end; at++) crc = (SUMS[(crc ^ (bytes[at] as number)) & 255] as number) ^ (crc >>> 8)
  return ~crc >>> 0
}

let larger: Checksum | undefined

/** CRC-32C of `bytes` in [start, end), unsigned; `initial` is the sum of the bytes before these. */
export function crc32c(
  bytes: Uint8Array,
  initial = 0,
  start = 0,
  end: number = bytes.length,
): number {
  if (end - start < TINY) return crc32cPortable(bytes, initial, start, end)
  larger ??= nativeCrc32c() ?? crc32cPortable
  return larger(bytes.subarray(start, end), initial)
}

/** zlib is loaded at the first use, which spares most threads its start. `@types/node` lacks the function. */
function nativeCrc32c(): Checksum | undefined {
  return Reflect.get(process.getBuiltinModule('node:zlib'), 'crc32c')
}

function makeSums(): Int32Array {
  const sums = new Int32Array(8 * 256)
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0)
    sums[byte] = crc
  }
  for (let at = 256; at < sums.length; at++) {
    const crc = sums[at - 256] as number
    sums[at] = (sums[crc & 255] as number) ^ (crc >>> 8)
  }
  return sums
}
