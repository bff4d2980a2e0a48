// A lock between the threads of one broker, for the files that all of them write. They die together, so nobody is left
// waiting for a dead holder; the owner resets it before they start again.

const FREE = 0
const HELD = 1

/** One word of shared memory. */
export type Mutex = Int32Array

export function newMutex(): Mutex {
  return new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
}

/** Only while none of its threads runs. */
export function resetMutex(mutex: Mutex): void {
  Atomics.store(mutex, 0, FREE)
}

/** Runs `section` while holding the mutex. The holder may be waiting for a disk, so waiting goes through `block`. */
export function whileHolding<Result>(
  mutex: Mutex,
  block: (wait: () => void) => void,
  section: () => Result,
): Result {
  while (Atomics.compareExchange(mutex, 0, FREE, HELD) !== FREE) {
    block(() => void Atomics.wait(mutex, 0, HELD))
  }
  try {
    return section()
  } finally {
    Atomics.store(mutex, 0, FREE)
    Atomics.notify(mutex, 0)
  }
}
