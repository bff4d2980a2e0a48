// What a task has sent since its last commit began, and who waits for the next one.
import type { RawRecord as RawOutput } from '@actorlog/client'
import type { Reply, Task } from '../program/program.ts'
import { bytesOfRecord } from './stored-replies.ts'

/** Replaced by a new one when a commit takes it. */
export class NextCommit {
  /** By topic, with the replies. */
  readonly outputs: Map<string, RawOutput[]> = new Map()
  readonly replies: Reply[] = []
  readonly waiting: Parameters<Task['afterCommit']>[0][] = []
  /** The number of outputs, and the size of their keys and values. */
  count = 0
  bytes = 0
  /** It is written even if it has nothing but the progress. */
  isRequested = false

  send(topic: string, record: RawOutput): void {
    const records = this.outputs.get(topic)
    if (records === undefined) this.outputs.set(topic, [record])
    else records.push(record)
    this.#count(record, 1)
  }

  withdraw(withdrawn: ReadonlySet<RawOutput>): void {
    for (const [topic, records] of this.outputs) {
      const kept = records.filter((record) => !withdrawn.has(record))
      if (kept.length === 0) this.outputs.delete(topic)
      else this.outputs.set(topic, kept)
    }
    for (const record of withdrawn) this.#count(record, -1)
  }

  #count(record: RawOutput, change: 1 | -1): void {
    this.count += change
    this.bytes += change * bytesOfRecord(record)
  }
}
