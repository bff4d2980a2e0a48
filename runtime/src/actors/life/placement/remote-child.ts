// A child on another thread, as it stands among the children of its parent. The child's thread supervises what its
// handlers throw. This end supervises what leaves the child without an instance there: the death of that thread, and
// a failed import.
import type { Millis } from '@actorlog/io-interfaces'
import { ActorError } from '../../../errors.ts'
import { FailureHistory } from '../../../supervision.ts'
import { labelOf } from '../../api/address.ts'
import type { Ref } from '../../api/ref.ts'
import type { StopReason } from '../../api/stop-reason.ts'
import type { AnyDefinition, Behavior } from '../../definitions/definition.ts'
import { behindMessages } from '../../delivery/watches.ts'
import { settlesWithin } from '../../scheduling/time-limit.ts'
import type { PendingTimer } from '../../scheduling/timers.ts'
import type { Cell } from '../cell.ts'
import { backoffAfter, directiveFor, escalateTo, stopsAlone } from '../supervision.ts'
import { type ChildOrder, packReason } from './child-order.ts'
import { sendOrder } from './sibling-orders.ts'
import { restartSiblings } from './siblings.ts'

/** How long a blocked child may hold up the hook of its parent, once `close` has begun to stop actors. */
const CLOSING_WAIT_MS = 500

/** By parent. The children that one thread's death has cost it share one restart of their siblings. */
export type SiblingRestarts = Map<Cell, Promise<void> | undefined>

/** One child. */
export class RemoteChild {
  readonly isRemote = true
  readonly parent: Cell
  readonly order: ChildOrder
  readonly worker: number
  readonly ref: Ref
  /** Whether it or one of its descendants has the hook `stop`. */
  hasHooks: boolean
  /** It has been told to stop, so the death of its thread does not bring it back. */
  isStopping = false
  readonly #definition: AnyDefinition
  readonly #onGone: () => void
  /** Resolves when its thread has said that the child has stopped. */
  readonly #terminated = Promise.withResolvers<boolean>()
  #isGone = false
  #hasLostThread = false
  #failures = new FailureHistory()
  #beganAt: Millis
  /** The restart that is under way. */
  #restart: { backoff: PendingTimer | undefined } | undefined

  constructor(parent: Cell, definition: AnyDefinition, order: ChildOrder, onGone: () => void) {
    const { endpoint } = parent
    this.parent = parent
    this.order = order
    this.worker = order.address.targets[0]?.worker ?? endpoint.index
    this.ref = endpoint.refs.refOf(order.address)
    this.hasHooks = definition.behavior.stop !== undefined
    this.#definition = definition
    this.#onGone = onGone
    this.#beganAt = endpoint.clock.now()
    this.#sendOrder(order)
    endpoint.watches.add(
      order.address,
      () => {},
      () => (_reason, _actor, isEarly) => {
        if (isEarly && !this.#isGone)
          parent.noteOrphansEnding(this.#inTime(this.call('descendantsEnded')))
        this.#leave()
        this.#terminated.resolve(isEarly)
      },
    )
  }

  get parts(): ChildOrder {
    return this.order
  }

  get behavior(): Behavior {
    return this.#definition.behavior
  }

  report(handler: string, error: unknown): void {
    const { name, id } = this.order.address
    this.parent.endpoint.report({ type: 'actorFailed', name, id, handler, error, isAsk: false })
  }

  get hasStateInMemory(): boolean {
    return this.#definition.behavior.state !== undefined && this.order.address.isDurable !== true
  }

  /** Sends an order to the child's thread. `close` counts it as work that is passed on. */
  notify(service: string, ...args: unknown[]): void {
    const { endpoint } = this.parent
    endpoint.channels.sent++
    endpoint.notify(this.worker, service, ...args)
  }

  /** Resolves with undefined if the thread dies, or the system closes. */
  async call<Result>(service: string, ...args: unknown[]): Promise<Result | undefined> {
    const { key, address } = this.order
    return await this.parent.endpoint
      .call<Result>(this.worker, labelOf(address), service, key, ...args)
      .catch(() => undefined)
  }

  /** Stops it after the messages of this thread. Resolves when what it has sent has reached the mailboxes. */
  async stop(): Promise<void> {
    const { endpoint } = this.parent
    this.isStopping = true
    endpoint.refs.partsOf(this.ref).outlet.stop()
    // A child that cannot start returns no credits, and ends only if it sees the order in its mailbox.
    endpoint.channels.backlogs.get(this.order.key)?.sendBacklog()
    const isEarly = await this.#terminated.promise
    const target = { worker: this.worker, key: this.order.key }
    await new Promise((resolve) =>
      behindMessages(endpoint, undefined, resolve)({ type: 'stopped' }, target, isEarly),
    )
  }

  /** Ends it at once. Resolves when it and its descendants handle no more messages. */
  kill(reason: StopReason): Promise<unknown> {
    this.#leave()
    const killed = this.call('killChild', packReason(reason, this.parent.endpoint.refs))
    return this.#inTime(Promise.all([killed, this.#terminated.promise]))
  }

  #inTime(ended: Promise<unknown>): Promise<unknown> {
    const { endpoint, host } = this.parent
    return host.isStopping ? settlesWithin(endpoint.doors, CLOSING_WAIT_MS, ended) : ended
  }

  /** Its own thread restarts it. The count of its failures holds for the deaths of that thread too. */
  failed(count: number, error: unknown): Promise<void> | undefined {
    this.#failures = new FailureHistory(count)
    this.#beganAt = this.parent.endpoint.clock.now()
    return restartSiblings(this.parent, this, error)
  }

  threadDied(reason: string, siblingRestarts: SiblingRestarts): void {
    const text = `The worker thread of ${labelOf(this.order.address)} has died: ${reason}`
    this.#hasLostThread = true
    if (!this.#supervise(new ActorError('ACTOR_DEAD', text), true, siblingRestarts)) return
    // At once, so that its messages wait for it there.
    this.#sendOrder({ ...this.order, hasRun: 'yes' })
  }

  /** A module that has never loaded is not tried again, as after `system.spawn`. */
  unloadable(error: unknown): void {
    if (!this.#supervise(error, this.#hasLostThread, new Map()))
      void this.kill({ type: 'failed', error })
  }

  /** True if it restarts. */
  #supervise(error: unknown, mayRestart: boolean, siblingRestarts: SiblingRestarts): boolean {
    const { parent, order } = this
    this.#cancelRestart()
    const isEnding = this.isStopping || parent.phase === 'stopping'
    const directive = isEnding ? 'stop' : directiveFor(this, error)
    const restarts = mayRestart && (directive === 'restart' || directive === 'resume')
    const backoffMs = restarts
      ? backoffAfter(parent, order.settings, this.#failures, this.#beganAt)
      : undefined
    if (backoffMs !== undefined) {
      const siblings = siblingRestarts.getOrInsertComputed(parent, () =>
        restartSiblings(parent, this, error),
      )
      this.#restartAfter(backoffMs, siblings)
      return true
    }
    this.#leave()
    if (directive === 'escalate' || (restarts && !stopsAlone(order.settings)))
      escalateTo(parent, error)
    return false
  }

  #restartAfter(backoffMs: Millis, siblings: Promise<void> | undefined): void {
    const { runQueue, clock } = this.parent.endpoint
    const start = (): void => {
      if (this.#restart !== restart) return
      this.#restart = undefined
      this.#beganAt = clock.now()
      this.notify('startChild', this.order.key, this.#failures.count)
    }
    const due = (): void => void Promise.resolve(siblings).then(start)
    const restart = { backoff: runQueue.timers.start(backoffMs, due) }
    this.#restart = restart
  }

  #cancelRestart(): void {
    const backoff = this.#restart?.backoff
    if (backoff !== undefined) this.parent.endpoint.runQueue.timers.cancel(backoff)
    this.#restart = undefined
  }

  #sendOrder(order: ChildOrder): void {
    sendOrder(this.parent.endpoint.peers.at(this.worker), order, this.notify.bind(this))
  }

  #leave(): void {
    if (this.#isGone) return
    this.#isGone = true
    this.#cancelRestart()
    this.parent.removeChild(this)
    this.#onGone()
  }
}
