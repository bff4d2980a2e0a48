// The output of a container, for wait strategies and log consumers.
import { LOG_BYTES_MAX } from '../decisions/limits.ts'

/** The first entries are never dropped: a library that reuses a container looks for the lines of its start again. */
const FIRST_BYTES_KEPT = 64 * 1024

/** One write to stdout (1) or stderr (2). */
export interface LogEntry {
  readonly stream: 1 | 2
  readonly data: Buffer
  readonly at: number
}

/** The first and the latest output of a container. */
export class ContainerLog {
  readonly followers: Set<(entry: LogEntry) => void> = new Set()
  readonly entries: LogEntry[] = []
  #bytes = 0
  #firstCount = 0
  #isPastFirst = false

  write(stream: 1 | 2, data: string | Uint8Array): void {
    if (data.length === 0) return
    const entry = { stream, data: Buffer.from(data), at: Date.now() }
    this.entries.push(entry)
    this.#bytes += entry.data.length
    this.#isPastFirst ||= this.#bytes > FIRST_BYTES_KEPT
    if (!this.#isPastFirst) this.#firstCount++
    while (this.#bytes > LOG_BYTES_MAX)
      this.#bytes -= this.entries.splice(this.#firstCount, 1)[0]?.data.length ?? 0
    for (const follower of this.followers) follower(entry)
  }
}
