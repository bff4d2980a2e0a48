// A tell to a closed system fails by its promise. Such a tell often comes from a listener that awaits nothing, and must
// not end the process.
import { type Address, labelOf } from '../api/address.ts'
import type { ChannelOwner } from './channels.ts'
import { closedError } from './open-asks.ts'

const warned = new WeakSet<ChannelOwner>()

/** `await` calls the `then` of a subclass, so this one knows whether anybody learns of its error. */
class ClosedTell extends Promise<undefined> {
  isAwaited = false

  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  override then<Fulfilled = void, Rejected = never>(
    fulfilled?: ((value: undefined) => Fulfilled | PromiseLike<Fulfilled>) | null,
    rejected?: ((error: unknown) => Rejected | PromiseLike<Rejected>) | null,
  ): Promise<Fulfilled | Rejected> {
    this.isAwaited = true
    return super.then(fulfilled, rejected)
  }
}

/** Rejects with ACTOR_SYSTEM_CLOSED. The first such promise of a system that nothing awaits gives a warning. */
export function closedTell(owner: ChannelOwner, address: Address, message: string): Promise<void> {
  const tell = new ClosedTell((_, reject) => reject(closedError()))
  Promise.prototype.then.call(tell, undefined, () => {})
  if (warned.has(owner)) return tell
  owner.doors.nextTurn(() => {
    if (tell.isAwaited || warned.has(owner)) return
    warned.add(owner)
    const text = `The tell '${message}' to ${labelOf(address)} came after close(), and is dropped, as are all later ones. Close the system after the code that sends to it.`
    process.emitWarning(text, 'ActorWarning')
  })
  return tell
}
