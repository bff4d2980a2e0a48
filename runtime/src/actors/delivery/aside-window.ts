// The sender's record of one message that its actor has put aside. Such a message has returned its credit: otherwise
// the asks that wait for a lock would fill the window, and keep its release out.
import type { Address, Target } from '../api/address.ts'
import type { Loss } from '../transport/frames.ts'
import type { Channels, Unfinished, Window } from './channels.ts'
import { recordDropped } from './dropped-messages.ts'

/** A window for just this message, so that the usual frames end it. */
export class AsideWindow implements Window, Unfinished {
  readonly target: Target
  readonly isAside = true
  readonly #address: Address
  readonly #end: () => void
  readonly #all: Channels
  /** The name of a tell. Undefined for an ask. */
  readonly #tell: string | undefined
  #number: number
  #isMarked = false
  #hasEnded = false

  constructor(all: Channels, number: number, address: Address, target: Target, tell?: string) {
    this.target = target
    this.#address = address
    this.#all = all
    this.#number = number
    this.#tell = tell
    all.owner.table.countAside(1)
    this.#end = () => {
      this.#hasEnded = true
      if (this.#isMarked) all.progressed()
      all.aside.delete(this.#number)
      all.slowed.get(target.key)?.pace?.progressed()
      all.owner.table.countAside(-1)
    }
  }

  get definition(): string {
    return this.#address.name
  }

  get counts(): Unfinished['counts'] {
    return { unfinished: Number(!this.#hasEnded), ended: Number(this.#hasEnded) }
  }

  markAccepted(): void {
    this.#isMarked = true
  }

  handled(): void {
    this.#end()
  }

  dropped(message: string, ask: number, loss: Loss): void {
    recordDropped(this.#all.owner, this.#address, message, ask, loss)
    this.#end()
  }

  /** It had waited for the successor of an actor by key, which has now put it aside itself. */
  putAside(_ask: number, newWindow: number): void {
    const all = this.#all
    all.aside.delete(this.#number)
    this.#number = newWindow
    all.aside.set(newWindow, this)
  }

  /** `OpenAsks` has rejected an ask already. */
  threadDied(detail: string): void {
    if (this.#tell === undefined) this.#end()
    else this.dropped(this.#tell, 0, { reason: 'worker-died', outcome: 'unknown', detail })
  }
}
