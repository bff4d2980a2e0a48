// The newest bytes of the metadata log, as this broker wrote them. Apache Kafka opens that log before it tries the
// directory's lock: it writes over what was appended since then, and cuts off the rest when it gives up.

import type { Files } from '@actorlog/io-interfaces'

/** At least half of this is kept. */
const BYTES_MAX = 4 * 1024 * 1024
const COPY_BYTES = 1024 * 1024

/** A copy of the end of the newest segment. */
export class WrittenTail {
  #path = ''
  /** The position in the file of the first byte. */
  #position = 0
  #bytes = new Uint8Array(0)
  #size = 0

  /** The file at `path` now ends with `bytes`, at `end`. */
  written(path: string, end: number, bytes: Uint8Array): void {
    const position = end - bytes.length
    const kept = position - this.#position
    // After a truncation, only what lies before the new bytes still holds.
    if (path === this.#path && kept >= 0 && kept <= this.#size) this.#size = kept
    else [this.#path, this.#position, this.#size] = [path, position, 0]
    if (this.#size > BYTES_MAX) {
      const dropped = this.#size - BYTES_MAX / 2
      this.#bytes.copyWithin(0, dropped, this.#size)
      this.#position += dropped
      this.#size -= dropped
    }
    const size = this.#size + bytes.length
    if (size > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(size, Math.min(2 * size, BYTES_MAX + COPY_BYTES)))
      larger.set(this.#bytes.subarray(0, this.#size))
      this.#bytes = larger
    }
    this.#bytes.set(bytes, this.#size)
    this.#size = size
  }

  /**
   * Replaces the file, which should end at `end`, by a new one with what was written. The other process keeps the old
   * file, so its later writes do no harm. Does nothing if more is missing than is kept here.
   */
  restore(files: Files, path: string, end: number): void {
    const isKept =
      path === this.#path && end >= this.#position && end <= this.#position + this.#size
    const position = isKept ? this.#position : end
    // Opening a log removes files with this ending.
    const draftPath = `${path}.cleaned`
    const damaged = files.open(path, 'read')
    try {
      if (damaged.size() < position) return
      const draft = files.open(draftPath, 'create')
      try {
        draft.truncate(0)
        const piece = new Uint8Array(COPY_BYTES)
        for (let at = 0; at < position; at += COPY_BYTES) {
          const part = piece.subarray(0, Math.min(COPY_BYTES, position - at))
          draft.write(part.subarray(0, damaged.read(part, at)), at)
        }
        draft.write(this.#bytes.subarray(0, end - position), position)
        draft.sync()
      } finally {
        draft.close()
      }
    } finally {
      damaged.close()
    }
    files.rename(draftPath, path)
    files.syncFolder(path.slice(0, path.lastIndexOf('/')))
  }
}
