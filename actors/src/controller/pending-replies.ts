// Replies of the active controller, in the order of its decisions: each is sent once everything before it is committed.
import type { ControllerResponse } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { BaseContext } from '@actorlog/runtime'
import type { ControllerAnswer } from '../protocols/controller-protocol.ts'
import type { DecideReply } from './forwarding.ts'

/** Decisions that may wait for the quorum; beyond it new ones are refused. */
const PENDING_MAX = 10_000

interface Pending {
  readonly replyTo: DecideReply
  readonly response: ControllerResponse
  /** The end of the metadata log right after the decision. */
  readonly endOffset: number
}

/** Replies that wait for the quorum. */
export class PendingReplies {
  #waiting: Pending[] = []

  get isFull(): boolean {
    return this.#waiting.length >= PENDING_MAX
  }

  add(replyTo: DecideReply, response: ControllerResponse, endOffset: number): void {
    this.#waiting.push({ replyTo, response, endOffset })
  }

  /** Everything below `committed` is on the disks of a majority. */
  answer(committed: number, context: BaseContext): void {
    let count = 0
    for (const { replyTo, response, endOffset } of this.#waiting) {
      if (endOffset > committed) break
      context.reply(replyTo, { errorCode: errorCodes.NONE, response })
      count++
    }
    if (count > 0) this.#waiting.splice(0, count)
  }

  /** This replica is no longer the active controller: its decisions may never be committed. */
  refuseAll(context: BaseContext): void {
    for (const { replyTo } of this.#waiting.splice(0)) {
      context.reply(replyTo, undecided(errorCodes.NOT_CONTROLLER))
    }
  }
}

/** The answer to a request that was not decided here. */
export function undecided(errorCode: number): ControllerAnswer {
  return { errorCode, response: undefined }
}
