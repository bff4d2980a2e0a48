// Keeps a worker from being terminated within a section: Node aborts the whole process if that happens while some
// native addons load. Worker and supervisor each take one shared word, and the supervisor keeps it.
import process from 'node:process'
import { setTimeout as sleep } from 'node:timers/promises'
import { isMainThread } from 'node:worker_threads'

const FREE = 0
const IN_SECTION = 1
const ENDING = 2
/** Global, as a user's module may import another copy of this library than the worker has loaded. */
const OWN_WORD = Symbol.for('actorlog.terminationGuard')
const POLL_MS = 1
/** A section takes milliseconds. One that hangs must not keep its thread, or the process, from ending. */
const WAIT_MS_MAX = 30_000

/** Those of running workers. The exit of the process terminates them all. */
const open = new Set<TerminationGuard>()

function takeAll(): void {
  for (const guard of open) guard.takeNow()
}

/** The supervisor's side. */
export class TerminationGuard {
  readonly word: Int32Array = new Int32Array(new SharedArrayBuffer(4))

  constructor() {
    // A worker's workers are terminated with it, and none of its code runs first.
    if (isMainThread && open.add(this).size === 1) process.prependListener('exit', takeAll)
  }

  /** True if the worker is in no section, and will enter none. */
  tryTake(): boolean {
    Atomics.compareExchange(this.word, 0, FREE, ENDING)
    return Atomics.load(this.word, 0) === ENDING
  }

  /** Waits until that is so. */
  async take(): Promise<void> {
    const deadline = performance.now() + WAIT_MS_MAX
    while (!this.tryTake() && performance.now() < deadline) await sleep(POLL_MS)
  }

  /** The same, blocking this thread. */
  takeNow(): void {
    const deadline = performance.now() + WAIT_MS_MAX
    while (!this.tryTake() && performance.now() < deadline)
      Atomics.wait(this.word, 0, IN_SECTION, POLL_MS)
  }

  /** The worker has ended. */
  close(): void {
    Atomics.store(this.word, 0, ENDING)
    if (open.delete(this) && open.size === 0) process.off('exit', takeAll)
  }
}

/** Makes the word that of this worker, for `withoutTermination`. */
export function adoptGuard(word: Int32Array): void {
  Reflect.set(globalThis, OWN_WORD, word)
}

/** The worker's side, for any thread: runs `section` to its end. Throws if the thread is being terminated. */
export function withoutTermination<Result>(section: () => Result): Result {
  const word: Int32Array | undefined = Reflect.get(globalThis, OWN_WORD)
  if (word === undefined) return section()
  const before = Atomics.compareExchange(word, 0, FREE, IN_SECTION)
  if (before === IN_SECTION) return section()
  if (before === ENDING) throw new Error('The thread is being terminated.')
  try {
    return section()
  } finally {
    Atomics.store(word, 0, FREE)
  }
}
