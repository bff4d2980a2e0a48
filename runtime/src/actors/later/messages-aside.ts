// The messages that one actor has taken from its mailbox and not yet answered: stashed, deferred or streaming.

import { AsyncResource } from 'node:async_hooks'
import { types } from 'node:util'
import type { Millis } from '@actorlog/io-interfaces'
import { ActorError } from '../../errors.ts'
import { THREADS_MAX } from '../../threads/topology.ts'
import { labelOf } from '../api/address.ts'
import { invalid, STASH_SURPLUS_MAX } from '../api/options.ts'
import { isRefusal } from '../api/refusal-error.ts'
import type { Deferred } from '../definitions/definition.ts'
import { CLOSED, STOPPED } from '../delivery/dropped-messages.ts'
import {
  drop,
  type HandlerCall,
  isCausedByAbort,
  isCausedByEnd,
  type Surplus,
} from '../delivery/handler-call.ts'
import type { Envelope } from '../delivery/mailbox.ts'
import { isThenable } from '../thread/handler-deadline.ts'
import { ASIDE, type Loss, ROOM } from '../transport/frames.ts'
import type { Peer } from '../transport/peer.ts'
import { discard, needsDiscard } from '../values/packed.ts'
import { DeferredAnswer, DeferredCall } from './deferred-call.ts'
import { DeferredWork } from './deferred-work.ts'
import type { CallOwner, OpenCall, OpenCalls } from './open-call.ts'
import { Stash } from './stash.ts'
import { StreamWriter } from './stream-writer.ts'

const GIVEN_UP: Loss = { reason: 'given-up', outcome: 'not-written' }
/** Above the numbers that senders give to their own windows. */
const FIRST_WINDOW = 2 ** 48

let lastSerial = 0

/** Stashed messages outlast a restart, as those in the mailbox do. The others end with their instance. */
export class MessagesAside implements OpenCalls {
  readonly owner: CallOwner
  work: DeferredWork
  readonly #stash = new Stash<Envelope>()
  readonly #open = new Map<Envelope, OpenCall>()
  /** The asks among both, by their sender and their number. */
  readonly #asks = new Map<Peer | undefined, Map<number, Envelope>>()
  /** From `stash` until the end of its turn: what `unstash` has asked for, which must not miss that message. */
  #heldReleases: number | undefined
  /** The threads whose tells wait until there is room. */
  readonly #slowed = new Set<Peer>()
  /** The messages whose handlers have caught a refusal, and those whose handlers have let a refusal pass. */
  readonly #caught = new Set<string>()
  readonly #uncaught = new Set<string>()
  #forSuccessor = 0

  constructor(owner: CallOwner) {
    this.owner = owner
    this.work = new DeferredWork(owner.endpoint.table)
  }

  /** The messages that are deferred or streaming. */
  get open(): ReadonlyMap<Envelope, OpenCall> {
    return this.#open
  }

  get isAtWork(): boolean {
    const isOpenAtWork = [...this.#open.values()].some(({ isAtWork }) => isAtWork)
    return isOpenAtWork || this.#stash.firstReleased !== undefined
  }

  get firstReleased(): Envelope | undefined {
    return this.#stash.firstReleased
  }

  // ---- called by handlers ----

  stash(call: HandlerCall): void {
    this.#checkHandler(call, 'stash')
    if (this.#hasRoomFor(call)) return this.#stashAfterTurn(call)
    if (!this.#keepsSurplus(call)) throw this.#refusal(call, 'not-written')
    this.#offerSurplus(call, 'not-written', { accept: () => this.#stashAfterTurn(call) })
  }

  #stashAfterTurn(call: HandlerCall): void {
    this.#heldReleases = 0
    const release = (): void => {
      if (this.#heldReleases) this.#stash.release(this.#heldReleases)
      this.#heldReleases = undefined
    }
    // The handler may still throw, and so this message joins the others only at the turn's end.
    call.sequel = {
      afterTurn: () => {
        this.#keep(call)
        release()
      },
      cancel: release,
    }
  }

  unstash(count: number): void {
    if (this.#heldReleases === undefined) this.#stash.release(count)
    else this.#heldReleases += count
  }

  defer(
    call: HandlerCall,
    work: PromiseLike<unknown> | ((reply: Deferred<unknown>) => unknown),
  ): void {
    this.work.endArgument(call)
    const deferred = new DeferredCall(call, this)
    const answer = new DeferredAnswer(deferred)
    const pending = this.work
    let isSettled = false
    const settled = (): void => {
      isSettled = true
      if (call.sequel === deferred) pending.settled(call)
    }
    const succeeded = (value: unknown): void => {
      if (deferred.isAtWork) answer.resolve(value)
      settled()
    }
    const failed = (error: unknown): void => {
      settled()
      // The work of an ended instance fails with that end, which is no failure of the next instance.
      const isNews =
        pending === this.work ? !isCausedByAbort(error, () => false) : !isCausedByEnd(error)
      if (!answer.reject(error) && isNews && !isRefusal(error))
        this.owner.report(call.message, error)
    }
    const accept = (): void => {
      call.sequel = deferred
      this.#add(deferred)
      if (typeof work !== 'function') return isSettled ? undefined : pending.add(call)
      const begin = (): void => {
        const result = work(answer)
        if (!isThenable(result)) return
        Promise.resolve(result).then(succeeded, failed)
        pending.add(call)
      }
      if (types.isAsyncFunction(work)) pending.run(call, begin)
      else begin()
    }
    deferred.isAtWork = typeof work !== 'function'
    // Before the checks, as the work has begun, and its rejection would otherwise be a stray error.
    if (typeof work !== 'function') Promise.resolve(work).then(succeeded, failed)
    this.#checkHandler(call, 'defer')
    if (this.#hasRoomFor(call)) return accept()
    if (!this.#keepsSurplus(call)) {
      // It is no sequel, since the handler may catch the refusal, and answer by itself.
      deferred.cancel()
      throw this.#refusal(call, 'unknown')
    }
    this.#offerSurplus(call, 'unknown', { accept, decline: () => deferred.cancel() })
  }

  /** Takes the first turn of a stream. */
  stream(call: HandlerCall, generator: AsyncGenerator<unknown, unknown>): Promise<unknown> {
    if (!this.#hasRoomFor(call) && !this.#keepsSurplus(call))
      throw this.#refusal(call, 'not-written')
    const writer = new StreamWriter(call, generator, this)
    call.sequel = writer
    this.#add(writer)
    return isQueuedJob(call) ? writer.runAsJob() : writer.step()
  }

  // ---- called by the actor ----

  /** The next released message whose caller still waits. */
  next(now: Millis): Envelope | undefined {
    for (let first = this.#stash.firstReleased; first; first = this.#stash.firstReleased) {
      if (first.ask === 0 || first.deadline > now) {
        this.#stash.take(first)
        this.#removed(first)
        return first
      }
      this.#dropStashed(first, GIVEN_UP)
    }
    return undefined
  }

  /** False if the ask is not here. */
  abort(from: Peer, ask: number): boolean {
    const envelope = this.#asks.get(from)?.get(ask)
    if (envelope === undefined) return false
    const open = this.#open.get(envelope)
    if (open === undefined) this.#dropStashed(envelope, GIVEN_UP)
    else open.abort()
    return true
  }

  demand(from: Peer, ask: number, count: number): void {
    const envelope = this.#asks.get(from)?.get(ask)
    if (envelope !== undefined) this.#open.get(envelope)?.demand?.(count)
  }

  threadDied(): void {
    for (const [from, asks] of this.#asks) {
      if (from?.isDead !== true) continue
      for (const ask of [...asks.keys()]) this.abort(from, ask)
      this.#asks.delete(from)
    }
  }

  /** Before the hook `stop`, which may close what the generators use. That hook can still give deferred answers. */
  endStreams(): void {
    for (const open of this.#open.values()) if (open instanceof StreamWriter) end(open)
  }

  /** The actor handles no further message, and a child may wait for one of the chosen asks. */
  endAsks(isChosen: (envelope: Envelope) => boolean): void {
    const asks = this.#asks.values().flatMap((ofSender) => ofSender.values())
    for (const envelope of asks.filter(isChosen)) {
      const open = this.#open.get(envelope)
      if (open === undefined) this.#dropStashed(envelope, STOPPED)
      else if (open instanceof StreamWriter || !open.isAtWork) end(open)
    }
  }

  /**
   * A message stays in the mailbox of an actor by key that waits for its children. It returns its credit, since the
   * message of a child may wait for that room.
   */
  keepForSuccessor(envelope: Envelope): void {
    if (envelope.window >= FIRST_WINDOW || this.cannotKeep(envelope)) return
    this.#forSuccessor++
    this.#giveOwnWindow(envelope, false)
  }

  /** Whether the message holds its credit, because too many wait for the successor. */
  cannotKeep({ window }: Envelope): boolean {
    return window < FIRST_WINDOW && this.#forSuccessor >= this.owner.parts.settings.stashCapacity
  }

  /** The deferred work so far is told to end, and belongs to no call from now on. */
  forgetWork(): void {
    this.work.end()
    this.work = new DeferredWork(this.owner.endpoint.table)
  }

  endInstance(): void {
    this.forgetWork()
    for (const open of this.#open.values()) end(open)
    this.#stash.release(Number.POSITIVE_INFINITY)
  }

  /** The timer might have ended the stashing, so a sender that waited for room could hold up `close` for ever. */
  missedTimer(): void {
    this.#releaseSenders()
  }

  /** The timeout of `close` has passed. */
  cutOff(): void {
    for (const open of this.#open.values()) {
      open.cancel()
      open.call.cutOff()
    }
    this.endInstance()
    this.dropAll(CLOSED)
  }

  /** After `endInstance`, if no instance follows. */
  dropAll(loss: Loss = STOPPED): void {
    for (let first = this.#stash.firstReleased; first; first = this.#stash.firstReleased)
      this.#dropStashed(first, loss)
  }

  // ---- called by open calls ----

  putAside(envelope: Envelope): void {
    if (envelope.isAside === true) return
    const { from } = envelope
    const isSurplus =
      !this.owner.hasMissedTimer &&
      from !== undefined &&
      this.count > this.owner.parts.settings.stashCapacity
    if (isSurplus) this.#slowed.add(from)
    this.#giveOwnWindow(envelope, isSurplus)
    envelope.isAside = true
    // The handler has unpacked them, and owns what was transferred.
    envelope.args = undefined
  }

  closed({ call }: OpenCall): void {
    if (this.#open.delete(call.envelope)) this.#removed(call.envelope)
  }

  #giveOwnWindow(envelope: Envelope, isSurplus: boolean): void {
    const window = FIRST_WINDOW + ++lastSerial * THREADS_MAX + this.owner.endpoint.index
    envelope.from?.send([ASIDE, envelope.window, envelope.ask, window, isSurplus])
    envelope.window = window
  }

  #keep({ envelope, args, isOverdue, isAbandoned }: HandlerCall): void {
    if (isOverdue) return discard(envelope.args)
    if (isAbandoned) return drop(envelope, GIVEN_UP)
    envelope.values = args
    this.#stash.add(envelope, envelope.isAside === true)
    this.#index(envelope)
    const { args: packed } = envelope
    this.putAside(envelope)
    // No handler has taken what was transferred, so a drop must still close it.
    if (needsDiscard(packed)) envelope.args = packed
  }

  #add(open: OpenCall): void {
    this.#open.set(open.call.envelope, open)
    this.#index(open.call.envelope)
  }

  #index(envelope: Envelope): void {
    const { from, ask } = envelope
    if (ask !== 0) this.#asks.set(from, (this.#asks.get(from) ?? new Map()).set(ask, envelope))
  }

  #removed({ from, ask }: Envelope): void {
    this.#asks.get(from)?.delete(ask)
    this.owner.noteActivity()
    if (this.#slowed.size > 0 && this.count < this.owner.parts.settings.stashCapacity)
      this.#releaseSenders()
  }

  #releaseSenders(): void {
    for (const peer of this.#slowed) peer.send([ROOM, this.owner.parts.key])
    this.#slowed.clear()
  }

  #dropStashed(envelope: Envelope, loss: Loss): void {
    this.#stash.remove(envelope)
    this.#removed(envelope)
    drop(envelope, loss)
  }

  #checkHandler(call: HandlerCall, method: string): void {
    if (call.sequel !== undefined)
      throw invalid(
        `'${call.message}' cannot ${method} a message that it has stashed or deferred, or that it streams.`,
      )
    if (isQueuedJob(call))
      throw invalid(
        `A job from a pool's queue cannot ${method}, as no later job is sure to reach its member. Send it with a key, or raise the pool's size and await the work.`,
      )
  }

  get count(): number {
    return this.#stash.count + this.#open.size
  }

  /** A message that comes from the stash has had its place. */
  #hasRoomFor({ envelope }: HandlerCall): boolean {
    return envelope.isAside || this.count < this.owner.parts.settings.stashCapacity
  }

  /** The promise of a tell has resolved before its turn, so the tell is kept, and its sender is slowed down. */
  #keepsSurplus({ envelope: { from, ask } }: HandlerCall): boolean {
    const { stashCapacity, capacity, overflow } = this.owner.parts.settings
    const countMax = stashCapacity + STASH_SURPLUS_MAX + capacity * this.#slowed.size
    return from !== undefined && ask === 0 && overflow === 'block' && this.count < countMax
  }

  /**
   * A handler may catch a refusal, and then shed its message or wait for room. Only a first refusal can show whether it
   * does. If it does not, that tell is kept all the same, and its later tells are kept without an error.
   */
  #offerSurplus(
    call: HandlerCall,
    outcome: Loss['outcome'],
    surplus: Omit<Surplus, 'error'>,
  ): void {
    const { message } = call
    if (this.#uncaught.has(message) && !this.#caught.has(message)) return surplus.accept()
    const error = this.#fullError(call, outcome)
    const accept = (): void => {
      if (!this.#uncaught.has(message))
        process.emitWarning(
          `${error.message} The handler has not caught that error, which has ended it at its call of stash or defer. Such tells are kept, and their senders are slowed down.`,
          'ActorWarning',
        )
      this.#uncaught.add(message)
      surplus.accept()
    }
    const decline = (): void => {
      this.#caught.add(message)
      surplus.decline?.()
    }
    call.surplus = { error, accept: AsyncResource.bind(accept), decline }
    throw error
  }

  #fullError({ message }: HandlerCall, outcome: Loss['outcome']): ActorError {
    const { address, settings } = this.owner.parts
    const text = `${labelOf(address)} has no room for '${message}': its mailbox.stashCapacity of ${settings.stashCapacity} is used by stashed, deferred and streaming messages.`
    return new ActorError('ACTOR_OVERLOADED', text, { outcome })
  }

  #refusal(call: HandlerCall, outcome: Loss['outcome']): Error {
    const error = this.#fullError(call, outcome)
    return call.refuse(error, () => {
      if (outcome === 'not-written') discard(call.envelope.args)
      if (call.envelope.from === undefined) this.owner.report(call.message, error)
      else if (call.isAsk) call.reject(error)
      else call.drop('full', outcome)
    })
  }
}

function isQueuedJob({ envelope }: HandlerCall): boolean {
  return envelope.window < 0
}

function end(open: OpenCall): void {
  open.cancel()
  open.call.drop('stopped')
}
