// The name of the handler that each thread has called last, in shared memory. The main thread reads it while that
// thread is blocked, also in native code, and after it has died.
import type { Millis } from '@actorlog/io-interfaces'
import { THREADS_MAX } from '../../threads/topology.ts'
import type { HandlerName } from '../api/view.ts'

/** A longer text is cut. */
const CHARS_MAX = 251
/** In words of 16 bits: the time of the call, its `dueAt`, and then three texts, each behind its length. */
const [NAME, ID, MESSAGE] = [8, 260, 516]
const ROW = 768

/** The `dueAt` of a handler's call without a `jobTimeout`. */
export const NO_LIMIT = -1
/** The `dueAt` of other code: a hook, or a handler that an interceptor calls after an `await`. */
const OTHER_CODE = 0

/** The size of the memory of all threads. */
export const RUNNING_CALLS_BYTES: number = THREADS_MAX * ROW * Uint16Array.BYTES_PER_ELEMENT

/** One thread's view of that memory. */
export class RunningCalls {
  readonly #words: Uint16Array
  readonly #times: Float64Array
  readonly #row: number
  /** The two times in its own row. */
  readonly #ownTimes: Float64Array
  /** What its row holds. Most calls repeat the definition and the message, and then copy only the id. */
  #name: string | undefined
  #id: string | undefined
  #message: string | undefined
  #dueAt: Millis | undefined

  constructor(memory: SharedArrayBuffer, offset: number, thread: number) {
    this.#words = new Uint16Array(memory, offset)
    this.#times = new Float64Array(memory, offset)
    this.#row = thread * ROW
    this.#ownTimes = this.#times.subarray(this.#row / 4)
  }

  enter(name: string, id: string, message: string, now: Millis, dueAt: Millis = OTHER_CODE): void {
    if (dueAt !== this.#dueAt) this.#dueAt = this.#ownTimes[1] = dueAt
    if (name !== this.#name) this.#name = this.#write(NAME, name)
    if (id !== this.#id) this.#id = this.#write(ID, id)
    if (message !== this.#message) this.#message = this.#write(MESSAGE, message)
    this.#ownTimes[0] = now
  }

  leave(): void {
    this.#ownTimes[0] = 0
  }

  /** For a handler that an interceptor calls: at once, when its call is entered already, or after an `await`. */
  during<Result>({ name, id, message }: HandlerName, now: Millis, work: () => Result): Result {
    if (this.#ownTimes[0] !== 0) return work()
    this.enter(name, id, message, now)
    try {
      return work()
    } finally {
      this.leave()
    }
  }

  /** Undefined if the thread is in no call, or has gone on to another one during the reading. */
  of(thread: number): (HandlerName & { readonly beganAt: Millis }) | undefined {
    const row = thread * ROW
    const beganAt = this.#times[row / 4] ?? 0
    const [name, id, message] = [
      this.#read(row + NAME),
      this.#read(row + ID),
      this.#read(row + MESSAGE),
    ]
    return beganAt !== 0 && beganAt === this.#times[row / 4]
      ? { name, id, message, beganAt }
      : undefined
  }

  /** While a handler's call has not returned: the end of its `jobTimeout`, or NO_LIMIT. Otherwise 0. */
  dueAtOf(thread: number): Millis {
    const at = (thread * ROW) / 4
    return this.#times[at] === 0 ? 0 : (this.#times[at + 1] ?? 0)
  }

  /** For a dead thread. */
  clear(thread: number): void {
    this.#times[(thread * ROW) / 4] = 0
  }

  #write(field: number, text: string): string {
    const words = this.#words
    const start = this.#row + field + 1
    const length = Math.min(text.length, CHARS_MAX)
    words[start - 1] = length
    for (let at = 0; at < length; at++) words[start + at] = text.charCodeAt(at)
    return text
  }

  #read(field: number): string {
    const length = this.#words[field] ?? 0
    return String.fromCharCode(...this.#words.subarray(field + 1, field + 1 + length))
  }
}
