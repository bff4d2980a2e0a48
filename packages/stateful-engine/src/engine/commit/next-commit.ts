// What a task has sent since its last commit began, and who waits for the next one.
import type { RecordWriter } from '@actorlog/client'
import type { Reply, Task } from '../program/program.ts'
import { bytesOfRecord } from './stored-replies.ts'

/** Replaced by a new one when a commit takes it. */
export class NextCommit {
  /** Without the replies, which may leave without a transaction. */
  readonly outputs: RecordWriter
  readonly replies: Reply[] = []
  readonly waiting: Parameters<Task['afterCommit']>[0][] = []
  /** It is written even if it has nothing but the progress. */
  isRequested = false
  #replyBytes = 0

  constructor(outputs: RecordWriter) {
    this.outputs = outputs
  }

  /** The number of outputs and replies. */
  get count(): number {
    return this.outputs.count + this.replies.length
  }

  /** The size of their keys and values. */
  get bytes(): number {
    return this.outputs.sizeBytes + this.#replyBytes
  }

  reply(reply: Reply): void {
    this.replies.push(reply)
    this.#replyBytes += bytesOfRecord(reply.record)
  }
}
