// Appends that follow one another in a leader's mailbox. Each is validated when it is received, and all are written in
// one call, which costs the kernel about half as much for each byte. None waits for one that has not arrived yet.
import type { Block, Memory, ReplyTo } from '@actorlog/runtime'
import type { AppendAnswer, AppendRequest } from '../protocols/partition-protocol.ts'

/** Larger writes are no cheaper, and would keep followers waiting. */
const APPENDS_MAX = 16
const BYTES_MAX = 1024 * 1024

/** An append that has passed validation. */
export interface CheckedAppend {
  readonly request: AppendRequest
  readonly replyTo: ReplyTo<AppendAnswer>
  /** As it will be stored. */
  readonly batch: Uint8Array
}

/** Whether an append may be written together with others: the log gets the same options for all of them. */
export function isGroupable({ origin, transaction }: AppendRequest): boolean {
  return origin === 'client' && transaction === undefined
}

/** Checked appends that are not written yet. */
export class AppendGroup {
  readonly appends: CheckedAppend[] = []
  readonly #blocks: Block[] = []
  #sizeBytes = 0

  get isFull(): boolean {
    return this.appends.length >= APPENDS_MAX || this.#sizeBytes >= BYTES_MAX
  }

  /** Its batch stays valid until `release`. */
  add(append: CheckedAppend, arena: Memory): void {
    this.appends.push(append)
    this.#sizeBytes += append.batch.length
    const block = arena.blockOf(append.batch)
    if (block === undefined) return
    block.retain()
    this.#blocks.push(block)
  }

  release(): void {
    for (const block of this.#blocks) block.release()
  }
}
