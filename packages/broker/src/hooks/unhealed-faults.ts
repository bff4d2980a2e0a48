// Which faults have not been healed, in shared memory, so that even a thread that a slow disk blocks learns of a
// healing. A fault's number stays in the slot `number % SLOTS` until the fault is healed.

/** More than the faults that may be unhealed at a time. */
const SLOTS = 4096

/** The memory for the faults of one cluster. */
export function unhealedSlots(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT * SLOTS))
}

/** One thread's view of that memory. Only the owner of the cluster adds and heals faults. */
export class UnhealedFaults {
  readonly slots: Int32Array
  #last = 0

  constructor(slots: Int32Array) {
    this.slots = slots
  }

  /** Returns the number of a new fault. */
  add(): number {
    for (let tried = 0; tried < SLOTS; tried++) {
      const fault = ++this.#last
      if (Atomics.compareExchange(this.slots, fault % SLOTS, 0, fault) === 0) return fault
    }
    throw new RangeError(`${SLOTS} faults have not been healed`)
  }

  heal(fault: number): void {
    Atomics.compareExchange(this.slots, fault % SLOTS, fault, 0)
    Atomics.notify(this.slots, fault % SLOTS)
  }

  healAll(): void {
    for (const fault of this.slots) if (fault !== 0) this.heal(fault)
  }

  isHealed(fault: number): boolean {
    return Atomics.load(this.slots, fault % SLOTS) !== fault
  }

  /** Blocks this thread for `ms`, or until the fault is healed. */
  block(fault: number, ms: number): void {
    Atomics.wait(this.slots, fault % SLOTS, fault, ms)
  }
}
