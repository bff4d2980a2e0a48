// `actor` and `publish` for the handler of an entity or a processor. Such a handler may fail and run again, so its
// tells wait in an outbox until the engine has committed its changes.
import type { DropReason } from '../../api/events.ts'
import type { AnyMessages, Ref, Tells } from '../../api/ref.ts'
import type { Broadcast } from '../../definitions/broadcasts/broadcast.ts'
import type { ActorDefinition } from '../../definitions/definition.ts'
import type { HeldMessages } from '../../definitions/extension.ts'
import { Outbox } from '../../delivery/outbox.ts'
import { discard, packReusable } from '../../values/packed.ts'
import { transferMarks } from '../../values/transfer.ts'
import type { Host } from '../host.ts'

type Methods = Record<string, (...args: unknown[]) => Promise<void>>

/** One for each attempt that uses them. */
export class AttemptMessages implements HeldMessages {
  readonly #host: Host
  readonly #beforeTell: () => void
  readonly #outbox = new Outbox()

  constructor(host: Host, beforeTell: () => void) {
    this.#host = host
    this.#beforeTell = beforeTell
  }

  get count(): number {
    return this.#outbox.count
  }

  actor<Messages>(definition: ActorDefinition<Messages>, key: string): Ref<Messages>
  actor(definition: ActorDefinition, key: string): Ref {
    const ref: Ref = this.#host.actor(definition, key)
    return {
      name: ref.name,
      id: ref.id,
      tell: this.#held(ref.tell),
      ask: ref.ask,
      with: (options) => ref.with(options),
      [Symbol.asyncDispose]: () => ref[Symbol.asyncDispose](),
    }
  }

  publish<Messages>(broadcast: Broadcast<Messages>, key?: string): Tells<Messages>
  publish(broadcast: Broadcast<AnyMessages>, key?: string): unknown {
    return this.#held(this.#host.publish(broadcast, key))
  }

  send(): void {
    this.#outbox.send()
  }

  drop(reason: DropReason): void {
    this.#outbox.drop(reason)
  }

  #held(methods: Methods): Methods {
    const { refs } = this.#host.endpoint
    const held: Methods = {}
    for (const [message, tell] of Object.entries(methods))
      held[message] = (...args) => {
        this.#beforeTell()
        // It throws for a transfer. Nothing would close the handles of an attempt that is repeated.
        if (transferMarks().count > 0)
          discard(packReusable(args, refs, 'arguments of a held message'))
        return this.#outbox.run(() => tell(...args))
      }
    return held
  }
}
