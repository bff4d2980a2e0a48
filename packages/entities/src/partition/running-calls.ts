// The async attempts of one partition, from their first `await` until their outcome is applied, and when a stop has
// waited for them. An asker may be in another partition of the same stop, so a partition that has drained
// still answers.
import type { Task } from '@actorlog/stateful-engine/program'
import type { HandlerCall } from '../handler/handler-call.ts'
import type { Mailboxes } from '../mailbox/mailboxes.ts'
import { Queue } from '../mailbox/queue.ts'

/** Attempts that have begun and are not applied. */
export class RunningCalls {
  /** 'ending': the handlers that ran when the stop began have finished, in all its partitions. */
  phase: 'running' | 'draining' | 'ending' = 'running'
  readonly #task: Pick<Task, 'signal' | 'roomBytes' | 'wake' | 'fail' | 'requestCommit'>
  readonly #mailboxes: Pick<Mailboxes, 'unparkedBytes'>
  /** With whether each was begun before the stop. */
  readonly #calls = new Map<HandlerCall, boolean>()
  /** Those that have ended while the transaction was full, oldest first. Their entities are still busy. */
  readonly #ended = new Queue<() => void>()

  constructor(task: Task, mailboxes: Pick<Mailboxes, 'unparkedBytes'>) {
    this.#task = task
    this.#mailboxes = mailboxes
    task.signal.addEventListener('abort', () => {
      for (const call of this.#calls.keys()) call.end('failed')
    })
  }

  get isDrained(): boolean {
    // The asks of other processes never cease, so their handlers count only if they need other partitions too.
    for (const [call, isFromBefore] of this.#calls)
      if (isFromBefore || call.hasAsked || this.phase === 'ending') return false
    return true
  }

  /** `outcome` gives the function that applies it, and does not reject. */
  async add(call: HandlerCall, outcome: Promise<() => void>): Promise<void> {
    const task = this.#task
    this.#calls.set(call, this.phase === 'running')
    try {
      const apply = await outcome
      // The next owner of the partition handles the message again.
      if (task.signal.aborted) return
      this.#ended.push(() => {
        this.#calls.delete(call)
        apply()
      })
      // Thousands may end at once, and a transaction with the effects of all might never commit in time.
      if (this.#ended.length === 1 && task.roomBytes > this.#mailboxes.unparkedBytes)
        this.applyNext()
      task.requestCommit()
      task.wake()
    } catch (error) {
      task.fail(error)
    }
  }

  /** Applies the outcome that has waited longest for room. Returns whether there was one. */
  applyNext(): boolean {
    const apply = this.#ended.shift()
    apply?.()
    return apply !== undefined
  }
}
