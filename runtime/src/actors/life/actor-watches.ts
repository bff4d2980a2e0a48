// The actors that one instance watches. Their news become messages, for the hooks `terminated` and `restarted`.
import type { Address } from '../api/address.ts'
import { invalid } from '../api/options.ts'
import type { Ref } from '../api/ref.ts'
import type { StopReason } from '../api/stop-reason.ts'
import { rootOf } from '../definitions/keys.ts'
import type { HandlerCall } from '../delivery/handler-call.ts'
import { Envelope, type Handler } from '../delivery/mailbox.ts'
import { behindMessages, type Listener } from '../delivery/watches.ts'
import type { Instance } from './instance.ts'

/** The watches of one instance. */
export class ActorWatches {
  readonly #instance: Instance
  readonly #cancels = new Map<Ref, () => void>()
  readonly #restartCancels = new Map<Ref, () => void>()
  /** The latest call of a hook, and its reason. */
  #news: { readonly call: HandlerCall | undefined; readonly reason: StopReason } | undefined

  constructor(instance: Instance) {
    this.#instance = instance
  }

  /** Undefined outside a hook. */
  get reason(): StopReason | undefined {
    return this.#news?.call === this.#instance.call ? this.#news?.reason : undefined
  }

  get hasAny(): boolean {
    return this.#cancels.size > 0
  }

  add(ref: Ref, restarts: boolean): void {
    const { cell, definition, isOver } = this.#instance
    const { address } = cell.endpoint.refs.partsOf(ref)
    const hook = restarts ? 'restarted' : 'terminated'
    if (definition.behavior[hook] === undefined)
      throw invalid(
        `To watch ${restarts ? 'restarts' : 'others'}, the actor '${definition.name}' needs the hook '${hook}'.`,
      )
    if (restarts && !isOver && !this.#restartCancels.has(ref)) this.#addForRestarts(ref, address)
    if (isOver || this.#cancels.has(ref)) return
    // A watcher that waits for its own turn to stop must not take the end of the system for a loss.
    const isFamily = rootOf(address.targets[0]?.key ?? '') === rootOf(cell.parts.key)
    const isNews = (): boolean => {
      if (this.#cancels.get(ref) !== cancel) return false
      this.remove(ref)
      return isFamily || !cell.host.isStopping
    }
    const cancel = cell.endpoint.watches.add(
      address,
      (reason) => this.#enqueue('terminated', ref, reason, isNews),
      (listener) => this.#behindMessages(listener),
    )
    this.#cancels.set(ref, cancel)
  }

  remove(ref: Ref): void {
    removeFrom(this.#cancels, ref)
    removeFrom(this.#restartCancels, ref)
  }

  /** Returns what makes the watches of this actor as they are now. */
  restorerOf(ref: Ref): () => void {
    const [watchesEnd, watchesRestarts] = [this.#cancels.has(ref), this.#restartCancels.has(ref)]
    return () => {
      if (!watchesEnd) return this.remove(ref)
      if (!watchesRestarts) removeFrom(this.#restartCancels, ref)
      this.add(ref, watchesRestarts)
    }
  }

  end(): void {
    for (const ref of this.#cancels.keys()) this.remove(ref)
  }

  /** One message at a time waits in the mailbox, and further restarts are only counted. */
  #addForRestarts(ref: Ref, address: Address): void {
    const { endpoint, host } = this.#instance.cell
    let unheard = 0
    let latest: StopReason
    const isNews = (): boolean => {
      if (this.#restartCancels.get(ref) !== cancel || host.isStopping) return false
      if (--unheard > 0) this.#enqueue('restarted', ref, latest, isNews)
      return true
    }
    const cancel = endpoint.watches.addForRestarts(
      address,
      this.#behindMessages((reason) => {
        latest = reason
        if (unheard++ === 0) this.#enqueue('restarted', ref, reason, isNews)
      }),
    )
    this.#restartCancels.set(ref, cancel)
  }

  #behindMessages(listener: Listener): Listener {
    const { endpoint, parts } = this.#instance.cell
    return behindMessages(endpoint, parts.key, listener)
  }

  /** `isNews` is asked when the message's turn has come. */
  #enqueue(
    hook: 'terminated' | 'restarted',
    ref: Ref,
    reason: StopReason,
    isNews: () => boolean,
  ): void {
    const instance = this.#instance
    const { host, endpoint } = instance.cell
    const isBeforeClose = !host.isClosing
    const handler: Handler = (state) => {
      // News has no sender that would count it.
      if (isBeforeClose && host.isClosing) endpoint.channels.progressed()
      this.#news = { call: instance.call, reason }
      return instance.definition.behavior[hook]?.call(instance.context, state, ref)
    }
    const take = (wasStashed: boolean): Handler | undefined =>
      (wasStashed ? !instance.isOver : isNews()) ? handler : undefined
    instance.cell.enqueue(Envelope.own(hook, { take }))
  }
}

function removeFrom(cancels: Map<Ref, () => void>, ref: Ref): void {
  cancels.get(ref)?.()
  cancels.delete(ref)
}
