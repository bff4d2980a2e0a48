// Copies what is committed in a file of SQLite that an application has open. It takes no lock, and creates no file:
// SQLite as WebAssembly cannot share the locks of the native one. See https://www.sqlite.org/fileformat2.html.

import { closeSync, fstatSync, openSync, readSync, realpathSync } from 'node:fs'

/** The file is copied for each look into it. */
const BYTES_MAX = 256 * 2 ** 20
/** A copy is repeated if the application has written to the file meanwhile. */
const COPYING_MS = 4_000
const FILE_MAGIC = 'SQLite format 3\0'
const JOURNAL_MAGIC = 'd9d505f920a163d7'
/** Its last bit says in which byte order the checksums are made. */
const WAL_MAGIC = 0x377f0682
const HEADER_BYTES = { wal: 32, frame: 24, journal: 28 }
/** Where the file's header has the two bytes that are 2 in WAL mode. */
const VERSIONS = [18, 20] as const

/** The pages to write over the file by their numbers, and the number of pages that it then has. */
interface Overlay {
  readonly pageBytes: number
  readonly pageCount: number
  readonly pages: ReadonlyMap<number, Buffer>
}

/** A file with the committed state, which needs neither a log nor a journal. */
export function committedImage(given: string): Buffer {
  const path = realpathSync(given)
  const logs = (bytes?: number): Buffer[] =>
    ['-wal', '-journal'].map((end) => read(path + end, bytes))
  const endMs = performance.now() + COPYING_MS
  do {
    const file = read(path)
    const [wal = Buffer.of(), journal = Buffer.of()] = logs()
    // If neither the file nor the header of a log has changed, the logs belong to this state of the file.
    const isSteady = logs(HEADER_BYTES.wal).every((header, at) =>
      header.equals((at === 0 ? wal : journal).subarray(0, HEADER_BYTES.wal)),
    )
    if (!isSteady || !file.equals(read(path))) continue
    const image = overlaid(file, rolledBack(journal) ?? committedFrames(wal))
    if (image.length > 0 && image.toString('latin1', 0, FILE_MAGIC.length) !== FILE_MAGIC)
      throw new Error(`${given} is not a file of SQLite, or it is encrypted`)
    return image.length === 0 ? image : image.fill(1, ...VERSIONS)
  } while (performance.now() < endMs)
  throw new Error(`${given} is written too often to be copied; switch it to WAL mode`)
}

/** A file that does not exist is empty. */
function read(path: string, bytesMax = Number.POSITIVE_INFINITY): Buffer {
  let file: number
  try {
    file = openSync(path, 'r')
  } catch (error) {
    if (error instanceof Error && Reflect.get(error, 'code') === 'ENOENT') return Buffer.of()
    throw error
  }
  try {
    const size = Math.min(fstatSync(file).size, bytesMax)
    if (size > BYTES_MAX)
      throw new Error(
        `${path} has more than ${BYTES_MAX / 2 ** 20} MiB; use a smaller file, or --stored with the program sqlite3`,
      )
    const bytes = Buffer.allocUnsafeSlow(size)
    return bytes.subarray(0, readSync(file, bytes, 0, size, 0))
  } finally {
    closeSync(file)
  }
}

function overlaid(file: Buffer, overlay: Overlay | undefined): Buffer {
  if (overlay === undefined) return file
  const { pageBytes, pageCount, pages } = overlay
  const image = Buffer.alloc(Math.min(pageBytes * pageCount, 2 * BYTES_MAX))
  file.copy(image)
  for (const [number, page] of pages)
    if (number >= 1 && number <= pageCount) page.copy(image, (number - 1) * pageBytes)
  return image
}

/** The frames of a write-ahead log up to its last commit. A frame of an earlier log has other salts. */
function committedFrames(wal: Buffer): Overlay | undefined {
  if (wal.length < HEADER_BYTES.wal || (wal.readUInt32BE(0) & ~1) !== WAL_MAGIC) return undefined
  const [isBigEndian, pageBytes] = [(wal.readUInt32BE(0) & 1) === 1, wal.readUInt32BE(8)]
  const view = new DataView(wal.buffer, wal.byteOffset, wal.length)
  let [first, second] = [0, 0]
  const add = (from: number, bytes: number): void => {
    for (let at = from; at < from + bytes; at += 8) {
      first = (first + view.getUint32(at, !isBigEndian) + second) >>> 0
      second = (second + view.getUint32(at + 4, !isBigEndian) + first) >>> 0
    }
  }
  const isSumAt = (at: number): boolean =>
    first === view.getUint32(at) && second === view.getUint32(at + 4)
  add(0, 24)
  if (!isSumAt(24)) return undefined
  const frames: (readonly [number, Buffer])[] = []
  let [committed, pageCount] = [0, 0]
  const frameBytes = HEADER_BYTES.frame + pageBytes
  for (let at = HEADER_BYTES.wal; at + frameBytes <= wal.length; at += frameBytes) {
    add(at, 8)
    add(at + HEADER_BYTES.frame, pageBytes)
    if (view.getBigUint64(at + 8) !== view.getBigUint64(16) || !isSumAt(at + 16)) break
    frames.push([view.getUint32(at), wal.subarray(at + HEADER_BYTES.frame, at + frameBytes)])
    if (view.getUint32(at + 4) > 0) [committed, pageCount] = [frames.length, view.getUint32(at + 4)]
  }
  if (committed === 0) return undefined
  return { pageBytes, pageCount, pages: new Map(frames.slice(0, committed)) }
}

/** The pages as they were before a transaction that is still open, or whose process was killed. */
function rolledBack(journal: Buffer): Overlay | undefined {
  const isHeaderAt = (at: number): boolean =>
    at + HEADER_BYTES.journal <= journal.length &&
    journal.toString('hex', at, at + 8) === JOURNAL_MAGIC
  if (!isHeaderAt(0)) return undefined
  const [pageCount = 0, sectorBytes = 0, pageBytes = 0] = [16, 20, 24].map((at) =>
    journal.readUInt32BE(at),
  )
  const pages = new Map<number, Buffer>()
  const recordBytes = pageBytes + 8
  for (
    let at = 0;
    sectorBytes > 0 && isHeaderAt(at);
    at = Math.ceil(at / sectorBytes) * sectorBytes
  ) {
    const [count, nonce] = [journal.readUInt32BE(at + 8), journal.readUInt32BE(at + 12)]
    at += sectorBytes
    for (let done = 0; done < count && at + recordBytes <= journal.length; done++) {
      const page = journal.subarray(at + 4, at + 4 + pageBytes)
      let sum = nonce
      for (let place = pageBytes - 200; place > 0; place -= 200) sum += page[place] ?? 0
      if (sum >>> 0 !== journal.readUInt32BE(at + 4 + pageBytes))
        return { pageBytes, pageCount, pages }
      pages.set(journal.readUInt32BE(at), page)
      at += recordBytes
    }
  }
  return { pageBytes, pageCount, pages }
}
