// Reads an LMDB data file without LMDB. That trusts its pages, and ends the process with a signal if one is damaged,
// so it is given only a file that has passed here. The format is that of the `lmdb` package on 64-bit machines:
//
//   page   number (8), transaction (8), unused (2), flags (2), end of the pointers (2), start of the nodes (2)
//   meta   pages 0 and 1: the trees of the free pages and of the entries, the last page, the transaction
//   node   size of the value or number of the child (4), flags or more of that number (2), size of the key (2)
import { fstatSync, readSync } from 'node:fs'

/** What is wrong with the content of a file. */
export class DamageError extends Error {}

/** The buffers are valid only during the call. */
export type EachEntry = (key: Buffer, value: Buffer) => void

interface Tree {
  readonly depth: number
  readonly each: EachEntry
  readonly compare: (a: Buffer, b: Buffer) => number
  /** Those that were found so far. */
  entries: number
}

interface Node {
  readonly at: number
  readonly key: Buffer
  readonly end: number
}

const HEADER = 24
const MAGIC = 0xbeefc0de
const VERSION = 2
const META = { address: 32, mapBytes: 40, free: 48, main: 96, lastPage: 144, transaction: 152 }
const META_BYTES = 168
const MAP_BYTES_MAX = 2 ** 46
const [BRANCH, LEAF, OVERFLOW, META_PAGE] = [1, 2, 4, 8]
/** The others are notes of the transaction that has written the page. */
const PAGE_FLAGS = 0x1fff
const NODE_HEADER = 8
const BIG_VALUE = 1
const OVERFLOW_POINTER_BYTES = 24
const DEPTH_MAX = 32

/** Passes the entries in order, and yields after each page. Throws a DamageError at the first flaw. */
export function* readLmdbFile(fd: number, each: EachEntry): Generator<void> {
  yield* new LmdbFile(fd).read(each)
}

class LmdbFile {
  readonly #fd: number
  readonly #fileBytes: number
  readonly #meta: Buffer
  readonly #pageBytes: number
  readonly #transaction: number
  /** One bit for each page up to the last: whether a tree or a list of free pages has it. */
  readonly #claimed: Uint8Array
  readonly #lastPage: number

  constructor(fd: number) {
    this.#fd = fd
    this.#fileBytes = fstatSync(fd).size
    const first = this.#bytes(0, META_BYTES)
    const pageBytes = first.readUInt32LE(META.free)
    expect(pageBytes >= 512 && pageBytes <= 65_536, 'it is no file of LMDB')
    const metas = [first, this.#bytes(pageBytes, META_BYTES)] as const
    for (const meta of metas) {
      const isMeta = meta.readUInt16LE(18) === META_PAGE && meta.readUInt32LE(HEADER) === MAGIC
      expect(isMeta && meta.readUInt32LE(HEADER + 4) === VERSION, 'a meta page is none')
      const isPlain = numberAt(meta, META.address) === 0 && meta.readUInt16LE(META.main + 4) === 0
      const isSame = meta.compare(first, META.free, META.free + 6, META.free, META.free + 6) === 0
      expect(
        isPlain && isSame && numberAt(meta, META.mapBytes) < MAP_BYTES_MAX,
        'it has other flags',
      )
    }
    const [even = 0, odd = 0] = metas.map((meta) => numberAt(meta, META.transaction))
    expect(
      even % 2 === 0 && Math.abs(even - odd) === Math.min(1, even + odd),
      'its meta pages differ',
    )
    this.#meta = metas[odd > even ? 1 : 0]
    this.#pageBytes = pageBytes
    this.#transaction = Math.max(even, odd)
    this.#lastPage = numberAt(this.#meta, META.lastPage)
    // Free pages at the end may never have been written.
    expect(
      this.#lastPage >= 1 && this.#lastPage < (2 * this.#fileBytes) / pageBytes + 65_536,
      'it is cut short',
    )
    this.#claimed = new Uint8Array(Math.floor(this.#lastPage / 8) + 1)
  }

  *read(each: EachEntry): Generator<void> {
    yield* this.#tree(META.main, each, Buffer.compare)
    const byNumber = (a: Buffer, b: Buffer): number => {
      expect(a.length === 8 && b.length === 8, 'a list of free pages has a wrong key')
      return numberAt(a, 0) - numberAt(b, 0)
    }
    yield* this.#tree(META.free, (key, list) => this.#freePages(key, list), byNumber)
  }

  *#tree(at: number, each: EachEntry, compare: Tree['compare']): Generator<void> {
    const meta = this.#meta
    const tree: Tree = { depth: meta.readUInt16LE(at + 6), each, compare, entries: 0 }
    const isEmpty = meta.readBigInt64LE(at + 40) === -1n
    expect(isEmpty === (tree.depth === 0) && tree.depth < DEPTH_MAX, 'a tree has a wrong depth')
    if (!isEmpty) yield* this.#page(tree, numberAt(meta, at + 40), 1, undefined, undefined)
    expect(tree.entries === numberAt(meta, at + 32), 'a tree lacks entries')
  }

  /** Its keys lie from `low` on, and before `high`. */
  *#page(
    tree: Tree,
    number: number,
    level: number,
    low: Buffer | undefined,
    high: Buffer | undefined,
  ): Generator<void> {
    const isLeaf = level === tree.depth
    const page = this.#pages(number, 1, isLeaf ? LEAF : BRANCH)
    const nodes = nodesOf(page, isLeaf)
    // The first key of a branch is not used.
    const keys = nodes.slice(isLeaf ? 0 : 1).map(({ key }) => key)
    for (const [index, key] of keys.entries()) {
      const before = keys[index - 1] ?? low
      const isAfter = before === undefined || tree.compare(before, key) < (index === 0 ? 1 : 0)
      const isLast = index === keys.length - 1 && high !== undefined
      expect(isAfter && !(isLast && tree.compare(key, high) >= 0), 'keys are out of order')
    }
    for (const [index, { at, key, end }] of nodes.entries()) {
      if (isLeaf)
        tree.each(key, this.#value(page, at, page.subarray(at + NODE_HEADER + key.length, end)))
      else {
        const child = page.readUIntLE(at, 6)
        yield* this.#page(
          tree,
          child,
          level + 1,
          index === 0 ? low : key,
          nodes[index + 1]?.key ?? high,
        )
      }
    }
    if (isLeaf) tree.entries += nodes.length
    yield
  }

  #value(page: Buffer, at: number, data: Buffer): Buffer {
    if (page.readUInt16LE(at + 4) === 0) return data
    const count = numberAt(data, 16)
    const end = HEADER + page.readUInt32LE(at)
    expect(
      numberAt(data, 8) <= this.#transaction && end <= count * this.#pageBytes,
      'a value is cut short',
    )
    const pages = this.#pages(numberAt(data, 0), count, OVERFLOW)
    expect(pages.readUInt32LE(20) === count, 'a value has a wrong size')
    return pages.subarray(HEADER, end)
  }

  /** A count, and then page numbers; a negative number is the length of a run that begins at the next, 0 is nothing. */
  #freePages(key: Buffer, list: Buffer): void {
    const isList =
      key.length === 8 && list.length >= 8 && (numberAt(list, 0) + 1) * 8 <= list.length
    expect(
      isList && numberAt(key, 0) >= 1 && numberAt(key, 0) <= this.#transaction,
      'a list of free pages is wrong',
    )
    for (let at = 8, end = 8 * (numberAt(list, 0) + 1); at < end; at += 8) {
      const entry = Number(list.readBigInt64LE(at))
      if (entry > 0) this.#claim(entry, 1)
      if (entry >= 0) continue
      at += 8
      expect(at < end, 'a list of free pages is cut short')
      this.#claim(numberAt(list, at), -entry)
    }
  }

  #pages(number: number, count: number, flags: number): Buffer {
    this.#claim(number, count)
    const pages = this.#bytes(number * this.#pageBytes, count * this.#pageBytes)
    const isRight = numberAt(pages, 0) === number && numberAt(pages, 8) <= this.#transaction
    expect(isRight && (pages.readUInt16LE(18) & PAGE_FLAGS) === flags, `page ${number} is wrong`)
    return pages
  }

  #claim(first: number, count: number): void {
    expect(first >= 2 && first + count - 1 <= this.#lastPage, 'a page number is out of range')
    for (let number = first; number < first + count; number++) {
      const [at, bit] = [Math.floor(number / 8), 1 << (number % 8)]
      const bits = this.#claimed[at] ?? 0
      expect((bits & bit) === 0, 'a page is used twice')
      this.#claimed[at] = bits | bit
    }
  }

  #bytes(position: number, length: number): Buffer {
    expect(position + length <= this.#fileBytes, 'it is cut short')
    const bytes = Buffer.allocUnsafe(length)
    expect(readSync(this.#fd, bytes, 0, length, position) === length, 'it is cut short')
    return bytes
  }
}

/** In the order of their keys. They fill the page from its end, without overlapping. */
function nodesOf(page: Buffer, isLeaf: boolean): Node[] {
  const [lower, upper] = [HEADER + page.readUInt16LE(20), HEADER + page.readUInt16LE(22)]
  expect(
    lower > HEADER && lower % 2 === 0 && lower <= upper && upper <= page.length,
    'a page has wrong bounds',
  )
  const nodes: Node[] = []
  for (let pointer = HEADER; pointer < lower; pointer += 2) {
    const at = HEADER + page.readUInt16LE(pointer)
    expect(at + NODE_HEADER <= page.length, 'a node lies outside its page')
    const flags = isLeaf ? page.readUInt16LE(at + 4) : 0
    expect(flags <= BIG_VALUE, 'a node has wrong flags')
    const keyEnd = at + NODE_HEADER + page.readUInt16LE(at + 6)
    const valueBytes = flags === BIG_VALUE ? OVERFLOW_POINTER_BYTES : page.readUInt32LE(at)
    const end = keyEnd + (isLeaf ? valueBytes : 0)
    nodes.push({ at, key: page.subarray(at + NODE_HEADER, keyEnd), end })
  }
  let next = upper
  for (const { at, end } of nodes.toSorted((a, b) => a.at - b.at)) {
    expect(at === next, 'nodes overlap')
    next = end + (end % 2)
  }
  expect(next === page.length, 'a node lies outside its page')
  return nodes
}

/** Not exact above 2^53, where every number is wrong anyway. */
function numberAt(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32
}

export function expect(holds: boolean, flaw: string): asserts holds {
  if (!holds) throw new DamageError(flaw)
}
