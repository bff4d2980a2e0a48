// Finds a message that ends the whole process, which would otherwise end each process that takes its partition over.
// The runtime finds one that ends only a worker thread. What is known of the crashes is stored with the progress:
//
//   a start is counted before the first handler, and the count is cleared by a clean stop or a start that went well
//   after 1 start that has not, commits follow every few handlers, which brings the message to the front
//   after 2, each handler is noted in a commit before it runs; those that were running at a crash are suspects
//   suspects run one at a time, and one that was running at 3 crashes fails
import { ActorError, type Thread } from '@actorlog/runtime/actors'
import { isKilledByTest, systemIdOf } from '@actorlog/stateful-engine/cluster'
import { labelOf } from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import type { Guarded, GuardedQueue } from '../handler/extension.ts'
import type { Mailbox, Mailboxes } from '../mailbox/mailboxes.ts'
import type { Crashes } from '../store/records.ts'

/** The suspect that runs on a thread, and what to call when it has ended. */
interface Turn {
  holder: CrashGuard | undefined
  readonly waiting: (() => void)[]
}

const CRASHES_MAX = 3
/** A start has gone well after this time, and when the handlers that began within it have ended. */
const START_MS = 2000
/** By the starts before this one: the handlers between two commits. */
const HANDLERS_PER_COMMIT = [Number.POSITIVE_INFINITY, 16]
/** With a backlog, a careful start also lasts for so many commits, however slow they are. */
const COMMITS_MIN = 32
const NOTED_MAX = 1000

const turns = new WeakMap<Thread, Turn>()

/** Stands before the handlers of one partition. */
export class CrashGuard {
  /** No step is made until a commit has ended. */
  isBlocked = false
  readonly #task: Task
  readonly #mailboxes: Mailboxes
  readonly #turn: Turn
  readonly #found: Crashes | undefined
  readonly #startsBefore: number
  #phase: 'idle' | 'starting' | 'started' | 'cleared' = 'idle'
  #startedAt = 0
  #handlers = 0
  #commits = 0
  /** By sequence: the crashes at which each was running. */
  readonly #suspects = new Map<number, number>()
  /** The sequences of the running handlers that are noted, and of all that began during the start. */
  readonly #noted = new Set<number>()
  readonly #early = new Set<number>()
  #inTurn: number | undefined

  constructor(task: Task, mailboxes: Mailboxes, stored: Crashes | undefined) {
    const { thread, signal } = task
    // In the same process, the task has only started again.
    const crashed = Number(stored?.system !== systemIdOf(thread) && !isKilledByTest(thread))
    this.#task = task
    this.#found = stored
    this.#mailboxes = mailboxes
    this.#turn = turns.get(thread) ?? { holder: undefined, waiting: [] }
    turns.set(thread, this.#turn)
    this.#startsBefore = stored === undefined ? 0 : Math.max(0, stored.starts - 1 + crashed)
    for (const [sequence, before, wasRunning] of stored?.suspects ?? []) {
      const crashes = before + (wasRunning ? crashed : 0)
      if (crashes > 0) this.#suspects.set(sequence, crashes)
    }
    signal.addEventListener('abort', () => this.#endTurn())
  }

  get stored(): Crashes | undefined {
    if (this.#phase === 'idle') return this.#found
    const starts = this.#phase === 'cleared' ? 0 : this.#startsBefore + 1
    const sequences = [...new Set([...this.#suspects.keys(), ...this.#noted])]
    const suspects = sequences.map((it): [number, number, boolean] => [
      it,
      this.#suspects.get(it) ?? 0,
      this.#noted.has(it),
    ])
    return starts + suspects.length === 0
      ? undefined
      : { system: systemIdOf(this.#task.thread), starts, suspects }
  }

  /** The error of a message that must not be handled again. */
  refusal({ first }: Guarded, kind: string, handler: string): ActorError | undefined {
    if (this.#suspects.size === 0 || (this.#suspects.get(first.sequence) ?? 0) < CRASHES_MAX)
      return undefined
    const text = `'${handler}' of ${labelOf(kind, first.id)} is not called again, as its process has ended ${CRASHES_MAX} times while it ran.`
    return new ActorError('ACTOR_FAILED', text)
  }

  /** Whether the first message's handler may be called now. If not, the mailbox is made ready when it may. */
  admits(mailbox: Mailbox, isAwaited: boolean): boolean {
    return this.admitsFrom(this.#mailboxes, mailbox, isAwaited)
  }

  /** Likewise for work that waits elsewhere. */
  admitsFrom<Work extends Guarded>(
    queue: GuardedQueue<Work>,
    work: Work,
    isAwaited = false,
  ): boolean {
    if (this.#phase === 'cleared' && this.#suspects.size === 0) return true
    const { sequence } = work.first
    if (this.#phase === 'idle') {
      this.#phase = 'starting'
      this.#startedAt = this.#task.client.doors.clock.now()
      return this.#commitFirst(queue, work)
    }
    const isStarting = this.#phase === 'starting'
    const isSuspect = this.#suspects.has(sequence)
    if (isSuspect && !isAwaited && this.#inTurn !== sequence && !this.#takeTurn(queue, work))
      return false
    const limit = isStarting ? HANDLERS_PER_COMMIT[this.#startsBefore] : Number.POSITIVE_INFINITY
    const isNoted = isSuspect || (limit === undefined && this.#noted.size < NOTED_MAX)
    if (isNoted && !this.#noted.has(sequence)) {
      this.#noted.add(sequence)
      return this.#commitFirst(queue, work)
    }
    if (limit !== undefined && ++this.#handlers > limit) return this.#commitFirst(queue, work)
    if (isStarting) this.#early.add(sequence)
    return true
  }

  /** An attempt has ended, or its message was given up. */
  ended(sequence: number): void {
    if (this.#phase === 'cleared' && this.#suspects.size === 0) return
    this.#early.delete(sequence)
    this.#noted.delete(sequence)
    this.#suspects.delete(sequence)
    if (this.#inTurn !== sequence) return
    this.#inTurn = undefined
    // Not before it is known to be no longer running.
    this.#task.afterCommit(() => this.#endTurn())
  }

  /** Returns whether there is something new to commit. `isIdle`: no handler could begin. */
  step(isIdle: boolean): boolean {
    if (this.#phase === 'starting') {
      const leftMs = this.#startedAt + START_MS - this.#task.client.doors.clock.now()
      if (leftMs > 0) this.#task.wake(leftMs)
      else if (isIdle || this.#startsBefore === 0 || this.#commits >= COMMITS_MIN)
        this.#phase = 'started'
    }
    if (this.#phase !== 'started' || this.#early.size > 0) return false
    this.#phase = 'cleared'
    return true
  }

  /** A clean stop. */
  clear(): void {
    const hadStored = this.stored !== undefined
    this.#phase = 'cleared'
    this.#suspects.clear()
    this.#noted.clear()
    this.#endTurn()
    if (hadStored) this.#task.requestCommit()
  }

  #commitFirst<Work extends Guarded>(queue: GuardedQueue<Work>, work: Work): false {
    this.isBlocked = true
    this.#handlers = 0
    this.#commits++
    queue.putBack(work)
    this.#task.afterCommit((outcome) => {
      this.isBlocked = outcome !== 'committed'
    })
    return false
  }

  #takeTurn<Work extends Guarded>(queue: GuardedQueue<Work>, work: Work): boolean {
    const turn = this.#turn
    if (turn.holder === undefined) {
      turn.holder = this
      this.#inTurn = work.first.sequence
      return true
    }
    queue.suspend(work)
    turn.waiting.push(() => {
      queue.resume(work)
      this.#task.wake()
    })
    return false
  }

  #endTurn(): void {
    if (this.#turn.holder !== this) return
    this.#turn.holder = undefined
    for (const resume of this.#turn.waiting.splice(0)) resume()
  }
}
