// A disk in shared memory, for files in memory that must outlive their thread: if the thread is terminated between any
// two stores, the next one can mount the disk with everything that was written.
//
//   first buffer:  header ─ size of each file ─ journal, twice ─ slabs …      further buffers:  slabs …
import { assert } from '@actorlog/assert'
import { DiskJournal, type DiskRecord, JOURNAL_HEADER_WORDS } from './disk-journal.ts'
import { FileError } from './files.ts'
import { type ByteKeeper, MemoryBytes } from './memory-bytes.ts'
import { MemoryFile, MemoryFolder, type MemoryNode, type NodeChange } from './memory-nodes.ts'
import { BUFFER_BYTES_MAX, type Place, SLAB_BYTES, Slabs } from './shared-slabs.ts'

/** The most files and folders at a time. */
const NODES_MAX = 65_536
const JOURNAL_WORDS = 4 * 1024 * 1024
const SIZES_AT = 4096
const JOURNALS_AT: number = SIZES_AT + 4 * NODES_MAX
const RESERVED_SLABS: number = Math.ceil((JOURNALS_AT + 8 * JOURNAL_WORDS) / SLAB_BYTES)
const RESERVED_BYTES: number = RESERVED_SLABS * SLAB_BYTES
const FILE_BYTES_MAX = 2 ** 32 - 1
const ROOT_ID = 1

const NAMES = 1
const CHUNK = 2
const KIND = { gone: 0, file: 1, folder: 2 } as const

/** The memory of a disk; its files exist as long as it is referenced. */
export type DiskMemory = readonly SharedArrayBuffer[]

/** Creates an empty disk. Memory is allocated from the system as the disk fills. */
export function newDiskMemory(capacityBytes: number): DiskMemory {
  const buffers: SharedArrayBuffer[] = []
  let leftBytes = RESERVED_BYTES + Math.ceil(capacityBytes / SLAB_BYTES) * SLAB_BYTES
  while (leftBytes > 0) {
    const maxByteLength = Math.min(BUFFER_BYTES_MAX, leftBytes)
    const atFirst = buffers.length === 0 ? RESERVED_BYTES : 0
    buffers.push(new SharedArrayBuffer(atFirst, { maxByteLength }))
    leftBytes -= maxByteLength
  }
  return buffers
}

interface FoundFile {
  readonly chunks: Place[]
}

interface FoundFolder {
  readonly entries: Map<string, number>
}

type Found = FoundFile | FoundFolder

/** A mounted disk. It has one owner at a time; the next may mount it only after the previous one has ended. */
export class SharedDisk {
  readonly root: MemoryFolder
  readonly #sizes: Uint32Array
  readonly #journal: DiskJournal
  readonly #slabs: Slabs
  /** Modification times are not stored: files found on mounting get this one. */
  readonly #mountedAt: number
  readonly #freeIds: number[] = []
  #nextId = ROOT_ID + 1

  constructor(memory: DiskMemory, timestamp: number) {
    this.#mountedAt = timestamp
    const [first] = memory
    assert(first !== undefined && first.byteLength >= RESERVED_BYTES, 'this memory holds a disk')
    this.#sizes = new Uint32Array(first, SIZES_AT, NODES_MAX)
    const area = (at: 0 | 1): Uint32Array =>
      new Uint32Array(first, JOURNALS_AT + 4 * JOURNAL_WORDS * at, JOURNAL_WORDS)
    const header = new Int32Array(first, 0, JOURNAL_HEADER_WORDS)
    this.#journal = new DiskJournal(header, [area(0), area(1)])
    const found = this.#read()
    const ids = new Set(reachable(found))
    const live = [...ids].flatMap((id) => this.#placesOf(id, found.get(id) as Found))
    this.#slabs = new Slabs(memory, RESERVED_SLABS, live)
    for (const id of ids) this.#nextId = Math.max(this.#nextId, id + 1)
    for (let id = this.#nextId - 1; id > ROOT_ID; id--) if (!ids.has(id)) this.#freeIds.push(id)
    this.root = this.#nodeOf(ROOT_ID, found) as MemoryFolder
  }

  newFolder(): MemoryFolder {
    return new MemoryFolder(false, undefined, this.#newId())
  }

  newFile(timestamp: number): MemoryFile {
    const id = this.#newId()
    Atomics.store(this.#sizes, id, 0)
    return new MemoryFile(false, timestamp, new MemoryBytes(this.#keeperOf(id)), id)
  }

  /** Must be called before the changes take effect; they are recorded atomically. */
  changed(changes: readonly NodeChange[]): void {
    this.#append([NAMES, ...changes.flatMap(wordsOf)])
  }

  /** Frees a node that has no name and no open handle. */
  forget(node: MemoryNode): void {
    if (node instanceof MemoryFile) node.cached.truncate(0)
    this.#freeIds.push(node.id)
  }

  #newId(): number {
    const id = this.#freeIds.pop() ?? this.#nextId++
    if (id < NODES_MAX) return id
    this.#nextId = NODES_MAX
    throw new FileError('ENOSPC', 'create', 'files in memory')
  }

  #append(record: DiskRecord): void {
    const isKept = this.#journal.append(record, () => recordsOf(this.root, this.#slabs))
    if (!isKept) throw new FileError('ENOSPC', 'write', 'files in memory')
  }

  #keeperOf(id: number): ByteKeeper {
    return {
      allocate: (sizeBytes) => {
        const chunk = this.#slabs.allocate(sizeBytes)
        if (chunk === undefined) throw new FileError('ENOSPC', 'write', 'files in memory')
        return chunk
      },
      placed: (index, chunk) => this.#append(chunkRecord(id, index, chunk, this.#slabs)),
      release: (chunk) => this.#slabs.release(chunk),
      resized: (sizeBytes) => {
        if (sizeBytes > FILE_BYTES_MAX) throw new FileError('EFBIG', 'write', 'files in memory')
        Atomics.store(this.#sizes, id, sizeBytes)
      },
    }
  }

  #read(): Map<number, Found> {
    const nodes = new Map<number, Found>([[ROOT_ID, { entries: new Map() }]])
    for (const record of this.#journal.records()) {
      if (record[0] === NAMES) replayNames(record, nodes)
      else replayChunk(record, nodes)
    }
    return nodes
  }

  /** The chunks within the file's size; others come from a write that was interrupted. */
  #placesOf(id: number, found: Found): Place[] {
    if ('entries' in found) return []
    return found.chunks.slice(0, Math.ceil(Atomics.load(this.#sizes, id) / SLAB_BYTES))
  }

  #nodeOf(id: number, found: ReadonlyMap<number, Found>): MemoryNode {
    const node = found.get(id) as Found
    if ('entries' in node) {
      const entries = new Map<string, MemoryNode>()
      for (const [name, child] of node.entries) entries.set(name, this.#nodeOf(child, found))
      return new MemoryFolder(false, entries, id)
    }
    const size = Atomics.load(this.#sizes, id)
    const chunks = this.#placesOf(id, node).map((place) => this.#slabs.chunkAt(place))
    // An interrupted write may have left bytes after the end of the file.
    chunks.at(-1)?.fill(0, size - (chunks.length - 1) * SLAB_BYTES)
    const bytes = new MemoryBytes(this.#keeperOf(id), chunks, size)
    return new MemoryFile(false, this.#mountedAt, bytes, id)
  }
}

function* reachable(found: ReadonlyMap<number, Found>, id: number = ROOT_ID): Generator<number> {
  yield id
  const node = found.get(id)
  assert(node !== undefined, 'what has a name is there', { id })
  if ('entries' in node) for (const child of node.entries.values()) yield* reachable(found, child)
}

/** Records that would create everything below `folder`. */
function* recordsOf(folder: MemoryFolder, slabs: Slabs): Generator<DiskRecord> {
  for (const [name, node] of folder.entries) {
    yield [NAMES, ...wordsOf({ folder, name, node })]
    if (node instanceof MemoryFolder) yield* recordsOf(node, slabs)
    else {
      for (const [index, chunk] of node.cached.chunks.entries()) {
        yield chunkRecord(node.id, index, chunk, slabs)
      }
    }
  }
}

function chunkRecord(id: number, index: number, chunk: Uint8Array, slabs: Slabs): DiskRecord {
  return [CHUNK, id, index, slabs.addressOf(chunk), chunk.length]
}

function wordsOf({ folder, name, node }: NodeChange): number[] {
  const kind =
    node === undefined ? KIND.gone : node instanceof MemoryFolder ? KIND.folder : KIND.file
  const characters = Array.from({ length: name.length }, (_, at) => name.charCodeAt(at))
  return [folder.id, node?.id ?? 0, kind, name.length, ...characters]
}

interface NameWords {
  readonly folder: number
  readonly node: number
  readonly kind: number
  readonly name: string
}

function* namesOf(record: Uint32Array): Generator<NameWords> {
  for (let at = 1; at < record.length;) {
    const [folder = 0, node = 0, kind = 0, length = 0] = record.subarray(at, at + 4)
    const name = String.fromCharCode(...record.subarray(at + 4, at + 4 + length))
    yield { folder, node, kind, name }
    at += 4 + length
  }
}

/** A node whose name is removed and added within one record was renamed; a name that is only added is a new node. */
function replayNames(record: Uint32Array, nodes: Map<number, Found>): void {
  const changes = [...namesOf(record)]
  const renamed = new Set<number>()
  for (const { folder, kind, name } of changes) {
    const entries = (nodes.get(folder) as FoundFolder | undefined)?.entries
    const id = entries?.get(name)
    if (kind !== KIND.gone || id === undefined) continue
    entries?.delete(name)
    renamed.add(id)
  }
  for (const { folder, node, kind, name } of changes) {
    if (kind === KIND.gone) continue
    const entries = (nodes.get(folder) as FoundFolder | undefined)?.entries
    entries?.set(name, node)
    if (renamed.has(node)) continue
    nodes.set(node, kind === KIND.folder ? { entries: new Map() } : { chunks: [] })
  }
}

/** Ignores a file that had lost its name: after a restart nothing refers to it. */
function replayChunk(
  [, id = 0, index = 0, address = 0, sizeBytes = 0]: Uint32Array,
  nodes: Map<number, Found>,
): void {
  const found = nodes.get(id)
  if (found !== undefined && 'chunks' in found) found.chunks[index] = { address, sizeBytes }
}
