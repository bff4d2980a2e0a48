// The metadata journal of a disk in shared memory. A record is valid once the journal's length covers it, so its
// writer may be terminated between any two stores. There are two areas: when one has grown long, the current state is
// written to the other, and a single store makes that one active.
//
//   header words   0 magic   1 the active area   2, 3 words written in each area
import { assert } from '@actorlog/assert'

const MAGIC = 0x616c_6431
/** A shorter journal, in words, is never rewritten. */
const REWRITE_WORDS_MIN = 64 * 1024
/** The journal is rewritten when it has grown by this factor since the last time. */
const REWRITE_FACTOR = 4

const WORD = { magic: 0, active: 1, length: 2 } as const

/** The number of words in the journal's header. */
export const JOURNAL_HEADER_WORDS = 4

/** A record, without the length that the journal prepends. */
export type DiskRecord = readonly number[]

/** Two areas, one of them active. */
export class DiskJournal {
  readonly #header: Int32Array
  readonly #areas: readonly [Uint32Array, Uint32Array]
  #rewriteAt: number

  constructor(header: Int32Array, areas: readonly [Uint32Array, Uint32Array]) {
    this.#header = header
    this.#areas = areas
    if (Atomics.load(header, WORD.magic) === 0) Atomics.store(header, WORD.magic, MAGIC)
    assert(Atomics.load(header, WORD.magic) === MAGIC, 'this memory holds a disk')
    this.#rewriteAt = rewriteAt(this.#length)
  }

  /** False if the journal is full. `all` returns the current state, without this record. */
  append(record: DiskRecord, all: () => Iterable<DiskRecord>): boolean {
    const bound = Math.min(this.#rewriteAt, (this.#areas[this.#active] as Uint32Array).length)
    if (this.#length + record.length + 1 > bound) this.#rewrite(all())
    return this.#write(this.#active, record)
  }

  /** All valid records, oldest first. */
  *records(): Generator<Uint32Array> {
    const area = this.#areas[this.#active] as Uint32Array
    const end = this.#length
    for (let at = 0; at < end;) {
      const next = at + 1 + (area[at] as number)
      yield area.subarray(at + 1, next)
      at = next
    }
  }

  get #active(): 0 | 1 {
    return Atomics.load(this.#header, WORD.active) as 0 | 1
  }

  get #length(): number {
    return Atomics.load(this.#header, WORD.length + this.#active)
  }

  #write(area: 0 | 1, record: DiskRecord): boolean {
    const words = this.#areas[area]
    const at = Atomics.load(this.#header, WORD.length + area)
    const end = at + 1 + record.length
    if (end > words.length) return false
    words[at] = record.length
    words.set(record, at + 1)
    Atomics.store(this.#header, WORD.length + area, end)
    return true
  }

  /** If the state does not fit, nothing changes. */
  #rewrite(all: Iterable<DiskRecord>): void {
    const other = this.#active === 0 ? 1 : 0
    Atomics.store(this.#header, WORD.length + other, 0)
    for (const record of all) {
      if (!this.#write(other, record)) return
    }
    Atomics.store(this.#header, WORD.active, other)
    this.#rewriteAt = rewriteAt(this.#length)
  }
}

function rewriteAt(words: number): number {
  return Math.max(REWRITE_WORDS_MIN, REWRITE_FACTOR * words)
}
