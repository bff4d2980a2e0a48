// `this` in the handlers of one instance. After the instance has ended, what is left of its async code can start
// nothing.

import type { Duration, Millis } from '@actorlog/ports'
import { ActorError } from '../errors.ts'
import {
  type ActorContext,
  type AnyDefinition,
  checkIdentity,
  type Deferred,
  identityOf,
  streamsOf,
  type Timer,
} from './definition.ts'
import { type Endpoint, MAIN } from './endpoint.ts'
import type { Thread } from './extension.ts'
import type { Handler, HandlerCall } from './handler-call.ts'
import { isThenable } from './handler-deadline.ts'
import type { ActorParts, HostedActor } from './hosted-actor.ts'
import { actorKey, addressOf, serialOf } from './keys.ts'
import {
  checkInteger,
  checkKeys,
  deciderOf,
  delayOf,
  invalid,
  millisOf,
  type SpawnSettings,
  settingsOf,
} from './options.ts'
import { checkStoredValues, labelOf, type Ref } from './ref.ts'
import type { ServiceDefinition } from './services/service.ts'
import type { StopReason } from './stop-reason.ts'
import { type Packed, pack, packReusable, unpack } from './values/packed.ts'

/** What a context uses of its thread. */
export interface Spawner {
  readonly endpoint: Endpoint
  /** True once the system has begun to close: timers no longer fire. */
  readonly isClosing: boolean
  /** True once the closing system has begun to stop its actors. */
  readonly isStopping: boolean
  add(parts: ActorParts): HostedActor
}

/** What a context uses of its cell. */
export interface CellOperations {
  state(): unknown
  spawn(child: HostedActor, definition: AnyDefinition): void
  startTimer(key: string, afterMs: Millis, due: () => void): void
  cancelTimer(key: string): void
}

/** Counted for the thread, since an instance that restarts with its sibling keeps its cell and that cell's timers. */
let lastTimer = 0

/** The context of one instance; its messages are checked by the compiler only. */
export class HandlerContext implements Record<keyof ActorContext, unknown> {
  readonly #host: Spawner
  readonly #actor: HostedActor
  readonly #definition: AnyDefinition
  readonly #cell: CellOperations
  #controller: AbortController | undefined
  /** Set once `signal` has aborted for the end of the system. It serves the handlers that still run. */
  #lateController: AbortController | undefined
  #watches: Map<unknown, () => void> | undefined
  #isOver = false
  #ownReason: StopReason | undefined
  /** The call of the hook `terminated`, and its reason. */
  #termination: { readonly call: HandlerCall | undefined; readonly reason: StopReason } | undefined

  constructor(host: Spawner, actor: HostedActor, definition: AnyDefinition, cell: CellOperations) {
    this.#host = host
    this.#actor = actor
    this.#definition = definition
    this.#cell = cell
  }

  /** Static, so that handlers do not see it. */
  static end(context: HandlerContext): void {
    context.#isOver = true
    context.#ownReason = context.#actor.ending.reason
    for (const cancel of context.#watches?.values() ?? []) cancel()
    context.#watches = undefined
    context.#controller?.abort(context.#endedError())
    context.#lateController?.abort(context.#endedError())
  }

  /** Ends the work that waits for `signal`. The actor still handles messages, which get another signal. */
  static abortSignal(context: HandlerContext): void {
    context.#lateController = new AbortController()
    context.#controller?.abort(context.#endedError())
  }

  /** For the actors that packages above the runtime define. */
  get thread(): Thread {
    return this.#host.endpoint
  }

  get id(): string {
    return this.#actor.parts.address.id
  }

  get self(): Ref {
    this.#actor.hasOwnRef = true
    return this.#refOf(this.#actor)
  }

  get parent(): Ref | undefined {
    const { parent } = this.#actor.parts
    return parent && this.#refOf(parent)
  }

  get worker(): number {
    return this.#host.endpoint.index
  }

  get signal(): AbortSignal {
    const late = this.#lateController
    if (late !== undefined && this.#actor.isInHandler) return late.signal
    this.#controller ??= new AbortController()
    if (this.#isOver || late !== undefined) this.#controller.abort(this.#endedError())
    return this.#controller.signal
  }

  get callerSignal(): AbortSignal {
    return this.#isOver ? this.signal : this.#actor.callerSignal
  }

  get stopReason(): StopReason | undefined {
    const { currentCall, ending } = this.#actor
    const isInHook = currentCall !== undefined && this.#termination?.call === currentCall
    return this.#ownReason ?? (isInHook ? this.#termination?.reason : ending.reason)
  }

  /** A program may keep data of its own on `this`, and may have chosen this name before the getter existed. */
  set stopReason(value: StopReason | undefined) {
    Object.defineProperty(this, 'stopReason', {
      value,
      writable: true,
      enumerable: true,
      configurable: true,
    })
  }

  stash(): void {
    const call = this.#callFor('stash')
    this.#actor.openAside().stash(call)
  }

  unstash(count: number = Number.POSITIVE_INFINITY): void {
    if (count !== Number.POSITIVE_INFINITY) checkInteger(count, 'count', 0)
    if (this.#isOver) return
    this.#actor.aside?.unstash(count)
    this.#actor.schedule()
  }

  defer(work: PromiseLike<unknown> | ((reply: Deferred<unknown>) => unknown)): void {
    const call = this.#callFor('defer')
    if (typeof work !== 'function' && !isThenable(work))
      throw invalid(
        'defer() takes a promise, or a function such as (reply) => waiting.push(reply).',
      )
    this.#actor.openAside().defer(call, work)
  }

  service(definition: ServiceDefinition): unknown {
    return this.#host.endpoint.userServices.get(this.#definition.behavior, definition)
  }

  spawn(
    definition: AnyDefinition,
    id: string,
    options: SpawnSettings & { input?: unknown } = {},
  ): Ref {
    checkIdentity(definition, id)
    checkKeys(options, ['input', 'supervise', 'mailbox'], "A child's spawn()")
    if (this.#isOver) throw this.#endedError()
    const parent = this.#actor
    const { name, behavior } = definition
    if (parent.children.has(identityOf(name, id))) {
      const text = `${labelOf(parent.parts.address)} already has the child ${labelOf({ name, id })}.`
      throw new ActorError('ACTOR_NAME_TAKEN', text)
    }
    // The parent's list has decided its thread, and has had the services opened there.
    const lacking = behavior.services?.find(
      (it) => !this.#definition.behavior.services?.includes(it),
    )
    if (lacking !== undefined)
      throw invalid(
        `The child '${name}' needs the service '${lacking.name}'. Add it to 'services' of its parent '${this.#definition.name}' too.`,
      )
    const { endpoint } = this.#host
    const settings = settingsOf(behavior, options)
    const key = actorKey(parent.parts.key, name, id)
    const messages = Object.keys(behavior.on)
    const address = addressOf(
      { name, messages, streams: streamsOf(behavior.on), definition },
      id,
      settings,
      [{ worker: endpoint.index, key }],
    )
    if (address.isDurable) checkStoredValues([options.input], "'input'")
    const input = packReusable(options.input, endpoint.refs, 'input')
    const child = this.#host.add({
      key,
      address,
      settings,
      input,
      parent,
      decide: deciderOf(options),
    })
    this.#cell.spawn(child, definition)
    return this.#refOf(child)
  }

  child(definition: AnyDefinition, id: string): Ref | undefined {
    checkIdentity(definition, id)
    const child = this.#actor.children.get(identityOf(definition.name, id))
    return child && this.#refOf(child)
  }

  async lookup(definition: AnyDefinition, id: string): Promise<Ref | undefined> {
    checkIdentity(definition, id)
    const { name } = definition
    this.#actor.hasOwnRef ||= name === this.#definition.name && id === this.id
    return this.#host.endpoint.call(MAIN, labelOf({ name, id }), 'lookup', name, id)
  }

  stop(ref?: Ref): void {
    if (ref !== undefined) return this.#host.endpoint.refs.partsOf(ref).outlet.stop()
    if (this.#isOver) return
    this.#actor.isStopRequested = true
    void this.#actor.stopAfterMailbox()
  }

  watch(ref: Ref): void {
    const { endpoint } = this.#host
    const { address } = endpoint.refs.partsOf(ref)
    const { terminated } = this.#definition.behavior
    if (terminated === undefined)
      throw invalid(
        `To watch others, the actor '${this.#definition.name}' needs the hook 'terminated'.`,
      )
    if (this.#isOver || this.#watches?.has(ref)) return
    // A watcher that waits for its own turn to stop must not take the end of the system for a loss.
    const isFamily = serialOf(address.targets[0]?.key ?? '') === serialOf(this.#actor.parts.key)
    const isNews = (): boolean => isFamily || !this.#host.isStopping
    const isWatched = (): boolean =>
      this.#watches?.get(ref) === cancel && this.#watches.delete(ref) && isNews()
    const cancel = endpoint.watch(address, (reason) => {
      const handler: Handler = (state) => {
        this.#termination = { call: this.#actor.currentCall, reason }
        return terminated.call(this, state, ref)
      }
      this.#enqueue('terminated', [], (wasStashed) =>
        (wasStashed ? !this.#isOver : isWatched()) ? handler : undefined,
      )
    })
    this.#watches ??= new Map()
    this.#watches.set(ref, cancel)
  }

  unwatch(ref: Ref): void {
    this.#watches?.get(ref)?.()
    this.#watches?.delete(ref)
  }

  after(delay: Duration, message: string, ...args: unknown[]): Timer {
    return this.#startTimer(delayOf(delay, 'after'), message, args, false)
  }

  every(interval: Duration, message: string, ...args: unknown[]): Timer {
    return this.#startTimer(millisOf(interval, 'every'), message, args, true)
  }

  persist(event: unknown): void {
    const { journal } = this.#actor
    if (this.#isOver) throw this.#endedError()
    if (journal === undefined)
      throw invalid(
        `To persist events, the actor '${this.#definition.name}' needs 'journal' and 'apply'.`,
      )
    journal.persist(this.#cell.state(), event)
    // From a callback that a handler has left behind: an empty message commits the event.
    if (!this.#actor.isInHandler) this.#enqueue('persist', [], () => () => {})
  }

  #startTimer(afterMs: Millis, message: string, given: unknown[], repeats: boolean): Timer {
    const { name, behavior } = this.#definition
    const handler = Object.hasOwn(behavior.on, message) ? behavior.on[message] : undefined
    if (handler === undefined)
      throw invalid(`The actor '${name}' has no handler '${message}' for the timer.`)
    const { refs } = this.#host.endpoint
    if (this.#actor.journal !== undefined) checkStoredValues(given, `The timer '${message}'`)
    const args = unpack(packReusable(given, refs, 'arguments of a timer'), refs)
    const key = String(++lastTimer)
    let isCanceled = false
    const take = (wasStashed: boolean): Handler | undefined => {
      if (isCanceled || this.#isOver || this.#host.isClosing) return undefined
      if (repeats && !wasStashed) start()
      return handler
    }
    const start = (): void =>
      this.#cell.startTimer(key, afterMs, () => this.#enqueue(message, pack(args, refs), take))
    start()
    return {
      cancel: () => {
        isCanceled = true
        this.#cell.cancelTimer(key)
      },
    }
  }

  #callFor(method: string): HandlerCall {
    const { name, openJournal } = this.#definition
    if (this.#isOver) throw this.#endedError()
    if (openJournal !== undefined)
      throw invalid(
        `The durable actor '${name}' cannot ${method} a message: each answer follows the commit of its own handler. Put a plain actor in front of it.`,
      )
    const call = this.#actor.currentCall
    if (call === undefined) throw invalid(`${method}() works only while a handler runs.`)
    return call
  }

  #enqueue(
    message: string,
    args: Packed,
    take: (wasStashed: boolean) => Handler | undefined,
  ): void {
    this.#actor.enqueue({ from: undefined, window: 0, ask: 0, deadline: 0, message, args, take })
  }

  #refOf(actor: HostedActor): Ref {
    return this.#host.endpoint.refs.refOf(actor.parts.address)
  }

  #endedError(): ActorError {
    return new ActorError(
      'ACTOR_DEAD',
      `This instance of ${labelOf(this.#actor.parts.address)} has ended.`,
    )
  }
}
