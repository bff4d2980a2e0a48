// Lets scripts and requests wait for the next change of any container, so that nothing has to poll.
import { startTimer } from '@actorlog/io-node'

/** A change is a new file, a service that is ready, or a container in another state. */
export class Changes {
  readonly #waiting = new Set<() => void>()

  announce(): void {
    for (const wake of [...this.#waiting]) wake()
  }

  /** Rejects with the signal's reason. */
  async sleep(ms: number, signal: AbortSignal, endsAtChange: boolean): Promise<void> {
    signal.throwIfAborted()
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        cancel?.()
        this.#waiting.delete(wake)
        signal.removeEventListener('abort', wake)
        resolve()
      }
      const cancel = Number.isFinite(ms) ? startTimer(ms, wake) : undefined
      signal.addEventListener('abort', wake)
      if (endsAtChange) this.#waiting.add(wake)
    })
    signal.throwIfAborted()
  }

  /** The first result of `find` that is not undefined, or undefined after `ms`. */
  async until<T>(
    find: () => T | undefined,
    signal: AbortSignal,
    ms: number = Number.POSITIVE_INFINITY,
  ): Promise<T | undefined> {
    const end = performance.now() + ms
    let found = find()
    for (; found === undefined && performance.now() < end; found = find())
      await this.sleep(Math.max(0, end - performance.now()), signal, true)
    return found
  }
}
