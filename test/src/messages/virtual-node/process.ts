// A Node process whose threads all run on the caller's, in virtual time. A seed chooses which thread runs its next
// callback. At each atomic operation or port call, the seed may also let other threads run first, or end the thread.
//
// Other threads run inside the call that is interrupted or blocked. So a thread goes on only after those that were
// blocked later have gone on, as if the operating system had kept it waiting.
import type { Random } from '../random.ts'
import { builtInsOf, globalsOf, type WorkerStart } from './globals.ts'
import { loaderOf, type Modules } from './modules.ts'
import { type Scheduler, VirtualThread } from './thread.ts'

/** A time in which a thread ran no code, although it was in a callback. */
export interface Pause {
  readonly thread: number
  readonly from: number
  readonly to: number
  /** False if the thread has blocked itself. */
  readonly isPreempted: boolean
}

const STEP_MS = 0.005
const CLOCK_READ_MS = 0.001
const STEPS_MAX = 2_000_000

/** The threads of one run. */
export class VirtualProcess implements Scheduler {
  now = 1000
  readonly cores: number
  readonly warnings: string[] = []
  /** Uncaught errors. */
  readonly faults: string[] = []
  readonly pauses: Pause[] = []
  /** The threads that the scheduler has ended in the middle of a call. */
  readonly killed: VirtualThread[] = []
  /** The shared memory that has been allocated so far. */
  sharedBytes = 0
  /** The judge's own memory, at which no thread is interrupted. */
  accountMemory: SharedArrayBuffer | undefined
  readonly #modules: Modules
  readonly #random: Random
  readonly #extraGlobals: object
  readonly #threads: VirtualThread[] = []
  /** How likely each thread is to be chosen, by its id. */
  readonly #speeds: number[] = []
  readonly #preemptionChance: number
  readonly #waiters: { words: Int32Array; index: number; wake: () => void }[] = []
  /** For each death to come, how many more interruptions of workers precede it. */
  #deaths: number[] = []
  #onDeath: (thread: number) => void = () => {}
  #steps = 0

  constructor(modules: Modules, random: Random, extraGlobals: object) {
    this.#modules = modules
    this.#random = random
    this.#extraGlobals = extraGlobals
    this.cores = random.pick([1, 8])
    this.#preemptionChance = random.pick([0, 0.01, 0.1])
  }

  get living(): VirtualThread[] {
    return this.#threads.filter(({ life }) => life !== 'ended')
  }

  addThread(): VirtualThread {
    const thread = new VirtualThread(this.#threads.length, this.#modules.takeRealm(), this)
    this.#threads.push(thread)
    this.#speeds.push(this.#random.pick([1, 1, 1, 0.1]))
    return thread
  }

  loaderOf(thread: VirtualThread, start?: WorkerStart): (url: string) => unknown {
    const globals = Object.assign(globalsOf(thread, this), this.#extraGlobals)
    return loaderOf(thread.realm.factoriesFor(globals), builtInsOf(thread, this, globals, start))
  }

  /** From now on, a worker dies at each of these counts of steps. */
  planDeaths(afterSteps: readonly number[], onDeath: (thread: number) => void): void {
    this.#deaths = [...afterSteps]
    this.#onDeath = onDeath
  }

  /** Runs threads until `isDone` or the time `until`. False if the time has run out. */
  runUntil(until: number, isDone: () => boolean): boolean {
    while (!isDone()) {
      if (this.now >= until || this.#steps > STEPS_MAX) return false
      if (this.#runOne()) continue
      const waiting = this.living.filter(({ state }) => state === 'waiting')
      const due = waiting.map(({ timers }) => timers[0]?.dueAt ?? until)
      this.now = Math.min(until, ...due)
    }
    return true
  }

  interrupt(thread: VirtualThread): void {
    const random = this.#random
    if (thread.life === 'terminating' && random.chance(0.2)) return this.#kill(thread)
    if (thread.id !== 0 && this.#deaths.length > 0 && --(this.#deaths[0] as number) <= 0) {
      this.#deaths.shift()
      this.#onDeath(thread.id)
      return this.#kill(thread)
    }
    if (!random.chance(this.#preemptionChance)) return
    const from = this.now
    for (let left = random.integer(1, 6); left > 0 && this.#runOne(); left--);
    if (this.now - from > 1)
      this.pauses.push({ thread: thread.id, from, to: this.now, isPreempted: true })
  }

  block(thread: VirtualThread, timeoutMs: number, isWoken: () => boolean): void {
    thread.checkAlive()
    const from = this.now
    this.runUntil(from + timeoutMs, () => isWoken() || thread.life !== 'alive')
    const to = Math.min(this.now, from + timeoutMs)
    this.pauses.push({ thread: thread.id, from, to, isPreempted: false })
    if (this.now - to > 1)
      this.pauses.push({ thread: thread.id, from: to, to: this.now, isPreempted: true })
    if (thread.life === 'terminating') thread.end(1)
    thread.checkAlive()
  }

  /** Now and then a piece of code takes long, so that time slices end. */
  readClock(): number {
    this.now += this.#random.chance(0.003) ? 2.1 : CLOCK_READ_MS
    return this.now
  }

  onNotify(words: Int32Array, index: number, wake: () => void): void {
    this.#waiters.push({ words, index, wake })
  }

  notify(words: Int32Array, index: number): void {
    for (const waiter of this.#waiters.splice(0)) {
      const isSameWord =
        waiter.words.buffer === words.buffer &&
        waiter.words.byteOffset + 4 * waiter.index === words.byteOffset + 4 * index
      if (isSameWord) waiter.wake()
      else this.#waiters.push(waiter)
    }
  }

  fillRandomly(view: ArrayBufferView): ArrayBufferView {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
    for (let at = 0; at < bytes.length; at++) bytes[at] = this.#random.integer(0, 255)
    return view
  }

  failed(thread: VirtualThread, error: unknown): void {
    this.faults.push(`uncaught on thread ${thread.id}: ${Object(error).stack ?? error}`)
  }

  close(): void {
    for (const { realm } of this.#threads) this.#modules.returnRealm(realm)
  }

  #kill(thread: VirtualThread): void {
    this.killed.push(thread)
    thread.end(1)
  }

  /** False if no thread has anything to run now. */
  #runOne(): boolean {
    const ready = this.living
      .filter(({ state }) => state === 'waiting')
      .map((thread) => ({ thread, tasks: thread.readyTasks() }))
      .filter(({ tasks }) => tasks.length > 0)
    if (ready.length === 0) return false
    let chosen = this.#random.pick(ready)
    while (!this.#random.chance(this.#speeds[chosen.thread.id] ?? 1))
      chosen = this.#random.pick(ready)
    this.#steps++
    this.now += STEP_MS
    chosen.thread.run(this.#random.pick(chosen.tasks))
    return true
  }
}
