// Where the latest record of each key lies in one partition, as far as it has been read. Pure.
//
// It holds no values, so a reader always gets those from the brokers. And it only covers the records up to its last
// one: a reader must find that record unchanged, and read all that follows.

/** What a key takes in memory beside its characters. */
const KEY_OVERHEAD_BYTES = 80

/** Tells a record from one that has got its offset after the partition was truncated. */
export interface RecordMark {
  readonly offset: bigint
  readonly timestamp: number
  readonly key: string
}

export function isSameRecord(one: RecordMark | undefined, other: RecordMark | undefined): boolean {
  return (
    one?.offset === other?.offset &&
    Object.is(one?.timestamp, other?.timestamp) &&
    one?.key === other?.key
  )
}

/** Several readers may fill it at the same time. */
export class KeyOffsets {
  readonly #offsets = new Map<string, number>()
  #bytesLeft: number
  #last: RecordMark | undefined

  constructor(bytesMax: number) {
    this.#bytesLeft = bytesMax
  }

  /** The last record that is covered. */
  get last(): RecordMark | undefined {
    return this.#last
  }

  /**
   * Takes a record only if its reader has found it right behind `last`, so that there is no gap. Once the memory is
   * used up, `last` stays where it is.
   */
  add(record: RecordMark, previous: RecordMark | undefined, keys: readonly string[]): void {
    if (this.#bytesLeft <= 0 || !isSameRecord(previous, this.#last)) return
    for (const key of keys) {
      if (!this.#offsets.has(key)) this.#bytesLeft -= KEY_OVERHEAD_BYTES + key.length
      this.#offsets.set(key, Number(record.offset))
    }
    this.#last = record
  }

  /** Those of the keys that have a record up to `last`, in rising order. */
  offsetsOf(keys: readonly string[]): bigint[] {
    const offsets = keys.flatMap((key) => this.#offsets.get(key) ?? [])
    return offsets.sort((a, b) => a - b).map(BigInt)
  }
}
