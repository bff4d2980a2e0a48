// The jobs of one sending thread for one pool, in shared memory. Each free member takes the next job by itself, so it
// waits neither for the sender nor for another member.
//
//   order   a ring of slot numbers, from HEAD to TAIL
//   slots   one for each job until it is finished: its state, its ask, and its arguments if they are small
//   answered   a stack of the slots that hold a small answer, in place of their arguments
//
// A slot's state is the job's position in the ring while it is queued. One compare-and-exchange then decides whether a
// member takes the job or the sender withdraws it. No thread holds a lock, so any of them may die at any point.
import { assert } from '@actorlog/assert'
import type { Millis } from '@actorlog/io-interfaces'

/** A queue has this many slots, and one for each member's running job. Further jobs wait on the sender's thread. */
const SPARE_SLOTS = 1024
/** The size of the ring: a power of two above the slots of the largest pool. */
const POSITIONS = 16_384

/** A thread keeps at most this many queues of stopped pools. */
const FREE_QUEUES_MAX = 256

const SLOT_BYTES = 256
// Words of the header, each in a cache line of its own.
const HEAD = 0
const TAIL = 16
/** A bit for each thread that the next job must wake. */
const IDLE_THREADS = 32
/** A bit for each idle thread that will look at the queue again soon by itself. A job wakes only one of these. */
const POLLING_THREADS = 34
/** A bit for each thread that has a member without a job, and is not known to be busy otherwise. */
const FREE_THREADS = 33
/** In doubles: when a member last took a job of the pool, from any sender. */
const PROGRESS_AT = 24
/** The top of the stack, plus 1. */
const ANSWERED = 64
const ORDER = 80
const FIRST_SLOT_BYTE = (ORDER + POSITIONS) * 4
// Words of a slot.
const STATE = 0
const MESSAGE = 1
const PLACE = 2
const LENGTH = 3
/** Set once the member has copied the arguments, or has got them from the sender. */
const IS_COPIED = 4
/** The slot below this one in the stack, plus 1. */
const NEXT = 5
// Doubles of a slot.
const ASK = 3
const DEADLINE = 4
const TAKEN_AT = 5
const INLINE_BYTE = 48

/** The most bytes of a value that a slot holds itself. */
export const INLINE_BYTES_MAX: number = SLOT_BYTES - INLINE_BYTE
/** A place of arguments. Any other is an offset in the sender's `JobValues`. */
export const IN_SLOT = -1
/** A place of arguments: they cannot be shared, so the member asks for them. */
export const AT_SENDER = -2

const POSITION_MASK = 2 ** 30 - 1
/** The state of a withdrawn job. That of a taken one is the complement of its thread's number. */
const WITHDRAWN = -1000

/** What a slot says of its job. */
export interface JobHeader {
  /** An index of the address's `messages`. */
  readonly message: number
  /** 0 for a tell. */
  readonly ask: number
  /** No member takes the job from then on. */
  readonly deadline: Millis
  readonly place: number
}

/** The number by which answers and credits name a job. Those of mailboxes are positive. */
export function windowOf(queue: number, slot: number): number {
  return -1 - (queue * POSITIONS + slot)
}

export function queueOfWindow(window: number): number {
  return Math.floor((-1 - window) / POSITIONS)
}

export function slotOfWindow(window: number): number {
  return (-1 - window) % POSITIONS
}

/**
 * The queues of a thread's stopped pools, for its next pools. Shared memory is freed only when the garbage collector of
 * each thread has found it unused, and the collector does not see its size, so new queues would pile up.
 */
export class FreeQueues {
  readonly #memories: SharedArrayBuffer[] = []

  take(members: number, threads: Iterable<number>): JobQueue {
    const slots = members + SPARE_SLOTS
    const sizeBytes = FIRST_SLOT_BYTE + slots * SLOT_BYTES
    const at = this.#memories.findLastIndex(({ byteLength }) => byteLength >= sizeBytes)
    const [memory = new SharedArrayBuffer(sizeBytes)] = at < 0 ? [] : this.#memories.splice(at, 1)
    new Int32Array(memory, 0, ORDER).fill(0)
    const queue = new JobQueue(memory, slots)
    // A thread that is busy says so when it gets the queue.
    for (const thread of threads) queue.setFree(thread, true)
    return queue
  }

  give(queue: JobQueue): void {
    assert(queue.isEmpty, 'the queue of a stopped pool has no jobs')
    if (this.#memories.push(queue.memory) > FREE_QUEUES_MAX) this.#memories.shift()
  }
}

/** One thread's view of a queue. */
export class JobQueue {
  readonly memory: SharedArrayBuffer
  /** How many slots the sender may use. */
  readonly slots: number
  /** All of `memory`. A value in a slot begins at `inlineOffsetOf`. */
  readonly bytes: Buffer
  readonly #words: Int32Array
  readonly #doubles: Float64Array
  /** The sender's last reading of HEAD. The members keep writing that word, so each reading waits for their caches. */
  #knownHead = 0

  constructor(memory: SharedArrayBuffer, slots = 0) {
    this.slots = slots
    this.memory = memory
    this.bytes = Buffer.from(memory)
    this.#words = new Int32Array(memory)
    this.#doubles = new Float64Array(memory)
  }

  get progressAt(): Millis {
    return this.#doubles[PROGRESS_AT] as number
  }

  set progressAt(now: Millis) {
    this.#doubles[PROGRESS_AT] = now
  }

  // ---- the sender ----

  /** Withdrawn jobs keep their position in the ring until those before them are taken. */
  get hasRoom(): boolean {
    const tail = this.#words[TAIL] as number
    if (((tail - this.#knownHead) | 0) < POSITIONS) return true
    this.#skipEnded()
    this.#knownHead = Atomics.load(this.#words, HEAD)
    return ((tail - this.#knownHead) | 0) < POSITIONS
  }

  get isEmpty(): boolean {
    this.#skipEnded()
    return this.length === 0
  }

  /** Queues a job whose arguments are in place. Returns a bit for each thread that must be woken; see `takePolling`. */
  push(slot: number, { message, ask, deadline, place }: JobHeader): number {
    const words = this.#words
    const at = wordOf(slot)
    words[at + MESSAGE] = message
    words[at + PLACE] = place
    words[at + IS_COPIED] = 0
    this.#doubles[at / 2 + ASK] = ask
    this.#doubles[at / 2 + DEADLINE] = deadline
    const tail = words[TAIL] as number
    words[at + STATE] = tail & POSITION_MASK
    words[ORDER + (tail & (POSITIONS - 1))] = slot
    Atomics.store(words, TAIL, tail + 1)
    return Atomics.load(words, IDLE_THREADS) === 0 ? 0 : Atomics.exchange(words, IDLE_THREADS, 0)
  }

  /** The bit of the polling thread with the least load, which is then to be woken; 0 if none polls. */
  takePolling(loadOf: (thread: number) => number): number {
    let best = -1
    for (let left = Atomics.load(this.#words, POLLING_THREADS); left !== 0; left &= left - 1) {
      const thread = lowestThreadOf(left)
      if (best < 0 || loadOf(thread) < loadOf(best)) best = thread
    }
    return best < 0 ? 0 : Atomics.and(this.#words, POLLING_THREADS, ~(1 << best)) & (1 << best)
  }

  /** True if no member has taken the job, and none will. */
  withdraw(slot: number): boolean {
    const at = wordOf(slot) + STATE
    const state = Atomics.load(this.#words, at)
    return state >= 0 && Atomics.compareExchange(this.#words, at, state, WITHDRAWN) === state
  }

  /** The thread that has taken a job; undefined while it is queued. */
  takerOf(slot: number): number | undefined {
    const state = Atomics.load(this.#words, wordOf(slot) + STATE)
    return state >= 0 ? undefined : ~state
  }

  takenAt(slot: number): Millis {
    return this.#doubles[wordOf(slot) / 2 + TAKEN_AT] as number
  }

  setTakenAt(slot: number, now: Millis): void {
    this.#doubles[wordOf(slot) / 2 + TAKEN_AT] = now
  }

  /** Whether the member that has taken a job has its arguments, so that it has begun. */
  hasArguments(slot: number): boolean {
    return this.#words[wordOf(slot) + PLACE] === IN_SLOT || this.isCopied(slot)
  }

  isCopied(slot: number): boolean {
    return Atomics.load(this.#words, wordOf(slot) + IS_COPIED) === 1
  }

  /** Blocks this thread until a member has copied the arguments of a job. False if that takes longer. */
  waitUntilCopied(slot: number, timeoutMs: Millis): boolean {
    return Atomics.wait(this.#words, wordOf(slot) + IS_COPIED, 0, timeoutMs) !== 'timed-out'
  }

  /** Empties the stack, and returns its slots, the earliest first. */
  takeAnswered(): number[] {
    const slots: number[] = []
    let next = Atomics.exchange(this.#words, ANSWERED, 0)
    for (; next !== 0; next = this.#words[wordOf(next - 1) + NEXT] as number) slots.push(next - 1)
    return slots.reverse()
  }

  // ---- both ----

  /** How many jobs are queued, at most: withdrawn ones may count. */
  get length(): number {
    return (Atomics.load(this.#words, TAIL) - Atomics.load(this.#words, HEAD)) | 0
  }

  get freeThreads(): number {
    return Atomics.load(this.#words, FREE_THREADS)
  }

  setFree(thread: number, isFree: boolean): void {
    if (isFree) Atomics.or(this.#words, FREE_THREADS, 1 << thread)
    else Atomics.and(this.#words, FREE_THREADS, ~(1 << thread))
  }

  /** The arguments that a slot holds itself. */
  inlineBytes(slot: number): Uint8Array {
    const start = inlineOffsetOf(slot)
    return this.bytes.subarray(start, start + (this.#words[wordOf(slot) + LENGTH] as number))
  }

  /** Copies the first `length` bytes of `from`. */
  writeInline(slot: number, from: Uint8Array, length: number): void {
    const bytes = this.bytes
    const start = inlineOffsetOf(slot)
    for (let at = 0; at < length; at++) bytes[start + at] = from[at] as number
    this.#words[wordOf(slot) + LENGTH] = length
  }

  // ---- a member ----

  /** Stacks a job whose answer is in its slot. True if the stack was empty, so that the sender must be told. */
  pushAnswered(slot: number): boolean {
    const words = this.#words
    for (;;) {
      const top = Atomics.load(words, ANSWERED)
      words[wordOf(slot) + NEXT] = top
      if (Atomics.compareExchange(words, ANSWERED, top, slot + 1) === top) return top === 0
    }
  }

  /** Takes the first job for `thread`, and returns its slot; -1 if there is none. */
  take(thread: number, now: Millis): number {
    const words = this.#words
    for (;;) {
      const head = Atomics.load(words, HEAD)
      if (head === Atomics.load(words, TAIL)) return -1
      const slot = words[ORDER + (head & (POSITIONS - 1))] as number
      const at = wordOf(slot)
      const position = head & POSITION_MASK
      // An expired job stays queued for its sender, which then knows that it has not run.
      let isTaken = false
      if (words[at + STATE] === position && now < (this.#doubles[at / 2 + DEADLINE] as number)) {
        this.#doubles[at / 2 + TAKEN_AT] = now
        isTaken = Atomics.compareExchange(words, at + STATE, position, ~thread) === position
      }
      Atomics.compareExchange(words, HEAD, head, head + 1)
      if (isTaken) return slot
    }
  }

  headerOf(slot: number): JobHeader {
    const at = wordOf(slot)
    return {
      message: this.#words[at + MESSAGE] as number,
      ask: this.#doubles[at / 2 + ASK] as number,
      deadline: this.#doubles[at / 2 + DEADLINE] as number,
      place: this.#words[at + PLACE] as number,
    }
  }

  markCopied(slot: number): void {
    Atomics.store(this.#words, wordOf(slot) + IS_COPIED, 1)
    Atomics.notify(this.#words, wordOf(slot) + IS_COPIED)
  }

  /** Changes with each job that is queued. */
  get pushes(): number {
    return Atomics.load(this.#words, TAIL)
  }

  /**
   * Asks to be woken by the next job, or if it `polls`, unless another thread is. False if a job has come meanwhile.
   */
  sleep(thread: number, polls: boolean): boolean {
    Atomics.or(this.#words, polls ? POLLING_THREADS : IDLE_THREADS, 1 << thread)
    if (!polls) Atomics.and(this.#words, POLLING_THREADS, ~(1 << thread))
    return this.length === 0
  }

  /** Moves HEAD past what is withdrawn or taken. */
  #skipEnded(): void {
    const words = this.#words
    for (;;) {
      const head = Atomics.load(words, HEAD)
      if (head === words[TAIL]) return
      const slot = words[ORDER + (head & (POSITIONS - 1))] as number
      if (Atomics.load(words, wordOf(slot) + STATE) === (head & POSITION_MASK)) return
      Atomics.compareExchange(words, HEAD, head, head + 1)
    }
  }
}

/** The thread of the lowest bit. */
export function lowestThreadOf(bits: number): number {
  return 31 - Math.clz32(bits & -bits)
}

export function inlineOffsetOf(slot: number): number {
  return FIRST_SLOT_BYTE + slot * SLOT_BYTES + INLINE_BYTE
}

function wordOf(slot: number): number {
  return (FIRST_SLOT_BYTE + slot * SLOT_BYTES) >> 2
}

/** What a sender tells the threads of a pool before its first job. */
export interface QueueOffer {
  readonly number: number
  readonly queue: SharedArrayBuffer
  readonly values: SharedArrayBuffer
}
