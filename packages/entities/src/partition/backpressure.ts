// Decides whether a partition with too many waiting messages takes more from its inbox. Usually it does not. But what
// its handlers wait for may lie in that very inbox, behind the backlog: their own asks, or those of the entities that
// they ask. Then it reads on, and spills what it has no room for.

import { warn } from '@actorlog/stateful-engine/cluster'
import { CLOCK_LOOK_MS } from '@actorlog/stateful-engine/handlers'
import type { Kind } from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import type { OpenAskCounts } from '../handler/asks.ts'
import type { Mailboxes } from '../mailbox/mailboxes.ts'
import type { SpillBudget } from '../mailbox/spill-budget.ts'
import type { TimerGrace } from '../time/timer-grace.ts'

/** Another kind may just be slow, so it gets this long to let one message finish. */
const STALL_MS = 1000

/** What the decision depends on. */
export interface BackpressureParts {
  readonly task: Pick<Task, 'client' | 'partition' | 'wake'>
  readonly kind: Kind
  readonly mailboxes: Mailboxes
  readonly budget: SpillBudget
  readonly grace: Pick<TimerGrace, 'count'>
  readonly openAsks: OpenAskCounts
}

/** One for each partition. */
export class Backpressure {
  readonly #parts: BackpressureParts
  /** How many messages were done, and since when. */
  #finished = -1
  #finishedAt = 0
  #hasFoundAsk = false
  #hasWarned = false

  constructor(parts: BackpressureParts) {
    this.#parts = parts
  }

  /** A handler's ask has been taken. If that needed a stall, so would each further one. */
  foundAsk(): void {
    this.#hasFoundAsk = true
  }

  /** If not, the task is woken when that may have changed. */
  mayRead(): boolean {
    const { task, kind, mailboxes, budget, grace, openAsks } = this.#parts
    if (!mailboxes.isFull) {
      this.#finished = -1
      this.#hasFoundAsk = false
      return true
    }
    // The waiting messages are those of a few entities, which must not block the others.
    const hasIdleRoom = mailboxes.canBegin || grace.count > 0
    const pauseMs = hasIdleRoom ? 0 : this.#pauseMs()
    if (pauseMs === 0 && !budget.isSpent) return true
    if (hasIdleRoom && openAsks.all === 0) this.#warn(budget.warning(kind.name, task.partition))
    else if (mailboxes.isFullOfInactive)
      this.#warn(
        `Partition ${task.partition} of '${kind.name}' is full of messages that wait for their next attempt, and takes no more until some are done. Nothing is lost. 'actorlog entity dead-letters ${kind.name}' lists them.`,
      )
    // Also because other partitions may give some of the budget back.
    if (Number.isFinite(pauseMs)) task.wake(pauseMs || CLOCK_LOOK_MS)
    return false
  }

  /** For how long the inbox is left alone, unless something changes. */
  #pauseMs(): number {
    const { task, mailboxes, openAsks } = this.#parts
    const now = task.client.doors.clock.now()
    if (mailboxes.finished !== this.#finished || openAsks.all === 0) {
      this.#finished = mailboxes.finished
      this.#finishedAt = now
    }
    if (openAsks.all === 0) return Number.POSITIVE_INFINITY
    if (this.#hasFoundAsk || openAsks.ofOwnKind > 0) return 0
    return Math.max(0, this.#finishedAt + STALL_MS - now)
  }

  #warn(text: string): void {
    if (!this.#hasWarned) warn(text)
    this.#hasWarned = true
  }
}
