// One actor on its thread: its mailbox, and the calls of its handlers. An actor of the runtime (its cell) gives it
// supervision, children and timers; the mailbox is kept here, because it stays closed while an async handler runs.
import { exponentialBackoffMs, type Millis } from '@actorlog/ports'
import type { AnyRef } from '../actor.ts'
import { Fifo } from '../core/fifo.ts'
import { ActorError } from '../errors.ts'
import { inEmptyContext } from './async-context.ts'
import { callerControllerOf } from './caller-signal.ts'
import type { AnyDefinition } from './definition.ts'
import type { Endpoint } from './endpoint.ts'
import type { HasRun, Journal } from './extension.ts'
import { REPLY, STOP } from './frames.ts'
import { HandlerTimeout, isThenable, withDeadline } from './handler-deadline.ts'
import type { Settings } from './options.ts'
import { type DropReason, Outbox } from './outbox.ts'
import type { Peer } from './peers.ts'
import { answerInSlot, type JobOrigin, type Member, type PoolIntake } from './pools/pool-intake.ts'
import { type Address, labelOf, stoppedError } from './ref.ts'
import { traceHandler } from './stray-errors.ts'
import { copy, discard, type Packed, pack, unpack } from './values/packed.ts'
import { codeOf, isError, messageOf, packThrown } from './values/thrown.ts'

/** A message in a mailbox. */
export interface Envelope {
  /** Undefined for what the actor requested itself: a timer, a watch. */
  readonly from: Peer | undefined
  readonly window: number
  /** 0 for a tell. */
  readonly ask: number
  readonly deadline: Millis
  readonly message: string | typeof STOP
  readonly args: Packed
  /** For an own message: returns its handler when its turn has come, or undefined if it was canceled. */
  readonly take?: () => Handler | undefined
  /** For a job that was read from the shared memory of a pool. */
  readonly job?: JobOrigin
  /** Its caller has aborted, or has reached its timeout. */
  isAborted?: boolean
}

export type Handler = (state: unknown, ...args: unknown[]) => unknown

/** One instance of an actor, from a start to the next failure or the stop. */
export interface Instance {
  /** `this` of its handlers. */
  readonly context: object
  state: unknown
  /** Has the cell call `run`. */
  schedule(): void
  /** Resolves after a delay, unless the instance ends first. */
  pause(delayMs: Millis): Promise<void>
  /** Hands a failure to the cell's supervision. */
  fail(error: unknown): void
  /** Stops the cell. */
  stop(): void
  /** Cancels what the instance has started. */
  end(): void
}

/** What an actor uses of its thread. */
export interface ActorHost {
  readonly endpoint: Endpoint
  /** True from a handler that took long until the event loop has run. */
  readonly isYielding: boolean
  /** Calls `resume` after the event loop has run. */
  yield(resume: () => void): void
  /** The actor has stopped for good. */
  remove(actor: HostedActor): void
}

/** What identifies and configures an actor. */
export interface ActorParts {
  readonly key: string
  readonly address: Address
  readonly settings: Settings
  readonly input: Packed
  readonly parent: HostedActor | undefined
  /** The key of the pool that it is a member of. */
  readonly pool?: string | undefined
}

/** One message while it is handled and committed. Only a durable actor has an outbox. */
interface Call {
  readonly instance: Instance
  readonly envelope: Envelope
  readonly outbox: Outbox | undefined
}

/** For how long an actor handles messages before the event loop runs. */
const SLICE_MS = 2
/** After this many failed starts in a row, waiting asks get the cause rather than their deadline. */
const FAILED_STARTS_MAX = 5
const START_PAUSE_MS_MIN = 10
const START_PAUSE_MS_MAX = 1000

/** An actor across its instances. */
export class HostedActor implements Member {
  readonly parts: ActorParts
  readonly children: Map<string, HostedActor> = new Map()
  /** The threads that watch this actor. */
  watchers: Set<Peer> | undefined
  cell: AnyRef | undefined
  journal: Journal | undefined
  /** Told the outcome of the first start; if it fails, the actor stops instead of being supervised. */
  firstStart: { resolve(): void; reject(error: unknown): void } | undefined
  /** Stop after the current message. */
  isStopRequested = false
  isGone = false
  hasRun: HasRun = 'no'
  readonly #host: ActorHost
  readonly #intake: PoolIntake | undefined
  readonly #mailbox = new Fifo<Envelope>()
  #definition: AnyDefinition | undefined
  #instance: Instance | undefined
  // True while no message may be handled: before and between instances, and during async handlers and hooks.
  #isHeld = true
  #isScheduled = false
  #isStarted = false
  #isFailing = false
  #failedStarts = 0
  #instances = 0
  #current: Envelope | undefined
  /** Made when a handler reads `callerSignal`. */
  #caller: { readonly envelope: Envelope; readonly controller: AbortController } | undefined
  /** The commit that the latest answer waits for. */
  #lastCommit: Promise<void> | undefined
  /** The tells of a write with an unknown outcome, until the next recovery shows it. */
  readonly #inDoubt: Outbox[] = []
  #sliceEndsAt: Millis = 0
  #cleanup: Promise<unknown> | undefined
  #gone: { promise: Promise<void>; resolve: () => void } | undefined

  constructor(host: ActorHost, parts: ActorParts, intake: PoolIntake | undefined) {
    this.#host = host
    this.#intake = intake
    this.parts = parts
  }

  get isIdle(): boolean {
    return (
      this.#current === undefined && this.#mailbox.count === 0 && this.#lastCommit === undefined
    )
  }

  get isStartingAgain(): boolean {
    return !this.#isStarted && (this.#instances > 1 || this.hasRun !== 'no')
  }

  get isInHandler(): boolean {
    return this.#current !== undefined
  }

  /** The ids of its ancestors and its own. */
  get path(): string {
    const { parent, address } = this.parts
    return parent === undefined
      ? address.id
      : `${parent.parts.address.name}/${parent.path}/${address.id}`
  }

  /** The signal of the current message. Outside a handler it never aborts. */
  get callerSignal(): AbortSignal {
    const envelope = this.#current
    if (envelope === undefined) return new AbortController().signal
    if (this.#caller?.envelope !== envelope)
      this.#caller = { envelope, controller: callerControllerOf(envelope) }
    return this.#caller.controller.signal
  }

  abort(from: Peer, ask: number): void {
    const isIt = (each: Envelope): boolean => each.ask === ask && each.from === from
    const current = this.#current
    const envelope = current !== undefined && isIt(current) ? current : this.#mailbox.find(isIt)
    if (envelope === undefined) return
    envelope.isAborted = true
    const caller = this.#caller
    if (caller?.envelope === envelope) inEmptyContext(() => caller.controller.abort())
  }

  wake(): void {
    if (!this.#isHeld && !this.#isScheduled) this.run()
  }

  enqueue(envelope: Envelope): void {
    this.#intake?.received(this, envelope)
    this.#mailbox.push(envelope)
    if (this.#isHeld || this.#isScheduled) return
    this.#isScheduled = true
    this.#instance?.schedule()
  }

  /** Stops after the messages in the mailbox; resolves when the actor has stopped. */
  stopInOrder(): Promise<void> {
    if (this.isGone) return Promise.resolve()
    if (this.#gone === undefined) {
      let resolve = (): void => {}
      const promise = new Promise<void>((done) => {
        resolve = done
      })
      this.#gone = { promise, resolve }
      this.enqueue({
        from: undefined,
        window: 0,
        ask: 0,
        deadline: 0,
        message: STOP,
        args: undefined,
      })
    }
    return this.#gone.promise
  }

  // ---- called by its cell ----

  async begin(definition: AnyDefinition, instance: Instance): Promise<void> {
    this.#definition = definition
    this.#instances++
    this.#instance = instance
    this.#isFailing = false
    const { behavior } = definition
    const { endpoint } = this.#host
    try {
      await this.#cleanup
      // A member has no back-off after a job that threw, so its failed starts need their own.
      if (this.#intake !== undefined && this.#failedStarts > 0)
        await instance.pause(
          exponentialBackoffMs(START_PAUSE_MS_MIN, this.#failedStarts - 1, START_PAUSE_MS_MAX),
        )
      if (this.#instance !== instance) return
      // Copied again, so that no instance sees what an earlier one did to its input.
      const input = copy(unpack(this.parts.input, endpoint.refs), endpoint.refs)
      instance.state = await this.#callHook('state', undefined, () =>
        behavior.state?.call(instance.context, input, instance.context),
      )
      if (this.#instance !== instance) return
      const hasInput = input !== undefined
      const owner = { id: this.path, key: this.parts.key, hasRun: this.hasRun, hasInput }
      this.journal ??= definition.openJournal?.(endpoint, owner)
      if (this.journal !== undefined) instance.state = await this.journal.recover(instance.state)
      for (const outbox of this.#inDoubt.splice(0)) {
        if (this.journal?.wasCommitted === true) outbox.send()
        else outbox.drop('not-committed')
      }
      if (this.#instance !== instance) return
      await this.#runHook('start', instance)
    } catch (error) {
      if (this.#instance === instance) this.#startFailed(instance, error)
      return
    }
    if (this.#instance !== instance) return
    this.#isStarted = true
    this.#failedStarts = 0
    this.firstStart?.resolve()
    this.firstStart = undefined
    this.#isHeld = false
    this.run()
  }

  run(): void {
    if (this.#host.isYielding) this.#yield()
    else this.#runSlice()
  }

  /** The instance has ended, and its children with it. */
  end(): void {
    const instance = this.#instance
    if (instance === undefined) return
    this.#instance = undefined
    this.#isHeld = true
    this.#isScheduled = false
    instance.end()
    for (const child of [...this.children.values()]) child.finish()
    const current = this.#current
    this.#current = undefined
    if (current !== undefined) this.#refuse(current)
    if (this.#isStarted) this.#cleanup = this.#callStop(instance)
  }

  /** No instance follows. */
  finish(): void {
    if (this.isGone) return
    this.isGone = true
    this.end()
    this.#host.remove(this)
    this.firstStart?.reject(stoppedError(this.parts.address))
    for (let next = this.#mailbox.shift(); next !== undefined; next = this.#mailbox.shift())
      this.#refuse(next)
    for (const outbox of this.#inDoubt.splice(0)) outbox.drop('commit-unknown')
    void this.journal?.close()
    this.#gone?.resolve()
  }

  // ---- messages ----

  #yield(): void {
    this.#isScheduled = true
    this.#host.yield(() => this.#runSlice())
  }

  #runSlice(): void {
    this.#isScheduled = false
    this.#sliceEndsAt = this.#host.endpoint.clock.now() + SLICE_MS
    this.#continue()
  }

  #continue(): void {
    const instance = this.#instance
    if (instance === undefined) return
    while (!this.#isHeld) {
      if (this.isStopRequested) return void this.#stop(instance)
      const now = this.#host.endpoint.clock.now()
      if (now > this.#sliceEndsAt) return this.#yield()
      // The answer to a job must not wait for the next job, which may take long or end the thread.
      if (this.#intake !== undefined) this.#host.endpoint.peers.flush()
      const envelope = this.#mailbox.shift() ?? this.#intake?.take(this, now)
      if (envelope === undefined) return
      this.#handle(instance, envelope, now)
    }
  }

  #handle(instance: Instance, envelope: Envelope, now: Millis): void {
    const { message, take } = envelope
    if (message === STOP) this.isStopRequested = true
    if (message === STOP) return
    if (envelope.ask !== 0 && (envelope.deadline <= now || envelope.isAborted === true)) {
      discard(envelope.args)
      return envelope.from?.credit(envelope.window)
    }
    const handler = take === undefined ? this.#handlerOf(message) : take()
    if (handler === undefined) return
    this.#current = envelope
    const call: Call = { instance, envelope, outbox: this.journal && new Outbox() }
    let result: unknown
    try {
      const args = unpack(envelope.args, this.#host.endpoint.refs) as unknown[]
      result = this.#callUser(message, call.outbox, () =>
        handler.call(instance.context, instance.state, ...args),
      )
      if (!isThenable(result)) return this.#succeeded(call, result)
    } catch (error) {
      return this.#threw(call, error)
    }
    this.#isHeld = true
    void this.#await(call, result)
  }

  #handlerOf(message: string): Handler {
    return (
      this.#definition?.behavior.on[message] ??
      (() => {
        throw new ActorError(
          'ACTOR_NOT_LOADABLE',
          `The module has changed: it has no handler '${message}'.`,
        )
      })
    )
  }

  async #await(call: Call, result: PromiseLike<unknown>): Promise<void> {
    const { instance, envelope, outbox } = call
    try {
      const value = await this.#inTime(String(envelope.message), result, outbox)
      if (this.#instance !== instance) return outbox?.drop('not-committed')
      this.#isHeld = this.#isFailing
      this.#succeeded(call, value)
    } catch (error) {
      if (this.#instance !== instance) return outbox?.drop('not-committed')
      this.#isHeld = this.#isFailing
      this.#threw(call, error)
    }
    this.#continue()
  }

  #succeeded(call: Call, value: unknown): void {
    const { instance, envelope, outbox } = call
    const committing = this.journal?.commit(instance.state)
    this.#current = undefined
    const { from, window, ask } = envelope
    let packed: Packed
    let refusal: unknown
    try {
      if (ask !== 0) packed = pack(value, this.#host.endpoint.refs, 'result')
    } catch (cause) {
      // The handler has done its work, so the state stays.
      const text = `The result of '${envelope.message}' of ${labelOf(this.parts.address)} was refused: ${messageOf(cause)}`
      refusal = new ActorError('ACTOR_NOT_ENCODABLE', text)
    }
    const answer = (): void => {
      outbox?.send()
      if (refusal !== undefined) return this.#reject(envelope, refusal)
      if (answerInSlot(envelope, packed)) return
      if (ask === 0) from?.credit(window)
      else from?.send([REPLY, window, ask, packed])
    }
    this.#afterCommit(committing, answer, (error) => this.#notDurable(call, error))
  }

  /** Answers in the order of the messages, and none before the changes that it may have seen are committed. */
  #afterCommit(
    committing: Promise<void> | undefined,
    committed: () => void,
    failed: (error: unknown) => void,
  ): void {
    const commit = committing ?? this.#lastCommit
    if (commit === undefined) return committed()
    this.#lastCommit = commit
    void commit.then(committed, failed).then(() => {
      if (this.#lastCommit === commit) this.#lastCommit = undefined
    })
  }

  // ---- hooks ----

  /** Commits a hook's changes as a handler's. After its instance has ended, `stop` can change nothing. */
  async #runHook(name: 'start' | 'stop', instance: Instance): Promise<void> {
    const journal = this.#instance === instance ? this.journal : undefined
    const outbox = journal && new Outbox()
    const hook = this.#definition?.behavior[name]
    try {
      await this.#callHook(name, outbox, () => hook?.call(instance.context, instance.state))
      if (this.#instance !== instance) return outbox?.drop('not-committed')
      // Without a hook, `stop` has nothing to commit; the failure of an earlier commit is reported already.
      if (hook !== undefined || name === 'start') await journal?.commit(instance.state)
      outbox?.send()
    } catch (error) {
      if (!(error instanceof HandlerTimeout)) outbox?.drop(dropReasonOf(error))
      throw error
    }
  }

  #callHook(name: string, outbox: Outbox | undefined, hook: () => unknown): unknown {
    const result = this.#callUser(name, outbox, hook)
    return isThenable(result) ? this.#inTime(name, result, outbox) : result
  }

  /** Only a durable actor's calls are traced: following a context slows down every promise of the thread. */
  #callUser(handler: string, outbox: Outbox | undefined, work: () => unknown): unknown {
    if (outbox === undefined) return inEmptyContext(work)
    const { name, id } = this.parts.address
    const { endpoint } = this.#host
    // Its messages are lost with their thread, so none is fatal twice.
    const thread = { report: endpoint.report.bind(endpoint) }
    return inEmptyContext(() =>
      traceHandler(thread, { name, id, handler, input: '' }, () => outbox.run(work)),
    )
  }

  #inTime(
    name: string,
    result: PromiseLike<unknown>,
    outbox: Outbox | undefined,
  ): Promise<unknown> {
    return withDeadline(this.#host.endpoint, name, result, () => outbox?.drop('not-committed'))
  }

  // ---- failures ----

  #threw(call: Call, error: unknown): void {
    const { instance, envelope, outbox } = call
    const isRunning = error instanceof HandlerTimeout
    this.#current = undefined
    if (!isRunning) outbox?.drop('not-committed')
    this.#report(String(envelope.message), error, envelope.ask !== 0)
    const reject = (): void => this.#reject(envelope, this.#failure(`'${envelope.message}'`, error))
    // A refusal may rest on earlier changes, which can still fail to commit.
    this.#afterCommit(undefined, reject, (cause) => this.#notDurable(call, cause))
    if (isRunning || !this.#canResume(instance)) this.#fail(instance, error)
  }

  #canResume({ state }: Instance): boolean {
    const { supervise } = this.parts.settings
    if (this.journal === undefined) return supervise === 'resume'
    // A restart would recover the very same state.
    return supervise !== 'stop' && supervise !== 'escalate' && this.journal.isUnchanged(state)
  }

  #notDurable({ instance, envelope, outbox }: Call, error: unknown): void {
    const reason = dropReasonOf(error)
    if (reason === 'commit-unknown' && outbox?.isOpen && !this.isGone) this.#inDoubt.push(outbox)
    else outbox?.drop(reason)
    this.#reject(envelope, error)
    if (this.#instance !== instance || this.#isFailing) {
      // Nobody else learns that the changes of a tell are lost.
      if (envelope.ask === 0) this.#report(String(envelope.message), error, false)
      return
    }
    this.#report('journal', error, envelope.ask !== 0)
    if (codeOf(error) === 'ACTOR_FENCED') this.#abort(instance)
    else this.#fail(instance, error)
  }

  #startFailed(instance: Instance, error: unknown): void {
    const { firstStart } = this
    const failure = this.#failure("'start'", error)
    this.#report('start', error, firstStart !== undefined)
    const isFenced = codeOf(error) === 'ACTOR_FENCED'
    if (isFenced) this.#rejectWaitingAsks(error)
    else if (++this.#failedStarts >= FAILED_STARTS_MAX) this.#rejectWaitingAsks(failure)
    if (firstStart === undefined && !isFenced) return this.#fail(instance, error)
    // Rejected by `finish`, when the id is free again.
    if (firstStart !== undefined)
      this.firstStart = { ...firstStart, reject: () => firstStart.reject(failure) }
    this.#abort(instance)
  }

  #rejectWaitingAsks(error: unknown): void {
    const { endpoint } = this.#host
    for (const { from, number } of this.#intake?.senders ?? [])
      endpoint.notify(
        from.index,
        'cannotStart',
        number,
        this.parts.key,
        packThrown(error, endpoint.refs),
      )
    for (let left = this.#mailbox.count; left > 0; left--) {
      const envelope = this.#mailbox.shift() as Envelope
      if (envelope.message === STOP) this.isStopRequested = true
      if (envelope.ask === 0) this.#mailbox.push(envelope)
      else this.#reject(envelope, error)
    }
  }

  #fail(instance: Instance, error: unknown): void {
    if (this.#isFailing) return
    if (this.isStopRequested) return this.#abort(instance)
    this.#isHeld = true
    this.#isFailing = true
    instance.fail(error)
  }

  #abort(instance: Instance): void {
    this.#isHeld = true
    this.#isFailing = true
    instance.stop()
  }

  #failure(place: string, cause: unknown): ActorError {
    const text = `${labelOf(this.parts.address)} failed in ${place}: ${messageOf(cause)}`
    return new ActorError('ACTOR_FAILED', text, { cause })
  }

  #report(handler: string, error: unknown, isAsk: boolean): void {
    const { name, id } = this.parts.address
    this.#host.endpoint.report({ type: 'actorFailed', name, id, handler, error, isAsk })
  }

  #reject({ from, window, ask }: Envelope, error: unknown): void {
    if (ask === 0) from?.credit(window)
    else from?.send(this.#host.endpoint.failureOf(window, ask, error))
  }

  #refuse(envelope: Envelope): void {
    refuse(this.#host.endpoint, envelope, this.parts.address)
  }

  // ---- stopping ----

  async #stop(instance: Instance): Promise<void> {
    this.#isHeld = true
    for (const child of [...this.children.values()].reverse()) await child.stopInOrder()
    if (this.#instance !== instance) return
    await this.#callStop(instance)
    await this.journal?.close()
    instance.stop()
  }

  async #callStop(instance: Instance): Promise<void> {
    this.#isStarted = false
    try {
      await this.#runHook('stop', instance)
    } catch (error) {
      this.#report('stop', error, false)
    }
  }
}

/** Answers a message whose actor has stopped: an ask fails, a tell is a dead letter. */
export function refuse(
  endpoint: Endpoint,
  envelope: Envelope,
  actor: Pick<Address, 'name' | 'id'>,
): void {
  const { from, window, ask, message } = envelope
  if (from === undefined) return
  discard(envelope.args)
  if (ask !== 0) return from.send(endpoint.failureOf(window, ask, stoppedError(actor)))
  from.credit(window)
  if (message === STOP) return
  endpoint.report({
    type: 'deadLetter',
    name: actor.name,
    id: actor.id,
    message,
    reason: 'stopped',
  })
}

function dropReasonOf(error: unknown): DropReason {
  // Not `instanceof`: the journal may come from another copy of this library.
  const outcome = isError(error) && 'outcome' in error ? error.outcome : undefined
  return outcome === 'unknown' ? 'commit-unknown' : 'not-committed'
}
