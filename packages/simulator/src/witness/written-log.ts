// The batches of one log as they were written to disk. Each is read once: replicas are compared by one number per
// range, however long that is.
import { shortLivedBytes } from '@actorlog/bytes'
import type { MemoryFiles } from '@actorlog/io-interfaces'
import { RecordBatch, stepBatch } from '@actorlog/records'
import type { BatchView, LogView } from '@actorlog/simulator-checkers/invariants'

const SEGMENT = /^\d{20}\.log$/

/** Whether a file with this name is a segment. */
export function isSegment(name: string): boolean {
  return SEGMENT.test(name)
}

/** Calls `visit` with the written bytes of each segment of a log, oldest first. */
export function eachSegment(
  files: MemoryFiles,
  folder: string,
  visit: (bytes: Uint8Array) => void,
): void {
  for (const name of files.list(folder).files)
    if (isSegment(name)) visit(writtenFrom(files, `${folder}/${name}`, 0))
}

/** The bytes of a file from this position on, without the damage that its disk has added. */
export function writtenFrom(files: MemoryFiles, path: string, position: number): Uint8Array {
  const file = files.open(path, 'read')
  const bytes = shortLivedBytes(Math.max(0, file.size() - position))
  const sizeBytes = file.readTrue(bytes, position)
  file.close()
  return bytes.subarray(0, sizeBytes)
}

interface Written extends BatchView {
  /** The running sum of all fingerprints: sums of 32-bit numbers are exact for two million batches. */
  readonly sum: number
}

/** A log on a disk; `refresh` reads what was written since. Damage added by the disk does not count. */
export class WrittenLog implements LogView {
  readonly #files: MemoryFiles
  readonly #folder: string
  #batches: Written[] = []
  #epochs: { readonly epoch: number; readonly startOffset: number }[] = []
  #segment = ''
  #position = 0
  /** The files at the last refresh. */
  #names: readonly string[] = []

  constructor(files: MemoryFiles, folder: string) {
    this.#files = files
    this.#folder = folder
  }

  get endOffset(): number {
    // An empty log may continue from the end of a snapshot.
    const baseOffset = Number.parseInt(this.#segment || '0', 10)
    return Math.max(baseOffset, this.#batches.at(-1)?.endOffset ?? 0)
  }

  get epochs(): LogView['epochs'] {
    return this.#epochs
  }

  hash(from: number, to: number): number {
    const first = this.#count((batch) => batch.baseOffset < from)
    const end = this.#count((batch) => batch.endOffset <= to)
    return end <= first ? 0 : this.#sumOf(end) - this.#sumOf(first)
  }

  batches(from: number, to: number): readonly BatchView[] {
    const first = this.#count((batch) => batch.baseOffset < from)
    return this.#batches.slice(
      first,
      this.#count((batch) => batch.endOffset <= to),
    )
  }

  epochAt(offset: number): number {
    return this.#epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? -1
  }

  /** The log was truncated: everything known of it may be outdated. */
  forget(): void {
    this.#batches = []
    this.#epochs = []
    this.#segment = ''
    this.#position = 0
    this.#names = []
  }

  refresh(): void {
    if (!this.#files.exists(this.#folder)) return this.forget()
    const { files } = this.#files.list(this.#folder)
    if (files === this.#names) {
      if (this.#segment !== '') this.#readOn(`${this.#folder}/${this.#segment}`)
      return
    }
    // An empty segment may disappear without the truncation of a record.
    if (!files.includes(this.#segment)) this.forget()
    this.#names = files
    for (const name of files) {
      if (name < this.#segment || !isSegment(name)) continue
      if (name !== this.#segment) this.#position = 0
      this.#segment = name
      this.#readOn(`${this.#folder}/${name}`)
    }
  }

  #readOn(path: string): void {
    const bytes = writtenFrom(this.#files, path, this.#position)
    for (let at = 0; ;) {
      const step = stepBatch(bytes, at, bytes.length)
      if (typeof step !== 'number') return
      this.#add(bytes, at)
      this.#position += step
      at += step
    }
  }

  #add(bytes: Uint8Array, at: number): void {
    const baseOffset = RecordBatch.baseOffset(bytes, at)
    const endOffset = RecordBatch.nextOffset(bytes, at)
    const epoch = RecordBatch.partitionLeaderEpoch(bytes, at)
    const crc = RecordBatch.storedCrc(bytes, at)
    const sum = (this.#batches.at(-1)?.sum ?? 0) + fingerprint(crc, baseOffset, epoch)
    const isRewritten =
      RecordBatch.recordCount(bytes, at) < endOffset - baseOffset ||
      RecordBatch.hasDeleteHorizon(bytes, at)
    this.#batches.push({ baseOffset, endOffset, leaderEpoch: epoch, crc, isRewritten, sum })
    if (this.#epochs.at(-1)?.epoch !== epoch) this.#epochs.push({ epoch, startOffset: baseOffset })
  }

  #sumOf(count: number): number {
    return this.#batches[count - 1]?.sum ?? 0
  }

  /** The number of batches at the beginning for which `isBefore` holds. */
  #count(isBefore: (batch: Written) => boolean): number {
    let [low, high] = [0, this.#batches.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (isBefore(this.#batches[middle] as Written)) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** Combines the checksum with what it does not cover: the offset and the leader epoch. */
function fingerprint(crc: number, baseOffset: number, leaderEpoch: number): number {
  return mixed(mixed(crc, baseOffset), leaderEpoch) >>> 0
}

function mixed(hash: number, value: number): number {
  return Math.imul(hash ^ value, 0x9e3779b1) ^ (hash >>> 15)
}
