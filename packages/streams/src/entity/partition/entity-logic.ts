// The entities of one partition.
//
//   inbox, timers ──▶ mailbox ──▶ handler ──▶ succeeded: state, tells, records, timers and the reply, all at once
//     (intake.ts)      ▲   │    (attempts.ts) └▶ threw: an ask gets the error; a tell is retried, or is a dead letter
//                      │   └──▶ needs other code: held (unhandled.ts)                 │
//                      └── back-off ──────────────────────────────────────────────────┘
import type { Logic, Task } from '../../engine/program/program.ts'
import type { EntitySettings } from '../settings.ts'
import type { EntityProgress } from '../store/records.ts'
import { Attempts } from './attempts.ts'
import { Draining } from './draining.ts'
import { Intake } from './intake.ts'
import { PartitionParts } from './partition-parts.ts'

/** Entities with long queues are always ready, and must not keep the messages of the others out. */
const ATTEMPTS_IN_A_ROW_MAX = 64

/** Handles messages as their entities become free. */
export class EntityLogic implements Logic {
  readonly #parts: PartitionParts
  readonly #intake: Intake
  readonly #attempts: Attempts
  readonly #draining: Draining
  #attemptsInARow = 0

  constructor(task: Task, settings: EntitySettings) {
    const progress: Partial<EntityProgress> = task.progress ?? {}
    const parts = new PartitionParts(task, settings, progress)
    this.#parts = parts
    this.#draining = new Draining(parts.mailboxes)
    this.#intake = new Intake(parts, {
      command: (id, command) => this.#attempts.unhandled.obey(id, command),
      asked: (mail) => this.#draining.asked(mail),
    })
    this.#attempts = new Attempts(parts, this.#intake, this.#draining, progress)
    task.signal.addEventListener('abort', () => {
      for (const { call } of parts.mailboxes.all) call?.end('failed')
    })
  }

  get isWaiting(): boolean {
    return this.#parts.mailboxes.size > 0
  }

  get isDrained(): boolean {
    return this.#draining.isDone
  }

  drain(): void {
    this.#draining.begin()
    this.#parts.guard.clear()
  }

  end(): void {
    this.#draining.phase = 'ending'
  }

  step(): boolean {
    const draining = this.#draining
    const { mailboxes, guard } = this.#parts
    if (this.#attempts.applyNext()) {
      this.#parkIfLarge()
      return true
    }
    if (draining.phase === 'ending' || guard.isBlocked) return false
    const ready = mailboxes.takeReady()
    if (ready !== undefined && !draining.defers(ready)) this.#attempts.begin(ready)
    if (guard.isBlocked) return false
    if (this.#parkIfLarge()) return true
    if (ready !== undefined && ++this.#attemptsInARow < ATTEMPTS_IN_A_ROW_MAX) return true
    this.#attemptsInARow = 0
    const hasWorked = this.#intake.step() || ready !== undefined
    return guard.step(!hasWorked) || hasWorked
  }

  /** So that the engine sees the transaction grow by the messages that wait. */
  #parkIfLarge(): boolean {
    const { mailboxes, task } = this.#parts
    const isLarge = mailboxes.unparkedBytes > Math.max(0, task.roomBytes)
    if (isLarge) mailboxes.park()
    return isLarge
  }

  flush(): EntityProgress {
    const { mailboxes, timers, states, spilled, holds, pauses, order, outcomes } = this.#parts
    mailboxes.park()
    const hasWork = mailboxes.size > pauses.count || (mailboxes.canBegin && spilled.hasQueued)
    return {
      entities: states.count,
      timers: timers.count,
      waiting: mailboxes.count,
      held: holds.count,
      handled: this.#attempts.handled,
      failed: this.#attempts.failed,
      deadLetters: outcomes.deadLetters,
      nextTimerAt: finiteOrNull(timers.nextAt),
      nextRetryAt: finiteOrNull(Math.min(pauses.nextAt, holds.nextAt)),
      isRetrying: mailboxes.isRetrying || undefined,
      isPaused: mailboxes.count > 0 && !hasWork,
      spilled: spilled.count,
      spilledBytes: spilled.bytes,
      sequence: this.#parts.sequence,
      time: order.time,
      hasSenderTimes: this.#parts.inboxClock.hasSenderTimes || undefined,
      crashes: this.#parts.guard.stored,
      origin: this.#parts.origin,
      version: states.highestVersion,
    }
  }
}

function finiteOrNull(time: number): number | null {
  return Number.isFinite(time) ? time : null
}
