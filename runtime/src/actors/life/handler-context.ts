// `this` in the handlers of one instance. After the instance has ended, what is left of its async code can start
// nothing.

import type { Duration, Millis } from '@actorlog/io-interfaces'
import { labelOf } from '../api/address.ts'
import { checkInteger, checkKeys, delayOf, invalid, millisOf } from '../api/options.ts'
import type { Ref, Tells } from '../api/ref.ts'
import type { StopReason } from '../api/stop-reason.ts'
import type { Broadcast } from '../definitions/broadcasts/broadcast.ts'
import {
  type ActorContext,
  type ActorDefinition,
  type AnyDefinition,
  type ChildOptions,
  checkIdentity,
  type Deferred,
  type Timer,
} from '../definitions/definition.ts'
import type { Thread } from '../definitions/extension.ts'
import { actorKey, checkStoredValues } from '../definitions/keys.ts'
import type { HandlerCall } from '../delivery/handler-call.ts'
import type { ServiceDefinition } from '../services/service.ts'
import { MAIN } from '../thread/endpoint.ts'
import { isThenable } from '../thread/handler-deadline.ts'
import { type Packed, packReusable, unpack } from '../values/packed.ts'
import type { Instance } from './instance.ts'
import { MessageTimer } from './message-timer.ts'
import * as onDemand from './on-demand.ts'
import { stopAfterMailbox } from './stopping.ts'

type Defer = (work: PromiseLike<unknown> | ((reply: Deferred<unknown>) => unknown)) => void

/** The context of one instance; its messages are checked by the compiler only. */
export class HandlerContext implements Record<keyof ActorContext, unknown> {
  readonly #instance: Instance

  constructor(instance: Instance) {
    this.#instance = instance
  }

  /** The packed arguments of the handler that is running. */
  static packedArgumentsOf(context: object): Packed {
    return #instance in context ? context.#instance.call?.envelope.args : undefined
  }

  /** For the actors that packages above the runtime define. */
  get thread(): Thread {
    return this.#instance.cell.endpoint
  }

  get id(): string {
    return this.#instance.cell.parts.address.id
  }

  get self(): Ref {
    this.#instance.cell.noteOwnRef()
    return this.#instance.cell.ref
  }

  get parent(): Ref | undefined {
    const { parent, order, endpoint } = this.#instance.cell
    return order === undefined ? parent?.ref : endpoint.refs.refOf(order.parent)
  }

  get worker(): number {
    return this.#instance.cell.endpoint.index
  }

  get signal(): AbortSignal {
    return this.#instance.signal
  }

  /** Outside a handler it never aborts. */
  get callerSignal(): AbortSignal {
    const { isOver, call } = this.#instance
    return isOver ? this.signal : (call?.signal ?? new AbortController().signal)
  }

  get stopReason(): StopReason | undefined {
    return this.#instance.watches?.reason ?? this.#instance.reason
  }

  /** A program may keep data of its own on `this`, and may have chosen this name before the getter existed. */
  set stopReason(value: StopReason | undefined) {
    setOwn(this, 'stopReason', value)
  }

  stash(): void {
    const call = this.#callFor('stash')
    this.#instance.cell.openAside().stash(call)
  }

  unstash(count: number = Number.POSITIVE_INFINITY): void {
    if (count !== Number.POSITIVE_INFINITY) checkInteger(count, 'count', 0)
    if (this.#instance.isOver) return
    this.#instance.cell.aside?.unstash(count)
    this.#instance.cell.wake()
  }

  /** A getter, since it runs before the argument's work begins, which can then be marked as this call's. */
  get defer(): Defer {
    const { cell, call } = this.#instance
    if (call !== undefined && call === cell.currentCall && cell.commits === undefined)
      cell.openAside().work.beginArgument(call)
    return this.#defer
  }

  set defer(value: Defer) {
    setOwn(this, 'defer', value)
  }

  #defer(work: Parameters<Defer>[0]): void {
    const call = this.#callFor('defer')
    if (typeof work !== 'function' && !isThenable(work))
      throw invalid(
        'defer() takes a promise, or a function such as (reply) => waiting.push(reply).',
      )
    this.#instance.cell.openAside().defer(call, work)
  }

  service(definition: ServiceDefinition): unknown {
    return this.#instance.cell.endpoint.userServices.get(
      this.#instance.definition.behavior,
      definition,
    )
  }

  spawn(
    definition: AnyDefinition,
    id: string,
    options: ChildOptions & { input?: unknown } = {},
  ): Ref {
    return onDemand.spawnChild(this.#instance, definition, id, options)
  }

  child(definition: AnyDefinition, id: string): Ref | undefined {
    checkIdentity(definition, id)
    // The children are those of a later instance by now.
    if (this.#instance.isOver) return undefined
    const { host, parts } = this.#instance.cell
    return host.childAt(actorKey(parts.key, definition.name, id))?.ref
  }

  actor<Messages>(definition: ActorDefinition<Messages>, key: string): Ref<Messages> {
    const { cell } = this.#instance
    const ref = cell.host.actor(definition, key)
    if (cell.isByKey && key === this.id && ref === cell.ref) cell.noteOwnRef()
    return ref
  }

  publish<Messages>(broadcast: Broadcast<Messages>, key?: string): Tells<Messages> {
    const { cell } = this.#instance
    return cell.host.publish(broadcast, key, cell)
  }

  subscribe(broadcast: Broadcast<unknown>, key = ''): void {
    this.#instance.cell.host.openSubscriptions().subscribe(this.#instance, broadcast, key)
  }

  subscriptions(broadcast: Broadcast<unknown>): string[] {
    return this.#instance.cell.host.openSubscriptions().keysOf(this.#instance.cell, broadcast)
  }

  unsubscribe(broadcast: Broadcast<unknown>, key = ''): void {
    this.#instance.cell.host.openSubscriptions().unsubscribe(this.#instance, broadcast, key)
  }

  async lookup(definition: AnyDefinition, id: string): Promise<Ref | undefined> {
    checkIdentity(definition, id)
    const { name } = definition
    if (name === this.#instance.definition.name && id === this.id) this.#instance.cell.noteOwnRef()
    return this.#instance.cell.endpoint.call(MAIN, labelOf({ name, id }), 'lookup', name, id)
  }

  stop(ref?: Ref): void {
    if (ref !== undefined) return this.#instance.cell.host.stop(ref)
    if (this.#instance.isOver) return
    this.#instance.cell.requestStop()
    stopAfterMailbox(this.#instance.cell)
  }

  watch(ref: Ref, given?: unknown, collection?: unknown): void {
    // `refs.forEach(this.watch, this)` passes a key and the collection.
    const isOptions = typeof given === 'object' && given !== null && collection === undefined
    if (isOptions) checkKeys(given, ['restarts'], 'watch()')
    const restarts = (isOptions && 'restarts' in given ? given.restarts : undefined) ?? false
    if (typeof restarts !== 'boolean') throw invalid("'restarts' takes true or false.")
    this.#instance.watches ??= new onDemand.ActorWatches(this.#instance)
    this.#instance.undoLog?.undos.push(this.#instance.watches.restorerOf(ref))
    this.#instance.watches.add(ref, restarts)
  }

  unwatch(ref: Ref): void {
    const { watches, undoLog } = this.#instance
    if (watches === undefined) return
    undoLog?.undos.push(watches.restorerOf(ref))
    watches.remove(ref)
  }

  after(delay: Duration, message: string, ...args: unknown[]): Timer {
    return this.#startTimer(delayOf(delay, 'after'), message, args, false)
  }

  every(interval: Duration, message: string, ...args: unknown[]): Timer {
    return this.#startTimer(millisOf(interval, 'every'), message, args, true)
  }

  persist(event: unknown): void {
    const { commits } = this.#instance.cell
    if (this.#instance.isOver) throw this.#instance.endedError()
    if (commits === undefined)
      throw invalid(
        `To persist events, the actor '${this.#instance.definition.name}' needs 'journal' and 'apply'.`,
      )
    commits.persist(this.#instance, event)
  }

  #startTimer(afterMs: Millis, message: string, given: unknown[], repeats: boolean): Timer {
    const { name } = this.#instance.definition
    const { handlers } = this.#instance
    const handler = Object.hasOwn(handlers, message) ? handlers[message] : undefined
    if (handler === undefined)
      throw invalid(`The actor '${name}' has no handler '${message}' for the timer.`)
    const { refs } = this.#instance.cell.endpoint
    if (this.#instance.cell.commits !== undefined)
      checkStoredValues(given, `The timer '${message}'`)
    const args = unpack(packReusable(given, refs, 'arguments of a timer'), refs)
    const timer = new MessageTimer(this.#instance, {
      message,
      handler,
      args,
      afterMs,
      repeats,
    })
    return { cancel: () => timer.cancel() }
  }

  #callFor(method: string): HandlerCall {
    const { name, openJournal } = this.#instance.definition
    if (this.#instance.isOver) throw this.#instance.endedError()
    if (openJournal !== undefined)
      throw invalid(
        `The durable actor '${name}' cannot ${method} a message: each answer follows the commit of its own handler. Put a plain actor in front of it.`,
      )
    const { call } = this.#instance
    if (call === undefined) throw invalid(`${method}() works only while a handler runs.`)
    return call
  }
}

/** What an assignment would do without the accessor of the prototype. */
function setOwn(context: object, key: string, value: unknown): void {
  Object.defineProperty(context, key, {
    value,
    writable: true,
    enumerable: true,
    configurable: true,
  })
}
