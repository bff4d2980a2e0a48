// What only a durable actor has: its journal, the answers and tells that wait for a commit, and what a refusal undoes.

import type { Journal } from '../../definitions/extension.ts'
import type { HandlerCall } from '../../delivery/handler-call.ts'
import { Envelope } from '../../delivery/mailbox.ts'
import { dropReasonOf, Outbox } from '../../delivery/outbox.ts'
import { UndoLog } from '../../delivery/undo-log.ts'
import { STOP } from '../../transport/frames.ts'
import { discard, type Packed } from '../../values/packed.ts'
import { codeOf } from '../../values/thrown.ts'
import type { Cell } from '../cell.ts'
import type { Instance } from '../instance.ts'
import { fail } from '../supervision.ts'

/** The writes of one actor, across its instances. */
export class Commits {
  readonly journal: Journal
  /** The commit that the latest answer waits for. */
  last: Promise<void> | undefined
  /** Whether its own journal has said that another system owns it. A handler may also throw such an error. */
  isFenced = false
  /** Each persists an event that a callback has added since the last commit. No refusal takes those back. */
  readonly #ofCallbacks: ((state: unknown) => void)[] = []
  /** The tells of a write with an unknown outcome, until the next recovery shows it. */
  readonly #inDoubt: Outbox[] = []
  /** The instance whose state is being read back. */
  #undoing: Instance | undefined
  /** The stall of the journal whose end wakes the actor. */
  #awaitedStall: Promise<void> | undefined

  constructor(journal: Journal) {
    this.journal = journal
  }

  async recover(instance: Instance): Promise<void> {
    // A spawn has no time limit, so it must not wait for the end of a long outage.
    const waits = instance.cell.firstStart === undefined
    this.#ofCallbacks.length = 0
    instance.state = await this.journal.recover(instance.state, waits).catch((error: unknown) => {
      this.isFenced = codeOf(error) === 'ACTOR_FENCED'
      throw error
    })
    for (const outbox of this.#inDoubt.splice(0)) {
      if (this.journal.wasCommitted) outbox.send()
      else outbox.drop('not-committed')
    }
  }

  persist(instance: Instance, event: unknown): void {
    const { cell } = instance
    const persist = this.journal.prepare(event)
    // While the state is read back, the event must wait for that state.
    if (this.#undoing === instance) return void this.#ofCallbacks.push(persist)
    persist(instance.state)
    const isOfCall =
      cell.phase === 'starting' || (cell.currentCall?.outbox ?? null) === Outbox.current()
    if (!isOfCall) this.#ofCallbacks.push(persist)
    // From a callback that a handler has left behind: an empty message commits the event.
    if (cell.currentCall === undefined)
      cell.enqueue(Envelope.own('persist', { take: () => () => {} }))
  }

  /** During an outage, messages wait in the mailbox: it has a bound, and drops the asks that time out. */
  holdsUp(cell: Cell): boolean {
    const { stall } = this.journal
    if (stall === undefined || cell.mailbox.first?.message === STOP) return false
    if (stall !== this.#awaitedStall) void stall.then(() => cell.wake())
    this.#awaitedStall = stall
    return true
  }

  /** Undefined unless the running code belongs to this call. */
  undoLogOf(call: HandlerCall | undefined): UndoLog | undefined {
    if (call?.outbox === undefined || call.outbox !== Outbox.current()) return undefined
    call.undoLog ??= new UndoLog()
    return call.undoLog
  }

  /** Takes back what a refused call has done. Returns a promise, which never rejects, if that takes time. */
  undo(
    instance: Instance,
    call: HandlerCall,
    create: () => Promise<unknown>,
  ): Promise<void> | undefined {
    call.undoLog?.undo()
    return this.journal.isUnchanged(instance.state) ? undefined : this.#readBack(instance, create)
  }

  /** Answers in the order of the messages, and none before the changes that it may have seen are committed. */
  answerAfter(
    committing: Promise<void> | undefined,
    instance: Instance,
    call: HandlerCall,
    answer: () => void,
    result?: Packed,
  ): void {
    if (committing !== undefined && this.#ofCallbacks.length > 0) this.#ofCallbacks.length = 0
    const showsState = call.isAsk || (call.outbox?.count ?? 0) > 0
    const commit = committing ?? (showsState ? this.journal.confirm() : undefined) ?? this.last
    if (commit === undefined) return answer()
    this.#after(commit, answer, (error) => {
      discard(result)
      this.#failed(instance, call, error)
    })
  }

  close(): void {
    for (const outbox of this.#inDoubt.splice(0)) outbox.drop('commit-unknown')
    this.journal.abandon()
  }

  async #readBack(instance: Instance, create: () => Promise<unknown>): Promise<void> {
    this.#undoing = instance
    try {
      const state = await this.journal.undo(instance.state, create)
      if (instance.isOver) return
      instance.state = state
      if (this.#ofCallbacks.length > 0) this.#commitOfCallbacks(instance)
    } catch (error) {
      if (!instance.isOver) this.#journalFailed(instance, error, false)
    } finally {
      if (this.#undoing === instance) this.#undoing = undefined
    }
  }

  /** Before the next message, which may be the stop. */
  #commitOfCallbacks(instance: Instance): void {
    for (const persist of this.#ofCallbacks.splice(0))
      try {
        persist(instance.state)
      } catch (error) {
        // The callback has returned, and the other events do not depend on this one.
        instance.cell.report('persist', error)
      }
    const commit = this.journal.commit(instance.state)
    if (commit === undefined) return
    this.#after(commit, undefined, (error) => {
      if (instance.isOver) instance.cell.report('persist', error)
      else this.#journalFailed(instance, error, false)
    })
  }

  #after(
    commit: Promise<void>,
    committed: (() => void) | undefined,
    failed: (error: unknown) => void,
  ): void {
    this.last = commit
    void commit.then(committed, failed).then(() => {
      if (this.last === commit) this.last = undefined
    })
  }

  #failed(instance: Instance, call: HandlerCall, error: unknown): void {
    const { cell } = instance
    const { outbox, isAwaited } = call
    const reason = dropReasonOf(error)
    if (reason === 'commit-unknown' && outbox?.isOpen && cell.phase !== 'gone')
      this.#inDoubt.push(outbox)
    else outbox?.drop(reason)
    call.reject(error)
    // After a failed confirmation, the state is still that of the journal.
    if (instance.isOver || !this.journal.hasFailed) {
      // Nobody else learns that the changes of a tell are lost.
      if (!isAwaited) cell.report(call.message, error)
      return
    }
    this.#journalFailed(instance, error, isAwaited)
  }

  #journalFailed(instance: Instance, error: unknown, isAwaited: boolean): void {
    this.isFenced = codeOf(error) === 'ACTOR_FENCED'
    instance.cell.report('journal', error, isAwaited)
    fail(instance, error, this.isFenced ? 'stop' : undefined)
  }
}
