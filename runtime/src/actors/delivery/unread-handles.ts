// The transferred handles in the items of a stream that its reader has not taken yet.
import type { Parcel } from '../values/format.ts'
import { discard } from '../values/packed.ts'

/** A reader may be abandoned without a call of `return`. */
const abandoned = new FinalizationRegistry<UnreadHandles>((unread) => unread.close())

/** It must not refer to its reader. */
export class UnreadHandles {
  readonly #parcels = new Map<object, Parcel>()

  constructor(reader: object) {
    abandoned.register(reader, this)
  }

  add(item: object, parcel: Parcel): void {
    this.#parcels.set(item, parcel)
  }

  taken(item: object): void {
    this.#parcels.delete(item)
  }

  close(): void {
    for (const parcel of this.#parcels.values()) discard(parcel)
    this.#parcels.clear()
  }
}
