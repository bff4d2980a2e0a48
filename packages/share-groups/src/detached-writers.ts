// The writers of dead letters whose share partition has been unloaded, until they have finished.
import { Due, type TimerHeap } from '@actorlog/io-interfaces'
import type { DeadLetterWriter } from './dead-letter-writer.ts'
import type { PartitionHandle } from './leader-effects.ts'

/** Of one broker. Each writer ends after a bounded number of attempts. */
export class DetachedWriters {
  readonly #writers = new Map<PartitionHandle, DeadLetterWriter>()
  readonly #timers: TimerHeap<() => void>

  constructor(timers: TimerHeap<() => void>) {
    this.#timers = timers
  }

  add(handle: PartitionHandle, writer: DeadLetterWriter): void {
    if (writer.isIdle) return
    writer.detach()
    this.#writers.set(handle, writer)
    this.#proceed(handle, writer)
  }

  /** Gives a result to the writer of that handle, if it is among these. */
  report(handle: PartitionHandle, give: (writer: DeadLetterWriter) => void): void {
    const writer = this.#writers.get(handle)
    if (writer === undefined) return
    give(writer)
    this.#proceed(handle, writer)
  }

  /** A writer waits either for a result or for the end of a pause, so it has at most one timer. */
  #proceed(handle: PartitionHandle, writer: DeadLetterWriter): void {
    writer.proceed()
    if (writer.isIdle) this.#writers.delete(handle)
    else if (Number.isFinite(writer.retryAt))
      this.#timers.add(new Due(writer.retryAt, () => this.#proceed(handle, writer)))
  }
}
